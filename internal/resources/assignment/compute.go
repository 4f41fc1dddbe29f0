// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// computeReplicas is layout.compute for healthy replicas that are not being moved.
func computeReplicas(topic string, d declaration, current placement.Assignment, brokers []kafkaapi.Broker, cordoned ...int32) (placement.Assignment, error) {
	return layout{replicas: current, brokers: brokers, cordoned: cordoned}.compute(topic, d)
}

// compute returns the replicas that a declaration leads to. It depends on its arguments alone: a second plan with
// the same configuration, state and private state returns the same replicas.
func (l layout) compute(topic string, d declaration) (placement.Assignment, error) {
	switch {
	case len(d.assignment) > 0 && len(d.assignment) < len(l.replicas):
		return nil, &placement.FewerPartitionsError{Current: len(l.replicas), Wanted: len(d.assignment)}
	case d.assignment != nil:
		return d.assignment, nil
	}

	return placement.Change(topic, l.replicas, placement.Target{
		Partitions:        d.partitions,
		ReplicationFactor: d.replicationFactor,
		Brokers:           placementBrokers(l.brokers),
		Allowed:           d.brokers,
		Avoid:             union(fenced(l.brokers), l.cordoned),
		Down:              l.down(),
		Copies:            l.copies,
		Racks:             d.racks,
	})
}

// chooseReplicas is layout.compute with the cluster's limit of new partitions, its cordoned brokers and its failed
// log directories. It sends no request if the current replicas satisfy the declaration.
func (p *Part) chooseReplicas(ctx context.Context, topic string, d declaration, l layout) (placement.Assignment, error) {
	if p.kafka == nil {
		return l.compute(topic, d)
	}
	if err := p.checkLimit(ctx, d, len(l.replicas)); err != nil {
		return nil, err
	}

	wanted, err := l.compute(topic, d)
	if err != nil || d.assignment != nil || wanted.Equal(l.replicas) {
		return wanted, err
	}

	l.cordoned = p.kafka.CordonedBrokers(ctx)
	drops := dropsByChoice(d, l.replicas, wanted)
	if drops {
		p.markLostReplicas(ctx, topic, l)
	}
	if !drops && len(l.cordoned) == 0 {
		return wanted, nil
	}

	if wanted, err = l.compute(topic, d); err != nil && len(l.cordoned) > 0 {
		return nil, fmt.Errorf("%w. Brokers %s are cordoned and get no replicas", err, display.IDs(l.cordoned))
	}
	return wanted, err
}

// dropsByChoice reports whether a partition loses a replica on a broker that the declaration allows.
func dropsByChoice(d declaration, current, wanted placement.Assignment) bool {
	isAllowed := func(id int32) bool { return d.brokers == nil || slices.Contains(d.brokers, id) }
	for p, replicas := range current {
		if slices.ContainsFunc(placement.Added(wanted[p], replicas), isAllowed) {
			return true
		}
	}
	return false
}

// checkLimit returns an error if a declaration adds more partitions than the provider or Kafka accepts. To compute
// their replicas first could take minutes, and a broker with ZooKeeper can run out of memory when it validates them.
func (p *Part) checkLimit(ctx context.Context, d declaration, current int) error {
	wanted := max(d.partitions, len(d.assignment))
	if wanted <= current {
		return nil
	}
	if err := placement.CheckGrowth(current, wanted); err != nil {
		return err
	}
	return p.kafka.CheckPartitionCount(ctx, current, wanted)
}

// NewTopic returns the partitions and replicas of a topic to create. Kafka chooses the brokers unless the
// configuration restricts them, or one is down. While a value that decides on replicas is unknown, it has only the
// name and the known counts.
func (p *Part) NewTopic(ctx context.Context, topic string, config Fields) (kafkaapi.NewTopic, error) {
	t := kafkaapi.NewTopic{Name: topic}
	d, known, diags := config.declaration(ctx)
	if !known || diags.HasError() {
		t.Partitions, t.ReplicationFactor = config.Partitions.ValueInt32(), int16(config.declaredFactor())
		return t, p.checkLimit(ctx, declaration{partitions: int(t.Partitions)}, 0)
	}
	if d.assignment != nil {
		t.Assignment = d.assignment
		return t, p.checkLimit(ctx, d, 0)
	}

	counts := kafkaapi.NewTopic{Name: topic, Partitions: int32(d.partitions), ReplicationFactor: int16(d.replicationFactor)}
	if err := p.checkLimit(ctx, d, 0); err != nil {
		return counts, err
	}
	if d.brokers == nil && d.racks == placement.RacksPrefer {
		return p.aroundDownBrokers(ctx, counts, d), nil
	}
	return p.withLists(ctx, counts, d)
}

// withLists returns a new topic with replica lists in place of its counts.
func (p *Part) withLists(ctx context.Context, counts kafkaapi.NewTopic, d declaration) (kafkaapi.NewTopic, error) {
	t := kafkaapi.NewTopic{Name: counts.Name}
	counts, err := p.kafka.WithDefaultCounts(ctx, counts)
	if err != nil {
		return counts, err // a stand-in may still validate the declared counts
	}
	d.partitions, d.replicationFactor = int(counts.Partitions), int(counts.ReplicationFactor)

	brokers, _, err := p.kafka.RegisteredBrokers(ctx)
	if err == nil {
		t.Assignment, err = p.chooseReplicas(ctx, t.Name, d, layout{brokers: brokers})
	}
	return t, err
}
