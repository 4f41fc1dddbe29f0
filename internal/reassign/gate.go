// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// Ceiling is how full a copy may make a volume.
type Ceiling int

const (
	// UpToFull allows all free space. It is for declared replicas, and for those of a broker that is emptied.
	UpToFull Ceiling = iota
	// UpToLimit allows placement.FillLimit. It is for moves that only improve a balance.
	UpToLimit
	// Unchecked allows any copy.
	Unchecked
)

// below returns the bytes that the volume can take below a ceiling. They are negative if it is above it.
func (v volume) below(ceiling Ceiling) int64 {
	if ceiling != UpToLimit || v.total <= 0 {
		return v.free
	}
	return v.free - v.total/100*(100-placement.FillLimit)
}

// gate decides whether copies may start. It is the provider's one answer to the question of disk space: the executor asks
// it before each copy, and plans replay it. Its input is a reading of the log directories and the reassignments in
// progress. It knows no time, and no owner of a reassignment.
//
// A broker puts a new replica into the online, uncordoned directory with the fewest partitions,
// however full that is (LogManager.nextLogDirs). The provider controls neither the order of replicas
// that start together nor the choice between equal directories. So each volume must have room for as
// many of the largest replicas as it can get.
type gate struct {
	dirs   LogDirs
	claims map[int32]*claim
}

// claim has the changes that are still to come on the disk of a broker.
type claim struct {
	disk
	// total are the bytes to copy, and running those of reassignments in progress.
	total, running int64
	// unsized is a reassignment in progress that copies an unknown number of bytes, or nil.
	unsized *Transfer
	// placed are the most bytes that each volume gets, and freed those that it loses. unplaced are the
	// sizes of the replicas that placed does not include, ascending.
	placed, freed, unplaced []int64
	// replicas is the number of replicas in each directory. leaving is how many of them may be gone
	// before the new ones are created.
	replicas, leaving []int
}

// newGate reserves the bytes that reassignments in progress still need. The space that they free counts when a reading
// shows it. The reading must count all replicas.
func newGate(dirs LogDirs, running []Transfer) *gate {
	g := &gate{dirs: dirs, claims: map[int32]*claim{}}
	for _, t := range running {
		for _, id := range t.Removing() {
			g.leave(t.on(id))
		}
		for _, id := range t.Adding() {
			g.reserve(t.on(id), t.Size)

			c := g.claim(id)
			if c.running = c.total; t.Size < 0 && c.unsized == nil {
				c.unsized = &t
			}
		}
	}
	return g
}

func (g *gate) claim(broker int32) *claim {
	if c := g.claims[broker]; c != nil {
		return c
	}

	d := g.dirs.disks[broker]
	c := &claim{
		disk:    d,
		placed:  make([]int64, len(d.volumes)),
		freed:   make([]int64, len(d.volumes)),
		leaving: make([]int, len(d.dirs)),
	}
	for _, dir := range d.dirs {
		c.replicas = append(c.replicas, dir.replicas)
	}
	g.claims[broker] = c
	return c
}

// reserve adds a new replica that grows to size bytes. If its broker has begun to copy it, only the
// rest counts.
func (g *gate) reserve(r kafkaapi.Replica, size int64) {
	c, rest := g.claim(r.Broker), g.dirs.missing(r, size)
	c.total += rest

	switch i := c.dirOf(r); {
	case len(c.volumes) == 0: // the free space is not known
	case i >= 0:
		c.placed[c.dirs[i].volume] += rest
	case len(c.volumes) == 1:
		c.placed[0] += rest
	default:
		c.unplaced = withSize(c.unplaced, rest)
	}
}

func withSize(ascending []int64, size int64) []int64 {
	i, _ := slices.BinarySearch(ascending, size)
	return slices.Insert(ascending, i, size)
}

// leave notes a replica that will be removed. That frees no space yet, but it can make Kafka choose
// its directory.
func (g *gate) leave(r kafkaapi.Replica) {
	if c := g.claim(r.Broker); c.dirOf(r) >= 0 {
		c.leaving[c.dirOf(r)]++
	}
}

// leave notes a replica that will be removed from the directory with a path.
func (c *claim) leave(path string) {
	if i := slices.IndexFunc(c.dirs, func(dir logDir) bool { return dir.Path == path }); i >= 0 {
		c.leaving[i]++
	}
}

// end adds the space of the replicas that a move removes. A reading shows it after the move. Only replays do that.
func (g *gate) end(t Transfer) {
	for _, id := range t.Removing() {
		if c, r := g.claim(id), t.on(id); c.dirOf(r) >= 0 {
			c.freed[c.dirs[c.dirOf(r)].volume] += g.dirs.sizes[r]
		}
	}
}

// settle notes that the reserved replicas of a broker are created before any further one. If they
// leave no tie between directories open, no later replica can take their place. A volume then gets the
// largest of each round of Kafka's choices, and not the largest of all.
//
// For example, two empty disks get 90 and 80 GB, and later 20 and 10 GB. If all four started together, one disk could get
// 90 + 80. After settle it has one of the first two, and so needs room for 90 + 20. After only the first replica, settle does
// nothing, because either disk may have it.
func (g *gate) settle(broker int32) {
	c := g.claim(broker)
	if len(c.unplaced) == 0 || c.isClosed || slices.Max(c.leaving) > 0 {
		return
	}

	after, level := slices.Clone(c.replicas), 0
	for range c.unplaced {
		i := c.emptiest(after)
		level = after[i]
		after[i]++
	}
	if after[c.emptiest(after)] == level {
		return
	}

	for i := range c.volumes {
		c.placed[i] += c.inAnyOrder(i, c.unplaced)
	}
	c.replicas, c.unplaced = after, nil
}

