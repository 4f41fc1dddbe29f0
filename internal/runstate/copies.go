// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// plannedCopies has the disk space that the resources of one plan need on each broker. The zero value is empty.
type plannedCopies struct {
	mu sync.Mutex
	// bytes are by broker, and by the name of what moves.
	bytes map[int32]map[string]int64
}

// add records a need, and returns the bytes and the names of all so far. The sum only grows, so the last resource
// finds a shortage in every order.
func (c *plannedCopies) add(broker int32, name string, bytes int64) (total int64, names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.bytes == nil {
		c.bytes = map[int32]map[string]int64{}
	}
	if c.bytes[broker] == nil {
		c.bytes[broker] = map[string]int64{}
	}
	c.bytes[broker][name] = bytes

	for _, bytes := range c.bytes[broker] {
		total += bytes
	}
	return total, slices.Sorted(maps.Keys(c.bytes[broker]))
}

// AddCopies adds the moves of a resource to those of the other resources of the plan. It returns an error for each
// broker on which they do not fit together, and a warning if they pass the limit. name is a topic or the balance.
//
// The space that one resource frees does not count for another, because Terraform may apply that one first.
func (r *Run) AddCopies(name string, preview reassign.Preview, dirs reassign.LogDirs) (diags diag.Diagnostics) {
	if r.Command.IsApplying() {
		return nil // the disks show the copies of the resources before
	}

	for _, id := range slices.Sorted(maps.Keys(preview.Needs)) {
		free, isKnown := dirs.Room(id, reassign.UpToFull)
		bytes, names := r.Plan().copies.add(id, name, preview.Needs[id])
		if !isKnown || len(names) < 2 {
			continue
		}

		text := fmt.Sprintf("Broker %d has %s of disk space left, and this plan needs at least %s there, for %s. "+
			"Kafka takes a full directory offline with all its replicas. Free disk space, or choose another broker.",
			id, display.Bytes(free), display.Bytes(bytes), display.Names(names))
		switch room, _ := dirs.Room(id, reassign.UpToLimit); {
		case bytes > free:
			diags.AddError(reassign.FullSummary(id), text+` To proceed anyway, add "disk_space" to skip_checks of the topics.`)
		case bytes > room && r.Once(fmt.Sprint("copies fill broker ", id)):
			diags.AddWarning(fmt.Sprintf("Copies make broker %d more than %d %% full", id, reassign.FillLimit), text)
		}
	}
	return diags
}
