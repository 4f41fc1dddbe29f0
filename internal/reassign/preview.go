// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"cmp"
	"fmt"
	"maps"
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
	// FewerRacks is the number of partitions that end up on fewer racks than they are on now.
	FewerRacks int

	// Stuck are the moves that fit below their ceiling in no order that the executor knows.
	Stuck []Transfer
	// Full has the reasons for those that may use all free space, and Limited those for the others, by broker.
	Full, Limited []*Shortage
	// Overfills are the volumes that the other moves take above placement.FillLimit, at most one for each broker.
	Overfills []*Shortage
	// Guesses are the volumes that the preview takes for several equal disks. As one disk, they would get above placement.FillLimit.
	Guesses []*Shortage

	dirs               LogDirs
	transfers, running []Transfer
	// end is the gate after the moves that fit.
	end *gate
}

// Flow has the bytes that a broker receives and sends.
type Flow struct{ In, Out int64 }

// NewPreview replays the gate for the moves of a resource. Those in progress are the ones that its apply waits for. running
// has them too, and all others on the brokers that get a replica. dirs must count all replicas of these brokers.
func NewPreview(transfers, running []Transfer, dirs LogDirs, racks Racks) Preview {
	p := Preview{Flows: map[int32]Flow{}, dirs: dirs, transfers: transfers, running: running}
	for _, t := range transfers {
		p.addCopies(t, dirs)
		if !t.InFlight && racks.Count(t.To) < racks.Count(t.From) {
			p.FewerRacks++
		}
	}

	p.end = newGate(dirs.IfSeparate(), running)
	s := newSequence(p.end, transfers)
	for _, next := range s.stuck {
		p.Stuck = append(p.Stuck, next.Transfer)
	}
	p.Full, p.Limited = s.shortages(UpToFull), s.shortages(UpToLimit)
	for _, id := range slices.Sorted(maps.Keys(s.overfills)) {
		p.Overfills = append(p.Overfills, s.overfills[id])
	}

	if slices.ContainsFunc(p.Brokers(), dirs.IsGuessed) {
		p.Guesses = guessesOf(newSequence(newGate(dirs, running), transfers))
	}
	return p
}

// guessesOf returns the shortages of a sequence on volumes that may be several disks, one for each broker.
func guessesOf(s *sequence) (guesses []*Shortage) {
	for _, found := range slices.Concat(s.shortages(UpToFull), s.shortages(UpToLimit), slices.Collect(maps.Values(s.overfills))) {
		isNamed := slices.ContainsFunc(guesses, func(other *Shortage) bool { return other.Broker == found.Broker })
		if found.volume.mayBeSeveral && found.unsized == nil && !isNamed {
			guesses = append(guesses, found)
		}
	}

	slices.SortFunc(guesses, func(a, b *Shortage) int { return cmp.Compare(a.Broker, b.Broker) })
	return guesses
}

// Room returns the bytes that a broker can still take below a ceiling after the moves. Kafka's choice of directories may
// allow less, which only a preview of the copies shows.
func (p Preview) Room(broker int32, ceiling Ceiling) (bytes int64, isKnown bool) {
	_, isKnown = p.dirs.disks[broker]
	return p.end.room(broker, ceiling), isKnown
}

// Fill is how full a volume is, in percent: now, and at most after the moves.
type Fill struct {
	Dirs          string
	Before, After float64
}

// Fills returns the volumes of a broker, the fullest after the moves first. It returns none if their sizes are unknown.
func (p Preview) Fills(broker int32) (fills []Fill) {
	c := p.end.claim(broker)
	for i, v := range c.volumes {
		if v.total > 0 {
			after := v.percent(c.placed[i] + c.inAnyOrder(i, c.unplaced) - c.freed[i])
			fills = append(fills, Fill{Dirs: v.paths(), Before: v.percent(0), After: max(after, 0)})
		}
	}

	slices.SortStableFunc(fills, func(a, b Fill) int { return cmp.Compare(b.After, a.After) })
	return fills
}

func (p *Preview) addCopies(t Transfer, dirs LogDirs) {
	adding := t.Adding()
	if len(adding) == 0 {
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

// OtherRateText returns the sentences about the Duration if it comes from another rate than the configured one, or "".
func (p Preview) OtherRateText(configured int64, limits map[int32]throttle.Limits) string {
	longest := p.Duration(configured, limits)
	for _, id := range p.Brokers() {
		for _, side := range []struct{ bytes, rate int64 }{{p.Flows[id].In, limits[id].In}, {p.Flows[id].Out, limits[id].Out}} {
			if longest > 0 && side.rate != configured && CopyTime(side.bytes, side.rate) == longest {
				return fmt.Sprintf("With the rate of %s on broker %d, this takes at least %s. To copy faster, raise "+
					"leader.replication.throttled.rate and follower.replication.throttled.rate there.",
					throttle.Speed(side.rate), id, longest)
			}
		}
	}
	return ""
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
