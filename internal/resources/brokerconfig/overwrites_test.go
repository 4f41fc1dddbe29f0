// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"cmp"
	"maps"
	"testing"

	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	cleaners       = "log.cleaner.threads"
	nothingWritten = "Nothing was written"
)

// onEachFakeEntity runs a test for broker 0 and for the cluster default, each with a new fake.
func onEachFakeEntity(t *testing.T, name string, test func(t *testing.T, b *fakeBroker, entity acctest.Entity)) {
	t.Helper()
	for _, entity := range []acctest.Entity{acctest.Broker(0), acctest.ClusterDefault} {
		t.Run(name+"/"+entity.String(), func(t *testing.T) { test(t, startFakeBroker(t, kversion.V3_9_0()), entity) })
	}
}

func TestCreateThatResetsAnUndeclaredConfig(t *testing.T) {
	present, declared := configs{cleaners: "2"}, configs{"compression.type": "lz4"}
	both := configs{cleaners: "2", "compression.type": "lz4"}

	onEachFakeEntity(t, "stops", func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
		r, config, risk := b.Resource(typeName), declare(entity, declared), "overwrite:"+objectOf(entity)
		saved := b.Plan(r, config)
		b.dynamic[entity.Name] = maps.Clone(present)

		b.Plan(r, config).Diagnostics.Stop(t, risk).Expect(t, entity.String(), `"log.cleaner.threads" = "2"`)
		b.ApplyPlan(saved).Stop(t, risk).Expect(t, cleaners, nothingWritten)
		b.expectStored(t, entity, present)
		if r.Exists() {
			t.Error("The resource is in the state")
		}

		b.Accepting(risk).Apply(r, config).Expect(t, "Accepted by accept_risks:")
		b.expectStored(t, entity, declared)
	})

	onEachFakeEntity(t, "declared", func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
		b.dynamic[entity.Name] = maps.Clone(present)
		b.Apply(b.Resource(typeName), declare(entity, both)).None(t)
		b.expectStored(t, entity, both)
	})

	onEachFakeEntity(t, "excluded", func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
		b.dynamic[entity.Name] = maps.Clone(present)
		b.Apply(b.Resource(typeName), declare(entity, declared).With("unmanaged_keys", []string{cleaners})).None(t)
		b.expectStored(t, entity, both)
	})

	onEachFakeEntity(t, "after a reset in the same apply", func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
		r, config, risk := b.Resource(typeName), declare(entity, declared), "overwrite:"+objectOf(entity)
		b.Apply(r, declare(entity, configs{"compression.gzip.level": "5"}))
		b.Walk().Replace(r, config).Diagnostics.Stop(t, risk).Expect(t, "compression.gzip.level")

		saved := b.Accepting(risk).Walk().Replace(r, config)
		b.dynamic[entity.Name][cleaners] = "2"

		said := b.ApplyPlan(saved)
		said.NoErrors(t)
		said.Warning(t, "Undeclared configs").Expect(t, cleaners, "does not stop")
		b.expectStored(t, entity, declared)
	})

	onEachFakeEntity(t, "imported", func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
		b.dynamic[entity.Name] = maps.Clone(present)
		r := b.Resource(typeName)
		b.Walk().Import(r, cmp.Or(entity.Name, "default")).None(t)
		b.Apply(r, declare(entity, declared)).Warning(t, "Undeclared configs").Expect(t, cleaners)
		b.expectStored(t, entity, declared)
	})
}

// secretUpdate is a change of a resource that has declared log.cleaner.threads and pluginSecret. before and after have
// the attributes that differ from that.
type secretUpdate struct {
	before, after values
	says          string
	stored        configs
}

func (u secretUpdate) configs(entity acctest.Entity) (before, after values) {
	before = declare(entity, configs{cleaners: "2"}).With("sensitive_config", configs{pluginSecret: topSecret})
	maps.Copy(before, u.before)
	after = maps.Clone(before)
	maps.Copy(after, u.after)
	return before, after
}

