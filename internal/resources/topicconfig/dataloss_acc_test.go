// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Plans and destroys after which brokers may delete more data are a risk with the values before
// and after. With on_destroy = "keep", a destroy sends nothing and has no risk.
func TestAccTopicConfig_mayDeleteData(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	admin := cluster.Admin(t)
	topic := cluster.UniqueTopic(t, 2, 1)
	recorder := testbed.Record(t, cluster)
	block := cli.ProviderBlock(recorder.BootstrapServers())
	declared := map[string]string{"cleanup.policy": "compact", "retention.ms": "1209600000"}
	warning := "Risk: data_loss:" + topic
	cluster.ProduceAged(t, topic, 0, 1, 0)

	w.Write("main.tf", block+resourceBlock("precious", topic, declared))
	w.Run("apply", "-auto-approve").Exits(cli.Failed).Says(warning)
	expectConfigs(t, admin, topic, map[string]string{})
	w.AcceptRisks("data_loss:" + topic)
	w.Run("apply", "-auto-approve").Succeeds().Says(warning, "cleanup.policy: delete -> compact", "rejects new records without a key")
	cluster.ProduceAged(t, topic, 1, 1, 240*time.Hour)

	w.Write("main.tf", block+resourceBlock("precious", topic, map[string]string{"retention.ms": "3600000"}))
	w.Run("plan").Succeeds().Says(warning, "cleanup.policy: compact -> delete", "retention.ms: 14 days -> 1 hour")
	w.Run("plan", "-destroy").Succeeds().Says(warning, "cleanup.policy: compact -> delete", "retention.ms: 14 days -> 7 days")

	recorder.Reset()
	w.AcceptRisks()
	w.Write("main.tf", block+resourceBlock("precious", topic, declared, `on_destroy = "keep"`))
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 1 changed, 0 destroyed")
	w.Run("apply", "-destroy", "-auto-approve").Succeeds().Says("0 added, 0 changed, 1 destroyed").SaysNot(warning)
	expectTraffic(t, recorder, 0, 0)
	expectConfigs(t, admin, topic, declared)
}

// A destroy resets the configs in state with one request. The topic remains.
func TestAccTopicConfig_destroyResets(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	recorder := testbed.Record(t, cluster)
	w.Write("main.tf", cli.ProviderBlock(recorder.BootstrapServers())+
		resourceBlock("gone", topic, map[string]string{"retention.ms": "3600000", "segment.ms": "86400000"}))
	w.Run("apply", "-auto-approve").Succeeds()
	recorder.Reset()
	w.Run("apply", "-destroy", "-auto-approve").Succeeds().Says("0 added, 0 changed, 1 destroyed")
	expectConfigs(t, cluster.Admin(t), topic, map[string]string{})
	if writes := recorder.Writes(); len(writes) != 1 {
		t.Errorf("%d writes, expected 1:\n%s", len(writes), recorder)
	}
}
