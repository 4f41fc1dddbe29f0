// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// spellings has values as a user may write them, and as a broker returns them.
var spellings = map[string]struct{ written, printed, other string }{
	"cleanup.policy":            {"delete , compact", "delete,compact", "compact"},
	"min.cleanable.dirty.ratio": {".50", "0.5", "0.25"},
	"preallocate":               {"TRUE", "true", "false"},
	"retention.ms":              {"0100000", "100000", "200000"},
	"max.message.bytes":         {" 2000000 ", "2000000", "3000000"},
	"flush.ms":                  {"+5000", "5000", "6000"},
}

func spelled(choose func(written, printed, other string) string) configs {
	config := configs{}
	for key, s := range spellings {
		config[key] = choose(s.written, s.printed, s.other)
	}
	return config
}

func written(written, _, _ string) string { return written }
func printed(_, printed, _ string) string { return printed }

// Users may spell a value in another way than brokers return it. State keeps the user's spelling,
// and the next plan is empty. A change of only the spelling sends nothing, whether it is made in
// the configuration or outside Terraform.
func TestAnotherSpellingIsNoChange(t *testing.T) {
	b := newBench(t, nil)
	odd, plainly := b.declare(spelled(written)), b.declare(spelled(printed))
	b.tf.Apply(b.resource, odd)
	b.inState(spelled(written))
	b.tf.Empty(b.resource, odd)
	b.rec.Reset()
	b.tf.Empty(b.resource, plainly)
	b.tf.Apply(b.resource, plainly).None(t)
	b.quiet()
	drift := map[string]any{}
	for key, s := range spellings {
		drift[key] = s.printed
	}
	b.outside(drift)
	b.tf.Empty(b.resource, odd)
	b.tf.Empty(b.resource, plainly)
	b.quiet()
}

// White space in a list does not matter, in the configuration or on the brokers.
func TestWhiteSpaceInAListIsNoChange(t *testing.T) {
	b := newBench(t, configs{"cleanup.policy": "compact, delete"})
	b.tf.Apply(b.resource, b.declare(configs{"cleanup.policy": "compact,delete"})).None(t)
	b.quiet()
	b.tf.Empty(b.resource, b.declare(configs{"cleanup.policy": "compact,delete"}))
	b.tf.Empty(b.resource, b.declare(configs{"cleanup.policy": " compact , delete "}))
}

// If some values have only another spelling and one has another value, only that one is written.
func TestOnlyTheChangedValueIsWritten(t *testing.T) {
	for key, s := range spellings {
		t.Run(key, func(t *testing.T) {
			b := newBench(t, nil)
			b.applied(b.declare(spelled(written)))
			next := spelled(printed)
			next[key] = s.other
			p := b.tf.Plan(b.resource, b.declare(next))
			plans(t, p, acctest.Update, next)
			b.tf.ApplyPlan(p).NoErrors(t)
			b.wrote(map[string]any{key: s.other})
			b.tf.Empty(b.resource, b.declare(next))
		})
	}
}

// These values look similar, but are different: another order of list items, other digits, an
// integer with an exponent.
func TestSimilarValuesAreDifferent(t *testing.T) {
	b := newBench(t, nil)
	b.applied(b.declare(configs{"cleanup.policy": "compact,delete", "retention.ms": "100000", "min.cleanable.dirty.ratio": "0.5"}))
	for key, value := range map[string]string{"cleanup.policy": "delete,compact", "min.cleanable.dirty.ratio": "0.05", "retention.ms": "101000"} {
		next := configs{"cleanup.policy": "compact,delete", "retention.ms": "100000", "min.cleanable.dirty.ratio": "0.5"}
		next[key] = value
		plans(t, b.tf.Plan(b.resource, b.declare(next)), acctest.Update, next)
	}
	if got := b.tf.Plan(b.resource, b.declare(configs{"cleanup.policy": "compact,delete", "retention.ms": "1e5", "min.cleanable.dirty.ratio": "0.5"})).Diagnostics.One(t); got.Path != `config["retention.ms"]` {
		t.Errorf("%s", got)
	}
}

// An element that is null declares nothing. It stays in state as written and never causes a write.
func TestNullElementsDeclareNothing(t *testing.T) {
	b := newBench(t, nil)
	b.tf.Apply(b.resource, b.declare(values{"retention.ms": "100000", "flush.ms": nil}))
	b.has(configs{"retention.ms": "100000"})
	b.rec.Reset()
	b.inState(values{"retention.ms": "100000", "flush.ms": nil})
	b.tf.Empty(b.resource, b.declare(values{"retention.ms": "100000", "flush.ms": nil}))
	imported := b.tf.Resource(typeName)
	b.tf.Walk().Import(imported, b.topic).NoErrors(t)
	b.tf.Empty(imported, b.declare(values{"retention.ms": "100000", "flush.ms": nil}))
	for _, other := range []any{values{"retention.ms": "100000", "segment.ms": nil}, values{"retention.ms": "100000", "flush.ms": nil}} {
		b.tf.Apply(b.resource, b.declare(other)).None(t)
		b.tf.Empty(b.resource, b.declare(other))
	}
	b.quiet()
	b.outside(map[string]any{"flush.ms": "5000"})
	p := b.tf.Plan(b.resource, b.declare(values{"retention.ms": "100000", "flush.ms": nil}))
	planned(t, p, acctest.Update, values{"retention.ms": "100000", "flush.ms": nil})
	b.tf.ApplyPlan(p).None(t)
	b.has(configs{"retention.ms": "100000"})
	b.tf.Apply(b.resource, b.declare(values{"retention.ms": nil}))
	b.has(configs{})
}
