// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// Broker 1 has three partitions of 10 GiB, and broker 2 three of 7 GiB. Only an exchange helps, and each half of it does harm.
func TestHalfAnExchangeNeedsAForeseeableEnd(t *testing.T) {
	for name, c := range map[string]struct {
		hasTwoDirs     bool
		free, maxBytes int64
		copies         int
	}{
		"one directory":      {free: 70, maxBytes: 10, copies: 1},
		"little room":        {free: 25, maxBytes: 10},
		"two directories":    {hasTwoDirs: true, free: 70, maxBytes: 10},
		"the whole exchange": {hasTwoDirs: true, free: 70, maxBytes: 17, copies: 2},
	} {
		r := onBrokers(2, 3, []int32{1}, []int32{2}).reading()
		for i, size := range []int64{10 * gib, 7 * gib} {
			b := &r.LogDirs[i]
			b.Dirs[0].UsableBytes = c.free * gib
			for p := range b.Dirs[0].Sizes["t"] {
				b.Dirs[0].Sizes["t"][p] = size
			}
			if c.hasTwoDirs {
				b.Dirs = append(b.Dirs, kafkaapi.LogDir{Path: "/b", TotalBytes: 100 * gib, UsableBytes: 100 * gib})
			}
		}

		g := defaults()
		g.MaxBytes = c.maxBytes * gib
		w := decideOn(t, r, g)
		givesUp := strings.Contains(strings.Join(w.shortfalls, " "), "Raise max_bytes")
		if w.preview.Replicas != c.copies || givesUp != (c.copies == 0) || w.isPending() == givesUp {
			t.Errorf("%s: %d copies, and %q", name, w.preview.Replicas, w.shortfalls)
		}

		if c.copies == 1 {
			if w.mostCapacity = map[int32]int64{1: 100*gib + 1, 2: 100 * gib}; w.makesProgress() {
				t.Errorf("%s: half an exchange is allowed with a guessed capacity", name)
			}
		}
	}
}

// Broker 2 has one disk like that of broker 1, and two empty directories that may be one or two more.
func TestCopiesMustHelpWithEachPossibleCapacity(t *testing.T) {
	for onSecond, helps := range map[int]bool{28: false, 60: true} {
		d := onBrokers(2, 10, []int32{1})
		d.lists = append(d.lists, onBrokers(2, onSecond, []int32{2}).lists...)

		w := d.decide(t, defaults())
		w.options.Capacity, w.mostCapacity = map[int32]int64{1: 100, 2: 200}, map[int32]int64{1: 100, 2: 300}
		w.moves = map[*partition][]int32{w.topics[0].partitions[10]: {1}}
		if w.narrowsBytes() != helps {
			t.Errorf("With %d replicas on broker 2, a move to broker 1 helps: %t", onSecond, !helps)
		}
	}
}
