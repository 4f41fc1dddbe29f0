// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"maps"
	"slices"
)

// Move is a broker that gets a new replica of a partition, or becomes its first replica. A replica inherits from its own
// broker, so the partition goes from the values of its leader to those of that broker.
type Move struct {
	Partition int32
	Route
	// Replicas and InSync are the counts after the move. With 0, min.insync.replicas is not judged.
	Replicas, InSync int64
	// FollowsFirst says that a new replica gets the partition only in a second step, when it is ready to lead.
	FollowsFirst bool
	// WhyOneStep says why the balance cannot do that for a new first replica.
	WhyOneStep string
}

// Route has the facts by which moves get the same values.
type Route struct {
	// From is the leader. Origin is the leader before the apply, which differs if the apply moves the partition again.
	Origin, From, To int32
	IsCopy, Leads    bool
	// Request is the request to plan a resource that made the move.
	Request   string
	OfBalance bool
	// HasBegun says that an apply has made the move or is making it.
	HasBegun bool
}

// MovesOf returns the moves of a partition that gets other replicas. A new partition and one without a leader have none.
func MovesOf(partition, leader int32, from, to, inSync []int32) (moves []Move) {
	if leader < 0 || len(from) == 0 {
		return nil
	}

	// A new replica is in sync when its reassignment ends.
	lags := func(id int32) bool { return slices.Contains(from, id) && !slices.Contains(inSync, id) }
	for i, id := range to {
		route := Route{Origin: leader, From: leader, To: id, IsCopy: !slices.Contains(from, id), Leads: i == 0 && id != from[0]}
		if id != leader && (route.IsCopy || route.Leads) {
			healthy := slices.DeleteFunc(slices.Clone(to), lags)
			moves = append(moves, Move{Partition: partition, Route: route, Replicas: int64(len(to)), InSync: int64(len(healthy))})
		}
	}
	return moves
}

// Brokers returns the brokers whose values the rules compare.
func (r Route) Brokers() []int32 { return []int32{r.Origin, r.From, r.To} }

// movedKeys are the configs that the rules about a move read. They leave out unclean elections, because only the
// controller reads that config.
var movedKeys = slices.Sorted(slices.Values(slices.Concat(
	slices.Collect(maps.Keys(brokerKeys)), slices.Collect(maps.Keys(tieringDefaults)), []string{MinInSync, Compression, maxRecordBytes},
)))

// ConcernsMoves reports whether the edit changes a config that the rules about a move read.
func (e Edit) ConcernsMoves() bool { return slices.ContainsFunc(movedKeys, e.Changes) }

// InheritsAlike reports whether topics get the same values from two brokers, on each level.
func (l Layers) InheritsAlike(other Layers) bool {
	for level := BrokerLevel; level <= StaticLevel; level++ {
		if slices.ContainsFunc(movedKeys, func(key string) bool { return l[level][key] != other[level][key] }) {
			return false
		}
	}
	return true
}

// Moved has moves of one topic, with its configs at their brokers. If the planned edit has MoveLevel, the moves are the
// change to judge. Otherwise they are earlier changes, with which that edit adds up.
type Moved struct {
	Inheritance
	Moves []Move
}

// BeforeOwnConfigs returns the planned moves without a copy that follow a change of configs by their own resource, as if
// nothing else changed.
func (m Moved) BeforeOwnConfigs() Moved {
	m.Moves = slices.DeleteFunc(slices.Clone(m.Moves), func(move Move) bool {
		return move.IsCopy || !m.Planned.isMove() || m.canOccur([]Edit{{Level: MoveLevel, Request: move.Request}})
	})
	m.Others = nil
	return m
}

// routed is the view of the moves of one route. For the rules, they are one more edit of the topic at the origin.
type routed struct {
	Inheritance
	Route
	moves []Move
}

