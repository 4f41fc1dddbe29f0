// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// movesGuide has the steps for a follower that has deleted records.
const movesGuide = `"Moves between brokers that differ" in the guide "Rules for risk checks"`

// wayOut has the remedy for harmful moves. Its zero value has none.
//
// It advises a higher value only for a broker without replicas. Otherwise the plan would no longer see that the
// followers there, of any topic, have deleted records.
type wayOut struct {
	// keys are the broker configs that differ.
	keys      []string
	ofBalance bool
	// hasCopy says that a harmful move is a copy, which a demotion does not prevent.
	hasCopy bool
	// mayHaveDeleted says that a follower which is to lead has the harmful value now.
	mayHaveDeleted bool
}

// add notes the configs of a harm in which the brokers of a route differ. After a move has begun, it is too late for that.
func (w *wayOut) add(r routed, edits []Edit, causes ...changedConfig) {
	for _, c := range causes {
		differs := r.value(r.Origin, c.key, edits) != r.value(r.Origin, c.key, withoutMove(edits))
		if differs && !r.HasBegun {
			w.keys, w.ofBalance = union(w.keys, []string{BrokerKey(c.key)}), w.ofBalance || r.OfBalance
			w.hasCopy = w.hasCopy || r.IsCopy
		}
	}
}

// line begins with a line break, or is empty.
func (w *wayOut) line() string {
	if len(w.keys) == 0 {
		return ""
	}

	avoid := "choose another broker"
	switch {
	case w.ofBalance && w.hasCopy:
		avoid = "use keep or cordoned"
	case w.ofBalance:
		avoid = "use keep or demoted"
	}

	cause := "\nThe cause is " + display.AllNames(w.keys) + " at that broker"
	if w.mayHaveDeleted {
		return fmt.Sprintf("%s, which may have deleted these records already. Another value does not restore them, so %s. "+
			"Or see %s.", cause, avoid, movesGuide)
	}
	if w.hasCopy {
		return fmt.Sprintf("%s. Give the topic the present value in an earlier apply, but only if the broker has no replica of this topic. "+
			"If the broker has no replicas of any topic yet, you can instead give the broker that value first, in an apply of its own. "+
			"Or %s. See %s.", cause, avoid, movesGuide)
	}
	return fmt.Sprintf("%s. Give the topic the present value in an earlier apply, or %s.", cause, avoid)
}
