// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"maps"
	"testing"
)

func TestAddedEntriesAreToldFromDeclaredOnes(t *testing.T) {
	for _, c := range []struct{ found, declared, want string }{
		{"0:1,0:2", "", ""},
		{"1:1,1:2,0:1", "1:1, 1:2", "1:1, 1:2"},
		{"1:1,0:1", "1:1,1:2", "1:1"},
		{"*", "", "*"},
		{"0:1", "*", ""},
		{"other", "", "other"},
	} {
		if got := WithoutAdded(c.found, c.declared); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestNewListKeepsTheEntriesOfRunningMoves(t *testing.T) {
	for _, c := range []struct{ found, before, next, want string }{
		{"0:1,1:1", "", "", "0:1"},
		{"0:1,0:2", "0:2", "2:2", "2:2,0:1"},
		{"0:1", "", "0:1, 2:2", "0:1, 2:2"},
		{"0:1", "", "*", "*"},
		{"*", "", "", ""},
		{"0:1", "", "other", "other"},
	} {
		if got := KeepRunning(c.found, c.before, c.next, func(p int32) bool { return p == 0 }); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestDeclaredListsHoldAfterTheRelease(t *testing.T) {
	on, entries := New(nil, 1).topic("orders"), entriesOf(Move{From: []int32{1, 2}, To: []int32{1, 3}})
	on.declared = Declared{listKeys[leader]: "0:2", listKeys[follower]: ""}
	on.addOwned(entries)

	if a := on.change("orders", entries, lists{}, on.owned); !maps.Equal(a.Set, on.declared) || len(a.Delete) > 0 {
		t.Errorf("%+v", a)
	}
	if LeftOn(on.declared.Added(on.declared), func(int32) bool { return false }) {
		t.Error("A declared entry counts as left behind")
	}
}
