// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Written has the writes of configs that an apply has begun, in their order, with the values that they have replaced.
type Written struct {
	// ofBrokers has those of brokers and of the cluster default.
	ofBrokers []risk.Written
	ofTopics  map[string][]risk.Written
	// moves has the moves that it has begun, by topic. One that fails stays, because the next apply makes it.
	moves map[string][]risk.Move
}

// reaching returns the writes that may reach a topic.
func (w *Written) reaching(topic string) []risk.Written {
	return slices.Concat(w.ofBrokers, w.ofTopics[topic])
}

// writeRecord is the one record of the values that an apply has replaced.
type writeRecord struct {
	turns turns

	mu  sync.Mutex
	all Written
}

// BeginWrite records a write of configs unless passes rejects it. replaced has the present values of the entity. Of two
// writes that add up, the second waits for the verdict of the first, so that a stopped write counts for no other.
func (a *ApplyFacts) BeginWrite(ctx context.Context, c Configs, replaced map[string]string, passes func(earlier *Written) bool) error {
	end, err := a.writes.turns.take(ctx, c.Entity)
	if err != nil {
		return err
	}
	defer end()

	if !passes(a.writes.addingUpWith(c.Entity)) {
		return nil
	}

	c.Last = nil // a value from outside Terraform stops only the write that replaces it
	former := Configs{Entity: c.Entity, Change: configset.Change{Set: replaced}.Only(c.Change.Keys())}
	a.writes.change(c.Entity, func(writes []risk.Written) []risk.Written {
		return append(ended(writes, c.Entity), risk.Written{Edit: c.edit(), Replaced: former.edit().Set})
	})

	// A judged change of replicas adds up with this write, also if the write itself needed no verdict.
	switch edit := c.edit(); {
	case !edit.Changes(risk.MinInSync):
	case edit.Level == risk.TopicLevel:
		a.Start.planTopicEdit(c.Entity.Name, edit)
	default:
		a.Start.planBrokerEdit(edit)
	}
	return nil
}

// BeginMoves is BeginWrite for moves. passes may judge them.
func (a *ApplyFacts) BeginMoves(ctx context.Context, m *Moves, passes func() bool) error {
	entity := kafkaapi.ClusterDefault() // the moves of several topics add up with all writes, like a default
	if topics := slices.Collect(maps.Keys(m.ByTopic)); len(topics) == 1 {
		entity = kafkaapi.Topic(topics[0])
	}

	end, err := a.writes.turns.take(ctx, entity)
	if err != nil {
		return err
	}
	defer end()

	m.written = a.writes.addingUpWith(entity)
	for topic, moves := range m.ByTopic {
		risk.Arrivals(m.written.moves[topic]).SetOrigins(moves)
	}
	if passes() {
		a.writes.addMoves(m.ByTopic)
	}
	return nil
}

// EndWrite records that brokers show the write of a topic or a broker. A write that gets neither this call nor
// DropWrite stays in progress, because Kafka may still make it.
func (a *ApplyFacts) EndWrite(entity kafkaapi.Entity) {
	a.settle(entity, func(writes []risk.Written) []risk.Written { return ended(writes, entity) })
}

// DropWrite forgets the write of a topic or a broker that Kafka has rejected.
func (a *ApplyFacts) DropWrite(entity kafkaapi.Entity) {
	at := Configs{Entity: entity}.edit()
	a.settle(entity, func(writes []risk.Written) []risk.Written {
		return slices.DeleteFunc(writes, func(w risk.Written) bool { return !w.HasEnded && w.IsAt(at) })
	})
}

// settle records the outcome of a write. Checks that see the outcome read the brokers again.
func (a *ApplyFacts) settle(entity kafkaapi.Entity, outcome func([]risk.Written) []risk.Written) {
	if entity.Type == kafkaapi.EntityBroker {
		a.Expire() // they have the values that topics inherit
	}
	a.writes.change(entity, outcome)
}

// ended marks the writes of an entity as ended.
func ended(writes []risk.Written, entity kafkaapi.Entity) []risk.Written {
	at := Configs{Entity: entity}.edit()
	for i, w := range writes {
		writes[i].HasEnded = w.HasEnded || w.IsAt(at)
	}
	return writes
}

// change replaces the list that has the writes of an entity. It passes a copy, because checks may have the list.
func (r *writeRecord) change(entity kafkaapi.Entity, change func([]risk.Written) []risk.Written) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if entity.Type == kafkaapi.EntityBroker {
		r.all.ofBrokers = change(slices.Clone(r.all.ofBrokers))
		return
	}

	if r.all.ofTopics == nil {
		r.all.ofTopics = map[string][]risk.Written{}
	}
	r.all.ofTopics[entity.Name] = change(slices.Clone(r.all.ofTopics[entity.Name]))
}

func (r *writeRecord) addMoves(byTopic map[string][]risk.Move) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.all.moves == nil {
		r.all.moves = map[string][]risk.Move{}
	}
	for topic, moves := range byTopic {
		for _, move := range moves {
			move.HasBegun = true
			r.all.moves[topic] = append(r.all.moves[topic], move)
		}
	}
}

// addingUpWith returns the writes so far that add up with one of an entity. Read the cluster afterwards, or a write can
// count as ended although the reading does not show it.
func (r *writeRecord) addingUpWith(entity kafkaapi.Entity) *Written {
	r.mu.Lock()
	defer r.mu.Unlock()

	if entity.Type == kafkaapi.EntityBroker {
		return &Written{r.all.ofBrokers, maps.Clone(r.all.ofTopics), maps.Clone(r.all.moves)}
	}
	return &Written{
		ofBrokers: r.all.ofBrokers,
		ofTopics:  map[string][]risk.Written{entity.Name: r.all.ofTopics[entity.Name]},
		moves:     map[string][]risk.Move{entity.Name: r.all.moves[entity.Name]},
	}
}
