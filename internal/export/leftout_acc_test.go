// SPDX-License-Identifier: MPL-2.0

package export_test

import (
	"fmt"
	"math"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/export"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Objects that Terraform cannot import are named, and the plan of the others only imports.
func TestAccExport_oddObjects(t *testing.T) {
	h := acctest.NewHarness(t, own.Cluster(t))
	prefix := testbed.UniqueName(t)
	quota := func(name string) values {
		return values{"entity": values{"user": prefix + name}, "config": values{"producer_byte_rate": 1000000}}
	}
	odd := []*acctest.Resource{
		h.Create("kafka_quota", quota("e\u0301")),
		h.Create("kafka_quota", quota("|user")),
		h.Create("kafka_quota", quota(",client-id=c")),
		h.Create("kafka_user_scram_credential", values{"username": prefix + "|SCRAM-SHA-256", "scram_mechanism": "SCRAM-SHA-512", "password": "x"}),
		h.Create("kafka_acl", values{
			"acl_principal": "User:" + prefix, "acl_operation": "Read", "acl_permission_type": "Allow",
			"resource_type": "Group", "resource_name": "g|*|Read|Allow|Topic|z",
		}),
	}
	if testbed.Has(testbed.GroupConfigs) {
		odd = append(odd, h.Create("kafka_group_config", values{"group": prefix + "e\u0301", "config": configs{"consumer.session.timeout.ms": "50000"}}))
	}
	for _, r := range append(odd, h.Create("kafka_quota", quota(""))) {
		defer h.Destroy(r)
	}

	admin := h.Cluster.Admin(t)
	if _, err := admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "user", Name: &prefix}},
		Ops:    []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: math.MaxInt64}},
	}}); err != nil {
		t.Fatal(err)
	}
	h.Cluster.WaitConfigsApplied(t)

	servers := h.Cluster.BootstrapServers()
	w := workspace(t, servers)
	code, output := run(t, w, servers, "-name-regex", prefix)
	if code != export.Incomplete || strings.Count(output, " is not exported: ") != len(odd) {
		t.Errorf("The export does not name %d objects as missing", len(odd))
	}
	expectImports(w, 1)
}

func TestAccExport_oneUnreadableTopic(t *testing.T) {
	cluster := own.Cluster(t)
	closed, open := cluster.UniqueTopic(t, 1, 1), cluster.UniqueTopic(t, 1, 1)
	cluster.Grant(t, user, "DESCRIBE on Cluster", fmt.Sprintf("DESCRIBE on Topic %q", closed),
		fmt.Sprintf("DESCRIBE on Topic %q", open), fmt.Sprintf("DESCRIBE_CONFIGS on Topic %q", open))
	servers, err := cluster.ListenerServers(listener)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("KAFKA_SASL_MECHANISM", testbed.Plain)
	t.Setenv("KAFKA_SASL_USERNAME", user)
	t.Setenv("KAFKA_SASL_PASSWORD", password)

	code, output := run(t, workspace(t, servers), servers, "topics", "-name-regex", closed+"|"+open)
	if code != export.Incomplete || !strings.Contains(output, "Wrote 1 resource:") ||
		!strings.Contains(output, fmt.Sprintf("Grant DESCRIBE_CONFIGS on Topic %q", closed)) {
		t.Error("The export does not write one topic and name the other")
	}
}

// The summary counts each resource once, has commands that can be pasted, and announces a change.
func TestAccExport_summary(t *testing.T) {
	cluster := own.Cluster(t)
	topic, servers := testbed.UniqueName(t), cluster.BootstrapServers()
	cluster.CreateTopic(t, topic, 1, 3, configs{"leader.replication.throttled.replicas": "0:1"})
	w := cli.New(t)
	args := []string{"topics", "topics", "-force", "-name-regex", topic, "-dir", w.Path("it's [$(x)]")}

	_, first := run(t, w, servers, args...)
	if !strings.Contains(first, "removes the throttle") || !strings.Contains(first, aboutThePlan) {
		t.Error("The output does not announce the change")
	}
	_, output := run(t, w, servers, args...)
	for _, want := range []string{"Wrote 1 resource:", `it'\''s [$(x)]'`, "provider.tf configures the providers", "removes the throttle",
		"another tool has left can stay"} {
		if !strings.Contains(output, want) {
			t.Errorf("The output does not have %q", want)
		}
	}
	if strings.Contains(first+output, "changes nothing") {
		t.Error("The output promises a plan without changes")
	}
}

func TestAccExport_defaultMinimum(t *testing.T) {
	const key = "min.insync.replicas"
	h := acctest.NewHarness(t, own.Cluster(t))
	servers := h.Cluster.BootstrapServers()
	defer h.ResetBrokerConfigs()

	warns := func(w *cli.Workspace, args ...string) bool {
		code, output := run(t, w, servers, append([]string{"broker_configs", "-name-regex", "^default$"}, args...)...)
		if code != export.Complete && code != export.Listed {
			t.Errorf("The export ends with %d", code)
		}
		return strings.Contains(output, key)
	}

	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{key: "1"})
	if warns(workspace(t, servers)) {
		t.Error("The export names Kafka's own minimum")
	}

	// Without eligible leader replicas, Kafka can reset the minimum, so it is exported.
	isLeftOut := testbed.Has(testbed.EligibleLeaders)
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{key: "2"})
	if warns(workspace(t, servers)) != isLeftOut || warns(workspace(t, servers), "-list") {
		t.Error("The warning is wrong for a default that has only the minimum")
	}

	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"log.cleaner.threads": "1"})
	w := workspace(t, servers)
	if warns(w) != isLeftOut {
		t.Error("The warning is wrong for a default that has another config")
	}
	if file, err := os.ReadFile(w.Path("broker_configs.tf")); err != nil || !strings.Contains(string(file), key) {
		t.Errorf("The file does not name the minimum: %s %v", file, err)
	}

	w.Run("apply", "-auto-approve").Succeeds().Says("1 imported, 0 added, 0 changed")
	if warns(workspace(t, servers), "-managed", w.Path("terraform.tfstate")) {
		t.Error("The export names the minimum of a managed default")
	}
}
