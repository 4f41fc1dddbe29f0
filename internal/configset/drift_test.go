// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"reflect"
	"slices"
	"testing"
)

func entriesOf(entries ...Entry) map[string]Entry {
	all := map[string]Entry{}
	for _, e := range entries {
		all[e.Name] = e
	}
	return all
}

func TestRefresh(t *testing.T) {
	const throttle = "leader.replication.throttled.replicas"
	unmanaged := Unmanaged{Keys: throttleKeys, Patterns: Globs{"confluent.*"}}
	for _, c := range []struct {
		name  string
		prior State
		own   map[string]Entry
		want  State
	}{
		{"nothing set, nothing declared", State{}, entriesOf(), State{}},
		{"an empty map stays empty", State{Config: m()}, entriesOf(), State{Config: m()}},
		{"a config that was added outside Terraform is shown", State{Config: m("a", "1")}, entriesOf(Entry{Name: "a", Value: "1"}, Entry{Name: "b", Value: "2"}),
			State{Config: m("a", "1", "b", "2")}},
		{"a changed value is shown", State{Config: m("a", "1")}, entriesOf(Entry{Name: "a", Value: "2"}), State{Config: m("a", "2")}},
		{"a deleted config disappears, the map stays", State{Config: m("a", "1")}, entriesOf(), State{Config: m()}},
		{"the spelling of the configuration is kept", State{Config: m("p", "delete , compact")}, entriesOf(Entry{Name: "p", Value: "delete,compact", Type: List}),
			State{Config: m("p", "delete , compact")}},
		{"a null element stays", State{Config: m("a", "1", "n", nil)}, entriesOf(Entry{Name: "a", Value: "1"}), State{Config: m("a", "1", "n", nil)}},
		{"a null element that was set outside Terraform is shown", State{Config: m("n", nil)}, entriesOf(Entry{Name: "n", Value: "1"}), State{Config: m("n", "1")}},
		{"unmanaged keys and throttles are not shown", State{}, entriesOf(Entry{Name: "confluent.x", Value: "1"}, Entry{Name: "leader.replication.throttled.replicas", Value: "*"}), State{}},
		{"an unmanaged key that is declared is shown", State{Config: m("confluent.x", "1"), DeclaredKeys: []string{"confluent.x"}}, entriesOf(Entry{Name: "confluent.x", Value: "2"}),
			State{Config: m("confluent.x", "2"), DeclaredKeys: []string{"confluent.x"}}},
		{"a declared throttle with a hidden value keeps its value", State{Config: m(throttle, "0:1"), DeclaredKeys: []string{throttle}}, entriesOf(Entry{Name: throttle, Hidden: true}),
			State{Config: m(throttle, "0:1"), DeclaredKeys: []string{throttle}}},
		{"a declared throttle that is not hidden shows its drift", State{Config: m(throttle, "0:1"), DeclaredKeys: []string{throttle}}, entriesOf(Entry{Name: throttle, Value: "*"}),
			State{Config: m(throttle, "*"), DeclaredKeys: []string{throttle}}},
		{"a declared key of a pattern with a hidden value is shown by name", State{Config: m("confluent.x", "1"), DeclaredKeys: []string{"confluent.x"}}, entriesOf(Entry{Name: "confluent.x", Hidden: true}),
			State{Config: m(), SensitiveKeys: []string{"confluent.x"}, DeclaredKeys: []string{"confluent.x"}}},
		{"a key that became unmanaged and is not declared disappears", State{Config: m("confluent.x", "1"), DeclaredKeys: []string{}}, entriesOf(Entry{Name: "confluent.x", Value: "1"}),
			State{Config: m(), DeclaredKeys: []string{}}},
		{"an undeclared config with a hidden value is shown by name", State{}, entriesOf(Entry{Name: "s", Hidden: true}), State{SensitiveKeys: []string{"s"}}},
		{"an unmanaged config with a hidden value is not shown", State{}, entriesOf(Entry{Name: "confluent.s", Hidden: true}), State{}},
		{"a sensitive value that the broker hides", State{Sensitive: m("s", "x"), SensitiveKeys: []string{"s"}}, entriesOf(Entry{Name: "s", Hidden: true}),
			State{Sensitive: m("s", "x"), SensitiveKeys: []string{"s"}}},
		{"a sensitive value that the broker shows", State{Sensitive: m("s", "x"), SensitiveKeys: []string{"s"}}, entriesOf(Entry{Name: "s", Value: "y"}),
			State{Sensitive: m("s", "y"), SensitiveKeys: []string{"s"}}},
		{"a sensitive config that was deleted", State{Sensitive: m("s", "x"), SensitiveKeys: []string{"s"}}, entriesOf(), State{Sensitive: m()}},
		{"a write-only value that the broker shows stays out of state", State{SensitiveKeys: []string{"w"}}, entriesOf(Entry{Name: "w", Value: "x"}), State{SensitiveKeys: []string{"w"}}},
		{"a write-only config that was deleted", State{SensitiveKeys: []string{"w"}}, entriesOf(), State{}},
		{"an empty text is a value", State{}, entriesOf(Entry{Name: "a", Value: ""}), State{Config: m("a", "")}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := Refresh(c.prior, c.own, unmanaged)
			if !reflect.DeepEqual(got, c.want) {
				t.Errorf("got  %s\nwant %s", show(got), show(c.want))
			}
			if again := Refresh(got, c.own, unmanaged); !reflect.DeepEqual(again, got) {
				t.Errorf("a second refresh changes state: %s", show(again))
			}
		})
	}
}

func show(s State) string {
	text := "config"
	for _, part := range []map[string]*string{s.Config, s.Sensitive} {
		if part == nil {
			text += " <null>"
			continue
		}
		text += " {"
		for _, key := range sortedKeys(part) {
			text += " " + key + "="
			if part[key] == nil {
				text += "<null>"
			} else {
				text += *part[key]
			}
		}
		text += " }"
	}
	return text + " names " + slicesString(s.SensitiveKeys) + " declared " + slicesString(s.DeclaredKeys)
}

func slicesString(all []string) string {
	text := "["
	for _, s := range slices.Sorted(slices.Values(all)) {
		text += " " + s
	}
	return text + " ]"
}
