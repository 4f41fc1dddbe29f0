// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// Ceiling is how full a copy may make a volume.
type Ceiling int

const (
	// UpToFull allows all free space. It is for declared replicas, and for those of a broker that is emptied.
	UpToFull Ceiling = iota
	// UpToLimit allows FillLimit. It is for moves that only improve a balance.
	UpToLimit
	// Unchecked allows any copy.
	Unchecked
)

// FillLimit is the percentage of a volume above which copies wait for the moves that free space. The rest is
// for producers, because Kafka takes a full directory offline.
const FillLimit = 90

// below returns the bytes that the volume can take below a ceiling. They are negative if it is above it.
func (v volume) below(ceiling Ceiling) int64 {
	if ceiling != UpToLimit || v.total <= 0 {
		return v.free
	}
	return v.free - v.total/100*(100-FillLimit)
}

// space is the account of the disk space that new replicas need.
//
// A broker puts a new replica into the online, uncordoned directory with the fewest partitions,
// however full that is (LogManager.nextLogDirs). The provider controls neither the order of replicas
// that start together nor the choice between equal directories. So each volume must have room for as
// many of the largest replicas as it can get.
type space struct {
	dirs   LogDirs
	claims map[int32]*claim
}

// claim has the changes that are still to come on the disk of a broker.
type claim struct {
	disk
	// total are the bytes to copy.
	total int64
	// placed are the most bytes that each volume gets, and freed those that it loses. unplaced are the
	// sizes of the replicas that placed does not include, ascending.
	placed, freed, unplaced []int64
	// replicas is the number of replicas in each directory. leaving is how many of them may be gone
	// before the new ones are created.
	replicas, leaving []int
}

// newSpace returns an account in which nothing is reserved. The responses must count all replicas.
func (l LogDirs) newSpace() *space { return &space{dirs: l, claims: map[int32]*claim{}} }

func (s *space) claim(broker int32) *claim {
	if c := s.claims[broker]; c != nil {
		return c
	}

	d := s.dirs.disks[broker]
	c := &claim{
		disk:    d,
		placed:  make([]int64, len(d.volumes)),
		freed:   make([]int64, len(d.volumes)),
		leaving: make([]int, len(d.dirs)),
	}
	for _, dir := range d.dirs {
		c.replicas = append(c.replicas, dir.replicas)
	}
	s.claims[broker] = c
	return c
}

// reserve adds a new replica that grows to size bytes. If its broker has begun to copy it, only the
// rest counts.
func (s *space) reserve(r kafkaapi.Replica, size int64) {
	c, rest := s.claim(r.Broker), s.dirs.missing(r, size)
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
func (s *space) leave(r kafkaapi.Replica) {
	if c := s.claim(r.Broker); c.dirOf(r) >= 0 {
		c.leaving[c.dirOf(r)]++
	}
}

// free adds the space of a replica that has been deleted.
func (s *space) free(r kafkaapi.Replica) {
	if c := s.claim(r.Broker); c.dirOf(r) >= 0 {
		c.freed[c.dirs[c.dirOf(r)].volume] += s.dirs.sizes[r]
	}
}

// settle notes that the reserved replicas of a broker are created before any further one. If they
// leave no tie between directories open, no later replica can take their place. A volume then gets the
// largest of each round of Kafka's choices, and not the largest of all.
func (s *space) settle(broker int32) {
	c := s.claim(broker)
	if len(c.unplaced) == 0 || slices.Max(c.leaving) > 0 {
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
		c.placed[i], _ = c.needed(i, c.unplaced)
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

// needed returns the most bytes that a volume gets with new replicas of these ascending sizes, and
// whether it can get any of them.
func (c *claim) needed(volume int, sizes []int64) (bytes int64, isChosen bool) {
	count := c.mostReplicas(volume, len(sizes))
	return c.placed[volume] + sum(sizes[len(sizes)-count:]), count > 0
}

// mostReplicas returns how many of some new replicas a volume gets if its directories win every tie.
func (c *claim) mostReplicas(volume, replicas int) (most int) {
	var own, others []int
	for i, dir := range c.dirs {
		switch {
		case dir.Cordoned:
		case dir.volume == volume:
			own = append(own, c.replicas[i]-c.leaving[i])
		default:
			others = append(others, c.replicas[i])
		}
	}
	if len(own) == 0 {
		return 0
	}

	for range replicas {
		if fewest := slices.Min(own); len(others) == 0 || fewest <= slices.Min(others) {
			own[slices.Index(own, fewest)]++
			most++
		} else {
			others[slices.Index(others, slices.Min(others))]++
		}
	}
	return most
}

// shortage returns the volume of a broker that more replicas of these sizes may take above a ceiling,
// together with the reserved ones. It returns nil if they fit or the free space is not known.
func (s *space) shortage(broker int32, ceiling Ceiling, more ...int64) *Shortage {
	if ceiling == Unchecked || sum(more) == 0 {
		return nil
	}

	c := s.claim(broker)
	total := c.total + sum(more)
	var sizes []int64
	for i, v := range c.volumes {
		available := max(v.below(ceiling)+c.freed[i], 0)
		if total <= available {
			continue
		}
		if sizes == nil {
			sizes = slices.Concat(c.unplaced, more)
			slices.Sort(sizes)
		}

		if needed, isChosen := c.needed(i, sizes); isChosen && needed > available {
			return &Shortage{Broker: broker, disk: c.disk, volume: v, total: total, needed: needed, freed: c.freed[i], missing: needed - available}
		}
	}
	return nil
}

func sum(sizes []int64) (total int64) {
	for _, size := range sizes {
		total += size
	}
	return total
}
