// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// A plan right after an apply is empty, a hundred times and through each broker.
func TestPlanIsEmptyRightAfterApplyEveryTime(t *testing.T) {
	b := newBench(t, nil)
	emptyAtEachBroker(b, 34)
}

// emptyAtEachBroker changes the configs this many times. After each apply it expects an empty plan
// through each broker.
func emptyAtEachBroker(b bench, rounds int) {
	b.t.Helper()
	var through []*acctest.Terraform
	for _, broker := range b.cluster.Brokers() {
		through = append(through, terraform(b.t, broker.Address))
	}
	plans := 0
	for i := range rounds {
		config := b.declare(configs{"retention.ms": fmt.Sprint(3600000 + i), "cleanup.policy": []string{"delete", "compact"}[i%2]})
		b.tf.Apply(b.resource, config)
		for _, tf := range through {
			tf.Empty(b.resource.Copy(), config)
			plans++
		}
	}
	b.t.Logf("%d plans were empty", plans)
	if plans < 100 {
		b.t.Fatalf("Only %d plans were made", plans)
	}
}

// Without a change, brokers get no write and no validation.
func TestNoChangeSendsNothing(t *testing.T) {
	for name, config := range map[string]values{
		"declared":              {"config": configs{"retention.ms": "3600000"}},
		"empty":                 {"config": configs{}},
		"absent":                {},
		"null element":          {"config": values{"retention.ms": nil}},
		"null and declared":     {"config": values{"retention.ms": nil, "segment.ms": "3600000"}},
		"sensitive":             {"sensitive_config": configs{"retention.ms": "3600000"}},
		"write-only":            {"sensitive_config_wo": configs{"retention.ms": "3600000"}, "sensitive_config_wo_version": 1},
		"unmanaged and timeout": {"unmanaged_keys": []string{"retention.*"}, "timeouts": values{"update": "1m"}},
		"kept on destroy":       {"on_destroy": "keep"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			config := config.With("topic", b.topic)
			b.applied(config)
			b.tf.Empty(b.resource, config)
			b.tf.Apply(b.resource, config).None(t)
			b.quiet()
		})
	}
}

// This proves that TestNoChangeSendsNothing would count a write. The plan of a change sends one
// validation. Its apply sends one more, and one write.
func TestChangeSendsOneWrite(t *testing.T) {
	b := newBench(t, nil)
	b.applied(b.declare(configs{"retention.ms": "3600000"}))
	p := b.tf.Plan(b.resource, b.declare(configs{"retention.ms": "7200000"}))
	planned(t, p, acctest.Update, configs{"retention.ms": "7200000"})
	if w, v := len(b.rec.Writes()), len(b.rec.Validations()); w != 0 || v != 1 {
		t.Fatalf("A plan with a change sent %d writes and %d validations:\n%s", w, v, b.rec)
	}
	b.tf.ApplyPlan(p).None(t)
	if w, v := len(b.rec.Writes()), len(b.rec.Validations()); w != 1 || v != 2 {
		t.Fatalf("After the apply, there are %d writes and %d validations:\n%s", w, v, b.rec)
	}
	b.outsideThrough("retention.ms", "3600000")
	if len(b.rec.Writes()) != 2 {
		t.Fatalf("A write that was sent on purpose was not counted:\n%s", b.rec)
	}
}

// If nothing is declared and nothing is set on the topic, a create sends no write and no
// validation.
func TestCreateWithoutConfigsSendsNothing(t *testing.T) {
	for name, config := range map[string]any{"absent": nil, "empty": configs{}, "null element": values{"retention.ms": nil}} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			b.tf.Apply(b.resource, b.declare(config)).None(t)
			b.tf.Empty(b.resource, b.declare(config))
			b.quiet()
			b.inState(config)
		})
	}
}

// An update is one request. It deletes the configs that are no longer declared, sets the changed
// ones, and does not contain the others. The topic is not re-created.
func TestUpdateSendsOnlyTheChangesInOneRequest(t *testing.T) {
	b := newBench(t, nil)
	b.applied(b.declare(configs{"segment.ms": "3600000", "segment.bytes": "1048576", "max.message.bytes": "100000"}))
	before := b.topicID()
	next := configs{"segment.bytes": "1048576", "max.message.bytes": "200000", "index.interval.bytes": "8192"}
	p := b.tf.Plan(b.resource, b.declare(next))
	planned(t, p, acctest.Update, next)
	b.tf.ApplyPlan(p).None(t)
	b.wrote(map[string]any{"segment.ms": nil, "max.message.bytes": "200000", "index.interval.bytes": "8192"})
	b.has(next)
	b.tf.Empty(b.resource, b.declare(next))
	if after := b.topicID(); after != before {
		t.Errorf("The topic was %s and is %s", before, after)
	}
}

