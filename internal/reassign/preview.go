// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// Preview says what moves cost, and whether they fit on the disks. All resources show it in their plans.
type Preview struct {
	// Replicas and Bytes are those of the copies that have not begun. Bytes leaves out UnknownSizes partitions.
	Replicas, UnknownSizes int
	Bytes                  int64
	// BytesLeft are those that the copies in progress still lack.
	BytesLeft int64
	// Flows has the brokers that still have to receive or send a replica.
	Flows map[int32]Flow
	// Needs has the least disk space that the moves need on each broker that gets a replica: the bytes that it
	// gains in the end, or its largest new replica.
	Needs map[int32]int64
	// FewerRacks is the number of partitions that end up on fewer racks than they are on now.
	FewerRacks int

	// Stuck are the moves that fit below their ceiling in no order that the executor knows.
	Stuck []Transfer
	// Full has the reasons for those that may use all free space, and Limited those for the others, by broker.
	Full, Limited []*Shortage
	// Overfills are the volumes that the other moves take above FillLimit, at most one for each broker.
	Overfills []*Shortage
}

// Flow has the bytes that a broker receives and sends.
type Flow struct{ In, Out int64 }

// NewPreview judges the moves of existing partitions. dirs must count all replicas of the brokers that get one.
func NewPreview(transfers []Transfer, dirs LogDirs, racks Racks) Preview {
	p := Preview{Flows: map[int32]Flow{}}
	for _, t := range transfers {
		p.addCopies(t, dirs)
		if !t.InFlight && racks.Count(t.To) < racks.Count(t.From) {
			p.FewerRacks++
		}
	}

	p.Needs = needsOf(transfers, dirs)
	s := newSequence(transfers, dirs)
	for _, next := range s.stuck {
		p.Stuck = append(p.Stuck, next.Transfer)
	}
	p.Full, p.Limited = s.shortages(UpToFull), s.shortages(UpToLimit)
	for _, id := range slices.Sorted(maps.Keys(s.overfills)) {
		p.Overfills = append(p.Overfills, s.overfills[id])
	}
	return p
}

func (p *Preview) addCopies(t Transfer, dirs LogDirs) {
	adding := t.Adding()
	if t.MayNotEnd || len(adding) == 0 {
		return
	}
	if !t.InFlight && t.Size < 0 {
		p.UnknownSizes++
	}

	for _, id := range adding {
		bytes := max(t.Size, 0)
		if t.InFlight {
			bytes = dirs.missing(t.on(id), t.Size)
			p.BytesLeft += bytes
		} else {
			p.Replicas++
			p.Bytes += bytes
		}

		p.Flows[id] = Flow{In: p.Flows[id].In + bytes, Out: p.Flows[id].Out}
		if t.Leader >= 0 {
			p.Flows[t.Leader] = Flow{In: p.Flows[t.Leader].In, Out: p.Flows[t.Leader].Out + bytes}
		}
	}
}

func needsOf(transfers []Transfer, dirs LogDirs) map[int32]int64 {
	gains, needs := map[int32]int64{}, map[int32]int64{}
	for _, t := range transfers {
		if t.MayNotEnd {
			continue
		}
		for _, id := range t.Removing() {
			gains[id] -= dirs.sizes[t.on(id)]
		}
		for _, id := range t.Adding() {
			if bytes := dirs.missing(t.on(id), t.Size); bytes > 0 {
				gains[id], needs[id] = gains[id]+bytes, max(needs[id], bytes)
			}
		}
	}

	for id := range needs {
		needs[id] = max(needs[id], gains[id])
	}
	return needs
}

// FullSummary returns the summary of the error about a broker on which moves do not fit.
func FullSummary(broker int32) string {
	return fmt.Sprintf("Broker %d has too little disk space", broker)
}

// Racks has the rack of each broker that is known to have one.
type Racks map[int32]string

// RacksOf returns the racks of the brokers that a cluster lists.
func RacksOf(brokers []kafkaapi.Broker) Racks {
	racks := Racks{}
	for _, b := range brokers {
		if b.Rack != "" {
			racks[b.ID] = b.Rack
		}
	}
	return racks
}

// Count returns the number of racks that replicas are known to be in.
func (r Racks) Count(replicas []int32) int {
	var known []string
	for _, id := range replicas {
		if rack := r[id]; rack != "" && !slices.Contains(known, rack) {
			known = append(known, rack)
		}
	}
	return len(known)
}

// Brokers returns the IDs of the brokers that receive or send a replica, ascending.
func (p Preview) Brokers() []int32 { return slices.Sorted(maps.Keys(p.Flows)) }

// RacksText returns a sentence about the partitions that lose a rack, or "" if there are none.
func (p Preview) RacksText() string {
	if p.FewerRacks == 0 {
		return ""
	}
	return fmt.Sprintf("Apply leaves %s on fewer racks than now.", display.Count(p.FewerRacks, "partition"))
}

// Duration estimates the time of the slowest broker, because a throttle limits the bytes that each broker
// receives and those that it sends. Brokers without an entry in limits have the configured rate.
func (p Preview) Duration(configured int64, limits map[int32]throttle.Limits) (longest time.Duration) {
	for id, flow := range p.Flows {
		in, out := cmp.Or(limits[id].In, configured), cmp.Or(limits[id].Out, configured)
		longest = max(longest, CopyTime(flow.In, in), CopyTime(flow.Out, out))
	}
	return longest
}

// maxCopySeconds is a hundred years, which a time.Duration can hold.
const maxCopySeconds = 100 * 365 * 24 * 3600

// CopyTime returns how long it takes to copy so many bytes: at least a second, at most a hundred years.
// Without bytes or without a rate, it returns 0.
func CopyTime(bytes, bytesPerSecond int64) time.Duration {
	if bytes <= 0 || bytesPerSecond <= 0 {
		return 0
	}
	seconds := min(float64(bytes)/float64(bytesPerSecond), maxCopySeconds)
	return max(time.Duration(seconds*float64(time.Second)).Round(time.Second), time.Second)
}

// OverfillText returns a sentence that says how full copies make a volume.
func (s *Shortage) OverfillText() string {
	return fmt.Sprintf("The copies can make %s of broker %d up to %.0f %% full, and Kafka takes a full directory offline.",
		s.Dirs(), s.Broker, math.Ceil(s.Percent()))
}
