// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The controller has the default of one replica, and the brokers seem to have another one.
func TestNewTopicWithFewerReplicasThanTheDefaultOfBrokers(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	b := newBench(t)
	b.describeAs("default.replication.factor", "3", kmsg.ConfigSourceStaticBrokerConfig)
	id, counted := "outage:"+b.topic, values{"partitions": 2}

	for _, config := range []values{counted, counted.With("replication_factor", -1), {"partitions": acctest.Unknown}} {
		b.planNewTopicWith(config).Stop(t, id).Expect(t, "will have 1 replica", "Set replication_factor = 3.")
	}

	b.planNewTopicWith(counted.With("replication_factor", 1)).None(t)
	b.planNewTopicWith(values{"assignment": values{"0": []any{1}}}).None(t)
	b.planNewTopicWith(values{}).OneWarning(t).Expect(t, "will have 1 replica", "unless a kafka_topic_assignment")

	r, config := b.Resource(kafkaTopic), counted.With("name", b.topic)
	b.Accepting(id).Apply(r, config).Expect(t, "Accepted by accept_risks: "+id)
	b.expectSize(t, 2, 1)
	b.Empty(r, config)
}
