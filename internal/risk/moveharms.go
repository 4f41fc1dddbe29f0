// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Loss returns what the moves let Kafka delete. A follower counts like a leader, because it can lead at any time.
func (m Moved) Loss() Loss {
	loss := Loss{Topic: m.Topic, isTiered: m.IsTiered(), whyUnknown: m.whyUnknown()}
	for _, r := range m.routes() {
		judge := func(edits []Edit) []Effect { return r.change(edits).Effects(DataLoss) }

		for edits, effect := range r.added(r.To, judge, Effect.isWithin) {
			isUnreported := effect.hasUnknown && !slices.ContainsFunc(edits, Edit.setsUnknown)
			if !r.counts(edits) || isUnreported {
				continue
			}

			found := cause{
				Effect: effect, brokers: []int32{r.To}, others: placesOf(withoutMove(edits)),
				requests: requestsOf(edits), resetOf: r.resetBehind(effect, edits, judge), kept: r.valuesGivenUp(effect, edits),
			}
			i := slices.IndexFunc(loss.causes, func(o cause) bool { return o.isLike(found) && o.brokers[0] == r.To })
			if i < 0 {
				i, loss.causes = len(loss.causes), append(loss.causes, found)
			}
			loss.causes[i].partitions = union(loss.causes[i].partitions, r.partitions())
			loss.wayOut.add(r, edits, effect.configs...)
			loss.wayOut.mayHaveDeleted = loss.wayOut.mayHaveDeleted || !r.IsCopy && len(judge(onlyMove(edits))) > 0
		}
	}
	return loss
}

// KeepsLess returns a note if a partition gets values that delete records earlier, even if they delete none now. A plan has
// no such note, so it is for moves that no plan has shown.
func (m Moved) KeepsLess() []Finding {
	loss := m.Loss()
	if len(loss.causes) == 0 {
		return nil
	}

	note := Note("New leader deletes records earlier", fmt.Sprintf("For topic %q, %s", m.Topic, loss.Causes()))
	note.Object = m.Topic
	return []Finding{note}
}

// RecordLimits returns the limits that are lower at a new first replica.
func (m Moved) RecordLimits() RecordLimits {
	limits := RecordLimits{Topic: m.Topic}
	for _, r := range m.leaderRoutes() {
		judge := func(edits []Edit) []loweredLimit { return r.change(edits).loweredLimits() }

		for edits, found := range r.added(r.To, judge, loweredLimit.isWithin) {
			if r.counts(edits) {
				limits.wayOut.add(r, edits, found.config)
				found.difference = r.explained(found.difference, edits)
				same := limits.add(found)
				same.partitions = union(same.partitions, r.partitions())
			}
		}
	}
	return limits
}

// The objects of the risks of brokers begin with ofBrokers. A move of an apply has one of them if its plan had.
const (
	ofBrokers = "broker/"
	ofDefault = ofBrokers + "default"
)

// Outage judges the values of a new first replica that stop producers whichever records they write. capped is that of
// Replication.
func (m Moved) Outage(capped bool) (findings []Finding) {
	var remedy wayOut
	byObject := map[string][]Effect{}
	report := func(object string, r routed, edits []Edit, effect Effect) {
		if r.counts(edits) && effect.isHarm() {
			remedy.add(r, edits, effect.configs...)
			effect.Difference = r.explained(effect.Difference, edits)
			byObject[object] = append(byObject[object], effect)
		}
	}

	for _, r := range m.leaderRoutes() {
		floors := func(edits []Edit) []Effect { return r.change(edits).withoutMinimum().Effects(Outage) }
		for edits, effect := range r.added(r.To, floors, Effect.isSame) {
			switch configs := withoutMove(edits); {
			case len(configs) == 0 || lowestLevel(configs) == TopicLevel:
				report(m.Topic, r, edits, effect)
			case !r.Planned.isMove() || !r.followsWrites():
				// The resource of the broker or of the default reports such a value for all topics.
			case lowestLevel(configs) == DefaultLevel:
				report(ofDefault, r, edits, effect)
			default:
				report(fmt.Sprint(ofBrokers, r.To), r, edits, effect)
			}
		}

		minimum := func(edits []Edit) []Effect { return r.minimumChange(edits, capped).Effects(Outage) }
		for edits, effect := range r.added(r.To, minimum, Effect.isSame) {
			object, configs := m.Topic, withoutMove(edits)
			if len(configs) == 1 && configs[0].Level == DefaultLevel && slices.ContainsFunc(minimum(configs), effect.isSame) {
				object = ofDefault // only an apply gets here
			}
			report(object, r, edits, effect)
		}
	}

	for _, object := range slices.Sorted(maps.Keys(byObject)) {
		finding := interruptions(Outage, object, fmt.Sprintf("topic %q", m.Topic), byObject[object])[0]
		finding.Detail += remedy.line()
		findings = append(findings, finding)
	}
	return findings
}

