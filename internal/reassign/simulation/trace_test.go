// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"os"
)

var isSingleSeed = os.Getenv("SIMULATION_RUNS") == "1"

// trace adds a step to the story. The cluster must be locked.
func (c *cluster) trace(format string, args ...any) {
	if isSingleSeed {
		c.story = append(c.story, fmt.Sprintf("After %d s: ", len(c.growth)-1)+fmt.Sprintf(format, args...))
	}
}

// traceState adds a step, and the brokers and partitions as they are now.
func (c *cluster) traceState(format string, args ...any) {
	if !isSingleSeed {
		return
	}
	defer c.look()()

	text := fmt.Sprintf(format, args...)
	for _, b := range c.brokers {
		text += fmt.Sprintf("\nbroker %d in %q, down %t:", b.id, b.rack, b.down)
		for _, dir := range b.dirs {
			text += fmt.Sprintf(" %s (%d replicas, %d of %d KiB, cordoned %t, failed %t)",
				dir.path, dir.replicas, dir.volume.used()>>10, dir.volume.total>>10, dir.cordoned, dir.failed)
		}
	}
	for _, p := range c.partitions {
		text += "\n" + p.String()
	}
	c.trace("%s", text)
}
