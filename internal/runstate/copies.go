// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"maps"
	"slices"
	"sync"
)

// PlannedCopies has the bytes that the resources of one plan copy to each broker. The zero value is empty.
type PlannedCopies struct {
	mu sync.Mutex
	// bytes are by broker and topic.
	bytes map[int32]map[string]int64
}

// Add records the copies of a topic to a broker. It returns the bytes of all topics so far, and their names. The
// sum only grows, so the last resource finds a shortage in every order.
func (c *PlannedCopies) Add(broker int32, topic string, bytes int64) (total int64, topics []string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.bytes == nil {
		c.bytes = map[int32]map[string]int64{}
	}
	if c.bytes[broker] == nil {
		c.bytes[broker] = map[string]int64{}
	}
	c.bytes[broker][topic] = bytes

	for _, bytes := range c.bytes[broker] {
		total += bytes
	}
	return total, slices.Sorted(maps.Keys(c.bytes[broker]))
}
