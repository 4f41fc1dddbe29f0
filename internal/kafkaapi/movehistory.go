// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"sync"
	"time"
)

const (
	// settleTime is how long brokers may show the replicas of a reassignment that Kafka does not list any more.
	settleTime = 100 * time.Millisecond
	// maxListGap is the longest time between two lists of reassignments that still counts as watching the cluster.
	maxListGap = 500 * time.Millisecond
)

// moveHistory remembers the lists of reassignments. Each covers the whole cluster, so the reads for some topics save
// the others a wait of settleTime.
type moveHistory struct {
	// moved has the names of all topics that were seen in a reassignment.
	moved sync.Map

	mu sync.Mutex
	// first and last are the times of the latest series of lists without a gap.
	first, last time.Time
}

func (h *moveHistory) sawMove(topic string) { h.moved.Store(topic, true) }

func (h *moveHistory) sawList(now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()

	if now.Sub(h.last) > maxListGap {
		h.first = now
	}
	h.last = now
}

// isSettled reports whether no list had the topic, and the lists began at least settleTime before a read. Call it
// after the list of that read.
func (h *moveHistory) isSettled(topic string, read time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()

	_, moved := h.moved.Load(topic)
	return !moved && read.Sub(h.first) >= settleTime
}