func TestUpdateThatLosesAValueStops(t *testing.T) {
	const forDestroys = "terraform destroy -refresh=false"
	withoutSecret, empty := configs{cleaners: "2"}, configs{cleaners: "2", pluginSecret: ""}
	writeOnly := values{"sensitive_config": nil, "sensitive_config_wo": configs{pluginSecret: topSecret}, "sensitive_config_wo_version": 1}

	for name, c := range map[string]secretUpdate{
		"undeclared secret": {values{"sensitive_config": nil}, nil, "your own copy. A destroy first plans", withoutSecret},
		"null secret":       {nil, values{"sensitive_config": values{pluginSecret: nil}}, forDestroys, withoutSecret},
		"empty secret":      {nil, values{"sensitive_config": configs{pluginSecret: ""}}, forDestroys, empty},
		"null write-only":   {writeOnly, values{"sensitive_config_wo": values{pluginSecret: nil}}, forDestroys, withoutSecret},
		"empty write-only": {
			writeOnly, values{"sensitive_config_wo": configs{pluginSecret: ""}, "sensitive_config_wo_version": 2}, forDestroys, empty,
		},
		"new entry of unmanaged_keys": {
			nil, values{"config": configs{}, "unmanaged_keys": []string{"log.*"}}, "despite unmanaged_keys", configs{pluginSecret: topSecret},
		},
	} {
		onEachFakeEntity(t, name, func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
			r, risk := b.Resource(typeName), "overwrite:"+objectOf(entity)
			before, after := c.configs(entity)
			b.Apply(r, before)
			b.dynamic[entity.Name][pluginSecret] = topSecret

			b.Plan(r, after).Diagnostics.Stop(t, risk).Expect(t, entity.String(), c.says)
			accepting := b.Accepting(risk)
			b.ApplyPlan(accepting.Plan(r, after)).Stop(t, risk).Expect(t, c.says, nothingWritten)
			b.expectStored(t, entity, configs{cleaners: "2", pluginSecret: topSecret})

			accepting.Apply(r, after).Expect(t, "Accepted by accept_risks:")
			b.expectStored(t, entity, c.stored)
		})
	}
}

func TestValueThatTheUserGivesUpNeedsNoEntry(t *testing.T) {
	for name, c := range map[string]secretUpdate{
		"removed line": {nil, values{"sensitive_config": nil}, "Secrets of", configs{cleaners: "2"}},
		"older entry of unmanaged_keys": {
			values{"unmanaged_keys": []string{"log.*"}}, values{"config": configs{}}, "despite unmanaged_keys", configs{pluginSecret: topSecret},
		},
		"rotation": {nil, values{"sensitive_config": configs{pluginSecret: otherSecret}}, "", configs{cleaners: "2", pluginSecret: otherSecret}},
	} {
		onEachFakeEntity(t, name, func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
			r := b.Resource(typeName)
			before, after := c.configs(entity)
			b.Apply(r, before)

			if said := b.Apply(r, after); c.says == "" {
				said.None(t)
			} else {
				said.Expect(t, c.says)
			}
			b.expectStored(t, entity, c.stored)

			b.Destroy(r)
			b.expectStored(t, entity, configs{})
		})
	}
}

func TestApplyStopsForASecretThatWasUnknown(t *testing.T) {
	for name, value := range map[string]values{"null": {pluginSecret: nil}, "empty": {pluginSecret: ""}} {
		onEachFakeEntity(t, name, func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
			r, config := b.Resource(typeName), declare(entity, nil)
			b.Apply(r, config.With("sensitive_config", configs{pluginSecret: topSecret}))

			saved := b.Plan(r, declare(entity, configs{cleaners: "2"}).With("sensitive_config", values{pluginSecret: acctest.Unknown}))
			saved.Diagnostics.NoErrors(t)
			b.ApplyWalk().Apply(saved, declare(entity, configs{cleaners: "2"}).With("sensitive_config", value)).
				Stop(t, "overwrite:"+objectOf(entity)).Expect(t, pluginSecret, nothingWritten)
			b.expectStored(t, entity, configs{pluginSecret: topSecret})
		})
	}
}

func TestCreateOfAnEmptySecret(t *testing.T) {
	onEachFakeEntity(t, "stops", func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
		r, risk := b.Resource(typeName), "overwrite:"+objectOf(entity)
		config := declare(entity, nil).With("sensitive_config", configs{pluginSecret: ""})

		b.Plan(r, config).Diagnostics.Stop(t, risk).Expect(t, "will be empty", pluginSecret)
		b.ApplyPlan(b.Accepting(risk).Plan(r, config)).Stop(t, risk).Expect(t, nothingWritten)
		b.expectStored(t, entity, configs{})

		b.Accepting(risk).Apply(r, config)
		b.expectStored(t, entity, configs{pluginSecret: ""})
		b.Empty(r, config)
	})
}
