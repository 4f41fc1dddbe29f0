// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// writeOnly returns a configuration with a write-only map.
func (b bench) writeOnly(config any, version any) values {
	return values{"topic": b.topic, "sensitive_config_wo": config, "sensitive_config_wo_version": version}
}

func (b bench) sensitiveKeys(t *testing.T, want ...any) {
	t.Helper()
	if want == nil {
		want = []any{}
	}
	if got := b.resource.State()["sensitive_keys"]; !reflect.DeepEqual(got, want) {
		t.Fatalf("sensitive_keys are %v, want %v", got, want)
	}
}

// Plan and state have no write-only values. The provider never compares them. It writes them once
// for each version, and again if the config was deleted.
func TestWriteOnlyValuesAreWrittenOnceForEachVersion(t *testing.T) {
	b := newBench(t, nil)
	p := b.tf.Plan(b.resource, b.writeOnly(configs{"retention.ms": "3612345"}, 1))
	if strings.Contains(fmt.Sprint(p.After), "3612345") {
		t.Errorf("The plan has the value: %v", p.After)
	}
	b.tf.ApplyPlan(p).NoErrors(t)
	b.wrote(map[string]any{"retention.ms": "3612345"})
	b.sensitiveKeys(t, "retention.ms")
	b.inState(nil)
	secretFree(t, b.resource, "3612345")
	b.tf.Empty(b.resource, b.writeOnly(configs{"retention.ms": "3612345"}, 1))
	b.tf.Empty(b.resource, b.writeOnly(configs{"retention.ms": "7212345"}, 1))

	b.rec.Reset()
	b.tf.Apply(b.resource, b.writeOnly(configs{"retention.ms": "7212345"}, 2))
	b.wrote(map[string]any{"retention.ms": "7212345"})
	b.tf.Empty(b.resource, b.writeOnly(configs{"retention.ms": "7212345"}, 2))

	b.outside(map[string]any{"retention.ms": nil})
	p = b.tf.Plan(b.resource, b.writeOnly(configs{"retention.ms": "7212345"}, 2))
	b.sensitiveKeys(t)
	if p.Action != acctest.Update || !reflect.DeepEqual(p.After["sensitive_keys"], []any{"retention.ms"}) {
		t.Fatalf("The plan for a missing secret is a %s to %v", p.Action, p.After)
	}
	b.rec.Reset()
	b.tf.ApplyPlan(p).NoErrors(t)
	b.wrote(map[string]any{"retention.ms": "7212345"})
	secretFree(t, b.resource, "7212345")
}

// secretFree fails the test if state has the value. It also searches for the topic, to prove that
// the search works.
func secretFree(t *testing.T, r *acctest.Resource, secret string) {
	t.Helper()
	if raw := r.Raw(); strings.Contains(raw, secret) || !strings.Contains(raw, fmt.Sprint(r.State()["topic"])) {
		t.Errorf("State has the secret, or the search finds nothing:\n%s", raw)
	}
}

// A config that moves to another map keeps its value. It is written only if it moves into or out of
// the write-only map, because a write-only value cannot be compared.
func TestConfigKeepsItsValueInAnotherMap(t *testing.T) {
	plainly := func(b bench) values { return b.declare(configs{"retention.ms": "3612345"}) }
	flagged := func(b bench) values {
		return values{"topic": b.topic, "sensitive_config": configs{"retention.ms": "3612345"}}
	}
	hidden := func(b bench) values { return b.writeOnly(configs{"retention.ms": "3612345"}, 1) }
	for name, c := range map[string]struct {
		from, to func(bench) values
		writes   int
	}{
		"plain to sensitive": {plainly, flagged, 0}, "sensitive to plain": {flagged, plainly, 0},
		"plain to write-only": {plainly, hidden, 1}, "write-only to plain": {hidden, plainly, 1},
		"sensitive to write-only": {flagged, hidden, 1}, "write-only to sensitive": {hidden, flagged, 1},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			b.applied(c.from(b))
			p := b.tf.Plan(b.resource, c.to(b))
			p.Diagnostics.NoErrors(t)
			if p.Action != acctest.Update {
				t.Fatalf("The plan is a %s", p.Action)
			}
			b.tf.ApplyPlan(p).NoErrors(t)
			if n := len(b.rec.Writes()); n != c.writes {
				t.Errorf("%d writes, want %d", n, c.writes)
			}
			b.has(configs{"retention.ms": "3612345"})
			b.tf.Empty(b.resource, c.to(b))
		})
	}
}

