// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"maps"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// plannedChanges has the changes of configs and replicas that the resources of one plan have shown so far.
type plannedChanges struct {
	mu sync.Mutex
	// ofBrokers has the edits of brokers and of the cluster default.
	ofBrokers []risk.Edit
	ofTopics  map[string]TopicChanges
}

// TopicChanges has the planned changes of one topic.
type TopicChanges struct {
	Edits    []risk.Edit
	Replicas []risk.ReplicaChange
}

// EarlierChanges has the changes that a new one adds up with. A resource gets them in the same step in which it
// records its own, so of two resources that Terraform plans at the same time, exactly one sees the other.
type EarlierChanges struct {
	// OfBrokers has the edits of brokers and of the cluster default.
	OfBrokers []risk.Edit
	OfTopics  map[string]TopicChanges
}

// Edits returns the edits that may reach a topic.
func (e EarlierChanges) Edits(topic string) []risk.Edit {
	return slices.Concat(e.OfTopics[topic].Edits, e.OfBrokers)
}

// PlanTopicEdit records an edit of a topic's configs.
func (f *Facts) PlanTopicEdit(topic string, edit risk.Edit) EarlierChanges {
	p := &f.changes
	p.mu.Lock()
	defer p.mu.Unlock()

	changes := p.ofTopics[topic]
	changes.Edits = withoutRepeated(changes.Edits, edit)
	p.set(topic, changes)
	earlier := f.earlier(p, topic)

	changes.Edits = append(changes.Edits, edit)
	p.set(topic, changes)
	return earlier
}

// PlanReplicas records a change of a topic's replicas.
func (f *Facts) PlanReplicas(change risk.ReplicaChange) EarlierChanges {
	p := &f.changes
	p.mu.Lock()
	defer p.mu.Unlock()

	earlier, changes := f.earlier(p, change.Topic), p.ofTopics[change.Topic]
	changes.Replicas = append(changes.Replicas, change)
	p.set(change.Topic, changes)
	return earlier
}

// PlanBrokerEdit records an edit of a broker's configs or of the cluster default.
func (f *Facts) PlanBrokerEdit(edit risk.Edit) EarlierChanges {
	p := &f.changes
	p.mu.Lock()
	defer p.mu.Unlock()

	p.ofBrokers = withoutRepeated(p.ofBrokers, edit)
	earlier := f.earlier(p, slices.Collect(maps.Keys(p.ofTopics))...)

	p.ofBrokers = append(p.ofBrokers, edit)
	return earlier
}

// withoutRepeated drops an edit that Terraform plans again, such as that of a replacement.
func withoutRepeated(edits []risk.Edit, again risk.Edit) []risk.Edit {
	return slices.DeleteFunc(edits, again.Same)
}

func (p *plannedChanges) set(topic string, changes TopicChanges) {
	if p.ofTopics == nil {
		p.ofTopics = map[string]TopicChanges{}
	}
	p.ofTopics[topic] = changes
}

// earlier returns a copy of the changes of brokers and of some topics, without those of plans that Terraform has
// discarded. The caller holds the mutex.
func (f *Facts) earlier(p *plannedChanges, topics ...string) EarlierChanges {
	isStaleEdit := func(e risk.Edit) bool { return f.settings.IsDiscarded(e.Request) }
	isStaleChange := func(c risk.ReplicaChange) bool { return f.settings.IsDiscarded(c.Request) }

	earlier := EarlierChanges{
		OfBrokers: slices.DeleteFunc(slices.Clone(p.ofBrokers), isStaleEdit),
		OfTopics:  make(map[string]TopicChanges, len(topics)),
	}
	for _, topic := range topics {
		earlier.OfTopics[topic] = TopicChanges{
			Edits:    slices.DeleteFunc(slices.Clone(p.ofTopics[topic].Edits), isStaleEdit),
			Replicas: slices.DeleteFunc(slices.Clone(p.ofTopics[topic].Replicas), isStaleChange),
		}
	}
	return earlier
}

// BrokerLayers has the values that topics inherit from one broker.
type BrokerLayers struct {
	risk.Layers
	IsDown bool
	// OfTopic says that the broker has described a topic and not itself. That lacks some values which the topic overrides.
	OfTopic bool
}
