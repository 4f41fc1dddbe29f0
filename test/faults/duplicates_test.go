// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// identifying are the attributes that say which object a resource of these tests manages.
var identifying = []string{
	"name", "topic", "group", "broker_id", "username", "scram_mechanism", "acl_principal", "acl_operation",
	"resource_name", "resource_pattern_type_filter",
}

// objectOf returns the same text for a state and a configuration that have the same object.
func objectOf(address string, attributes values) string {
	entity, isConfig := attributes["entity"].(values)
	if !isConfig {
		entity, _ = attributes["entity"].(map[string]any)
	}

	parts := []any{typeOf(address), entity["user"], entity["client_id"]}
	for _, name := range identifying {
		parts = append(parts, attributes[name])
	}
	return fmt.Sprintln(parts...)
}

// toForget follows the error about an object that is twice in state, which a failed apply can leave. It returns
// the addresses for terraform state rm: those that no longer declare the object, as long as another one has it.
func toForget(said string, state map[string]values, config []declaration) (addresses []string) {
	if !strings.Contains(said, "State has ") {
		return nil
	}

	declared, holders := map[string]string{}, map[string]int{}
	for _, d := range config {
		declared[d.address] = objectOf(d.address, d.config)
	}
	for address, attributes := range state {
		holders[objectOf(address, attributes)]++
	}

	for _, address := range slices.Sorted(maps.Keys(state)) {
		object := objectOf(address, state[address])
		if holders[object] > 1 && declared[address] != object && strings.Contains(said, "of type "+typeOf(address)+" ") {
			holders[object]--
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// forgetDuplicates reports whether it has removed resources from the state.
func (p *inProcess) forgetDuplicates(config []declaration, failed failures) bool {
	state := map[string]values{}
	for address, r := range p.state {
		if r.Exists() {
			state[address] = r.State()
		}
	}

	addresses := toForget(fmt.Sprint(failed.err()), state, config)
	for _, address := range addresses {
		delete(p.state, address)
	}
	return len(addresses) > 0
}

// forgetDuplicates reports whether it has removed resources from the state.
func (c *commandLine) forgetDuplicates(config []declaration, said string) bool {
	state := map[string]values{}
	for _, instance := range c.w.State() {
		state[instance.Address] = instance.Attributes
	}

	addresses := toForget(said, state, config)
	if len(addresses) > 0 {
		c.w.Run(append([]string{"state", "rm"}, addresses...)...).Succeeds()
	}
	return len(addresses) > 0
}
