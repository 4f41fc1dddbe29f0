// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// The summaries of the notes about a change of the way in which Kafka deletes. A shorter retention has none, because
// the records that reach it later are its purpose.
const (
	otherCleanup     = "Kafka will delete records in another way"
	uncleanElections = "Unclean elections can delete records"
)

// laterNotes has those summaries, each with what to do.
var laterNotes = []struct{ summary, advice string }{
	{otherCleanup, "The provider found no stored record that this deletes now. Check that no application depends on the present way."},
	{uncleanElections, "Allow them only if availability matters more than these records."},
}

// lessCompaction: with only the policy "compact", Kafka keeps the newest record of each key for good. Retention deletes
// that one too, also beside compaction.
func lessCompaction(c ConfigChange) (Effect, bool) {
	was, will := c.was(cleanupPolicy), c.will(cleanupPolicy)
	ends := mayInclude(was, "compact") && (will == Unknown || !mayInclude(will, "compact"))
	_, age := c.retention(retentionMs)
	_, size := c.retention(retentionBytes)
	isLimited := min(age, size) < math.MaxInt64

	effect := Effect{summary: otherCleanup, reach: reach{dropsKeys: isLimited && mayInclude(was, "compact")}}
	if strings.HasPrefix(strings.TrimSpace(will), "[") { // kafka-configs.sh needs brackets, and removes them itself
		effect.rejection = "Kafka rejects brackets in a list. Separate the policies only with commas."
	}
	switch {
	case ends && isLimited:
		effect.Reason = "Compaction ends, and the retention deletes even the newest record of a key."
	case ends:
		effect.Reason = "Compaction ends, and Kafka deletes no record until a retention applies. That then deletes even the newest record of a key."
	case isLimited:
		effect.Reason = "The retention begins to apply, and deletes even the newest record of a key."
	default:
		effect.Reason = "Kafka deletes old records as soon as a retention is set, even the newest record of a key."
	}
	return effect, ends || c.addsPolicy("delete")
}

// State says why an application cannot do without any key of a topic. The zero value knows of no such application.
type State struct {
	// Of completes "The topic holds the state of".
	Of string
	// NotRead says why such an application may be hidden, with the remedy.
	NotRead Reason
}

const (
	transactionsTopic = "__transaction_state"
	// tieredMetadataTopic is not in internalTopics, because brokers write it as clients.
	tieredMetadataTopic = "__remote_log_metadata"
)

// internalTopics has the data that Kafka keeps in each of its internal topics.
var internalTopics = map[string]string{
	"__consumer_offsets":  "the committed offsets of groups",
	transactionsTopic:     "the state of transactional IDs and their open transactions",
	"__share_group_state": "the progress of share groups",
}

// WrittenByBrokers reports whether a topic is one of Kafka's internal ones, to which no client writes.
func WrittenByBrokers(topic string) bool { return internalTopics[topic] != "" }

// StateByName returns the state that the name of a topic proves.
func StateByName(topic string) State {
	switch {
	case WrittenByBrokers(topic):
		return State{Of: "Kafka's groups or transactions"}
	case topic == tieredMetadataTopic:
		return State{Of: "Kafka's tiered storage"}
	case topic == "_schemas":
		return State{Of: "a schema registry"}
	default:
		return State{}
	}
}

// NeedsState reports whether the findings need Loss.State.
func (l Loss) NeedsState() bool { return slices.ContainsFunc(l.causes, cause.dropsKeys) }

func (c cause) dropsKeys() bool { return c.reach.dropsKeys }

// losesState reports whether a retention begins to apply to stored keys that an application needs.
func (l Loss) losesState(records Records) bool {
	return l.State.Of != "" && slices.ContainsFunc(l.causes, func(c cause) bool { return c.dropsKeys() && c.hasRecords(records) })
}

// startsCompaction reports whether a partition with records begins to reject those without a key.
func (l Loss) startsCompaction(records Records) bool {
	return slices.ContainsFunc(l.causes, func(c cause) bool { return c.reach.needsKeys && c.hasRecords(records) })
}

// hasRecords reports whether the brokers of a cause have any of the records.
func (c cause) hasRecords(records Records) bool {
	c.reach = reach{by: everyRecord}
	return records.only(c.firstKept).Count() > 0
}

// later returns the notes about a change that deletes no record now. subject names the topic or broker in a sentence.
// An unknown value counts only if there are records, because it may be any config of a new topic.
func (l Loss) later(subject string, records Records) []Finding {
	var notes []Finding
	for _, kind := range laterNotes {
		noted := l
		noted.causes = slices.DeleteFunc(slices.Clone(l.causes), func(c cause) bool {
			isElsewhere := len(records.Partitions) > 0 && !slices.ContainsFunc(records.Partitions, c.concerns)
			return c.summary != kind.summary || isElsewhere || c.hasUnknown && !c.hasRecords(records)
		})
		if len(noted.causes) == 0 {
			continue
		}

		note := Note(kind.summary, fmt.Sprintf("For %s, %s %s", subject, noted.Causes(), kind.advice))
		if noted.NeedsState() && l.State.NotRead.IsSet() {
			note.stateNotRead = l.State.NotRead
			note.Detail += stateNotChecked("the topic", l.State.NotRead)
		}
		note.Object = l.Topic
		notes = append(notes, note)
	}
	return notes
}

// stateNotChecked returns the last paragraph of a note about topics that may hold the state of an application.
func stateNotChecked(topics string, reason Reason) string {
	return fmt.Sprintf("\n\nThe provider did not check whether a running Kafka Streams application keeps its state in %s: %s", topics, reason.Text)
}