// routes returns a view for each route, in the order of the moves.
func (m Moved) routes() (all []routed) {
	for _, move := range m.Moves {
		i := slices.IndexFunc(all, func(r routed) bool { return r.Route == move.Route })
		if i < 0 {
			i, all = len(all), append(all, routed{Inheritance: m.along(move.Route), Route: move.Route})
		}
		all[i].moves = append(all[i].moves, move)
	}
	return all
}

// along returns a copy with the edit of a route.
func (c Inheritance) along(r Route) Inheritance {
	edit := Edit{Level: MoveLevel, Broker: r.To, Request: r.Request}
	switch {
	case c.Planned.Level == MoveLevel:
		c.Planned = edit
		if r.From != r.Origin {
			c.made = with(c.made, Edit{Level: MoveLevel, Broker: r.From})
		}
	case r.HasBegun:
		c.Others, c.made = with(c.Others, edit), with(c.made, edit)
	default:
		c.Others = with(c.Others, edit)
	}
	return c
}

// change returns the values of the moved partitions before and after some edits.
func (r routed) change(edits []Edit) ConfigChange { return r.view(r.Origin, edits, movedKeys, false) }

// counts reports whether the harm of some edits is one for the check of moves. In a plan, the checks of configs report
// those without the move. After the move has begun, they leave its partitions to this check.
func (r routed) counts(edits []Edit) bool {
	return r.HasBegun || slices.ContainsFunc(edits, Edit.isMove)
}

func (r routed) partitions() (ids []int32) {
	for _, move := range r.moves {
		ids = append(ids, move.Partition)
	}
	return ids
}

func (e Edit) isMove() bool { return e.Level == MoveLevel }

func withoutMove(edits []Edit) []Edit { return slices.DeleteFunc(slices.Clone(edits), Edit.isMove) }

func onlyMove(edits []Edit) []Edit {
	return slices.DeleteFunc(slices.Clone(edits), func(e Edit) bool { return !e.isMove() })
}

// brokerAfter returns the broker whose values a partition has after some edits.
func brokerAfter(broker int32, edits []Edit) int32 {
	for _, e := range edits {
		if e.isMove() {
			broker = e.Broker
		}
	}
	return broker
}

// canOccur reports whether some edits can be in effect without the others. A resource that manages both writes the
// configs of its topic before it moves replicas.
func (c Inheritance) canOccur(edits []Edit) bool {
	i := slices.IndexFunc(edits, Edit.isMove)
	isOwn := func(e Edit) bool { return e.Level == TopicLevel && e.Request == edits[i].Request }
	return i < 0 || slices.ContainsFunc(edits, isOwn) || !slices.ContainsFunc(c.Others, isOwn)
}

// Arrivals are the moves that an apply has begun, and that Moved judges with a write of configs. The other rules leave
// them out, because they would compare the write with values that the partition did not have before the apply.
type Arrivals []Move

// SetOrigins gives later moves of the apply the leader that their partition had before it.
func (a Arrivals) SetOrigins(later []Move) {
	for i, move := range later {
		if first := slices.IndexFunc(a, func(m Move) bool { return m.Partition == move.Partition }); first >= 0 {
			later[i].Origin = a[first].Origin
		}
	}
}

func (a Arrivals) hasCopied(partition, broker int32) bool {
	return slices.ContainsFunc(a, func(m Move) bool { return m.Partition == partition && m.To == broker && m.IsCopy })
}

func (a Arrivals) hasMadeLeader(partition, broker int32) bool {
	return slices.ContainsFunc(a, func(m Move) bool { return m.Partition == partition && m.To == broker && m.Leads })
}

// isNewcomer reports whether all replicas of a broker are new ones. replicas has those of each partition.
func (a Arrivals) isNewcomer(broker int32, replicas map[int32][]int32) bool {
	for partition, ids := range replicas {
		if slices.Contains(ids, broker) && !a.hasCopied(partition, broker) {
			return false
		}
	}
	return slices.ContainsFunc(a, func(m Move) bool { return m.To == broker && m.IsCopy })
}
