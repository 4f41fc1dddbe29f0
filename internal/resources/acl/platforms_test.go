// SPDX-License-Identifier: MPL-2.0

package acl_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestPrincipalThatIsListedByNumber(t *testing.T) {
	direct, h := acctest.NewHarness(t, testbed.Shared(t)), acctest.NewHarness(t, testbed.Shared(t))
	h.Requests.Imitate(platformprofile.ConfluentCloud)
	topic := testbed.UniqueName(t)
	config := allow(t, values{"acl_principal": "User:sa-x1", "resource_name": topic})

	r := h.Create(kafkaACL, config)
	h.Empty(r, config)

	filter := values{"resource_name_prefix": topic}
	if found := h.List(kafkaACL, filter, true); len(found) != 1 || found[0].Resource["acl_principal"] != "User:sa-x1" {
		t.Errorf("The list has %v, want only the ACL of User:sa-x1", found)
	}

	h.Destroy(r)
	if left := direct.List(kafkaACL, filter, false); len(left) > 0 {
		t.Errorf("The destroy has left %v", left)
	}
}

func TestNumberIsAnOrdinaryNameInKafka(t *testing.T) {
	h, topic := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	config := allow(t, values{"acl_principal": "User:1234", "resource_name": topic})
	r := h.Create(kafkaACL, config)
	defer h.Destroy(r)

	h.Empty(r, config)
	if found := h.List(kafkaACL, values{"resource_name_prefix": topic}, false); len(found) != 1 {
		t.Errorf("The list has %v, want the ACL of User:1234", found)
	}
}

func TestAuthorizerThatIgnoresWrites(t *testing.T) {
	direct, h := acctest.NewHarness(t, testbed.Shared(t)), acctest.NewHarness(t, testbed.Shared(t))
	h.Requests.Imitate(platformprofile.Aiven)
	config := allow(t, nil)

	h.ApplyPlan(h.Plan(h.Resource(kafkaACL), config)).One(t).Expect(t, "Cannot write the ACL", t.Name(), "own tool")

	r := direct.Create(kafkaACL, config)
	defer direct.Destroy(r)
	h.ApplyPlan(h.Plan(r, nil)).One(t).Expect(t, "Cannot remove the ACL", t.Name(), "own tool")
}

func TestPlatformWithoutACLs(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	h.Requests.Imitate(platformprofile.MSKServerless)
	for _, config := range []values{allow(t, nil), allow(t, values{"resource_name": acctest.Unknown})} {
		h.Plan(h.Resource(kafkaACL), config).Diagnostics.One(t).Expect(t, "Cannot write", "own tool")
	}
}

func TestOperationOfANewerKafka(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := allow(t, values{"resource_type": "TransactionalID", "acl_operation": "TwoPhaseCommit"})
	if testbed.Has(testbed.TwoPhaseCommit) {
		h.Plan(h.Resource(kafkaACL), config).Diagnostics.NoErrors(t)
		return
	}

	h.Plan(h.Resource(kafkaACL), config).Diagnostics.Errors().One(t).Expect(t, "TwoPhaseCommit needs Kafka 4.1", "Upgrade")

	h.Provider["plan_validation"] = "warn"
	h.Plan(h.Resource(kafkaACL), config).Diagnostics.OneWarning(t).Expect(t, "TwoPhaseCommit needs Kafka 4.1")

	h.Provider["plan_validation"] = "off"
	h.ApplyPlan(h.Plan(h.Resource(kafkaACL), config)).One(t).Expect(t, "TwoPhaseCommit needs Kafka 4.1", "Kafka says", "Upgrade")
}

func TestNameThatZooKeeperCannotStore(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	for _, name := range []string{"team/app", ".", ".."} {
		r := h.Resource(kafkaACL)
		p := h.Plan(r, allow(t, values{"resource_type": "Group", "resource_name": name}))
		if testbed.Has(testbed.Quorum) {
			p.Diagnostics.None(t)
			h.ApplyPlan(p).None(t)
			h.Destroy(r)
			continue
		}

		p.Diagnostics.OneWarning(t).Expect(t, name, "KRaft")
		said := h.ApplyPlan(p).One(t)
		if said.Expect(t, name, "KRaft"); said.Contains("again") {
			t.Errorf("No second apply can succeed: %s", said)
		}
	}
}
