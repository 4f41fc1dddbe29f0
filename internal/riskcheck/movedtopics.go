// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// movedTopics has the results of MovedTopics.
type movedTopics struct {
	topics map[string]risk.Moved
	// unread has the error of each topic of which some moves cannot be judged.
	unread map[string]error
}

// MovedTopics returns the topics whose moves can change a config, with the values at their brokers. planned is the edit to
// judge, and assumed counts as made before it. Moves between brokers that are and stay equal need no request for their topic.
func (f *Facts) MovedTopics(ctx context.Context, moves map[string][]risk.Move, planned, assumed risk.Edit, earlier earlierChanges) movedTopics {
	moves = withoutMoves(moves, func(m risk.Move) bool { return !planned.Reaches(m.To) })
	brokers, edited := f.brokersOfMoves(ctx, moves), editedBrokers(planned, earlier)
	moves = withoutMoves(moves, staysEqual(brokers, edited))
	names := f.withoutCreated(ctx, slices.Sorted(maps.Keys(moves)))

	// All topics are read at the same time, so that they share their requests.
	topics, errs := make([]risk.Moved, len(names)), make([]error, len(names))
	var reading sync.WaitGroup
	for i, name := range names {
		reading.Go(func() { topics[i], errs[i] = f.movedTopic(ctx, kafkaapi.Topic(name), moves[name], brokers, edited) })
	}
	reading.Wait()

	found := movedTopics{topics: map[string]risk.Moved{}, unread: map[string]error{}}
	for i, name := range names {
		if needsNote(errs[i], moves[name]) {
			found.unread[name] = errs[i]
		}

		topic := topics[i]
		topic.Planned, topic.Others = planned, earlier.edits(name)
		topic.Inheritance = topic.After(assumed).Before(earlier.written.reaching(name))
		found.topics[name] = topic
	}
	return found
}

// needsNote reports whether no other message says that the configs of a moved topic cannot be read. The balance and the
// check of min.insync.replicas for a copy name a missing permission themselves.
func needsNote(err error, moves []risk.Move) bool {
	isReported := func(m risk.Move) bool { return m.OfBalance || m.IsCopy && m.Replicas > 0 }
	if errors.Is(err, kafkaapi.ErrNotAuthorized) {
		return !slices.ContainsFunc(moves, isReported)
	}
	return err != nil && !errors.Is(err, kafkaapi.ErrUnknownTopic)
}

// movedTopic returns a topic with the moves that can change a config. The error says why the values of others are missing.
func (f *Facts) movedTopic(
	ctx context.Context, entity kafkaapi.Entity, moves []risk.Move, brokers map[int32]brokerLayers, edited []int32,
) (topic risk.Moved, err error) {
	options := kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: risk.LayerKeys()}
	described := f.kafka.DescribeConfigs(ctx, []kafkaapi.Entity{entity}, options)[0]
	if described.Err != nil {
		return topic, described.Err
	}

	base := layersOf(described)
	topic.Inheritance = risk.Inheritance{Topic: entity.Name, Dialect: f.ConfigDialect(), Own: base[risk.TopicLevel], Brokers: map[int32]risk.Layers{}}

	// These have all values that the topic inherits, also if a broker has described the topic in its place.
	complete := map[int32]brokerLayers{}
	for _, id := range brokersOfRoutes(moves) {
		broker := brokers[id]
		if !broker.IsDown {
			broker = f.layersAt(ctx, entity, base, id)
		}
		if err = cmp.Or(err, broker.Err); broker.Err == nil {
			topic.Brokers[id], complete[id] = broker.Layers, brokerLayers{Layers: broker.Layers}
		}
	}
	topic.DeniesBrokers = f.deniesBrokers.Load()

	isEqual, isMissing := staysEqual(complete, edited), func(id int32) bool { _, isRead := complete[id]; return !isRead }
	topic.Moves = slices.DeleteFunc(slices.Clone(moves), func(m risk.Move) bool { return isEqual(m) || slices.ContainsFunc(m.Brokers(), isMissing) })
	f.countAgain(ctx, topic)
	return topic, err
}

// countAgain gives the moves whose target leads by now the present numbers of replicas. A move can take hours.
func (f *Facts) countAgain(ctx context.Context, topic risk.Moved) {
	if !slices.ContainsFunc(topic.Moves, func(m risk.Move) bool { return m.HasBegun && m.Leads }) {
		return
	}

	for _, p := range replicaCounts(f.offsets().Partitions(ctx, topic.Topic)) {
		for i, m := range topic.Moves {
			if m.Partition == p.Partition && m.To == p.Leader {
				topic.Moves[i].Replicas, topic.Moves[i].InSync = p.Replicas, p.InSync
			}
		}
	}
}

func brokersOfRoutes(moves []risk.Move) (ids []int32) {
	for _, move := range moves {
		ids = append(ids, move.Brokers()...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// brokersOfMoves asks all brokers at the same time, so that those which hang cost one timeout.
func (f *Facts) brokersOfMoves(ctx context.Context, moves map[string][]risk.Move) map[int32]brokerLayers {
	topicAt := map[int32]kafkaapi.Entity{}
	for topic, some := range moves {
		for _, id := range brokersOfRoutes(some) {
			topicAt[id] = kafkaapi.Topic(topic)
		}
	}

	ids := slices.Collect(maps.Keys(topicAt))
	layers := make([]brokerLayers, len(ids))
	kafkaapi.EachBroker(ids, func(i int, id int32) { layers[i] = f.layersUnlessSilent(ctx, topicAt[id], id) })

	found := make(map[int32]brokerLayers, len(ids))
	for i, id := range ids {
		found[id] = layers[i]
	}
	return found
}

// editedBrokers returns the brokers whose own values for topics the plan or the apply changes.
func editedBrokers(planned risk.Edit, earlier earlierChanges) (ids []int32) {
	edits := append(slices.Clone(earlier.ofBrokers), planned)
	for _, write := range earlier.written.ofBrokers {
		edits = append(edits, write.Edit)
	}

	for _, e := range edits {
		if e.Level == risk.BrokerLevel && e.ConcernsMoves() {
			ids = append(ids, e.Broker)
		}
	}
	return ids
}

// staysEqual returns a function that reports whether the brokers of a move are known to give each topic the same values.
// A broker that has described a topic in its place may have left some out.
func staysEqual(brokers map[int32]brokerLayers, edited []int32) func(risk.Move) bool {
	// like has, for each broker that is known and not edited, one that stands for all with its values.
	like := map[int32]int32{}
	for id, broker := range brokers {
		if broker.Err != nil || broker.OfTopic || slices.Contains(edited, id) {
			continue
		}

		first := id
		for other, standsFor := range like {
			if other == standsFor && broker.InheritsAlike(brokers[other].Layers) {
				first = other
			}
		}
		like[id] = first
	}

	return func(m risk.Move) bool {
		return !slices.ContainsFunc(m.Brokers(), func(id int32) bool {
			standsFor, isKnown := like[id]
			return !isKnown || standsFor != like[m.To]
		})
	}
}

// withoutMoves returns a copy without the moves that match, and without the topics that have none left.
func withoutMoves(moves map[string][]risk.Move, matches func(risk.Move) bool) map[string][]risk.Move {
	left := map[string][]risk.Move{}
	for topic, some := range moves {
		for _, move := range some {
			if !matches(move) {
				left[topic] = append(left[topic], move)
			}
		}
	}
	return left
}
