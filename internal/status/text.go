// SPDX-License-Identifier: MPL-2.0

package status

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
)

const (
	// shownRows is how many partitions or throttles a table lists.
	shownRows = 15
	// idsWidth is the width of a list of brokers.
	idsWidth = 14
	// fullPercent and nearlyFullPercent are the shares of a disk from which its number is red and yellow.
	fullPercent, nearlyFullPercent = 90, 80
)

// text returns the report. The summary and the reassignments are first, because -watch cuts off lines below the window.
func (r report) text(s screen) string {
	sections := []string{
		r.summary(s), r.moveTable(s), r.underReplicatedTable(s), r.brokerTable(s), r.trafficTable(s), r.diskTable(s), r.throttleTable(s),
	}
	return strings.Join(slices.DeleteFunc(sections, func(text string) bool { return text == "" }), "\n")
}

func (r report) summary(s screen) string {
	text := s.paragraph(title, fmt.Sprintf("Cluster %s at %s", r.ClusterID, r.Time.Format(time.TimeOnly)))

	switch {
	case r.Progress == nil:
	case r.Progress.Partitions == 0:
		text += s.paragraph(good, r.Progress.String())
	default:
		text += s.paragraph(accent, r.Progress.String())
		text += s.paragraph(faint, "Running moves only: partitions that wait for their turn are not counted")
	}

	switch n := len(r.UnderReplicated); {
	case n > 0:
		text += s.paragraph(bad, display.Count(n, "under-replicated partition"))
	case r.AllTopicsVisible:
		text += s.paragraph(good, "No partition is under-replicated")
	default:
		text += s.paragraph(notice, "No visible partition is under-replicated")
	}

	if t := r.UnneededThrottles; t != nil && len(t.Topics)+len(t.Brokers) > 0 {
		text += s.paragraph(notice, display.Count(len(t.Topics)+len(t.Brokers), "throttle")+" that no reassignment needs")
	}
	for _, warning := range r.Warnings {
		text += s.paragraph(notice, "Warning: "+warning)
	}
	return text
}

func (r report) brokerTable(s screen) string {
	var mostBytes, mostLeaders int64
	for _, b := range r.Brokers {
		mostLeaders = max(mostLeaders, int64(b.Leaders))
		if b.SizeBytes != nil {
			mostBytes = max(mostBytes, *b.SizeBytes)
		}
	}

	var rows [][]string
	for _, b := range r.Brokers {
		size, sizeBar := "?", ""
		if b.SizeBytes != nil {
			size, sizeBar = display.Bytes(*b.SizeBytes), s.bar(*b.SizeBytes, mostBytes)
		}
		rows = append(rows, []string{
			fmt.Sprint(b.ID), cmp.Or(b.Rack, "-"), stateText(s, b.State), r.count(b.Replicas),
			size, sizeBar, fullText(s, b.fullest()), r.count(b.Leaders), s.bar(int64(b.Leaders), mostLeaders),
		})
	}
	return s.table([]column{
		{"BROKER", number}, {"RACK", name}, {"STATE", label}, {"REPLICAS", number},
		{"SIZE", number}, {"", label}, {"FULL", number}, {"LEADERS", number}, {"", label},
	}, rows)
}

// trafficTable has the bytes that each broker writes per second, in all and as a leader.
func (r report) trafficTable(s screen) string {
	if !r.showsTraffic {
		return ""
	}

	var mostIn, mostAsLeader int64
	for _, b := range r.Brokers {
		if b.BytesIn != nil {
			mostIn, mostAsLeader = max(mostIn, *b.BytesIn), max(mostAsLeader, *b.LeaderBytesIn)
		}
	}

	var rows [][]string
	for _, b := range r.Brokers {
		row := []string{fmt.Sprint(b.ID), "?", "", "?", ""}
		if b.BytesIn != nil {
			row = []string{
				fmt.Sprint(b.ID), display.Bytes(*b.BytesIn) + "/s", s.bar(*b.BytesIn, mostIn),
				display.Bytes(*b.LeaderBytesIn) + "/s", s.bar(*b.LeaderBytesIn, mostAsLeader),
			}
		}
		rows = append(rows, row)
	}
	return s.table([]column{{"BROKER", number}, {"BYTES IN", number}, {"", label}, {"AS LEADER", number}, {"", label}}, rows)
}

// fullest returns how full the broker's fullest disk is, or nil if that is unknown.
func (b broker) fullest() (percent *int64) {
	for _, dir := range b.LogDirs {
		if dir.PercentFull != nil && (percent == nil || *dir.PercentFull > *percent) {
			percent = dir.PercentFull
		}
	}
	return percent
}

func fullText(s screen, percent *int64) string {
	if percent == nil {
		return "?"
	}

	text := fmt.Sprintf("%d%%", *percent)
	switch {
	case *percent >= fullPercent:
		return s.paint(bad, text)
	case *percent >= nearlyFullPercent:
		return s.paint(notice, text)
	}
	return text
}

