// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// snapshot is a topic as brokers describe it at one moment.
type snapshot struct {
	kafkaapi.TopicState
	// replicas are those that each partition has; during a reassignment these are the former and
	// the new ones. target are the replicas that each partition has or gets by its reassignment.
	replicas, target placement.Assignment
	// brokers are all registered brokers; if the cluster lists only those that are alive,
	// registered is false.
	brokers    []kafkaapi.Broker
	registered bool
	// hidden: the cluster does not show replicas, so all lists are empty.
	hidden bool
	// ofEarlierCreate are the partitions that an interrupted create is moving, see findEarlierCreate.
	ofEarlierCreate []int32
}

// alive returns those of the brokers that are up, in the given order.
func (s snapshot) alive(ids []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool {
		b, known := findBroker(s.brokers, id)
		return !known || b.Fenced
	})
}

func (s snapshot) isMoving(partition int32) bool {
	_, is := s.Moving[partition]
	return is
}

// movingTo returns the partitions, ascending, that are being moved to the wanted replicas.
func (s snapshot) movingTo(wanted placement.Assignment) []int32 {
	return s.movingWhere(func(p int32) bool { return slices.Equal(s.target[p], wanted.Replicas(int(p))) })
}

// movingElsewhere returns the partitions, ascending, that are being moved to other replicas than
// wanted.
func (s snapshot) movingElsewhere(wanted placement.Assignment) []int32 {
	return s.movingWhere(func(p int32) bool { return !slices.Equal(s.target[p], wanted.Replicas(int(p))) })
}

// movedByOthers returns the partitions, ascending, that another tool is moving: neither to the
// wanted replicas nor to those in state, to which only an earlier apply of this resource moves
// them.
func (s snapshot) movedByOthers(wanted, state placement.Assignment) []int32 {
	return slices.DeleteFunc(s.movingElsewhere(wanted), func(p int32) bool { return s.isOwnMove(p, state) })
}

// movedByEarlierApply returns the partitions, ascending, that an earlier apply is moving to
// replicas that are no longer wanted.
func (s snapshot) movedByEarlierApply(wanted, state placement.Assignment) []int32 {
	return slices.DeleteFunc(s.movingElsewhere(wanted), func(p int32) bool { return !s.isOwnMove(p, state) })
}

func (s snapshot) isOwnMove(p int32, state placement.Assignment) bool {
	return slices.Equal(s.target[p], state.Replicas(int(p))) || slices.Contains(s.ofEarlierCreate, p)
}

func (s snapshot) movingWhere(keep func(p int32) bool) []int32 {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Moving)), func(p int32) bool { return !keep(p) })
}

// restsAt reports whether each partition that is not being moved has the expected replicas.
func (s snapshot) restsAt(expected placement.Assignment) bool {
	if len(s.target) != len(expected) {
		return false
	}
	for p, replicas := range expected {
		if !s.isMoving(int32(p)) && !slices.Equal(s.target[p], replicas) {
			return false
		}
	}
	return true
}

// mayShowEndedMove reports whether a partition without a reassignment looks as it would during one: it has more replicas
// than expected, and one of them is out of sync although its broker and its disk work.
func (s snapshot) mayShowEndedMove(expected placement.Assignment) bool {
	for p, partition := range s.Partitions {
		if s.isMoving(int32(p)) || len(partition.Replicas) <= len(expected.Replicas(p)) {
			continue
		}
		explained := slices.Concat(partition.InSyncReplicas, partition.OfflineReplicas)
		if slices.ContainsFunc(s.alive(partition.Replicas), func(id int32) bool { return !slices.Contains(explained, id) }) {
			return true
		}
	}
	return false
}

// agrees reports whether two snapshots show the same replicas and reassignments.
func (s snapshot) agrees(other snapshot) bool {
	return s.ID == other.ID && s.replicas.Equal(other.replicas) && s.target.Equal(other.target) && len(s.Moving) == len(other.Moving)
}

