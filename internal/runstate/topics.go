// SPDX-License-Identifier: MPL-2.0

package runstate

import "sync"

// PlannedTopics has the topics that the kafka_topic resources of one plan have, give up and create.
type PlannedTopics struct {
	mu     sync.Mutex
	topics map[string]*plannedTopic
	// newNames has the first new topic for each name as Kafka compares it.
	newNames map[string]string
}

type plannedTopic struct {
	isNew, isRefreshed, isProtected bool
	// At most one of these is true: see TakeForTainted and Release.
	isTainted, isReleased bool
}

// topic returns the data of a name. The caller holds the mutex.
func (p *PlannedTopics) topic(name string) *plannedTopic {
	if p.topics == nil {
		p.topics = map[string]*plannedTopic{}
	}
	if p.topics[name] == nil {
		p.topics[name] = new(plannedTopic)
	}
	return p.topics[name]
}

// MarkRefreshed records that a resource has the topic in state, and whether it protects it from deletion.
func (p *PlannedTopics) MarkRefreshed(name string, isProtected bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if topic := p.topic(name); !topic.isRefreshed {
		topic.isRefreshed, topic.isProtected = true, isProtected
	}
}

// Refreshed returns the arguments of the first MarkRefreshed for a name.
func (p *PlannedTopics) Refreshed(name string) (isProtected, isRefreshed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	topic := p.topic(name)
	return topic.isProtected, topic.isRefreshed
}

// TakeForTainted records that a create replaces the tainted resource of a topic. It returns false if the resource
// has released the topic.
func (p *PlannedTopics) TakeForTainted(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	topic := p.topic(name)
	topic.isTainted = !topic.isReleased
	return topic.isTainted
}

// Release records that the resource with a topic in state no longer declares it. It returns false if a create has
// taken that resource for a tainted one.
func (p *PlannedTopics) Release(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	topic := p.topic(name)
	topic.isReleased = !topic.isTainted
	return topic.isReleased
}

// Create records a new topic with its name as Kafka compares it. It returns the first new topic that compares equal.
func (p *PlannedTopics) Create(name, compared string) (first string) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.topic(name).isNew = true
	if p.newNames == nil {
		p.newNames = map[string]string{}
	}
	if p.newNames[compared] == "" {
		p.newNames[compared] = name
	}
	return p.newNames[compared]
}

// Creates reports whether a kafka_topic that was planned earlier creates the topic.
func (p *PlannedTopics) Creates(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.topic(name).isNew
}