// diskTable lists the log directories of the brokers that have several, failed ones first and then the fullest.
func (r report) diskTable(s screen) string {
	type disk struct {
		logDir
		broker  int32
		urgency int64
	}

	var disks []disk
	for _, b := range r.Brokers {
		for _, dir := range b.LogDirs {
			d := disk{logDir: dir, broker: b.ID}
			if dir.State == diskFailed {
				d.urgency = math.MaxInt64
			} else if dir.PercentFull != nil {
				d.urgency = *dir.PercentFull
			}
			if len(b.LogDirs) > 1 {
				disks = append(disks, d)
			}
		}
	}
	slices.SortStableFunc(disks, func(a, b disk) int { return cmp.Compare(b.urgency, a.urgency) })

	var rows [][]string
	for _, d := range disks {
		free, bar := "?", ""
		if d.PercentFull != nil {
			free, bar = display.Bytes(*d.UsableBytes), s.bar(*d.PercentFull, 100)
		}
		rows = append(rows, []string{fmt.Sprint(d.broker), d.Path, stateText(s, d.State), fullText(s, d.PercentFull), bar, free})
	}
	return firstRows(s, []column{
		{"BROKER", number}, {"LOG DIRECTORY", name}, {"STATE", label}, {"FULL", number}, {"", label}, {"FREE", number},
	}, rows)
}

// count marks a number of partitions as a minimum if topics may be hidden, so that no broker seems empty.
func (r report) count(n int) string {
	if r.AllTopicsVisible {
		return fmt.Sprint(n)
	}
	return fmt.Sprint(n, "+")
}

func stateText(s screen, state string) string {
	switch state {
	case up:
		return s.paint(good, state)
	case cordoned:
		return s.paint(notice, state)
	}
	return s.paint(bad, state)
}

func (r report) moveTable(s screen) string {
	var rows [][]string
	for _, m := range r.Reassignments {
		bar, percent, left := "", "?", "?"
		if m.CopiedBytes != nil {
			copied, total := *m.CopiedBytes, *m.CopiedBytes+*m.RemainingBytes
			bar, percent, left = s.bar(copied, total), fmt.Sprintf("%d%%", 100*copied/max(total, 1)), display.Bytes(total-copied)
		}

		replicas := kafkaapi.Reassignment{Replicas: m.Replicas, Adding: m.Adding, Removing: m.Removing}
		rows = append(rows, []string{
			fmt.Sprintf("%s-%d", m.Topic, m.Partition), ids(replicas.Former()), ids(replicas.Target()), percent, bar, left,
		})
	}
	return firstRows(s, []column{
		{"REASSIGNMENT", name}, {"FROM", label}, {"TO", label}, {"COPIED", number}, {"", label}, {"LEFT", number},
	}, rows)
}

// underReplicatedTable begins with the partitions that have the fewest replicas in sync.
func (r report) underReplicatedTable(s screen) string {
	worstFirst := slices.SortedStableFunc(slices.Values(r.UnderReplicated), func(a, b overview.Partition) int {
		return cmp.Compare(len(a.Replicas)-len(a.OutOfSync), len(b.Replicas)-len(b.OutOfSync))
	})

	var rows [][]string
	for _, p := range worstFirst {
		leader := fmt.Sprint(p.Leader)
		if p.Leader < 0 {
			leader = s.paint(bad, "none")
		}
		rows = append(rows, []string{fmt.Sprintf("%s-%d", p.Topic, p.Partition), leader, ids(p.Replicas), s.paint(bad, ids(p.OutOfSync))})
	}
	return firstRows(s, []column{{"UNDER-REPLICATED", name}, {"LEADER", label}, {"REPLICAS", label}, {"OUT OF SYNC", label}}, rows)
}

func (r report) throttleTable(s screen) string {
	if r.UnneededThrottles == nil {
		return ""
	}

	var rows [][]string
	for _, id := range r.UnneededThrottles.Brokers {
		rows = append(rows, []string{fmt.Sprint("broker ", id), "*.replication.throttled.rate"})
	}
	for _, topic := range r.UnneededThrottles.Topics {
		rows = append(rows, []string{"topic " + topic, "*.replication.throttled.replicas"})
	}
	return firstRows(s, []column{{"UNNEEDED THROTTLE", name}, {"CONFIGS", label}}, rows)
}

// firstRows returns a table with at most shownRows, and the number of the others.
func firstRows(s screen, columns []column, rows [][]string) string {
	if len(rows) <= shownRows {
		return s.table(columns, rows)
	}
	return s.table(columns, rows[:shownRows]) + s.paragraph(faint, fmt.Sprintf("and %d more, see -json", len(rows)-shownRows))
}

// ids returns brokers as "1,2,3". A long list ends with the number of the others: "1001,1002 +3".
func ids(brokers []int32) string {
	var all []string
	for _, id := range brokers {
		all = append(all, fmt.Sprint(id))
	}

	text := strings.Join(all, ",")
	for n := len(all) - 1; len(text) > idsWidth && n > 0; n-- {
		text = fmt.Sprintf("%s +%d", strings.Join(all[:n], ","), len(all)-n)
	}
	return text
}
