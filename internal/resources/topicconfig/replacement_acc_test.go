// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Only Terraform itself shows which private state the destroy of each kind of replacement gets.
func TestAccTopicConfig_replacementKeepsUnmanagedConfigs(t *testing.T) {
	t.Parallel()
	w, cluster := cli.New(t), testbed.Shared(t)
	w.FailOnRisks()
	declared, ofOtherTool := configs{"flush.ms": "5000"}, configs{"retention.ms": "-1"}
	ways := map[string]struct {
		lifecycle string
		want      configs
	}{
		"option":    {want: ofOtherTool},
		"triggered": {"replace_triggered_by = [terraform_data.trigger]", ofOtherTool},
		"tainted":   {want: configs{}},
		// Its destroy comes last, and resets nothing of a topic that the new resource manages.
		"created_first": {"create_before_destroy = true", configs{"flush.ms": "5000", "retention.ms": "-1"}},
	}

	topics := map[string]string{}
	write := func(trigger int, config configs, unmanaged string) {
		text := cli.ProviderBlock(cluster.BootstrapServers()) + fmt.Sprintf("resource \"terraform_data\" \"trigger\" { input = %d }\n", trigger)
		for label, way := range ways {
			text += resourceBlock(label, topics[label], config, "unmanaged_keys = "+unmanaged, "lifecycle { "+way.lifecycle+" }")
		}
		w.Write("main.tf", text)
	}
	for label := range ways {
		topics[label] = cluster.UniqueTopic(t, 1, 1)
	}
	write(1, declared, "[]")
	w.Run("apply", "-auto-approve").Succeeds()
	for _, topic := range topics {
		setConfigs(t, cluster, topic, ofOtherTool)
	}

	write(2, nil, `["*.ms"]`)
	// The new entry matches flush.ms, which the resources have declared and so reset.
	w.AcceptRisks("overwrite:"+topics["option"], "overwrite:"+topics["triggered"], "overwrite:"+topics["created_first"])
	w.Run("taint", "kafka_topic_config.tainted").Succeeds()
	w.Run("plan", "-out=saved", "-replace=kafka_topic_config.option", "-replace=kafka_topic_config.created_first").Succeeds()
	applied := w.Run("apply", "saved").Succeeds().Says("4 added, 1 changed, 4 destroyed")
	for _, label := range []string{"option", "triggered"} {
		applied.Says(fmt.Sprintf("Unmanaged configs of topic %q keep their values", topics[label]))
	}

	for label, way := range ways {
		expectConfigs(t, cluster.Admin(t), topics[label], way.want)
	}
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
}
