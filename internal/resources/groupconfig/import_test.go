// SPDX-License-Identifier: MPL-2.0

package groupconfig_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Brokers describe any group id, so only its configs tell a group from a mistyped id.
func TestImportOfAGroupWithoutConfigsFails(t *testing.T) {
	h := newHarness(t)
	name := testbed.UniqueName(t)
	h.Walk().Import(h.Resource(typeName), name).One(t).Expect(t, name, "has no configs")

	t.Log("A group in state may lose all its configs. Lists then leave it out.")
	r := h.Create(typeName, of(name, configs{session: "50000"}))
	h.Apply(r, of(name, configs{}))
	h.Empty(r, of(name, configs{}))
	if listed := fmt.Sprint(h.List(typeName, nil, false)); strings.Contains(listed, name) {
		t.Errorf("The list has the group: %s", listed)
	}
}

func TestReplacementAfterAnImportKeepsAnUnmanagedConfig(t *testing.T) {
	h := newHarness(t)
	group := acctest.Group(testbed.UniqueName(t))
	h.ChangeConfigs(group, acctest.Change{session: "55000", heartbeat: "6000"})
	r := h.Resource(typeName)
	h.Walk().Import(r, group.Name).None(t)

	h.Provider["accept_risks"] = []string{"overwrite:group/" + group.Name} // the new block lacks the heartbeat
	plan := h.Walk().Replace(r, of(group.Name, configs{}).With("unmanaged_keys", []string{session}))
	plan.Diagnostics.NoErrors(t)
	plan.Diagnostics.Warning(t, "Unmanaged configs of").Expect(t, "keep their values in Kafka.")
	h.ApplyPlan(plan).OneWarning(t).Expect(t, "keep their values", ": "+session+".")
	h.ExpectConfigs(group, configs{session: "55000"})
}
