// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Kafka deletes the records that the plan counted: for a topic's own retention, and for the default.
func TestRiskOfDataLossComesTrue(t *testing.T) {
	h := newHarness(t)
	admin, name := h.Cluster.Admin(t), testbed.UniqueName(t)
	inherits, overrides, group := name+"-inherits", name+"-overrides", name+"-billing"

	// New records begin a new segment, because they are more than segment.ms younger than the old ones.
	h.Cluster.CreateTopic(t, inherits, 2, 1, map[string]string{"segment.ms": "3600000"})
	h.Cluster.CreateTopic(t, overrides, 2, 1, map[string]string{"segment.ms": "3600000", "retention.ms": "-1"})
	for _, topic := range []string{inherits, overrides} {
		h.Cluster.ProduceAged(t, topic, 0, 30, 72*time.Hour)
		h.Cluster.ProduceAged(t, topic, 0, 10, 0)
		h.Cluster.ProduceAged(t, topic, 1, 5, 72*time.Hour)
	}
	h.Cluster.Commit(t, group, inherits, 12, 5)

	awaitDeletion := func(topic string) {
		h.WaitFor("Kafka to delete the old records", func(ctx context.Context) error {
			starts, err := admin.ListStartOffsets(ctx, topic)
			var deleted int64
			starts.Each(func(start kadm.ListedOffset) { deleted += start.Offset })
			if err == nil && deleted != 35 {
				err = fmt.Errorf("%d are deleted", deleted)
			}
			return err
		})
	}

	shorter, unread := ofDefault(configs{"log.retention.ms": "86400000"}), "unread_data_loss:"+inherits
	h.Plan(h.Resource(typeName), shorter).Diagnostics.Stop(t, unread).
		Expect(t, "up to 35 records", fmt.Sprintf("Group %q (0 members) has not read 18 of them", group))
	h.Accepting(unread).Apply(h.Resource(typeName), shorter)
	awaitDeletion(inherits)

	adopted := values{"topic": overrides, "config": configs{"segment.ms": "3600000"}}
	h.Accepting("overwrite:"+overrides, "data_loss:"+overrides).Apply(h.Resource("kafka_topic_config"), adopted).
		Expect(t, "unlimited -> 1 day", "up to 35 records", "Risk: data_loss:"+overrides)
	awaitDeletion(overrides)
}
