// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// plannedLimits has the changes that add up: a topic that loses its own limit gets the lower one of its brokers. As in
// plannedChanges, exactly one of two resources sees the other.
type plannedLimits struct {
	mu       sync.Mutex
	defaults []risk.Defaults
	// resets has the configs that each topic loses.
	resets map[string][]string
}

// PlanLimitResets records the configs that a topic loses, and returns the lower limits of brokers that are planned so far.
func (f *Facts) PlanLimitResets(topic string, keys []string) []risk.Defaults {
	p := &f.limits
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.resets == nil {
		p.resets = map[string][]string{}
	}
	p.resets[topic] = append(p.resets[topic], keys...)
	return slices.Clone(p.defaults)
}

// PlanLimitDefaults records lower limits of brokers, and returns the configs that topics lose so far.
func (f *Facts) PlanLimitDefaults(defaults risk.Defaults) map[string][]string {
	p := &f.limits
	p.mu.Lock()
	defer p.mu.Unlock()

	p.defaults = append(p.defaults, defaults)
	return maps.Clone(p.resets)
}

// CheckLimits reads the facts that lower limits on records need, and returns their findings.
func (f *Facts) CheckLimits(ctx context.Context, limits risk.RecordLimits) []risk.Finding {
	if !limits.NeedsWrites() {
		return nil
	}

	writes := f.Writes(ctx, limits.Topic)[limits.Topic]
	traffic := risk.Traffic{Began: writes.At}
	if limits.NeedsTraffic(writes) {
		traffic = f.Traffic(ctx)
		writes = f.readWrites(ctx, []string{limits.Topic})[limits.Topic]
		f.addProducers(ctx, limits.Topic, writes)
	}
	return limits.Findings(writes, traffic)
}

func (f *Facts) addProducers(ctx context.Context, topic string, writes risk.Writes) {
	for i, p := range writes.Partitions {
		if !p.NeedsProducers(writes.At) {
			continue
		}

		producers, err := f.kafka.Producers(ctx, kafkaapi.Replica{Topic: topic, Partition: p.ID, Broker: p.Leader})
		if err != nil {
			return // most principals of plans lack READ, and the doubt stays a note
		}
		for _, producer := range producers {
			writes.Partitions[i].Producers = append(writes.Partitions[i].Producers, risk.Producer(producer))
		}
	}
}

// Users returns the groups whose members use a topic now.
func (f *Facts) Users(ctx context.Context, topic string) risk.Users {
	applications, reason := f.StreamsUsing(ctx, topic)
	users := risk.Users{NotRead: reason}
	for _, group := range applications {
		users.Streams = append(users.Streams, group.Name)
	}

	groups, _ := f.GroupsOf(ctx, topic)
	for _, group := range groups {
		if _, reads := group.Reads[topic]; reads && group.ProtocolType == "consumer" && !group.Streams {
			users.Consumers = append(users.Consumers, group.Name)
		}
	}
	return users
}

// ConnectGroups returns the groups of the Kafka Connect clusters that the principal can see.
func (f *Facts) ConnectGroups(ctx context.Context) []string {
	groups, _ := f.Groups(ctx)

	var names []string
	for _, group := range groups {
		if group.ProtocolType == "connect" {
			names = append(names, group.Name)
		}
	}
	return names
}
