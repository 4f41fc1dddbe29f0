// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"slices"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestApplyWaitsUntilEachBrokerShowsNewPartitions(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 1}
	r := b.Create(kafkaTopic, config)
	defer b.Cluster.DeleteTopic(t, b.topic)

	// Each broker leaves the new partition out of its first two answers that have it.
	var answers [4]atomic.Int32
	b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != kmsg.Metadata.Int16() {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) {
			topics := response.(*kmsg.MetadataResponse).Topics
			if len(topics) == 1 && len(topics[0].Partitions) == 2 && answers[q.Broker].Add(1) <= 2 {
				topics[0].Partitions = slices.DeleteFunc(topics[0].Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Partition == 1 })
			}
		})
	})

	b.Apply(r, config.With("partitions", 2))
	for _, broker := range b.Cluster.Brokers() {
		if answers[broker.ID].Load() <= 2 {
			t.Errorf("Broker %d has not shown the new partition", broker.ID)
		}
	}
}
