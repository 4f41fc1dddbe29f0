// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// Kafka 3 does not list the brokers that are down, so broker 7 may be one.
func TestNewPartitionWithoutARunningBroker(t *testing.T) {
	cluster := kfake.MustCluster(kfake.NumBrokers(3), kfake.MaxVersions(kversion.V3_9_0()))
	t.Cleanup(cluster.Close)
	tf := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs(), "plan_validation": "off"})
	plan := func(second ...any) acctest.Diagnostics {
		return tf.Plan(tf.Resource(kafkaTopic), values{"name": "orders", "assignment": values{"0": []any{1, 7}, "1": second}}).Diagnostics
	}

	plan(7, 2).OneWarning(t).Expect(t, "out of sync")

	d := plan(7, 8).OneWarning(t)
	if d.Expect(t, "Partition 1 has no running broker", "timeouts.create", "Start the broker"); d.Contains("out of sync") {
		t.Errorf("The apply creates no replica: %s", d.Detail)
	}
}
