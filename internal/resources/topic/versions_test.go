// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestNewPartitionWithoutALiveBrokerFailsThePlan(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := values{"name": testbed.UniqueName(t), "assignment": values{"0": []any{1}, "1": []any{4711}}}

	all := h.Plan(h.Resource(kafkaTopic), config).Diagnostics
	all.Errors().One(t).Expect(t, "4711")
	if strings.Contains(all.String(), "are down and") {
		t.Errorf("Nothing shows that broker 4711 exists, but the plan says:\n%s", all)
	}

	h.ImitatePlanUser(false)
	said := h.Plan(h.Resource(kafkaTopic), config).Diagnostics.Errors().One(t)
	if said.Expect(t, "4711"); said.Contains("Kafka rejected") {
		t.Errorf("Kafka has not checked the topic: %s", said)
	}
}

func TestRiskOfUncleanElectionsNamesTheVersionThatHasThem(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := values{"name": testbed.UniqueName(t), "partitions": 1, "deletion_protection": false}
	r := h.Create(kafkaTopic, config)
	defer h.Destroy(r)

	said := h.Plan(r, config.With("config", values{"unclean.leader.election.enable": "true"})).Diagnostics
	said.OneWarning(t).Expect(t, "Unclean elections")

	isIgnored := testbed.Has(testbed.Quorum) && !testbed.Has(testbed.UncleanByQuorum)
	if strings.Contains(fmt.Sprint(said), "Kafka 3.9") != isIgnored {
		t.Errorf("The controller ignores the config: %t. The plan says: %v", isIgnored, said)
	}
}
