// SPDX-License-Identifier: MPL-2.0

package placement

import "slices"

// Completion says which replicas must be in sync before Kafka completes a reassignment.
type Completion int

const (
	// NewInSync waits for the new replicas.
	NewInSync Completion = iota
	// AllInSyncIfFewer waits for the new replicas, and for all if the partition gets fewer.
	AllInSyncIfFewer
	// AllInSync waits for all replicas of the new list.
	AllInSync
)

// Copies are the replicas that a partition has now.
type Copies struct {
	// Replicas are all of them. During a reassignment, these are the former and the new ones.
	Replicas []int32
	// Unhealthy are those that are no good copy. A new replica that is only catching up is not among them.
	Unhealthy []int32
	// Adding are the new replicas of a reassignment in progress.
	Adding []int32
	// CatchingUp are those of Adding that are not in sync yet.
	CatchingUp []int32
}

// Healthy returns the replicas that are good copies.
func (c Copies) Healthy() []int32 {
	return Added(slices.Concat(c.Unhealthy, c.CatchingUp), c.Replicas)
}

// Verdict says whether a partition can get another list of replicas now.
type Verdict int

const (
	// Safe means that the change costs no good copy, and that Kafka can complete it.
	Safe Verdict = iota
	// NoHealthyReplica means that there is nothing to copy from, and no replica that could lead.
	NoHealthyReplica
	// LosesHealthyReplica means that the partition would have fewer healthy replicas, and keep an unhealthy one.
	LosesHealthyReplica
	// WaitsForUnhealthyReplica means that Kafka would accept the change, and wait for an unhealthy replica that stays.
	WaitsForUnhealthyReplica
)

// Judge returns whether a partition can get a list of replicas. New replicas count as healthy, because Kafka removes
// the old ones only when the new ones are in sync. A reassignment in progress is taken to be cancelled first.
func (c Copies) Judge(wanted []int32, completion Completion) Verdict {
	if len(c.Unhealthy) == 0 {
		return Safe
	}

	former := Added(c.Adding, c.Replicas)
	adds, removes := len(Added(former, wanted)), len(Added(wanted, former))
	healthy, keptUnhealthy := c.Healthy(), len(c.KeptUnhealthy(wanted))

	switch {
	case adds+removes == 0 && len(c.Adding) == 0: // only the order changes
		return Safe
	case len(Added(c.Adding, healthy)) == 0:
		return NoHealthyReplica
	case keptUnhealthy == 0:
		return Safe
	case len(wanted)-keptUnhealthy < len(healthy):
		return LosesHealthyReplica
	case adds+removes == 0: // the cancellation is all
		return Safe
	case completion == AllInSync, completion == AllInSyncIfFewer && adds < removes:
		return WaitsForUnhealthyReplica
	case c.keepsUnhealthyNewReplica(wanted):
		return WaitsForUnhealthyReplica
	}
	return Safe
}

// KeptUnhealthy returns the unhealthy replicas that a list has.
func (c Copies) KeptUnhealthy(wanted []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(c.Unhealthy), func(id int32) bool { return !slices.Contains(wanted, id) })
}

func (c Copies) keepsUnhealthyNewReplica(wanted []int32) bool {
	return HasAny(c.KeptUnhealthy(wanted), c.Adding)
}
