// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"maps"
	"reflect"
	"slices"
	"testing"
)

// throttleKeys belong to the tool that moves replicas.
var throttleKeys = []string{"leader.replication.throttled.replicas", "follower.replication.throttled.replicas"}

type kv = map[string]string

func equalChange(a, b Change) bool {
	return maps.Equal(a.Set, b.Set) && slices.Equal(a.Delete, b.Delete)
}

func TestForCreate(t *testing.T) {
	unmanaged := Unmanaged{Keys: throttleKeys}
	for _, c := range []struct {
		name       string
		own        map[string]Entry
		desired    Desired
		want       Change
		undeclared []string
	}{
		{"nothing set, nothing declared", entriesOf(), Desired{}, Change{}, nil},
		{"a config with an equal value is not sent", entriesOf(Entry{Name: "p", Value: "true", Type: Boolean}), Desired{Config: kv{"p": "TRUE"}}, Change{}, nil},
		{"sets and deletes in one change", entriesOf(Entry{Name: "a", Value: "1"}), Desired{Config: kv{"b": "2"}}, Change{Set: kv{"b": "2"}, Delete: []string{"a"}}, []string{"a"}},
		{"throttles stay", entriesOf(Entry{Name: "leader.replication.throttled.replicas", Value: "*"}), Desired{}, Change{}, nil},
		{"hidden values are written, because they cannot be compared", entriesOf(Entry{Name: "s", Hidden: true}, Entry{Name: "w", Hidden: true}),
			Desired{Sensitive: kv{"s": "1"}, WriteOnly: kv{"w": "2"}}, Change{Set: kv{"s": "1", "w": "2"}}, nil},
		{"an undeclared config with a hidden value is deleted", entriesOf(Entry{Name: "s", Hidden: true}), Desired{}, Change{Delete: []string{"s"}}, []string{"s"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, undeclared := ForCreate(c.own, c.desired, unmanaged)
			var names []string
			for _, e := range undeclared {
				names = append(names, e.Name)
			}
			if !equalChange(got, c.want) || !reflect.DeepEqual(names, c.undeclared) {
				t.Errorf("got %v, undeclared %v", got, names)
			}
		})
	}
}

