// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

type directory struct {
	path             string
	volume           *volume
	replicas         int
	failed, cordoned bool
}

// volume is a file system. Its free space is negative if producers or another tool have overfilled it.
type volume struct{ total, free int64 }

func newVolume(total int64) *volume { return &volume{total: total, free: total} }

func (v *volume) used() int64 { return v.total - v.free }

// limit returns 90 % of the volume, rounded up by a few bytes.
func (v *volume) limit() int64 { return v.total*9/10 + 10 }

func (v *volume) resize(total int64) { v.total, v.free = total, total-v.used() }

func (b *broker) volumes() (all []*volume) {
	for _, dir := range b.dirs {
		if !slices.Contains(all, dir.volume) {
			all = append(all, dir.volume)
		}
	}
	return all
}

// deletion is a log that its broker no longer reports, and has yet to delete.
type deletion struct {
	at     time.Time
	volume *volume
	bytes  int64
	// known is the apply that knew of its reassignment.
	known *apply
}

// createLog puts a replica into one of the online, uncordoned directories with the fewest replicas.
func (c *cluster) createLog(p *partition, id int32) {
	var chosen *directory
	dirs := c.brokers[id].dirs
	for _, i := range c.random.Perm(len(dirs)) {
		if d := dirs[i]; !d.failed && !d.cordoned && (chosen == nil || d.replicas < chosen.replicas) {
			chosen = d
		}
	}

	chosen.replicas++
	p.logs[id] = &replica{dir: chosen}
}

// removeLog takes a replica out of its directory at once. Its bytes become free later.
func (c *cluster) removeLog(p *partition, id int32) {
	if r := p.logs[id]; r != nil {
		r.dir.replicas--
		c.deletions = append(c.deletions, deletion{c.now.Add(c.deleteDelay), r.dir.volume, r.bytes, p.move.known})
		delete(p.logs, id)
	}
}

func (c *cluster) deleteLogs() {
	for len(c.deletions) > 0 && !c.deletions[0].at.After(c.now) {
		c.deletions[0].volume.free += c.deletions[0].bytes
		c.deletions = c.deletions[1:]
	}
}

// checkSpace applies the rules about disks to the volumes that the new replicas of a partition have got.
func (c *cluster) checkSpace(begun *partition) {
	if time.Since(c.disturbed) <= readAge {
		return
	}
	last := len(c.growth) - 1
	unforeseen := c.growth[last] - c.growth[max(last-int(readAge.Seconds()), 0)]

	for _, id := range begun.adding {
		if begun.logs[id] == nil || begun.size == 0 || c.brokers[id].wasSilent(readAge) {
			continue
		}

		dir := begun.logs[id].dir
		v := dir.volume
		all, optional := c.arriving(begun, id)
		violate := func(invariant string, needed int64) {
			c.violate(invariant, fmt.Sprintf("with %s, %d MiB go to %s of broker %d, which has used %d of %d MiB",
				begun, needed/mib, dir.path, id, v.used()/mib, v.total/mib))
		}

		if all-unforeseen > max(v.free, 0) {
			violate("new replicas fit", all)
		}
		if c.isOptional(begun) && v.used()+optional-unforeseen > max(v.limit(), c.apply.formerFill[v]) {
			violate("evening out stays below 90 %", optional)
		}

		if excess := v.used() + all - unforeseen - v.limit(); excess > 0 {
			c.counts["copies above 90 %"]++
			if c.roomToCome(id, v) >= excess+unforeseen {
				violate("a full volume sends before it receives", all)
			}
		}
	}
}

// arriving returns the bytes that the apply has yet to copy to the volume of a new replica. optional are those that
// only even out or repair racks.
func (c *cluster) arriving(begun *partition, id int32) (all, optional int64) {
	for _, p := range c.partitions {
		r := p.logs[id]
		isArriving := slices.Contains(p.adding, id) && p.move.known == c.apply && c.isOnline(p, id)
		if !isArriving || r.dir.volume != begun.logs[id].dir.volume || p != begun && !c.isMeasurable(p) {
			continue
		}

		all += p.size - r.bytes
		if c.isOptional(p) {
			optional += p.size - r.bytes
		}
	}
	return all, optional
}

// isMeasurable reports whether the leader of a partition reports its size.
func (c *cluster) isMeasurable(p *partition) bool {
	return p.leader >= 0 && c.isOnline(p, p.leader) && !c.brokers[p.leader].wasSilent(readAge)
}

// roomToCome returns the bytes that moves of the apply are certain to free on a volume of a broker.
func (c *cluster) roomToCome(id int32, v *volume) (bytes int64) {
	if c.hasFaults {
		return 0 // a move may never end, or the executor may not have seen it end
	}

	for _, d := range c.deletions {
		if d.volume == v && d.known == c.apply {
			bytes += d.bytes
		}
	}
	for _, p := range c.partitions {
		if r := p.logs[id]; r != nil && r.dir.volume == v && p.written < c.speed && c.isLeaving(p, id) {
			bytes += r.bytes
		}
	}
	return bytes
}

// isLeaving reports whether the apply is moving a replica off a broker, or could begin with that because the new
// brokers have room for everything that they get.
func (c *cluster) isLeaving(p *partition, id int32) bool {
	if p.move != nil {
		return p.move.known == c.apply && slices.Contains(p.removing, id)
	}

	wanted := c.apply.wanted[p]
	return wanted != nil && !slices.Contains(wanted, id) && !slices.ContainsFunc(placement.Added(p.replicas, wanted), c.mayFillUp)
}

// mayFillUp reports whether a volume of a broker could get above 90 % with all replicas that the apply wants there.
func (c *cluster) mayFillUp(id int32) bool {
	needed := int64(0)
	for _, p := range c.partitions {
		if slices.Contains(c.apply.wanted[p], id) || slices.Contains(p.adding, id) {
			needed += p.size
		}
	}
	return slices.ContainsFunc(c.brokers[id].volumes(), func(v *volume) bool { return v.used()+needed > v.limit() })
}
