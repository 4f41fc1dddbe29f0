// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const aboveMaximum = "250001 partitions are more than the maximum of 250000. Declare fewer partitions."

// limitedKafka answers the question about its limit of partitions with err. It panics on a request about a topic.
type limitedKafka struct {
	Kafka
	err error
}

func (k limitedKafka) CheckPartitionCount(context.Context, int, int) error { return k.err }

func (limitedKafka) CachedBrokers(context.Context) ([]kafkaapi.Broker, bool, error) {
	return brokersUpTo(1), true, nil
}

func onBroker1(partitions int) placement.Assignment {
	return slices.Repeat(placement.Assignment{{1}}, partitions)
}

func TestNewTopicHasAMaximumOfPartitionsOnEveryCluster(t *testing.T) {
	most := Fields{
		Partitions: types.Int32Value(250_000), Assignment: types.MapNull(replicaLists),
		SkipChecks: types.SetNull(types.StringType), Placement: types.ObjectNull(nil),
	}
	if topic, err := (&Part{kafka: limitedKafka{}}).NewTopic(t.Context(), "orders", most); err != nil || topic.Partitions != 250_000 {
		t.Errorf("The maximum itself gives %d partitions and %v", topic.Partitions, err)
	}

	counted, listed := most, most
	counted.Partitions = types.Int32Value(250_001)
	listed.Partitions, listed.Assignment = types.Int32Null(), mapOf(onBroker1(250_001))
	unknown := counted
	unknown.ReplicationFactor = types.Int32Unknown()

	for name, tt := range map[string]struct {
		config Fields
		limit  error
	}{
		"Kafka chooses the replicas": {config: counted},
		"KRaft has its own limit":    {config: counted, limit: kafkaapi.ErrTooManyPartitions},
		"an unknown factor":          {config: unknown},
		"declared lists":             {config: listed},
	} {
		part := &Part{kafka: limitedKafka{err: tt.limit}}
		if _, err := part.NewTopic(t.Context(), "orders", tt.config); err == nil || explain(err) != aboveMaximum {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestTopicDoesNotGrowAboveTheMaximum(t *testing.T) {
	for name, tt := range map[string]struct {
		current, declared int
		limit             error
		want              string
	}{
		"from few":             {current: 1, declared: 250_001, want: aboveMaximum},
		"by one":               {current: 250_000, declared: 250_001, want: aboveMaximum},
		"up to it":             {current: 1, declared: 250_000},
		"above it, and stays":  {current: 250_001, declared: 250_001},
		"above it, undeclared": {current: 250_001},
		"the limit of KRaft": {
			current: 1, declared: 250_000, limit: kafkaapi.ErrTooManyPartitions,
			want: "With KRaft, Kafka adds at most 10000 partitions at a time, and a new topic must have fewer. " +
				"Declare fewer partitions, or add them in several applies.",
		},
	} {
		p := operation{Part: &Part{run: &runstate.Run{}, kafka: limitedKafka{err: tt.limit}}, declared: declaration{partitions: tt.declared}}
		p.Topic = "orders"
		p.checkCount(t.Context(), snapshotWith(onBroker1(tt.current), nil))

		switch {
		case tt.want == "" && len(p.diags) == 0:
		case len(p.diags) == 1 && p.diags[0].Summary() == `Too many new partitions for topic "orders"` && p.diags[0].Detail() == tt.want:
		default:
			t.Errorf("%s: %v, want %q", name, p.diags, tt.want)
		}
	}
}

func TestReplicasOfATopicAboveTheMaximumStay(t *testing.T) {
	part, current := &Part{kafka: limitedKafka{}}, onBroker1(placement.MaxPartitions+1)
	choose := func(d declaration) (placement.Assignment, error) {
		return part.chooseReplicas(t.Context(), "orders", d, layout{replicas: current, brokers: brokersUpTo(1)})
	}

	for _, d := range []declaration{{partitions: len(current)}, {replicationFactor: 1}, {assignment: current}} {
		if got, err := choose(d); err != nil || !got.Equal(current) {
			t.Errorf("Got %d partitions and %v", len(got), err)
		}
	}
	if _, err := choose(declaration{assignment: onBroker1(len(current) + 1)}); err == nil {
		t.Error("The topic can get one more partition")
	}
}
