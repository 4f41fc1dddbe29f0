// SPDX-License-Identifier: MPL-2.0

package groupconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	typeName  = "kafka_group_config"
	session   = "consumer.session.timeout.ms"
	heartbeat = "consumer.heartbeat.interval.ms"
)

type (
	values  = acctest.Values
	configs = map[string]string
)

func of(group string, config any) values { return values{"group": group, "config": config} }

// A group without members has configs, too.
func TestLifeCycle(t *testing.T) {
	h := newHarness(t)
	group := acctest.Group(testbed.UniqueName(t))
	r := h.Resource(typeName)
	h.Apply(r, of(group.Name, configs{session: "50000"})).None(t)
	h.ExpectConfigs(group, configs{session: "50000"})
	h.Empty(r, of(group.Name, configs{session: "50000"}))

	changed := of(group.Name, configs{session: "55000", heartbeat: "6000"})
	p := h.Plan(r, changed)
	p.Expect(t, acctest.Update, "config", configs{session: "55000", heartbeat: "6000"})
	h.Requests.Reset()
	h.ApplyPlan(p).None(t)
	h.ExpectWrite(group, acctest.Change{session: "55000", heartbeat: "6000"})
	h.Empty(r, changed)

	h.Destroy(r).None(t)
	h.ExpectConfigs(group, configs{})
}

// With ignore_changes = [config], another group gets the configs that the plan shows.
func TestIgnoredChangesAreNotWrittenToAnotherGroup(t *testing.T) {
	h := newHarness(t)
	former, next := acctest.Group(testbed.UniqueName(t)), acctest.Group(testbed.UniqueName(t))
	r := h.Create(typeName, of(former.Name, configs{session: "50000"}))
	h.ChangeConfigs(former, acctest.Change{session: "52000"})
	plan := h.Plan(r, of(next.Name, configs{session: "52000"}))
	plan.ApplyConfig = of(next.Name, configs{session: "50000"})
	h.ApplyPlan(plan).None(t)
	h.ExpectConfigs(next, configs{session: "52000"})
	h.Destroy(r)
}

func TestDriftIsShownAndRepaired(t *testing.T) {
	h := newHarness(t)
	group := acctest.Group(testbed.UniqueName(t))
	config := of(group.Name, configs{session: "50000"})
	r := h.Create(typeName, config)
	h.ChangeConfigs(group, acctest.Change{session: "52000", heartbeat: "6000"})
	p := h.Plan(r, config)
	p.Expect(t, acctest.Update, "config", configs{session: "50000"})
	if before := p.Before["config"].(map[string]any); before[session] != "52000" || before[heartbeat] != "6000" {
		t.Errorf("The plan shows %v as the current configs", before)
	}
	h.ApplyPlan(p).None(t)
	h.ExpectConfigs(group, configs{session: "50000"})

	t.Log("If all configs were reset outside Terraform, the group still exists.")
	h.ChangeConfigs(group, acctest.Change{session: nil})
	h.Plan(r, config).Expect(t, acctest.Update, "config", configs{session: "50000"})
}

// A destroy keeps the configs of another tool.
func TestUnmanagedConfigsStay(t *testing.T) {
	h := newHarness(t)
	group := acctest.Group(testbed.UniqueName(t))
	h.ChangeConfigs(group, acctest.Change{heartbeat: "6000"})
	r := h.Create(typeName, of(group.Name, configs{session: "50000"}).With("unmanaged_keys", []string{"*.heartbeat.*"}))
	h.ExpectConfigs(group, configs{session: "50000", heartbeat: "6000"})
	h.Destroy(r)
	h.ExpectConfigs(group, configs{heartbeat: "6000"})
}

// Brokers reject invalid configs at plan, and the error is on the key.
func TestBrokersValidateThePlan(t *testing.T) {
	h := newHarness(t)
	for name, c := range map[string]struct {
		key, value string
		says       []string
	}{
		"not a number":        {session, "soon", []string{"soon", session}},
		"mistyped":            {"consumer.session.timeout", "50000", []string{"Unknown group config name", `Did you mean "consumer.session.timeout.ms"?`}},
		"below the heartbeat": {session, "1", []string{session}},
		"above the limit":     {session, "70000", []string{session, "45000 to 60000"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := h.For(t)
			got := h.Plan(h.Resource(typeName), of(testbed.UniqueName(t), configs{heartbeat: "6000", c.key: c.value})).Diagnostics.One(t)
			got.Expect(t, c.says...)
			if want := `config["` + c.key + `"]`; got.Path != want {
				t.Errorf("The error is on %q, want %q", got.Path, want)
			}
		})
	}
}

