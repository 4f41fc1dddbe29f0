// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// explain returns a text for each part of the goal that the work misses, and for each fact that limits it. planned
// are the shortfalls of the planner. It judges emptied and demoted brokers again, because it also knows the leaders
// and the moves that were dropped.
func (w *work) explain(planned []placement.Shortfall) []string {
	texts := slices.Concat(w.notEmptied(planned), w.notDemoted(), w.hiddenLeaders())

	for _, s := range planned {
		if s = w.withoutGuessedCapacity(s); s.Kind != placement.NotEmptied && s.Kind != placement.NotDemoted && len(s.Brokers) > 0 {
			texts = append(texts, w.withHolds(s, func(*partition) bool { return true }))
		}
	}
	return slices.Concat(texts, w.fullDisks(), w.fullDirs(planned), w.waitingRestore(), w.troubles(), w.withoutRack(), w.hiddenTopics())
}

// notEmptied names the brokers to empty that keep replicas.
func (w *work) notEmptied(planned []placement.Shortfall) []string {
	left := map[int32]bool{}
	for p := range w.partitions {
		for _, id := range w.remaining(p) {
			if slices.Contains(w.goal.toEmpty, id) {
				left[id] = true
			}
		}
	}
	if len(left) == 0 {
		return nil
	}

	s := placement.Shortfall{Kind: placement.NotEmptied, Brokers: slices.Sorted(maps.Keys(left))}
	for _, other := range planned {
		if other.Kind == placement.NotEmptied {
			s.Reasons = other.Reasons
		}
	}
	s.Reasons = slices.Concat(s.Reasons, []placement.Reason{placement.ByMoving})
	return []string{w.withHolds(s, func(p *partition) bool {
		return slices.ContainsFunc(w.remaining(p), func(id int32) bool { return left[id] })
	})}
}

// remaining returns the brokers that may have a replica of a partition when the apply ends.
func (w *work) remaining(p *partition) []int32 {
	if p.isMoving && !w.awaits(p) {
		return slices.Concat(p.former, p.target)
	}
	return w.next(p)
}

// withHolds returns the text of a shortfall. The planner takes all held partitions for moving ones, so the reasons
// of those that matter replace its own.
func (w *work) withHolds(s placement.Shortfall, matters func(*partition) bool) string {
	if !slices.Contains(s.Reasons, placement.ByMoving) {
		return s.String()
	}
	s.Reasons = placement.Added([]placement.Reason{placement.ByMoving}, s.Reasons)

	held := map[hold][]*partition{}
	for p := range w.partitions {
		if reason := w.holds[p]; reason != notHeld && matters(p) {
			held[reason] = append(held[reason], p)
		}
	}

	sentences := []string{s.String()}
	for _, reason := range slices.Sorted(maps.Keys(held)) {
		sentences = append(sentences, w.holdText(reason, held[reason]))
	}
	return strings.Join(sentences, " ")
}

// holdText names the first of the partitions with its reason, and counts the others.
func (w *work) holdText(reason hold, partitions []*partition) string {
	first := partitions[0]
	text := "Partition " + first.String()
	if len(partitions) > 1 {
		text += fmt.Sprintf(", like %d more,", len(partitions)-1)
	}
	text += " " + holdTexts[reason]

	var remedy string
	switch reason {
	case heldByHealth:
		remedy = "Apply again when its replicas are in sync."
	case heldByNoSource:
		remedy = diagnostics.NoHealthyReplica(first.String(), first.Replicas)
	case heldByLeader:
		remedy = fmt.Sprintf("Repair the disk, or stop broker %d so that another replica leads.", first.Leader)
	default:
		return text
	}

	var causes []string
	for _, id := range first.unhealthy {
		causes = append(causes, w.health.Why(first.topic.Name, first.PartitionDescription, id))
	}
	return fmt.Sprintf("%s: %s. %s", text, strings.Join(causes, ", and "), remedy)
}

// notDemoted names the demoted brokers that still lead after the apply.
func (w *work) notDemoted() []string {
	return w.demotedLeaders(func(p *partition) bool { return !w.demotesAfterWait(p) })
}