// The plan shows drift with its values, and apply writes only the configs that differ. A config
// that is set to its default value counts as set.
func TestDriftIsShownAndCorrected(t *testing.T) {
	declared := configs{"segment.ms": "3600000", "segment.bytes": "1048576"}
	for name, c := range map[string]struct {
		drift, repair map[string]any
		seen          configs
	}{
		"undeclared config": {map[string]any{"max.message.bytes": "100000"}, map[string]any{"max.message.bytes": nil},
			configs{"segment.ms": "3600000", "segment.bytes": "1048576", "max.message.bytes": "100000"}},
		"undeclared config with the default value": {map[string]any{"retention.ms": "604800000"}, map[string]any{"retention.ms": nil},
			configs{"segment.ms": "3600000", "segment.bytes": "1048576", "retention.ms": "604800000"}},
		"changed value": {map[string]any{"segment.ms": "7200000"}, map[string]any{"segment.ms": "3600000"},
			configs{"segment.ms": "7200000", "segment.bytes": "1048576"}},
		"missing config": {map[string]any{"segment.ms": nil}, map[string]any{"segment.ms": "3600000"},
			configs{"segment.bytes": "1048576"}},
		"all of them": {map[string]any{"segment.ms": nil, "segment.bytes": "2097152", "flush.ms": "1000"},
			map[string]any{"segment.ms": "3600000", "segment.bytes": "1048576", "flush.ms": nil},
			configs{"segment.bytes": "2097152", "flush.ms": "1000"}},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			b.applied(b.declare(declared))
			b.outside(c.drift)
			p := b.tf.Plan(b.resource, b.declare(declared))
			planned(t, p, acctest.Update, declared)
			b.inState(c.seen)
			b.tf.ApplyPlan(p).None(t)
			b.wrote(c.repair)
			b.has(declared)
			b.tf.Empty(b.resource, b.declare(declared))
		})
	}
}

// The provider does not show or change replication throttles and configs that unmanaged_keys
// matches. This is true for create, update and destroy.
func TestUnmanagedKeysAndThrottlesStay(t *testing.T) {
	foreign := configs{
		"leader.replication.throttled.replicas": "*", "follower.replication.throttled.replicas": "0:1", "flush.ms": "5000", "flush.messages": "100",
	}
	b := newBench(t, foreign)
	with := func(more configs) configs {
		all := configs{}
		for _, m := range []configs{foreign, more} {
			maps.Copy(all, m)
		}
		return all
	}
	b.tf.Provider["unmanaged_keys"] = []string{"*.messages"}
	config := b.declare(configs{"segment.ms": "3600000"}).With("unmanaged_keys", []string{"flush.m?"})
	b.tf.Apply(b.resource, config).None(t)
	b.has(with(configs{"segment.ms": "3600000"}))
	b.inState(configs{"segment.ms": "3600000"})
	b.tf.Empty(b.resource, config)
	b.tf.Apply(b.resource, config.With("config", configs{"segment.bytes": "1048576"})).None(t)
	b.has(with(configs{"segment.bytes": "1048576"}))
	b.outside(map[string]any{"flush.messages": "200"})
	b.tf.Empty(b.resource, config.With("config", configs{"segment.bytes": "1048576"}))
	b.tf.Destroy(b.resource).None(t)
	foreign["flush.messages"] = "200"
	b.has(foreign)
}

// A declared config is managed even if unmanaged_keys matches it or if it is a replication
// throttle. It is reset when it is no longer declared.
func TestDeclaredConfigIsManagedEvenIfAPatternMatches(t *testing.T) {
	b := newBench(t, configs{"flush.ms": "1"})
	all := values{"topic": b.topic, "unmanaged_keys": []string{"*"}}
	declared := configs{"flush.ms": "5000", "leader.replication.throttled.replicas": "0:1"}
	b.tf.Apply(b.resource, all.With("config", declared))
	b.has(declared)
	b.outside(map[string]any{"flush.ms": "6000", "leader.replication.throttled.replicas": "*"})
	planned(t, b.tf.Plan(b.resource, all.With("config", declared)), acctest.Update, declared)
	b.tf.Apply(b.resource, all.With("config", configs{}))
	b.has(configs{})
}