// emptiest returns the index of the uncordoned directory with the fewest replicas.
func (d disk) emptiest(replicas []int) int {
	best := -1
	for i, dir := range d.dirs {
		if !dir.Cordoned && (best < 0 || replicas[i] < replicas[best]) {
			best = i
		}
	}
	return best
}

// inAnyOrder returns the most bytes that a volume gets of new replicas with these ascending sizes.
func (c *claim) inAnyOrder(volume int, sizes []int64) int64 {
	most := c.mostReplicas(volume, len(sizes))
	return sum(sizes[len(sizes)-most[len(sizes)]:])
}

// bySize is inAnyOrder for replicas that start in the order of their sizes. The large ones are then spread over Kafka's
// rounds. The result also holds for each part of the replicas, so a further one never lowers it.
//
// For example, two empty disks get 10, 20, 30, 40, 50 and 60 GB. In any order, one can get 60 + 50 + 40. By size, it gets one
// of each pair of neighbors. One more small replica would shift the pairs, so 60 and 50 can meet, and the result is 60 + 50 + 30.
func (c *claim) bySize(volume int, sizes []int64) (bytes int64) {
	own, others := c.open(volume)
	most, perRound := c.mostReplicas(volume, len(sizes)), len(own)+len(others)

	for n, taken := 1, 0; taken < most[len(sizes)]; n++ {
		rounds := (n+perRound-2)/perRound + 1 // that the n largest can touch
		if taken < max(most[n], rounds*len(own)) {
			bytes, taken = bytes+sizes[len(sizes)-n], taken+1
		}
	}
	return bytes
}

// open returns the numbers of replicas in the uncordoned directories: the fewest possible on a volume, and the most
// possible on the others.
func (c *claim) open(volume int) (own, others []int) {
	for i, dir := range c.dirs {
		switch {
		case dir.Cordoned:
		case dir.volume == volume:
			own = append(own, c.replicas[i]-c.leaving[i])
		default:
			others = append(others, c.replicas[i])
		}
	}
	return own, others
}

// mostReplicas returns how many of 0, 1 and up to so many new replicas a volume gets if its directories win every tie.
func (c *claim) mostReplicas(volume, replicas int) []int {
	most := make([]int, replicas+1)
	own, others := c.open(volume)
	if len(own) == 0 {
		return most
	}

	for n := 1; n <= replicas; n++ {
		most[n] = most[n-1]
		if fewest := slices.Min(own); len(others) == 0 || fewest <= slices.Min(others) {
			own[slices.Index(own, fewest)]++
			most[n]++
		} else {
			others[slices.Index(others, slices.Min(others))]++
		}
	}
	return most
}

// verdict is the answer of the gate about copies to a broker.
type verdict int

const (
	// spaceUnknown: the reading does not have the free space of the broker.
	spaceUnknown verdict = iota
	spaceSuffices
	spaceLacks
)

// judge returns whether more replicas of these sizes stay below a ceiling, and with spaceLacks the reason.
func (g *gate) judge(broker int32, ceiling Ceiling, more ...int64) (verdict, *Shortage) {
	if _, isRead := g.dirs.disks[broker]; !isRead {
		return spaceUnknown, nil
	}
	if found := g.shortage(broker, ceiling, more...); found != nil {
		return spaceLacks, found
	}
	return spaceSuffices, nil
}

// shortage returns the volume of a broker that more replicas of these sizes may take above a ceiling,
// together with the reserved ones. It is for replays, which look for a reason to fail. Nil does not show that the
// replicas fit, because the free space may be unknown, so the executor asks judge.
func (g *gate) shortage(broker int32, ceiling Ceiling, more ...int64) *Shortage {
	return g.shortageIn((*claim).inAnyOrder, broker, ceiling, more)
}

// shortageBySize is shortage for replicas that start in the order of their sizes.
func (g *gate) shortageBySize(broker int32, ceiling Ceiling, more []int64) *Shortage {
	return g.shortageIn((*claim).bySize, broker, ceiling, more)
}

func (g *gate) shortageIn(order func(*claim, int, []int64) int64, broker int32, ceiling Ceiling, more []int64) *Shortage {
	if ceiling == Unchecked || sum(more) == 0 {
		return nil
	}

	c := g.claim(broker)
	total := c.total + sum(more)
	var sizes []int64
	for i, v := range c.volumes {
		available := max(v.below(ceiling)+c.freed[i], 0)
		if total <= available && c.unsized == nil {
			continue
		}
		if sizes == nil {
			sizes = slices.Concat(c.unplaced, more)
			slices.Sort(sizes)
		}

		if gained := order(c, i, sizes); gained > 0 && (c.placed[i]+gained > available || c.unsized != nil) {
			return &Shortage{
				Broker: broker, disk: c.disk, volume: v,
				total: total, running: c.running, needed: c.placed[i] + gained, freed: c.freed[i], unsized: c.unsized,
			}
		}
	}
	return nil
}

// room returns the bytes that the volumes of a broker can still take together below a ceiling. Kafka's choice of
// directories may allow less.
func (g *gate) room(broker int32, ceiling Ceiling) (bytes int64) {
	c := g.claim(broker)
	if c.unsized != nil {
		return 0
	}

	for i, v := range c.volumes {
		if v.isOpen {
			bytes += max(v.below(ceiling)+c.freed[i]-c.placed[i], 0)
		}
	}
	return max(bytes-sum(c.unplaced), 0)
}

func sum(sizes []int64) (total int64) {
	for _, size := range sizes {
		total += size
	}
	return total
}