// readSnapshot reads a topic and the brokers. If the reassignments are unknown, the snapshot has the
// rest, see isUnlisted.
func readSnapshot(ctx context.Context, kafka Kafka, topic string) (snapshot, error) {
	var state kafkaapi.TopicState
	var describing sync.WaitGroup
	describing.Go(func() { state = kafka.DescribeTopicStates(ctx, []string{topic})[0] })
	brokers, registered, err := kafka.RegisteredBrokers(ctx)
	describing.Wait()

	if err != nil {
		return snapshot{}, err
	}
	return newSnapshot(state, brokers, registered)
}

// readForRefresh is readSnapshot for a refresh: many resources share its requests, and the result
// may be a few seconds old.
func readForRefresh(ctx context.Context, kafka Kafka, topic string) (snapshot, error) {
	brokers, registered, err := kafka.CachedBrokers(ctx)
	if err != nil {
		return snapshot{}, err
	}
	return newSnapshot(kafka.PrefetchedTopicState(ctx, topic), brokers, registered)
}

// readCreated is readSnapshot for a topic that the resource has just created. It has neither reassignments nor
// throttles.
func readCreated(ctx context.Context, kafka Kafka, topic string) (snapshot, error) {
	brokers, registered, err := kafka.CachedBrokers(ctx)
	if err != nil {
		return snapshot{}, err
	}
	described := kafka.DescribeTopics(ctx, []string{topic})[0]
	return newSnapshot(kafkaapi.TopicState{TopicDescription: described}, brokers, registered)
}

// newSnapshot returns an error if the description lacks a partition, as for a moment while partitions
// are added.
func newSnapshot(state kafkaapi.TopicState, brokers []kafkaapi.Broker, registered bool) (snapshot, error) {
	if state.Err != nil {
		return snapshot{}, state.Err
	}
	s := snapshot{TopicState: state, brokers: brokers, registered: registered, hidden: state.HidesReplicas()}
	for p, partition := range state.Partitions {
		if int(partition.Partition) != p || len(partition.Replicas) == 0 && !s.hidden {
			return snapshot{}, fmt.Errorf("the brokers describe topic %q without its partition %d; try again in a moment", state.Name, p)
		}
		s.replicas = append(s.replicas, partition.Replicas)
	}
	s.setReassignments(state.Moving)
	if s.cannotReassign() || s.hidden {
		return s, nil // nothing is being moved that could be listed
	}
	return s, state.MovesErr
}

// cannotReassign reports whether the cluster has no request to reassign partitions: before Kafka 2.4,
// and on some services.
func (s snapshot) cannotReassign() bool { return errors.Is(s.MovesErr, kafkaapi.ErrUnsupported) }

// isUnlisted reports whether an error of a read only means that the principal may not list
// reassignments.
func (s snapshot) isUnlisted(err error) bool {
	return s.MovesErr != nil && errors.Is(err, s.MovesErr) && errors.Is(err, kafkaapi.ErrNotAuthorized)
}

// setReassignments sets the running reassignments, except those of partitions that the description
// did not have.
func (s *snapshot) setReassignments(all map[int32]kafkaapi.Reassignment) {
	s.Moving, s.target = map[int32]kafkaapi.Reassignment{}, s.replicas.Clone()
	for p, one := range all {
		if int(p) < len(s.target) {
			s.Moving[p], s.target[p] = one, one.Target()
		}
	}
}

const (
	// confirmPause lies between two reads that must agree, and confirmReads is how many follow the
	// first one at most.
	confirmPause = 100 * time.Millisecond
	confirmReads = 10
	// maxLag is how long a broker may show a reassignment that has ended. lagReads limits the reads for a topic in
	// which one ends after the other.
	maxLag   = time.Second
	lagReads = 50
	// newTopicTimeout is how long brokers may need to show a topic that was created a moment ago.
	newTopicTimeout = 2 * time.Second
)

