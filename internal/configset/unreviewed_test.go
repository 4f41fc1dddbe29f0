// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"slices"
	"testing"
)

func TestUnreviewed(t *testing.T) {
	const key = "retention.ms"
	set, reset := Change{Set: map[string]string{key: "2"}}, Change{Delete: []string{key}}
	known := State{Config: map[string]*string{key: new("1")}, DeclaredKeys: []string{key}}
	writeOnly := State{SensitiveKeys: []string{key}, DeclaredKeys: []string{key}}
	is := func(value string) map[string]Entry { return map[string]Entry{key: {Value: value, Type: Long}} }
	hidden, all := map[string]Entry{key: {Hidden: true}}, Unmanaged{Patterns: Globs{"*"}}

	for name, c := range map[string]struct {
		change             Change
		prior              State
		own                map[string]Entry
		unmanaged          Unmanaged
		drifted, untracked int
	}{
		"as in the state":           {change: set, prior: known, own: is("01")},
		"as planned":                {change: set, prior: known, own: is("+2")},
		"still not set":             {change: set},
		"already reset":             {change: reset, prior: known},
		"not part of the change":    {prior: known, own: is("3")},
		"a hidden value":            {change: set, prior: writeOnly, own: hidden},
		"a third value":             {change: set, prior: known, own: is("3"), drifted: 1},
		"changed before a reset":    {change: reset, prior: known, own: is("3"), drifted: 1},
		"emptied before a reset":    {change: reset, prior: known, own: is(""), drifted: 1},
		"reset since":               {change: set, prior: known, drifted: 1},
		"set since":                 {change: set, own: is("3"), drifted: 1},
		"a hidden value set since":  {change: set, own: hidden, drifted: 1},
		"declared beside a pattern": {change: set, prior: known, own: is("3"), unmanaged: all, drifted: 1},
		"unmanaged so far":          {change: set, own: is("3"), unmanaged: all, untracked: 1},
		"write-only":                {change: set, prior: writeOnly, own: is("3"), untracked: 1},
	} {
		drifted, untracked := Unreviewed(c.change, c.prior, c.own, c.unmanaged)
		if len(drifted) != c.drifted || len(untracked) != c.untracked {
			t.Errorf("%s: drifted %v, untracked %v", name, drifted, untracked)
		}
		if again, _ := Unreviewed(c.change, Refresh(c.prior, c.own, c.unmanaged), c.own, c.unmanaged); len(again) > 0 {
			t.Errorf("%s: still drifted after a refresh", name)
		}
	}
}

func TestOnlyKeepsTheNamedKeys(t *testing.T) {
	part := Change{Set: map[string]string{"a": "1", "b": "2"}, Delete: []string{"c", "d"}}.Only([]string{"a", "d"})
	if !slices.Equal(part.Keys(), []string{"a", "d"}) {
		t.Errorf("The part is %+v", part)
	}
}
