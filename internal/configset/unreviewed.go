// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"maps"
	"slices"
)

// Unreviewed returns the keys of an update or a destroy whose present value its plan may not have shown. own are the
// configs that are set on the entity now.
//
// A drifted key has neither the value of the state nor the planned one. For an untracked key, the state has no value to
// compare with, because it is write-only or was unmanaged.
func Unreviewed(change Change, prior State, own map[string]Entry, unmanaged Unmanaged) (drifted, untracked []string) {
	inState := prior.Values()
	for _, key := range change.Keys() {
		entry, isSet := own[key]
		was, hasValue := inState[key]
		will, sets := change.Set[key]
		isSecret := slices.Contains(prior.SensitiveKeys, key)

		switch {
		case !isSet:
			if sets && (hasValue || isSecret) {
				drifted = append(drifted, key)
			}
		case entry.Hidden && (hasValue || isSecret): // nothing shows a change
		case !entry.Hidden && sets && Equal(entry.Type, will, entry.Value):
		case hasValue && Equal(entry.Type, was, entry.Value):
		case !hasValue && (isSecret || unmanaged.Match(key) && !prior.declares(key)):
			untracked = append(untracked, key)
		default:
			drifted = append(drifted, key)
		}
	}
	return drifted, untracked
}

// Only returns the part of the change that concerns some keys.
func (c Change) Only(keys []string) Change {
	isOther := func(key string) bool { return !slices.Contains(keys, key) }
	part := Change{Set: maps.Clone(c.Set), Delete: slices.DeleteFunc(slices.Clone(c.Delete), isOther)}
	maps.DeleteFunc(part.Set, func(key, _ string) bool { return isOther(key) })
	return part
}