// A sensitive value that brokers show is compared and refreshed like any other. Its name is in
// sensitive_keys.
func TestSensitiveValuesAreComparedAndRefreshed(t *testing.T) {
	b := newBench(t, nil)
	config := values{"topic": b.topic, "sensitive_config": configs{"retention.ms": "03612345"}, "config": configs{"segment.ms": "3600000"}}
	b.applied(config)
	b.sensitiveKeys(t, "retention.ms")
	b.tf.Empty(b.resource, config.With("sensitive_config", configs{"retention.ms": "3612345"}))
	b.outside(map[string]any{"retention.ms": "7200000"})
	p := b.tf.Plan(b.resource, config)
	if p.Action != acctest.Update || !reflect.DeepEqual(p.Before["sensitive_config"], plain(configs{"retention.ms": "7200000"})) {
		t.Fatalf("The plan is a %s from %v", p.Action, p.Before)
	}
	b.rec.Reset()
	b.tf.ApplyPlan(p).NoErrors(t)
	b.wrote(map[string]any{"retention.ms": "03612345"})

	t.Log("Changing another config sends neither the secret nor a delete of it.")
	b.rec.Reset()
	b.tf.Apply(b.resource, config.With("config", configs{"segment.ms": "7200000"}))
	b.wrote(map[string]any{"segment.ms": "7200000"})
	b.tf.Apply(b.resource, values{"topic": b.topic})
	b.has(configs{})
	b.sensitiveKeys(t)
}

// Brokers quote rejected values in their messages. Neither plan nor apply shows a secret, with each
// plan_validation.
func TestRejectedSecretIsNotShown(t *testing.T) {
	const secret = "hunter2-swordfish"
	for name, secretly := range map[string]func(bench) values{
		"sensitive": func(b bench) values {
			return values{"topic": b.topic, "sensitive_config": configs{"retention.ms": secret}}
		},
		"write-only": func(b bench) values { return b.writeOnly(configs{"retention.ms": secret}, 1) },
		"list": func(b bench) values {
			return values{"topic": b.topic, "sensitive_config": configs{"cleanup.policy": " compact, " + secret}}
		},
	} {
		for _, validation := range []string{"error", "warn", "off"} {
			t.Run(name+" "+validation, func(t *testing.T) {
				b := newBench(t, nil)
				b.tf.Provider["plan_validation"] = validation
				p := b.tf.Plan(b.resource, secretly(b))
				said := p.Diagnostics
				if validation != "error" {
					said = append(said, b.tf.ApplyPlan(p)...)
				}
				text := said.String()
				if !strings.Contains(text, "INVALID_CONFIG: Invalid value (sensitive value) for configuration ") || strings.Contains(text, "hunter2") || strings.Contains(text, "swordfish") {
					t.Errorf("%s", text)
				}
			})
		}
	}
}

// The error about a write without effect shows no secret.
func TestErrorAboutAWriteWithoutEffectShowsNoSecret(t *testing.T) {
	b := newBench(t, nil)
	config := values{"topic": b.topic, "sensitive_config": configs{"retention.ms": "86412345"}}
	b.tf.Apply(b.resource, config)
	b.rec.Intercept(stale(b.topic, func(own configs) { own["retention.ms"] = "86412345" }))
	p := b.tf.Plan(b.resource, config.With("sensitive_config", configs{"retention.ms": "96412345"}).With("timeouts", values{"update": "1s"}))
	got := b.tf.ApplyPlan(p).One(t)
	if strings.Contains(got.Detail, "86412345") || strings.Contains(got.Detail, "96412345") || !strings.Contains(got.Detail, "retention.ms") {
		t.Errorf("%s", got)
	}
}

// stale returns a function that changes the topic's configs in the responses of brokers.
func stale(topic string, lag func(own configs)) func(testbed.Request) testbed.Verdict {
	return func(q testbed.Request) testbed.Verdict {
		if q.Key != int16(kmsg.DescribeConfigs) {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(r kmsg.Response) {
			for i := range r.(*kmsg.DescribeConfigsResponse).Resources {
				if resource := &r.(*kmsg.DescribeConfigsResponse).Resources[i]; resource.ResourceName == topic {
					resource.Configs = lagging(resource.Configs, lag)
				}
			}
		})
	}
}

func lagging(all []kmsg.DescribeConfigsResponseResourceConfig, lag func(own configs)) []kmsg.DescribeConfigsResponseResourceConfig {
	own := configs{}
	for _, c := range all {
		if c.Source == kmsg.ConfigSourceDynamicTopicConfig && c.Value != nil {
			own[c.Name] = *c.Value
		}
	}
	lag(own)
	for i := range all {
		value, set := own[all[i].Name]
		switch c := &all[i]; {
		case set:
			c.Value, c.Source = &value, kmsg.ConfigSourceDynamicTopicConfig
		case c.Source == kmsg.ConfigSourceDynamicTopicConfig:
			c.Source = kmsg.ConfigSourceDefaultConfig
		}
	}
	return all
}