// A config that unmanaged_keys begins to match stays as it is. When unmanaged_keys no longer
// matches it, it is drift.
func TestUnmanagedKeysCanBeChanged(t *testing.T) {
	b := newBench(t, nil)
	config := b.declare(configs{"segment.ms": "3600000"})
	b.applied(config)
	b.outside(map[string]any{"flush.ms": "5000"})
	planned(t, b.tf.Plan(b.resource, config), acctest.Update, configs{"segment.ms": "3600000"})
	b.rec.Reset()
	quiet := config.With("unmanaged_keys", []string{"flush.*"})
	b.tf.Apply(b.resource, quiet).None(t)
	b.quiet()
	b.tf.Empty(b.resource, quiet)
	b.has(configs{"segment.ms": "3600000", "flush.ms": "5000"})
	b.tf.Apply(b.resource, config)
	b.tf.Apply(b.resource, config)
	b.has(configs{"segment.ms": "3600000"})
	b.tf.Empty(b.resource, config)
}

// Changing only timeouts, on_destroy or unmanaged_keys is an update that sends nothing.
func TestProviderSideAttributesAloneSendNothing(t *testing.T) {
	b := newBench(t, nil)
	config := b.declare(configs{"retention.ms": "3600000"})
	b.applied(config)
	for name, value := range map[string]any{"timeouts": values{"update": "90s"}, "on_destroy": "keep", "unmanaged_keys": []string{"x.*"}} {
		config = config.With(name, value)
		p := b.tf.Plan(b.resource, config)
		planned(t, p, acctest.Update, configs{"retention.ms": "3600000"})
		b.tf.ApplyPlan(p).None(t)
		b.tf.Empty(b.resource, config)
	}
	b.quiet()
}

// A change between a missing and an empty map is one update that sends nothing.
func TestChangeBetweenMissingAndEmptyMapSendsNothing(t *testing.T) {
	b := newBench(t, nil)
	b.applied(b.declare(nil))
	for _, config := range []any{configs{}, nil, values{"retention.ms": nil}, nil} {
		p := b.tf.Plan(b.resource, b.declare(config))
		planned(t, p, acctest.Update, config)
		b.tf.ApplyPlan(p).None(t)
		b.tf.Empty(b.resource, b.declare(config))
		b.inState(config)
	}
	b.quiet()
}

// The provider has no fixed list of configs. Every config that a broker returns for a topic can be
// declared with the value it has.
func TestEveryConfigOfATopicCanBeDeclared(t *testing.T) {
	b := newBench(t, nil)
	described, err := describeAt(t.Context(), b.cluster.Client(t).Broker(b.cluster.Brokers()[0].ID), b.topic)
	if err != nil {
		t.Fatal(err)
	}
	config := configs{}
	for _, c := range described {
		// Tiered storage is off on this cluster, so its configs cannot all be set.
		if c.Value != nil && !strings.HasPrefix(c.Name, "remote.") && !strings.HasPrefix(c.Name, "local.") {
			config[c.Name] = *c.Value
		}
	}
	if len(config) < 25 {
		t.Fatalf("The broker returns only %d configs", len(config))
	}
	b.tf.Apply(b.resource, b.declare(config))
	b.tf.Empty(b.resource, b.declare(config))
	b.inState(config)
}

// Terraform plans again during an apply. Once it has applied a resource, the provider no longer
// validates these plans, because the write follows at once. A value that turns out to be invalid only
// then has the same error as in a plan.
func TestApplySendsNoValidations(t *testing.T) {
	b := newBench(t, nil)
	topic, late := b.cluster.UniqueTopic(t, 1, 1), b.tf.Resource(typeName)
	first := b.tf.Plan(b.resource, b.declare(configs{"flush.ms": "1000"}))
	second := b.tf.Plan(late, declare(topic, values{"flush.ms": acctest.Unknown}))
	atPlan := b.tf.Plan(b.tf.Resource(typeName), declare(topic, configs{"flush.ms": "soon"})).Diagnostics.One(t)
	w := b.tf.Walk()
	w.Apply(first, nil).None(t)
	b.rec.Reset()
	atApply := w.Apply(second, declare(topic, configs{"flush.ms": "soon"})).One(t)
	if atApply.Path != `config["flush.ms"]` || atApply.Path != atPlan.Path || atApply.Detail != atPlan.Detail {
		t.Errorf("At plan it says\n%s\nat apply\n%s", atPlan, atApply)
	}
	if w, v := len(b.rec.Writes()), len(b.rec.Validations()); w != 1 || v != 0 {
		t.Errorf("%d writes and %d validations:\n%s", w, v, b.rec)
	}
	if late.Exists() {
		t.Error("A rejected create is in state")
	}
}
