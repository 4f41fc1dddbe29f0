// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"sync"
)

// priorStates has the states that Terraform has sent in an apply, as JSON by type name.
type priorStates struct {
	mu     sync.Mutex
	ofType map[string][][]byte
}

// keepState keeps nothing once the command is known to be a plan.
func (c *Command) keepState(typeName string, state []byte) {
	if c.spansPlans || c.refreshed.Load() {
		return
	}

	c.priors.mu.Lock()
	defer c.priors.mu.Unlock()
	if c.priors.ofType == nil {
		c.priors.ofType = map[string][][]byte{}
	}
	c.priors.ofType[typeName] = append(c.priors.ofType[typeName], state)
}

// PriorStates returns the states of a type of resource as the plan has refreshed them. Terraform sends each right before
// it applies the resource, and the latest is last.
func (c *Command) PriorStates(typeName string) [][]byte {
	c.priors.mu.Lock()
	defer c.priors.mu.Unlock()
	return c.priors.ofType[typeName]
}
