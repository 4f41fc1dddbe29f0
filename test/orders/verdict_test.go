// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"maps"
	"slices"
)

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

// harmsOfMoves returns the harms that some order of the resources does at the brokers at which partitions arrive.
func (s *scenario) harmsOfMoves() (found []harm) {
	for _, res := range s.resources {
		if res.movesReplicas() {
			found = append(found, s.harmsOfMove(res)...)
		}
	}
	return found
}

func (s *scenario) harmsOfMove(res *resource) (found []harm) {
	moved := s.topics.with(res.moves)
	for _, w := range s.worlds() {
		if isWritten := !res.writesConfigs() || maps.Equal(w[res.entity], res.to); isWritten {
			found = append(found, harms(s.initial(), state{w, moved})...)
		}
	}

	return slices.DeleteFunc(found, func(h harm) bool {
		return h.topic == "" || !arrives(s.topics.partition(h.partitionID), moved.partition(h.partitionID), h.broker)
	})
}

// unreviewedHarms returns the harms that a resource would do both to the present state and to that without the apply.
// The part of an update or a destroy that replaces values of the state is approved, and counts as made. So is the move
// of an update.
func (r *run) unreviewedHarms(res *resource, present state) []harm {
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

	toFormer := harms(former, result)
	if res.writesConfigs() {
		// A follower that has become the leader also keeps the values that it had itself.
		toFormer = append(toFormer, harms(former, state{result.configs, former.topics})...)
	}
	return slices.DeleteFunc(harms(present, result), func(h harm) bool { return !slices.Contains(toFormer, h) })
}