func (m Moved) leaderRoutes() []routed {
	return slices.DeleteFunc(m.routes(), func(r routed) bool { return !r.Leads })
}

// minimumChange returns the change of min.insync.replicas with the replicas after the moves.
func (r routed) minimumChange(edits []Edit, capped bool) ConfigChange {
	change := r.view(r.Origin, edits, []string{MinInSync}, false)
	change.Replication.Capped = capped
	for _, m := range r.moves {
		if m.Replicas > 0 {
			count := ReplicaCount{Topic: r.Topic, Partition: m.Partition, Replicas: m.Replicas, InSync: m.InSync, Leader: m.To}
			change.Replication.Partitions = append(change.Replication.Partitions, count)
		}
	}
	return change
}

// explained adds the broker and the other edits to the changed values of a move.
func (r routed) explained(difference string, edits []Edit) string {
	text := difference + " (" + valuesOf(r.To, r.partitions()) + ")"
	if places := placesOf(withoutMove(edits)); places != "" {
		text += ", with the planned change of " + places
	}
	return text
}

// valuesOf says that partitions move to a broker.
func valuesOf(broker int32, partitions []int32) string {
	if len(partitions) == 1 {
		return fmt.Sprintf("partition %d gets the values of broker %d", partitions[0], broker)
	}
	return fmt.Sprintf("partitions %s get the values of broker %d", display.SomeIDs(partitions), broker)
}

// MoveFindings joins the losses of all topics of a change as DefaultFindings does. One note of each kind stands for all.
func MoveFindings(ofTopics []Finding) []Finding {
	findings, noted := sortedLosses(ofTopics)
	for _, summary := range slices.Sorted(maps.Keys(noted)) {
		note := noted[summary][0]
		if len(noted[summary]) > 1 {
			note.Detail += appliesTo(noted[summary])
		}
		findings = append(findings, note)
	}
	return findings
}

// MoveOutages is MoveFindings for the findings about new first replicas.
func MoveOutages(ofTopics []Finding) []Finding {
	var harms, others []Finding
	for _, f := range ofTopics {
		if f.IsNote() || f.IsNotChecked() || strings.HasPrefix(f.Object, ofBrokers) {
			others = append(others, f)
		} else {
			harms = append(harms, f)
		}
	}
	return append(withSharedSummary(harms, "More topics will reject their producers"), others...)
}

// FollowerMayDelete returns the note for a loss that the configs of a resource prevent if they arrive in time.
// notRead says why it is unknown whether the follower lacks records.
func (l Loss) FollowerMayDelete(notRead Reason) Finding {
	note := Note("Follower may delete records before it leads", fmt.Sprintf("For topic %q, %s The planned configs protect only the records "+
		"that this broker still has at the apply. Before you let it lead, follow %s.", l.Topic, l.Causes(), movesGuide))
	if notRead.IsSet() {
		note.Detail += "\n\nThe provider did not check whether the follower has deleted records already: " + notRead.Text
	}
	note.Object = l.Topic
	return note
}

// MovesNotRead returns the note for moves whose configs could not be read.
func MovesNotRead(topics []string, reason Reason) Finding {
	question := fmt.Sprintf("whether the moved partitions of %s inherit harmful configs from their new brokers", display.TopicList(topics))
	return NotChecked(DataLoss, topics[0], question, reason).AsNote()
}

// union returns the items of both lists, sorted and without duplicates.
func union[T int32 | string](a, b []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