// demotesAfterWait reports whether an apply waits for the reassignment of a partition, and can then change its leader.
func (w *work) demotesAfterWait(p *partition) bool {
	return w.awaits(p) && !p.topic.isKept && w.elects && !w.isCordoned(p.target)
}

// demotedLeaders names the demoted brokers that lead a selected partition with another healthy replica.
func (w *work) demotedLeaders(selects func(*partition) bool) []string {
	leaders, reasons := map[int32]bool{}, map[string]bool{}
	for p := range w.partitions {
		if w.successor(p) < 0 || !selects(p) {
			continue
		}
		leaders[w.nextLeader(p)] = true

		// The cordon of a broker to empty is no reason, because it can stay until that broker is empty.
		isStuckAfterWait := w.awaits(p) && (!w.elects || w.isCordoned(placement.Added(w.goal.toEmpty, p.target)))

		switch {
		case p.topic.isKept:
			reasons[placement.ByKeep.String()] = true
		case p.isMoving && !isStuckAfterWait:
			reasons[placement.ByMoving.String()] = true
		case !w.elects:
			reasons["This cluster does not elect leaders on request. Use the tools of your platform."] = true
		case p.isUnsettled && !w.isCordoned(w.next(p)):
			reasons["A partition "+holdTexts[heldByLag]] = true
		default:
			reasons[placement.ByCordon.String()] = true
		}
	}
	if len(leaders) == 0 {
		return nil
	}

	return []string{fmt.Sprintf("Leaders remain on demoted %s. %s",
		brokerList(slices.Sorted(maps.Keys(leaders))), strings.Join(slices.Sorted(maps.Keys(reasons)), " "))}
}

// hiddenLeaders names the demoted brokers that have replicas of topics whose leaders are unknown.
func (w *work) hiddenLeaders() []string {
	var brokers []int32
	for _, l := range w.loads() {
		if l.hasHidden && w.isDemoted(l.id) {
			brokers = append(brokers, l.id)
		}
	}
	if len(brokers) == 0 {
		return nil
	}

	return []string{fmt.Sprintf("Leaders of hidden topics may remain on demoted %s, because the principal of this provider "+
		`may not describe these topics. Grant DESCRIBE on Topic "*".`, brokerList(brokers))}
}

// troubles names the brokers that are not well, unless the configuration has taken them out of the balance.
func (w *work) troubles() (texts []string) {
	for _, id := range w.unwell(w.goal) {
		texts = append(texts, fmt.Sprintf("Broker %d %s, so it keeps its replicas, and the balance only empties and demotes brokers. "+
			"Bring it back, or add it to brokers_to_empty if it is gone for good.", id, w.brokers[id].trouble))
	}
	return texts
}

// withoutRack names the brokers that get no replicas because they have no rack.
func (w *work) withoutRack() []string {
	brokers := placement.Added(slices.Concat(w.goal.toEmpty, w.goal.Cordoned), w.brokersWhere(w.lacksRack))
	if len(brokers) == 0 {
		return nil
	}

	return []string{fmt.Sprintf("No replica moves to %s, because broker.rack is not set there and other brokers have a rack. "+
		"A partition could end up twice in one zone. Set broker.rack, and restart the broker.", brokerList(brokers))}
}

func (w *work) hiddenTopics() []string {
	var names []string
	for _, t := range w.topics {
		if t.isHidden && !w.goal.keep.Match(t.Name) {
			names = append(names, t.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}

	return []string{fmt.Sprintf("The principal of this provider may not describe %s. Hidden topics count as load, and only "+
		`an apply with more permissions moves them. Grant DESCRIBE on Topic "*", or add them to keep.`, display.TopicList(names))}
}

// brokerList returns "broker 1" or "brokers [1, 2]".
func brokerList(ids []int32) string {
	if len(ids) == 1 {
		return fmt.Sprint("broker ", ids[0])
	}
	return "brokers " + display.IDs(ids)
}
