// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Group is the progress of a consumer group in one topic.
type Group struct {
	Name string
	// Members is -1 if the number is unknown.
	Members int
	// Committed has the next offset to read. It is empty if the members read the topic and commit nothing.
	Committed map[int32]int64
	// ReadsOthers says that the group has members, and none of them reads this topic.
	ReadsOthers bool
	// PicksPartitions says that the group only stores offsets. Its consumers choose their partitions themselves.
	PicksPartitions bool
}

func (g Group) isStopped() bool { return g.Members == 0 || g.ReadsOthers }

// CommitDelay is how far the committed offset of a group that keeps up may be behind. By default, consumers commit
// every 5 seconds, Kafka Streams every 30, and Kafka Connect every 60.
const CommitDelay = 2 * time.Minute

// keepsUp reports whether a running group lacks only the records since its last commit. In a young topic, all records
// are recent, so the group must also have read three quarters of them.
func (g Group) keepsUp(records Records) bool {
	var behind int64
	for _, p := range records.Partitions {
		next, end := g.next(p), records.readableEnd(p, false)
		if next < end && (p.Recent < 0 || next < p.Recent) {
			return false
		}
		behind += max(end-next, 0)
	}
	return !g.isStopped() && behind <= records.Count()/4
}

// next returns the first offset of a partition that the group has not read.
func (g Group) next(p Partition) int64 { return max(p.Start, g.Committed[p.ID]) }

// readableEnd returns the offset after the last record. Many clients never commit the marker that follows it.
func (r Records) readableEnd(p Partition, markerInDoubt bool) int64 {
	if p.EndsWithMarker || markerInDoubt && r.MarkersNotRead && p.End-p.Start > 1 {
		return p.End - 1
	}
	return p.End
}

// lag has the lost records that a group has not read.
type lag struct {
	Group
	unread int64
	// skipped are the partitions that lose records, and that the group does not read.
	skipped []int32
	// mayBeMarkers says that each unread offset is the last of its partition, and its kind is unknown.
	mayBeMarkers bool
}

func (g lag) isCertain() bool { return g.unread > 0 && len(g.Committed) > 0 && !g.mayBeMarkers }

func isUnread(lags []lag) bool {
	return slices.ContainsFunc(lags, func(g lag) bool { return g.unread > 0 })
}

// lagOf counts the records before an offset in each partition that a group has not read.
func (r Records) lagOf(g Group, end func(Partition) int64) lag {
	found := lag{Group: g}

	var certain int64
	for _, p := range r.Partitions {
		cut := min(end(p), p.End)
		if _, hasOffset := g.Committed[p.ID]; !hasOffset && g.PicksPartitions {
			if cut > p.Start {
				found.skipped = append(found.skipped, p.ID)
			}
			continue
		}

		found.unread += max(min(cut, r.readableEnd(p, false))-g.next(p), 0)
		certain += max(min(cut, r.readableEnd(p, true))-g.next(p), 0)
	}

	found.mayBeMarkers = found.unread > 0 && certain == 0
	return found
}

// lags returns the lag of each group in the records that Kafka deletes now. Records that a group is about to read
// count only if they are older than the retention, or the verdict would change from one plan to the next.
func (l Loss) lags(records Records) []lag {
	var lags []lag
	for _, g := range records.Groups {
		if g.keepsUp(records) {
			lags = append(lags, records.lagOf(g, l.firstKeptByRetention))
		} else {
			lags = append(lags, records.lagOf(g, l.firstKept))
		}
	}
	return lags
}

// lagsSoon returns the stopped groups that certainly lack records which Kafka deletes within lookAhead.
func (l Loss) lagsSoon(records Records) []lag {
	var lags []lag
	for _, g := range records.Groups {
		if found := records.lagOf(g, l.firstKeptSoon); g.isStopped() && found.isCertain() {
			lags = append(lags, found)
		}
	}
	return lags
}

// MayEndWithMarker returns the partitions for which the findings need Partition.EndsWithMarker.
func (l Loss) MayEndWithMarker(records Records) []int32 {
	var ids []int32
	for _, p := range records.Partitions {
		lacksOnlyLast := func(g Group) bool { return g.next(p) == p.End-1 && g.next(p) > p.Start }
		if l.firstKeptSoon(p) >= p.End && slices.ContainsFunc(records.Groups, lacksOnlyLast) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// NeedsRecent reports whether the findings need Partition.Recent.
func (l Loss) NeedsRecent(records Records) bool {
	return slices.ContainsFunc(records.Groups, func(g Group) bool {
		return !g.isStopped() && records.lagOf(g, l.firstKept).unread > records.lagOf(g, l.firstKeptByRetention).unread
	})
}

// namedGroups is how many groups a finding names.
const namedGroups = 5

// worstFirst returns the lags in the order in which a finding names them.
func worstFirst(lags []lag) []lag {
	return slices.SortedFunc(slices.Values(lags), func(a, b lag) int {
		return cmp.Or(cmp.Compare(b.unread, a.unread), strings.Compare(a.Name, b.Name))
	})
}

// linesOfLags returns a line for each group that has not read all the records, the worst first. Each begins with a
// line break.
func linesOfLags(lags []lag) string {
	lags = slices.DeleteFunc(worstFirst(lags), func(g lag) bool { return g.unread == 0 && len(g.skipped) == 0 })
	named := lags[:min(len(lags), namedGroups)]

	var text strings.Builder
	for _, g := range named {
		text.WriteString("\n" + g.line())
		if g.PicksPartitions {
			text.WriteString(" It has never had members, so it may be in use, for example with assign().")
		}
	}
	if more := len(lags) - len(named); more > 0 {
		fmt.Fprintf(&text, "\nNot shown: %s.", display.Count(more, "more group"))
	}
	return text.String()
}

// lineOfAbandoned returns the advice about stopped groups, or nothing. It keeps no record, so it is the last remedy.
// It leaves out groups that have never had members, because Kafka deletes those even while their consumers run.
func lineOfAbandoned(lags []lag) string {
	var names []string
	for _, g := range worstFirst(lags) {
		if g.Members == 0 && !g.PicksPartitions && g.unread > 0 && len(names) < namedGroups {
			names = append(names, g.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}

	groups := groupList(names)
	if len(names) > 1 {
		groups = "one of the " + groups
	}
	return "\nIf " + groups + " is abandoned, delete it and plan again."
}

func (g lag) line() string {
	group := fmt.Sprintf("Group %q", g.Name)
	if g.Members >= 0 {
		group += " (" + display.Count(g.Members, "member") + ")"
	}

	switch {
	case len(g.Committed) == 0:
		return group + " reads the topic and has committed no offset, so it may not have read them."
	case g.unread == 0:
		return fmt.Sprintf("%s has no offset for partitions %s, so their records do not count as unread.", group, display.IDs(g.skipped))
	}

	line := fmt.Sprintf("%s has not read %s of them.", group, display.Number(g.unread))
	switch {
	case g.mayBeMarkers:
		line += " These may be transaction markers. To tell, the provider needs READ on the topic and Kafka 2.8."
	case g.ReadsOthers:
		line += " Its members no longer read this topic."
	}
	return line
}
