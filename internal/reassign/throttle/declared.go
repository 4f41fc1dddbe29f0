// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"maps"
	"slices"
)

// Declared has the configs that a resource declares for a topic. The entries of its lists belong to no reassignment, so
// they stay when the throttle is removed.
type Declared map[string]string

// lists returns the declared entries. Kafka rejects a list that cannot be parsed, so such a list has none.
func (d Declared) lists() lists {
	l, _ := parseLists(d)
	return l
}

// Added returns the configs of a topic without the declared entries of its lists.
func (d Declared) Added(own map[string]string) map[string]string {
	found, err := parseLists(own)
	if err != nil || found.size() == 0 {
		return own
	}

	added := maps.Clone(own)
	for side, entries := range found.without(d.lists()) {
		added[listKeys[side]] = listText(entries)
	}
	return added
}

// WithoutAdded returns a list without the entries that a reassignment may have added to the declared one. A "*" is none
// of them. If exactly the declared entries are left, the result has their spelling.
func WithoutAdded(found, declared string) string {
	present, err := parseList(found)
	wanted, _ := parseList(declared)
	left := slices.DeleteFunc(slices.Clone(present), func(r replica) bool { return r != every && !slices.Contains(wanted, r) })

	switch {
	case err != nil || len(left) == len(present):
		return found
	case slices.Equal(left, wanted):
		return declared
	}
	return listText(left)
}

// KeepRunning returns the value to write instead of the list next, so that the partitions that are being moved keep
// the entries that were added to the list declared before.
func KeepRunning(found, before, next string, moving func(partition int32) bool) string {
	present, _ := parseList(found)
	former, _ := parseList(before)
	wanted, err := parseList(next)

	running := lists{present}.explicit().without(lists{former}).where(func(r replica) bool { return moving(r.partition) })
	if merged := (lists{wanted}).with(running); err == nil && merged.size() > len(wanted) {
		return listText(merged[0])
	}
	return next
}