func TestForUpdate(t *testing.T) {
	unmanaged := Unmanaged{Keys: throttleKeys, Patterns: Globs{"x.*"}}
	types := map[string]Type{"d": Double}
	for _, c := range []struct {
		name    string
		prior   State
		desired Desired
		rewrite bool
		resend  []string
		want    Change
	}{
		{"no change", State{Config: m("a", "1", "n", nil)}, Desired{Config: kv{"a": "1"}}, false, nil, Change{}},
		{"a value with another spelling is not sent", State{Config: m("d", ".5", "a", "1")}, Desired{Config: kv{"d": "0.50", "a": "2"}}, false, nil, Change{Set: kv{"a": "2"}}},
		{"only changed values are sent", State{Config: m("a", "1", "b", "2")}, Desired{Config: kv{"a": "1", "b": "3"}}, false, nil, Change{Set: kv{"b": "3"}}},
		{"a key removed from the configuration is deleted", State{Config: m("a", "1", "b", "2")}, Desired{Config: kv{"a": "1"}}, false, nil, Change{Delete: []string{"b"}}},
		{"an undeclared secret is deleted by name", State{SensitiveKeys: []string{"f"}, DeclaredKeys: []string{}}, Desired{}, false, nil, Change{Delete: []string{"f"}}},
		{"a throttle that was declared is deleted", State{Config: m("leader.replication.throttled.replicas", "*"), DeclaredKeys: []string{"leader.replication.throttled.replicas"}},
			Desired{}, false, nil, Change{Delete: []string{"leader.replication.throttled.replicas"}}},
		{"a key that became unmanaged and was never declared stays", State{Config: m("x.y", "1"), DeclaredKeys: []string{}}, Desired{}, false, nil, Change{}},
		{"moved to the sensitive map, same value", State{Config: m("a", "1")}, Desired{Sensitive: kv{"a": "1"}}, false, nil, Change{}},
		{"moved from the sensitive map, same value", State{Sensitive: m("a", "1"), SensitiveKeys: []string{"a"}}, Desired{Config: kv{"a": "1"}}, false, nil, Change{}},
		{"moved to the write-only map", State{Sensitive: m("a", "1"), SensitiveKeys: []string{"a"}}, Desired{WriteOnly: kv{"a": "1"}}, false, nil, Change{Set: kv{"a": "1"}}},
		{"moved from the write-only map, whose value is unknown", State{SensitiveKeys: []string{"a"}}, Desired{Config: kv{"a": "1"}}, false, nil, Change{Set: kv{"a": "1"}}},
		{"a write-only value is not sent again", State{Config: m("b", "1"), SensitiveKeys: []string{"w"}}, Desired{Config: kv{"b": "2"}, WriteOnly: kv{"w": "x"}}, false, nil, Change{Set: kv{"b": "2"}}},
		{"a write-only value with a new version is sent", State{SensitiveKeys: []string{"w"}}, Desired{WriteOnly: kv{"w": "x"}}, true, nil, Change{Set: kv{"w": "x"}}},
		{"a write-only config that was deleted is sent", State{}, Desired{WriteOnly: kv{"w": "x"}}, false, nil, Change{Set: kv{"w": "x"}}},
		{"a sensitive config that was deleted is sent", State{Sensitive: m()}, Desired{Sensitive: kv{"s": "x"}}, false, nil, Change{Set: kv{"s": "x"}}},
		{"listed in resend", State{Config: m("k", "file")}, Desired{Config: kv{"k": "file"}}, false, []string{"k", "not-declared"}, Change{Set: kv{"k": "file"}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := ForUpdate(c.prior, c.desired, types, unmanaged, c.rewrite, c.resend); !equalChange(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

func TestForDestroy(t *testing.T) {
	unmanaged := Unmanaged{Keys: throttleKeys}
	prior := State{
		Config: m("a", "1", "n", nil, "leader.replication.throttled.replicas", "*"), Sensitive: m("s", "x"), SensitiveKeys: []string{"s", "w"},
		DeclaredKeys: []string{"a", "s", "w"},
	}
	if got, want := ForDestroy(prior, unmanaged), (Change{Delete: []string{"a", "s", "w"}}); !equalChange(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestVerify(t *testing.T) {
	change := Change{Set: kv{"a": "01", "b": "2", "c": "3", "h": "x"}, Delete: []string{"d", "e"}}
	own := entriesOf(Entry{Name: "a", Value: "1", Type: Int}, Entry{Name: "b", Value: "1", Type: Int}, Entry{Name: "d", Value: "9"}, Entry{Name: "h", Hidden: true})
	want := []string{`b is "1" although "2" was written`, `c is not set although "3" was written`, `d is still set (to "9") although it was reset`}
	if got := Verify(change, own, nil); !reflect.DeepEqual(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestManagedDropsUnmanagedKeys(t *testing.T) {
	state := State{Config: m("a", "1", "x.y", "2"), DeclaredKeys: []string{"a"}}
	if got := state.Managed(state.Config, Unmanaged{Patterns: Globs{"x.*"}}); !EqualMaps(got, m("a", "1"), nil) {
		t.Errorf("managed = %v", got)
	}
	if len(state.Config) != 2 {
		t.Error("Managed changed the state")
	}
}

func TestOnlyAChangeWithoutKeysIsEmpty(t *testing.T) {
	sets, deletes := Change{Set: map[string]string{"a": "1"}}, Change{Delete: []string{"a"}}
	if !(Change{}).Empty() || sets.Empty() || deletes.Empty() {
		t.Errorf("Empty is %t without keys, %t with a value, and %t with a deletion", Change{}.Empty(), sets.Empty(), deletes.Empty())
	}
}

func TestCreateWritesEachValueThatTheEntityMayLack(t *testing.T) {
	own := entriesOf(Entry{Name: "same", Value: "1"}, Entry{Name: "other", Value: "2"}, Entry{Name: "hidden", Hidden: true})
	desired := Desired{Config: map[string]string{"same": "1", "other": "1", "hidden": "", "absent": ""}}

	if change, _ := ForCreate(own, desired, Unmanaged{}); !slices.Equal(change.Keys(), []string{"absent", "hidden", "other"}) {
		t.Errorf("The change is %v", change)
	}
}

func TestManagedKeepsOrdinaryAndDeclaredKeys(t *testing.T) {
	state := State{Config: m("ordinary", "1", "tool.declared", "1", "tool.other", "1"), DeclaredKeys: []string{"tool.declared"}}

	managed := sortedKeys(state.Managed(state.Config, Unmanaged{Patterns: Globs{"tool.*"}}))
	if !slices.Equal(managed, []string{"ordinary", "tool.declared"}) {
		t.Errorf("The managed keys are %q", managed)
	}
}

func TestCannotResetNamesOnlyKeysThatWereGivenUp(t *testing.T) {
	state := State{Config: m("gone", "1", "kept", "1", "foreign", "1", "ordinary", "1"), DeclaredKeys: []string{"gone", "kept", "ordinary"}}
	desired, unmanaged := Desired{Config: map[string]string{"kept": "1"}}, Unmanaged{NotResettable: []string{"gone", "kept", "foreign"}}

	if keys := state.CannotReset(desired, unmanaged); !slices.Equal(keys, []string{"gone"}) {
		t.Errorf("The keys are %q", keys)
	}
}