// Kafka does not restrict group ids.
func TestAnyGroupIDWorks(t *testing.T) {
	h := newHarness(t)
	for _, odd := range []string{"a b|c,d=e/f", "größe-✓", `"quoted" \ and more`, " *", "${name}%{if}"} {
		t.Run(odd, func(t *testing.T) {
			h, name := h.For(t), odd+testbed.UniqueName(t)
			config := of(name, configs{session: "50000"})
			r := h.Create(typeName, config)
			h.ExpectConfigs(acctest.Group(name), configs{session: "50000"})
			h.Empty(r, config)
			imported := h.Resource(typeName)
			h.Walk().Import(imported, name).NoErrors(t)
			h.Empty(imported, config)
			byIdentity := h.Resource(typeName)
			h.Walk().ImportIdentity(byIdentity, values{"group": name}).NoErrors(t)
			h.Empty(byIdentity, config)
			h.Destroy(r)
		})
	}
}

// The new group has its configs before the former one loses them.
func TestChangedGroupIDIsAnUpdate(t *testing.T) {
	h := newHarness(t)
	former, next := acctest.Group(testbed.UniqueName(t)), acctest.Group(testbed.UniqueName(t))
	r := h.Create(typeName, of(former.Name, configs{session: "50000"}))
	config := of(next.Name, configs{session: "50000"})
	p := h.Plan(r, config)
	p.Expect(t, acctest.Update, "group", next.Name)
	p.Diagnostics.None(t)
	h.Requests.Reset()
	h.ApplyPlan(p).None(t)
	if writes := h.Requests.Writes(); len(writes) != 2 {
		t.Fatalf("%d writes, want a set and a reset:\n%s", len(writes), h.Requests)
	}
	h.ExpectConfigs(next, configs{session: "50000"})
	h.ExpectConfigs(former, configs{})
	h.Empty(r, config)
	if got := r.Identity(h.Walk())["group"]; got != next.Name {
		t.Errorf("The identity is %v", got)
	}

	t.Log("on_destroy applies to the former group.")
	h.Apply(r, config.With("on_destroy", "keep"))
	h.Apply(r, of(former.Name, configs{session: "51000"}))
	h.ExpectConfigs(next, configs{session: "50000"})
	h.ExpectConfigs(former, configs{session: "51000"})
	h.Empty(r, of(former.Name, configs{session: "51000"}))
}

// Two resources exchange their groups in one apply. Each group has its configs afterwards.
func TestSwappedGroupsKeepTheirConfigs(t *testing.T) {
	h := newHarness(t)
	one, two := acctest.Group(testbed.UniqueName(t)), acctest.Group(testbed.UniqueName(t))
	a, b := h.Create(typeName, of(one.Name, configs{session: "50001"})), h.Create(typeName, of(two.Name, configs{session: "50002"}))
	plan, apply := h.Walk(), h.Walk()
	plan.Refresh(a).None(t)
	plan.Refresh(b).None(t)
	plans := []*acctest.Plan{plan.Plan(a, of(two.Name, configs{session: "50001"})), plan.Plan(b, of(one.Name, configs{session: "50002"}))}
	for _, p := range plans {
		p.Diagnostics.NoErrors(t)
		apply.Apply(p, nil).NoErrors(t)
	}
	h.ExpectConfigs(one, configs{session: "50002"})
	h.ExpectConfigs(two, configs{session: "50001"})
	h.Empty(a, of(two.Name, configs{session: "50001"}))
	h.Empty(b, of(one.Name, configs{session: "50002"}))
}

func TestTwoResourcesCannotManageOneGroup(t *testing.T) {
	h := newHarness(t)
	w := h.Walk()
	w.Plan(h.Resource(typeName), of("orders", configs{session: "50000"})).Diagnostics.None(t)
	w.Plan(h.Resource(typeName), of("orders", configs{})).Diagnostics.One(t).Expect(t, `the configs of group "orders"`, typeName)
	t.Log("A resource that changes its group is found, too.")
	r := h.Create(typeName, of(testbed.UniqueName(t), configs{session: "50000"}))
	w.Refresh(r).None(t)
	w.Plan(r, of("orders", configs{session: "50000"})).Diagnostics.Errors().One(t).Expect(t, `the configs of group "orders"`)
}

// Kafka 3.9 does not know configs of groups.
func TestOldBrokersAreNamed(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Own(t, testbed.Options{Version: "3.9.2", Brokers: 1}))
	h.Plan(h.Resource(typeName), of("orders", configs{session: "50000"})).Diagnostics.One(t).Expect(t, "Kafka 4.0 or later", `group "orders"`)
	h.Walk().Import(h.Resource(typeName), "orders").One(t).Expect(t, "Kafka 4.0 or later")
}
