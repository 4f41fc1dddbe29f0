// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// computeReplicas returns the replicas that a declaration leads to. It depends on its arguments
// alone: a second plan with the same configuration, state and private state returns the same
// replicas.
func computeReplicas(topic string, d declaration, current placement.Assignment, brokers []kafkaapi.Broker, cordoned ...int32) (placement.Assignment, error) {
	switch {
	case len(d.assignment) > 0 && len(d.assignment) < len(current):
		return nil, &placement.FewerPartitionsError{Current: len(current), Wanted: len(d.assignment)}
	case d.assignment != nil:
		return d.assignment, nil
	}
	return placement.Change(topic, current, placement.Target{
		Partitions: d.partitions, ReplicationFactor: d.replicationFactor,
		Brokers: placementBrokers(brokers), Allowed: d.brokers, Avoid: union(fenced(brokers), cordoned), Racks: d.racks,
	})
}

// chooseReplicas is computeReplicas with the cluster's limit of new partitions and its cordoned brokers. It
// sends no request if the current replicas satisfy the declaration.
func (p *Part) chooseReplicas(
	ctx context.Context, topic string, d declaration, current placement.Assignment, brokers []kafkaapi.Broker,
) (placement.Assignment, error) {
	if p.kafka == nil {
		return computeReplicas(topic, d, current, brokers)
	}
	if err := p.checkLimit(ctx, d, len(current)); err != nil {
		return nil, err
	}

	wanted, err := computeReplicas(topic, d, current, brokers)
	if err != nil || d.assignment != nil || wanted.Equal(current) {
		return wanted, err
	}

	cordoned := p.kafka.CordonedBrokers(ctx)
	if len(cordoned) == 0 {
		return wanted, nil
	}
	if wanted, err = computeReplicas(topic, d, current, brokers, cordoned...); err != nil {
		return nil, fmt.Errorf("%w. Brokers %s are cordoned and get no replicas", err, placement.IDs(cordoned))
	}
	return wanted, nil
}

// checkLimit returns an error if a declaration adds more partitions than Kafka accepts. To compute their
// replicas first could take minutes.
func (p *Part) checkLimit(ctx context.Context, d declaration, current int) error {
	wanted := max(d.partitions, len(d.assignment))
	if wanted <= current {
		return nil
	}
	return p.kafka.CheckPartitionCount(ctx, current, wanted)
}

// NewTopic returns the partitions and replicas of a topic to create. Kafka chooses the brokers unless the
// configuration restricts them. While a value that decides on replicas is unknown, it has only the name.
func (p *Part) NewTopic(ctx context.Context, topic string, config Fields) (kafkaapi.NewTopic, error) {
	t := kafkaapi.NewTopic{Name: topic}
	d, known, diags := config.declaration(ctx)
	if !known || diags.HasError() {
		return t, nil
	}
	if d.assignment != nil {
		t.Assignment = d.assignment
		return t, p.checkLimit(ctx, d, 0)
	}

	counts := kafkaapi.NewTopic{Name: topic, Partitions: int32(d.partitions), ReplicationFactor: int16(d.replicationFactor)}
	if err := p.checkLimit(ctx, d, 0); err != nil || d.brokers == nil && d.racks == placement.RacksPrefer {
		return counts, err
	}

	counts, err := p.kafka.WithDefaultCounts(ctx, counts)
	if err != nil {
		return t, err
	}
	d.partitions, d.replicationFactor = int(counts.Partitions), int(counts.ReplicationFactor)

	brokers, _, err := p.kafka.RegisteredBrokers(ctx)
	if err == nil {
		t.Assignment, err = p.chooseReplicas(ctx, topic, d, nil, brokers)
	}
	return t, err
}
