// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"slices"
	"strings"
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
	p.logs[id] = &replica{dir: chosen, created: c.now}
}

// removeLog takes a replica out of its directory at once. Its bytes become free later. A broker that is down keeps them
// for good in a stray log.
func (c *cluster) removeLog(p *partition, id int32) {
	r := p.logs[id]
	if r == nil {
		return
	}

	r.dir.replicas--
	delete(p.logs, id)
	if c.brokers[id].down {
		c.counts["stray logs"]++
		return
	}
	c.deletions = append(c.deletions, deletion{c.now.Add(c.deleteDelay), r.dir.volume, r.bytes, p.move.known})
}

func (c *cluster) deleteLogs() {
	for len(c.deletions) > 0 && !c.deletions[0].at.After(c.now) {
		c.deletions[0].volume.free += c.deletions[0].bytes
		c.deletions = c.deletions[1:]
	}
}

// checkSpace applies the rules about disks to the brokers that get the new replicas of a partition.
func (c *cluster) checkSpace(begun *partition) {
	for _, id := range begun.adding {
		b := c.brokers[id]
		switch isReshuffled := len(b.volumes()) > 1 && time.Since(b.reshuffled) <= readAge; {
		case c.hasJustLost(begun, id):
		case b.reportedTo != c.apply:
			c.counts["copies to a broker that never reported"]++
			c.apply.unread = append(c.apply.unread, id)
		case time.Since(b.reported) > readAge:
			c.violate("a copy needs a new reading", fmt.Sprintf("%s starts %s after the last one of broker %d",
				begun, time.Since(b.reported), id))
		case begun.logs[id] != nil && begun.size > 0 && !isReshuffled:
			c.checkVolume(begun, id)
		}
	}
}

// checkVolume judges the volume that a new replica has got.
func (c *cluster) checkVolume(begun *partition, id int32) {
	last := len(c.growth) - 1
	unforeseen := c.growth[last] - c.growth[max(last-int(readAge.Seconds()), 0)]

	dir := begun.logs[id].dir
	v, needed := dir.volume, c.arriving(begun, id)
	violate := func(invariant string) {
		c.violate(invariant, fmt.Sprintf("with %s, %d MiB go to %s of broker %d, which has used %d of %d MiB",
			begun, needed/mib, dir.path, id, v.used()/mib, v.total/mib))
	}

	if needed-unforeseen > max(v.free, 0) {
		violate("no copy exceeds the free space")
	}

	excess := v.used() + needed - unforeseen - v.limit()
	if excess <= 0 || unforeseen >= begun.size {
		return
	}
	c.counts["copies above 90 %"]++
	if c.isOptional(begun) {
		violate("evening out stays below 90 %")
	}
	if c.roomToCome(id, v) >= excess+unforeseen {
		violate("a full volume sends before it receives")
	}
}

// arriving returns the bytes that all reassignments have yet to copy to the volume of a new replica, whoever has started them.
func (c *cluster) arriving(begun *partition, id int32) (bytes int64) {
	for _, p := range c.partitions {
		r := p.logs[id]
		if !slices.Contains(p.adding, id) || !p.move.wasListed() || r == nil || r.dir.failed || r.dir.volume != begun.logs[id].dir.volume {
			continue
		}

		if p.move.known != c.apply {
			c.counts["copies beside those of others"]++
		}
		bytes += max(c.readableSize(p)-r.bytes, 0)
	}
	return bytes
}

// readableSize returns the size of a partition. If only replicas that lag report theirs, it is the largest of these.
func (c *cluster) readableSize(p *partition) int64 {
	largest := int64(-1)
	for _, id := range p.former() {
		if b := c.brokers[id]; c.isOnline(p, id) && !b.wasSilent(readAge) && time.Since(b.returned) > readAge {
			largest = max(largest, p.logs[id].bytes)
		}
	}

	if largest < 0 && !slices.ContainsFunc(p.former(), func(id int32) bool { return p.logs[id] != nil && p.logs[id].bytes < p.size }) {
		return p.size
	}
	return largest
}

// checkUnreadAreNamed fails if an apply has copied to a broker whose space it has never read, and does not say so.
func (c *cluster) checkUnreadAreNamed(said string) {
	for _, id := range c.apply.unread {
		if !strings.Contains(said, fmt.Sprintf("Broker %d has not reported", id)) {
			c.violate("a warning names a broker that never reported", fmt.Sprintf("broker %d is not in %q", id, said))
		}
	}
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
		return p.move.known == c.apply && slices.Contains(p.removing, id) && !slices.ContainsFunc(p.adding, c.isDown)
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