// readConfirmed is readSnapshot for decisions; see confirm. It saves the second read if the topic is settled and
// nothing is expected.
func readConfirmed(ctx context.Context, kafka Kafka, topic string, expected placement.Assignment) (snapshot, error) {
	s, err := readSnapshot(ctx, kafka, topic)
	if err != nil || s.Settled && expected == nil && !s.mayShowEndedMove(nil) {
		return s, err
	}
	return confirm(ctx, kafka, s, expected)
}

// readNew is readConfirmed for a topic that may have been created a moment ago. If the brokers do not
// know it, it waits for it. Without state, other replicas than expected are normal, so a settled topic is read once.
func readNew(ctx context.Context, kafka Kafka, topic string, expected placement.Assignment) (s snapshot, err error) {
	deadline := time.Now().Add(newTopicTimeout)
	_ = poll.Until(ctx, confirmPause, confirmPause, func() (bool, error) {
		if s, err = readSnapshot(ctx, kafka, topic); err == nil && (!s.Settled || s.mayShowEndedMove(expected)) {
			s, err = confirm(ctx, kafka, s, expected)
		}
		return !errors.Is(err, kafkaapi.ErrUnknownTopic) || time.Now().After(deadline), nil
	})
	return s, err
}

// confirm reads again until two snapshots agree, unless the first one is as expected. Kafka removes
// a finished reassignment from its list a few milliseconds before all brokers show the final
// replicas. Until then the former and the new replicas look like those of a topic at rest. A busy broker
// takes longer, so snapshots with the signs of a move must agree for maxLag.
func confirm(ctx context.Context, kafka Kafka, s snapshot, expected placement.Assignment) (snapshot, error) {
	if s.hidden || s.restsAt(expected) {
		return s, nil
	}
	reads, changed := 0, time.Now()
	err := poll.UntilAfterPause(ctx, confirmPause, confirmPause, func() (bool, error) {
		earlier, start := s, time.Now()
		var err error
		s, err = readSnapshot(ctx, kafka, s.Name)
		reads++
		if !s.agrees(earlier) {
			changed = time.Now()
		}

		if s.mayShowEndedMove(expected) {
			return start.Sub(changed) >= maxLag || reads >= lagReads, err
		}
		return s.agrees(earlier) || s.restsAt(expected) || reads >= confirmReads, err
	})
	return s, err
}

// numbers returns 0 to n-1.
func numbers(n int) []int32 {
	all := make([]int32, n)
	for i := range all {
		all[i] = int32(i)
	}
	return all
}

// union returns the ids of both lists, ascending and without duplicates.
func union(a, b []int32) []int32 {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// movesTo returns the reassignments that give a topic the wanted replicas, by partition: those to
// submit, and those that are already in progress, whichever tool started them. It skips partitions
// that are being moved elsewhere. before has the replicas in state, former those that an earlier
// apply noted for its running reassignments.
func (s snapshot) movesTo(wanted, before placement.Assignment, former map[int32][]int32) []reassign.Move {
	var moves []reassign.Move
	for i, replicas := range wanted {
		p := int32(i)
		switch {
		case !s.isMoving(p) && !slices.Equal(s.target.Replicas(i), replicas):
			moves = append(moves, reassign.Move{Partition: p, From: s.replicas.Replicas(i), To: replicas})
		case s.isMoving(p) && slices.Equal(s.target[i], replicas):
			moves = append(moves, reassign.Move{Partition: p, From: s.formerReplicas(p, before, former), To: replicas, InFlight: true})
		}
	}
	return moves
}

// former returns the replicas that the partitions had before the running reassignments.
func (s snapshot) former() placement.Assignment {
	replicas := s.target.Clone()
	for p, reassignment := range s.Moving {
		replicas[p] = reassignment.Former()
	}
	return replicas
}

// heldBefore returns the replicas from which an apply moves each partition. It cancels the reassignments of an earlier
// apply that are no longer wanted, which discards their new replicas. It waits for all others.
func (s snapshot) heldBefore(wanted, state placement.Assignment) placement.Assignment {
	held := s.target.Clone()
	for _, p := range s.movedByEarlierApply(wanted, state) {
		held[p] = s.Moving[p].Former()
	}
	return held
}

// formerReplicas returns the replicas that a partition had before its running reassignment. Kafka
// lists the brokers. Their order is known if an apply noted it, or if state has the same brokers.
func (s snapshot) formerReplicas(p int32, before placement.Assignment, former map[int32][]int32) []int32 {
	had := s.Moving[p].Former()
	for _, known := range [][]int32{former[p], before.Replicas(int(p))} {
		if placement.SameSet(known, had) {
			return known
		}
	}
	return had
}

// stillMoving returns the entries of those partitions that are being moved.
func (s snapshot) stillMoving(former map[int32][]int32) map[int32][]int32 {
	left := maps.Clone(former)
	maps.DeleteFunc(left, func(p int32, _ []int32) bool { return !s.isMoving(p) })
	return left
}

// notInSync returns those of the partitions of which a wanted replica is not in sync.
func (s snapshot) notInSync(wanted placement.Assignment, partitions []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(partitions), func(p int32) bool {
		return int(p) >= len(s.Partitions) ||
			!slices.ContainsFunc(wanted.Replicas(int(p)), func(id int32) bool { return !slices.Contains(s.Partitions[p].InSyncReplicas, id) })
	})
}

