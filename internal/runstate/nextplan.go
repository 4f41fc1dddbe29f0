// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"crypto/sha256"
	"sync"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
)

// If one process serves several plans, no request says where a plan ends. But Terraform keeps to an order:
//
//	before a plan         it validates each resource block, with variables and references unknown
//	in a plan or apply    it sends the state of each resource once, before all other requests for it,
//	                      and validates the configuration of each resource once, right before it plans it
//
// So the next plan has begun if a state or a configuration comes a second time, or a configuration has an unknown
// value. One of these signs comes before Terraform plans the first resource. A write ends the plan as well, because
// it makes its facts stale.
//
// In doubt, a plan ends too early: its resources then read the facts again, and later changes do not add up with
// earlier ones. That happens if a value is still unknown in the plan itself. Test runs with parallel = true have the
// opposite problem: their requests are mixed, so they can count as one plan.
//
// The applies of such a process do not remember earlier writes, so a risk can stop a resource for the change
// of another one.

// currentPlan has the plan that requests belong to. The zero value has none.
type currentPlan struct {
	mu sync.Mutex
	// plan is nil until a request needs it.
	plan *Plan
	// seen has the digests of the states and configurations of this plan. They may contain secrets.
	seen map[digest]bool
}

type digest [sha256.Size]byte

func digestOf(kind, typeName string, value []byte) digest {
	return sha256.Sum256(append([]byte(kind+" "+typeName+" "), value...))
}

// get returns the plan, and begins one if there is none. The caller holds the mutex.
func (c *currentPlan) get() *Plan {
	if c.plan == nil {
		c.plan, c.seen = new(Plan), map[digest]bool{}
	}
	return c.plan
}

// Plan returns the data of the plan that a request belongs to. A later call may return that of the next plan.
func (r *Run) Plan() *Plan {
	current := &r.Command.current
	current.mu.Lock()
	defer current.mu.Unlock()

	return current.get()
}

// SawConfig records the validation of a resource. isKnown reports whether its configuration has no unknown value.
func (c *Command) SawConfig(typeName string, config *tfprotov6.DynamicValue, isKnown func() bool) {
	if !c.spansPlans || config == nil {
		return
	}
	d, known := digestOf("config", typeName, config.MsgPack), isKnown()

	c.current.mu.Lock()
	defer c.current.mu.Unlock()

	switch {
	case c.current.plan == nil:
		// This may be the validation before the plan, which the plan repeats.
	case c.current.seen[d] || !known:
		c.current.plan = nil
	default:
		c.current.seen[d] = true
	}
}

// SawState records that Terraform has sent the stored state of a resource.
func (c *Command) SawState(typeName string, state *tfprotov6.RawState) {
	if state == nil {
		return
	}
	c.keepState(typeName, state.JSON)
	if !c.spansPlans {
		return
	}
	d := digestOf("state", typeName, state.JSON)

	c.current.mu.Lock()
	defer c.current.mu.Unlock()

	if c.current.seen[d] {
		c.current.plan = nil
	}
	c.current.get()
	c.current.seen[d] = true
}

// SawApplyEnd records that a resource has been applied or an action has ended, with or without success.
func (c *Command) SawApplyEnd() {
	if !c.spansPlans {
		return
	}

	c.current.mu.Lock()
	defer c.current.mu.Unlock()
	c.current.plan = nil
}
