// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// Neither change gives a topic another value. There are more topics than Terraform applies at a time.
func TestAccBrokerConfig_applyDoesNotStopForItsOwnWrites(t *testing.T) {
	w, h := cli.New(t), newHarness(t)
	defer h.ResetBrokerConfigs()
	w.FailOnRisks()
	apply := func(resources string) {
		w.Write("main.tf", cli.ProviderBlock(h.Cluster.BootstrapServers())+resources)
		w.Run("plan", "-out=saved").Succeeds()
		w.Run("apply", "saved").Succeeds()
		w.Run("plan", "-detailed-exitcode").Succeeds()
	}

	apply(fmt.Sprintf(`
resource "kafka_broker_config" "each" {
  count     = 3
  broker_id = count.index + 1
  config    = { "log.retention.ms" = %q }
}`, oneDay))

	var topics []string
	for range 25 {
		topic := h.Cluster.UniqueTopic(t, 1, 1)
		// Both go into one batch, so the recent record keeps the segment.
		old, recent := &kgo.Record{Topic: topic, Timestamp: time.Now().Add(-48 * time.Hour)}, &kgo.Record{Topic: topic}
		if err := h.Client.ProduceSync(t.Context(), old, recent).FirstErr(); err != nil {
			t.Fatal(err)
		}
		topics = append(topics, topic)
	}

	const ofCluster = `
resource "kafka_broker_config" "default" {
  cluster_default = true
  config          = { "log.retention.ms" = %q }
}`
	apply(fmt.Sprintf(ofCluster, oneDay))
	h.ExpectConfigs(acctest.ClusterDefault, configs{"log.retention.ms": oneDay})

	apply(fmt.Sprintf(ofCluster+`
resource "kafka_topic_config" "kept" {
  for_each = toset(split(",", %q))
  topic    = each.key
  config   = { "retention.ms" = %q }
}`, oneMonth, strings.Join(topics, ","), oneDay))
}
