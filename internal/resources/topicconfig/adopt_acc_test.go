// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The plan stops for the undeclared configs that a create resets. After the accepted apply, the topic has
// exactly the declared configs. Without a change, plan and apply send nothing.
func TestAccTopicConfig_createResetsUndeclaredConfigs(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	admin := cluster.Admin(t)
	topic := testbed.UniqueName(t)
	// retention.ms is set to its default value. It still counts as set, because the value comes
	// from the topic.
	cluster.CreateTopic(t, topic, 1, 3, map[string]string{
		"retention.ms": "604800000", "max.message.bytes": "2097152", "cleanup.policy": "delete",
	})
	recorder := testbed.Record(t, cluster)
	declared := map[string]string{"cleanup.policy": "compact", "segment.bytes": "1073741824"}
	w.Write("main.tf", cli.ProviderBlock(recorder.BootstrapServers())+resourceBlock("adopted", topic, declared))

	w.Run("apply", "-auto-approve").Exits(cli.Failed).Says(
		`Error: Undeclared configs of topic "`+topic+`" will be reset`, `"retention.ms" = "604800000"`, "Risk: overwrite:"+topic)
	expectTraffic(t, recorder, 0, 1)

	recorder.Reset()
	w.AcceptRisks("overwrite:" + topic)
	w.Run("plan", "-out=plan.out").Succeeds().Says(
		"Plan: 1 to add, 0 to change, 0 to destroy",
		`Warning: Undeclared configs of topic "`+topic+`" will be reset`,
		`"max.message.bytes" = "2097152"`, `"retention.ms" = "604800000"`, "Accepted by accept_risks:",
		`Warning: Configs of topic "`+topic+`" will be overwritten`, `cleanup.policy (now "delete")`,
	).SaysNot(`"cleanup.policy" = "delete"`)
	expectTraffic(t, recorder, 0, 1)

	w.Run("apply", "plan.out").Succeeds()
	expectConfigs(t, admin, topic, declared)
	// Terraform plans again during the apply. The provider does not know that of OpenTofu, so it has the
	// brokers validate that plan too.
	if writes, validations := len(recorder.Writes()), len(recorder.Validations()); writes != 1 || validations > 2 {
		t.Errorf("%d writes and %d validations reached the brokers, expected 1 and at most 2:\n%s", writes, validations, recorder)
	}

	tool, err := cluster.RunTool(t.Context(), "org.apache.kafka.tools.ConfigCommand",
		"--bootstrap-server", cluster.BootstrapServers()[0], "--describe", "--topic", topic)
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{"cleanup.policy=compact", "segment.bytes=1073741824"} {
		if !strings.Contains(tool, key) {
			t.Errorf("Kafka's own tool does not show %s:\n%s", key, tool)
		}
	}
	if n := strings.Count(tool, "synonyms="); n != len(declared) {
		t.Errorf("Kafka's own tool shows %d configs that are set on the topic, expected %d:\n%s", n, len(declared), tool)
	}

	recorder.Reset()
	w.AcceptRisks()
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges).Says("No changes.")
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 0 changed, 0 destroyed")
	expectTraffic(t, recorder, 0, 0)
	if len(recorder.Requests()) == 0 {
		t.Error("No request reached the recorder, so it could not count writes")
	}
}
