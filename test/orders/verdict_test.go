// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"fmt"
	"maps"
	"slices"
)

// finding is a harm or an overwrite.
type finding interface {
	fmt.Stringer
	isNamedBy(id string) bool
}

func findings[T finding](some []T) (all []finding) {
	for _, one := range some {
		all = append(all, one)
	}
	return all
}

// worlds returns the configs after each subset of the resources.
func (s *scenario) worlds() []world {
	all := []world{s.start}
	for _, res := range s.resources {
		if !res.writesConfigs() || !res.isCreate() && maps.Equal(res.from, res.to) {
			continue
		}
		for _, w := range all {
			all = append(all, w.with(res.entity, difference(w[res.entity], res.to)))
		}
	}
	return all
}

// harmsOfConfigs returns the harms that some order of the resources does before any move.
func (s *scenario) harmsOfConfigs() (found []harm) {
	for _, w := range s.worlds() {
		found = append(found, harms(s.initial(), state{w, s.topics})...)
	}
	return found
}

// statesAfterMoves returns the states that some order of the resources leaves after the moves of one of them.
func (s *scenario) statesAfterMoves() (all []state) {
	for _, res := range s.resources {
		if res.movesReplicas() {
			all = append(all, s.statesAfterMove(res)...)
		}
	}
	return all
}

func (s *scenario) statesAfterMove(res *resource) (all []state) {
	for _, w := range s.worlds() {
		if isWritten := !res.writesConfigs() || maps.Equal(w[res.entity], res.to); isWritten {
			all = append(all, state{w, s.topics.with(res.moves)})
		}
	}
	return all
}

func (s *scenario) hasArrived(moved state, id partitionID, broker int32) bool {
	return arrives(s.topics.partition(id), moved.topics.partition(id), broker)
}

// harmsOfMoves returns the harms that some order of the resources does at the brokers at which partitions arrive.
func (s *scenario) harmsOfMoves() (found []harm) {
	for _, moved := range s.statesAfterMoves() {
		found = append(found, slices.DeleteFunc(harms(s.initial(), moved), func(h harm) bool {
			return h.topic == "" || !s.hasArrived(moved, h.partitionID, h.broker)
		})...)
	}
	return found
}

// overwritesOfMoves is harmsOfMoves for overwrites. It leaves out a retention that the partition gets without its move.
func (s *scenario) overwritesOfMoves() (found []overwrite) {
	for _, moved := range s.statesAfterMoves() {
		found = append(found, slices.DeleteFunc(overwrites(s.initial(), moved, s.resources...), func(o overwrite) bool {
			kept := func(broker int32) int64 { return moved.configs.effective(o.topic, broker).retention(o.limit) }
			return !s.hasArrived(moved, o.partitionID, o.broker) || kept(sourceOf(s.initial(), moved, o.partitionID, o.broker)) <= kept(o.broker)
		})...)
	}
	return found
}

// overwritesOfConfigs returns the overwrites that some order of the resources makes before any move.
func (s *scenario) overwritesOfConfigs() (found []overwrite) {
	for _, res := range s.resources {
		found = append(found, res.undeclared(s.start)...)
	}
	for _, w := range s.worlds() {
		found = append(found, overwrites(s.initial(), state{w, s.topics}, s.resources...)...)
	}
	return found
}

// reasonsToStop returns the harms and the overwrites for which an apply has to stop a resource. A create after a reset
// of its entity has none, because a stop would leave the entity bare.
func (r *run) reasonsToStop(res *resource, present state) (found []finding) {
	if res.writesConfigs() && res.isCreate() && r.isReset[res.entity] {
		return nil
	}

	c := r.compare(res, present)
	if r.acceptsOverwrites {
		return findings(c.harms())
	}
	return slices.Concat(findings(c.harms()), findings(c.overwrites()), findings(res.undeclared(present.configs)))
}

// comparison has the result of a resource, and the two states with which an apply compares it: the present one, and that
// without the apply. Only what the result does to both counts.
type comparison struct {
	former, present, result state
	writesConfigs           bool
	// updates has the resource unless it is a create, which an apply does not stop for the value from outside Terraform.
	updates []*resource
}

// compare counts the approved part of a resource as made: that of an update or a destroy which replaces values of the
// state, and the move of an update.
func (r *run) compare(res *resource, present state) comparison {
	result, former := present, r.without

	switch e := res.entity; {
	case res.writesConfigs():
		change, approved := difference(present.configs[e], res.to), values{}
		if res.from != nil {
			change = difference(res.from, res.to)
			approved = maps.Clone(change)
			maps.DeleteFunc(approved, func(c *config, _ string) bool { return present.configs[e][c] != res.from[c] })
		}
		result.configs = present.configs.with(e, change)
		present.configs, former.configs = present.configs.with(e, approved), former.configs.with(e, approved)
	case res.isCreate():
		result.topics = present.topics.with(res.moves)
	}

	c := comparison{former: former, present: present, result: result, writesConfigs: res.writesConfigs()}
	if !res.isCreate() {
		c.updates = []*resource{res}
	}
	return c
}

// beforeMoves is the result with the former replicas. A follower that has become the leader also keeps the values that
// it had itself.
func (c comparison) beforeMoves() state { return state{c.result.configs, c.former.topics} }

func (c comparison) harms() []harm {
	toFormer := harms(c.former, c.result)
	if c.writesConfigs {
		toFormer = append(toFormer, harms(c.former, c.beforeMoves())...)
	}
	return slices.DeleteFunc(harms(c.present, c.result), func(h harm) bool { return !slices.Contains(toFormer, h) })
}

// overwrites also has those for which a write or a move uncovers the reset of an earlier one.
func (c comparison) overwrites() []overwrite {
	toFormer := overwrites(c.former, c.result, c.updates...)
	if c.writesConfigs {
		toFormer = append(toFormer, overwrites(c.former, c.beforeMoves(), c.updates...)...)
	}

	toPresent := shortenings(c.present, c.result)
	return slices.DeleteFunc(toFormer, func(o overwrite) bool { return !slices.Contains(toPresent, o.shortening) })
}
