// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// diskCopies returns the moves for Run.CheckDisks. Only those that empty a broker can lack space.
func (w *work) diskCopies() runstate.Copies {
	alternative := "add a broker"
	if len(w.goal.toEmpty) > 0 {
		alternative += fmt.Sprintf(", or take %s out of brokers_to_empty", brokerList(w.goal.toEmpty))
	}
	return runstate.Copies{Name: typeName, Subject: "the balance", Alternative: alternative, Preview: w.preview}
}

// fullestText returns how full the fullest disk of a broker is before and after the moves. If the broker does not report
// that, it is the part of a declared capacity that its replicas take.
func (w *work) fullestText(l *load) string {
	if fills := w.preview.Fills(l.id); len(fills) > 0 {
		before := slices.MaxFunc(fills, func(a, b reassign.Fill) int { return cmp.Compare(a.Before, b.Before) }).Before
		return fmt.Sprintf("%.0f -> %.0f", before, fills[0].After)
	}
	if capacity := float64(w.goal.Capacity[l.id]); capacity > 0 {
		return fmt.Sprintf("%.0f -> %.0f", 100*float64(l.before.Bytes)/capacity, 100*float64(l.after.Bytes)/capacity)
	}
	return "unknown"
}

// fullDisks returns a text that names the disks that are above the limit and stay there, if there are any.
func (w *work) fullDisks() []string {
	places := w.disksAboveLimit(func(f reassign.Fill) bool { return f.After > placement.FillLimit })
	if places == "" {
		return nil
	}
	return []string{fmt.Sprintf("These disks stay more than %d %% full: %s. Kafka takes a full directory offline, and the balance "+
		"cannot move replicas between the disks of a broker. Free disk space there.", placement.FillLimit, places)}
}

// relievedDisks returns a text that names the disks that the moves take below the limit, if there are any.
func (w *work) relievedDisks() []string {
	places := w.disksAboveLimit(func(f reassign.Fill) bool { return f.After <= placement.FillLimit })
	if places == "" {
		return nil
	}
	return []string{fmt.Sprintf("The moves take these disks below %d %%: %s.", placement.FillLimit, places)}
}

// disksAboveLimit lists the disks that are above the limit now, and meet a condition.
func (w *work) disksAboveLimit(meets func(reassign.Fill) bool) string {
	var places []string
	for _, b := range w.sortedBrokers() {
		for _, f := range w.preview.Fills(b.id) {
			if f.Before > placement.FillLimit && meets(f) {
				places = append(places, fmt.Sprintf("%s of broker %d (now %.1f %%)", f.Dirs, b.id, f.Before))
			}
		}
	}
	return strings.Join(places, ", ")
}

// withoutGuessedCapacity takes the brokers out of a shortfall about their capacity if that may be too small, because
// their equal disks count as one.
func (w *work) withoutGuessedCapacity(s placement.Shortfall) placement.Shortfall {
	if s.Kind == placement.AlmostFull && len(w.goal.Capacity) == 0 {
		s.Brokers = slices.DeleteFunc(slices.Clone(s.Brokers), w.dirs.IsGuessed)
	}
	return s
}

// fullDirs returns a text that names the directories for which the balance does less, if there are any.
func (w *work) fullDirs(planned []placement.Shortfall) []string {
	if !hasReason(planned, placement.ByRoom) && !w.hasDropped {
		return nil
	}

	largest := int64(0)
	for p := range w.partitions {
		largest = max(largest, p.size)
	}

	var places []string
	gains := w.gains()
	for _, id := range w.accepting() {
		room, isLimited := w.options.Room[id]
		if fills := w.preview.Fills(id); len(fills) > 0 && (w.cramped[id] != "" || isLimited && room.ToLimit-max(gains[id], 0) < largest) {
			places = append(places, fmt.Sprintf("%s of broker %d", cmp.Or(w.cramped[id], fills[0].Dirs), id))
		}
	}
	if len(places) == 0 {
		return nil
	}

	return []string{fmt.Sprintf("More copies could make these log directories more than %d %% full: %s. "+
		"Kafka puts a new replica into the directory with the fewest partitions, however full it is. "+
		"Free or add disk space there.", placement.FillLimit, strings.Join(places, ", "))}
}
