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
	ofTopics  map[string]topicChanges
	moves     map[string][]risk.Move
}

// topicChanges has the planned changes of one topic.
type topicChanges struct {
	edits    []risk.Edit
	replicas []risk.ReplicaChange
}

// earlierChanges has the changes that a new one adds up with. A resource gets them in the same step in which it
// records its own, so of two resources that Terraform plans at the same time, exactly one sees the other.
type earlierChanges struct {
	// ofBrokers has the edits of brokers and of the cluster default.
	ofBrokers []risk.Edit
	ofTopics  map[string]topicChanges
	moves     map[string][]risk.Move
	// written takes the place of all edits for a write of configs or a move.
	written Written
}

// forWrite returns the changes with the writes of an apply in place of the edits, because their check may still stop
// those. Without written, it returns the changes as they are.
func (e earlierChanges) forWrite(written *Written) earlierChanges {
	if written == nil {
		return e
	}

	earlier := earlierChanges{ofTopics: map[string]topicChanges{}, moves: written.moves, written: *written}
	for topic := range written.ofTopics {
		earlier.ofTopics[topic] = topicChanges{}
	}
	for topic, changes := range e.ofTopics {
		earlier.ofTopics[topic] = topicChanges{replicas: changes.replicas}
	}
	return earlier
}

// hasWritten reports whether an earlier write of a topic matches.
func (e earlierChanges) hasWritten(topic string, matches func(risk.Edit) bool) bool {
	return slices.ContainsFunc(e.written.ofTopics[topic], func(w risk.Written) bool { return !w.Fails && matches(w.Edit) })
}

// edits returns the edits that may reach a topic.
func (e earlierChanges) edits(topic string) []risk.Edit {
	return slices.Concat(e.ofTopics[topic].edits, e.ofBrokers)
}

// planTopicEdit records an edit of a topic's configs.
func (f *Facts) planTopicEdit(topic string, edit risk.Edit) earlierChanges {
	p := f.changes
	p.mu.Lock()
	defer p.mu.Unlock()

	changes := p.ofTopics[topic]
	changes.edits = withoutRepeated(changes.edits, &edit)
	p.set(topic, changes)
	earlier := f.earlier(p, topic)
	earlier.moves = f.earlierMoves(map[string][]risk.Move{topic: p.moves[topic]})

	changes.edits = append(changes.edits, edit)
	p.set(topic, changes)
	return earlier
}

// planReplicas records a change of a topic's replicas.
func (f *Facts) planReplicas(change risk.ReplicaChange) earlierChanges {
	p := f.changes
	p.mu.Lock()
	defer p.mu.Unlock()

	earlier, changes := f.earlier(p, change.Topic), p.ofTopics[change.Topic]
	changes.replicas = append(changes.replicas, change)
	p.set(change.Topic, changes)
	return earlier
}

// planMoves records moves. They add up only with edits, because each is judged from the present leader.
func (f *Facts) planMoves(byTopic map[string][]risk.Move) earlierChanges {
	p := f.changes
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.moves == nil {
		p.moves = map[string][]risk.Move{}
	}
	var edited []string
	for topic, moves := range byTopic {
		p.moves[topic] = append(p.moves[topic], moves...)
		if _, isEdited := p.ofTopics[topic]; isEdited {
			edited = append(edited, topic)
		}
	}
	return f.earlier(p, edited...)
}

// earlierMoves returns a copy without the moves of plans that Terraform has discarded.
func (f *Facts) earlierMoves(moves map[string][]risk.Move) map[string][]risk.Move {
	return withoutMoves(moves, func(m risk.Move) bool { return f.settings.IsDiscarded(m.Request) })
}

// planBrokerEdit records an edit of a broker's configs or of the cluster default.
func (f *Facts) planBrokerEdit(edit risk.Edit) earlierChanges {
	p := f.changes
	p.mu.Lock()
	defer p.mu.Unlock()

	p.ofBrokers = withoutRepeated(p.ofBrokers, &edit)
	earlier := f.earlier(p, slices.Collect(maps.Keys(p.ofTopics))...)
	earlier.moves = f.earlierMoves(p.moves)

	p.ofBrokers = append(p.ofBrokers, edit)
	return earlier
}

// withoutRepeated drops an edit that Terraform plans again, such as that of a replacement. Its second plan has no state,
// so it takes the last values from the first.
func withoutRepeated(edits []risk.Edit, again *risk.Edit) []risk.Edit {
	if i := slices.IndexFunc(edits, again.Same); i >= 0 && len(again.Last) == 0 {
		again.Last = edits[i].Last
	}
	return slices.DeleteFunc(edits, again.Same)
}

func (p *plannedChanges) set(topic string, changes topicChanges) {
	if p.ofTopics == nil {
		p.ofTopics = map[string]topicChanges{}
	}
	p.ofTopics[topic] = changes
}

// earlier returns a copy of the changes of brokers and of some topics, without those of plans that Terraform has
// discarded. The caller holds the mutex.
func (f *Facts) earlier(p *plannedChanges, topics ...string) earlierChanges {
	isStaleEdit := func(e risk.Edit) bool { return f.settings.IsDiscarded(e.Request) }
	isStaleChange := func(c risk.ReplicaChange) bool { return f.settings.IsDiscarded(c.Request) }

	earlier := earlierChanges{
		ofBrokers: slices.DeleteFunc(slices.Clone(p.ofBrokers), isStaleEdit),
		ofTopics:  make(map[string]topicChanges, len(topics)),
	}
	for _, topic := range topics {
		earlier.ofTopics[topic] = topicChanges{
			edits:    slices.DeleteFunc(slices.Clone(p.ofTopics[topic].edits), isStaleEdit),
			replicas: slices.DeleteFunc(slices.Clone(p.ofTopics[topic].replicas), isStaleChange),
		}
	}
	return earlier
}