// withoutPreferredLeader returns those of the partitions whose leader is not their first replica. During a reassignment,
// that is the first one of its target, because a broker may still show the former replicas.
func (s snapshot) withoutPreferredLeader(partitions []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(partitions), func(p int32) bool {
		return int(p) >= len(s.Partitions) || s.hidden || slices.Index(s.target[p], s.Partitions[p].Leader) == 0
	})
}

// elections returns the elections of some results of withoutPreferredLeader.
func (s snapshot) elections(partitions []int32) (elections []reassign.Election) {
	for _, p := range partitions {
		election := reassign.Election{Topic: s.Name, PartitionDescription: s.Partitions[p]}
		election.Replicas = slices.Concat(s.target[p], placement.Added(s.target[p], election.Replicas))
		elections = append(elections, election)
	}
	return elections
}

// electAfterCreate returns the partitions for which a create elects the preferred leader although
// it does not move them: those that have the wanted replicas and whose first replica is in sync and
// not their leader. An earlier create may have moved them and was interrupted, which leaves no
// state. Without the permission there are none, so that the create succeeds.
func electAfterCreate(ctx context.Context, kafka Kafka, s snapshot, wanted placement.Assignment) []int32 {
	partitions := slices.DeleteFunc(s.withoutPreferredLeader(numbers(len(s.replicas))), func(p int32) bool {
		return s.isMoving(p) || !slices.Equal(s.replicas[p], wanted.Replicas(int(p))) || !slices.Contains(s.Partitions[p].InSyncReplicas, s.replicas[p][0])
	})
	if len(partitions) == 0 {
		return nil
	}
	if may, err := kafka.MayAlterCluster(ctx); err != nil || !may {
		return nil
	}
	return partitions
}

// reached returns the replicas to store in state after a failure: those that the partitions have or
// are being moved to. If another tool moves a partition, its replicas in state stay.
func (s snapshot) reached(wanted, before placement.Assignment) placement.Assignment {
	if len(s.target) == 0 {
		return before
	}
	replicas := s.target.Clone()
	for _, p := range s.movedByOthers(wanted, before) {
		if int(p) < len(before) {
			replicas[p] = before[p]
		}
	}
	return replicas
}

func findBroker(all []kafkaapi.Broker, id int32) (kafkaapi.Broker, bool) {
	i := slices.IndexFunc(all, func(b kafkaapi.Broker) bool { return b.ID == id })
	if i < 0 {
		return kafkaapi.Broker{}, false
	}
	return all[i], true
}
