// SPDX-License-Identifier: MPL-2.0

package clientmetrics_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const typeName = "kafka_client_metrics_config"

type (
	values  = acctest.Values
	configs = map[string]string
)

func of(name string, config any) values { return values{"name": name, "config": config} }

func TestLifeCycle(t *testing.T) {
	h := newHarness(t)
	subscription := acctest.ClientMetrics(testbed.UniqueName(t))
	r := h.Resource(typeName)
	config := of(subscription.Name, configs{"metrics": "*", "interval.ms": "60000"})
	h.Apply(r, config).None(t)
	h.ExpectConfigs(subscription, configs{"metrics": "*", "interval.ms": "60000"})
	h.Empty(r, config)

	changed := of(subscription.Name, configs{"metrics": "org.apache.kafka.producer., org.apache.kafka.consumer.", "match": "client_id=web-[0-9]+"})
	p := h.Plan(r, changed)
	p.Expect(t, acctest.Update, "config", changed["config"])
	h.ApplyPlan(p).None(t)
	metrics := "org.apache.kafka.producer., org.apache.kafka.consumer."
	if testbed.Has(testbed.DescribedMetrics) {
		metrics = "org.apache.kafka.producer.,org.apache.kafka.consumer."
	}
	h.ExpectConfigs(subscription, configs{"metrics": metrics, "match": "client_id=web-[0-9]+"})
	h.Empty(r, changed)

	h.ChangeConfigs(subscription, acctest.Change{"interval.ms": "5000"})
	h.Plan(r, changed).Expect(t, acctest.Update, "config", changed["config"])
	h.Apply(r, changed).None(t)
	h.Empty(r, changed)

	h.Destroy(r).None(t)
	h.ExpectConfigs(subscription, configs{})
}

// Kafka does not keep a subscription without configs.
func TestSubscriptionWithoutConfigsDoesNotExist(t *testing.T) {
	h := newHarness(t)
	name := testbed.UniqueName(t)
	config := of(name, configs{"metrics": "*"})
	h.Walk().Import(h.Resource(typeName), name).One(t).Expect(t, `There is no client metrics subscription "`+name+`"`)
	r := h.Create(typeName, config)
	h.ChangeConfigs(acctest.ClientMetrics(name), acctest.Change{"metrics": nil})
	if p := h.Plan(r, config); p.Action != acctest.Create {
		t.Fatalf("A deleted subscription is planned as %s, want a create:\n%s", p.Action, p.Diagnostics)
	}
	for text, empty := range map[string]any{"absent": nil, "empty": configs{}, "null": values{"metrics": nil}} {
		t.Run(text, func(t *testing.T) {
			got := h.Start().Validate(typeName, of("x", empty)).One(t)
			got.Expect(t, "The subscription has no configs")
			if got.Path != "config" {
				t.Errorf("The error is on %q", got.Path)
			}
		})
	}
	h.Start().Validate(typeName, of("x", values{"metrics": acctest.Unknown})).None(t)
	h.Start().Validate(typeName, of("x", acctest.Unknown)).None(t)
}

// An invalid value is an error of the plan on its key, also where the brokers do not name the key.
func TestInvalidConfigIsAnErrorOfThePlan(t *testing.T) {
	h := newHarness(t)
	mistyped := []string{"Unknown client metrics configuration: metric"}
	if testbed.Has(testbed.DescribedMetrics) {
		mistyped = append(mistyped, `Did you mean "metrics"?`)
	}

	for _, c := range []struct {
		key, value string
		says       []string
	}{
		{"interval.ms", "1m", []string{`"1m"`, "number of milliseconds"}},
		{"interval.ms", "1", []string{"between 100 and 3600000"}},
		{"match", "client_id", []string{"Illegal client matching pattern: client_id"}},
		{"match", "client_id=[", []string{"Illegal client matching pattern: client_id=["}},
		{"metric", "*", mistyped},
	} {
		t.Run(c.key+" "+c.value, func(t *testing.T) {
			h := h.For(t)
			config := configs{"metrics": "org.apache.kafka.producer.", c.key: c.value}
			got := h.Plan(h.Resource(typeName), of("invalid", config)).Diagnostics.One(t)
			got.Expect(t, c.says...)
			if want := `config["` + c.key + `"]`; got.Path != want {
				t.Errorf("The error is on %q, want %q", got.Path, want)
			}
		})
	}
}

func TestPlanWarnsIfNoMetricsAreSelected(t *testing.T) {
	h, name := newHarness(t), testbed.UniqueName(t)
	warned := func(p *acctest.Plan) {
		t.Helper()
		p.Diagnostics.OneWarning(t).Expect(t, `"`+name+`" selects no metrics`, "* for all metrics")
	}
	r := h.Resource(typeName)
	warned(h.Plan(r, of(name, configs{"metrics": ""})))
	warned(h.Plan(r, of(name, configs{"interval.ms": "5000"})))
	h.Apply(r, of(name, configs{"metrics": "*"})).None(t)
	h.Plan(r, of(name, configs{"metrics": "*", "interval.ms": "5000"})).Diagnostics.None(t)
	warned(h.Plan(r, of(name, configs{"interval.ms": "5000"})))
	h.Destroy(r).None(t)
}

// The new subscription exists before the former one is deleted, so that clients send metrics all the
// time.
func TestRenameIsAnUpdate(t *testing.T) {
	h := newHarness(t)
	former, next := acctest.ClientMetrics(testbed.UniqueName(t)), acctest.ClientMetrics(testbed.UniqueName(t))
	r := h.Create(typeName, of(former.Name, configs{"metrics": "*"}))
	p := h.Plan(r, of(next.Name, configs{"metrics": "*"}))
	p.Expect(t, acctest.Update, "name", next.Name)
	h.ApplyPlan(p).None(t)
	h.ExpectConfigs(next, configs{"metrics": "*"})
	h.ExpectConfigs(former, configs{})
	h.Empty(r, of(next.Name, configs{"metrics": "*"}))
}

func TestTwoResourcesCannotManageOneSubscription(t *testing.T) {
	h := newHarness(t)
	w := h.Walk()
	w.Plan(h.Resource(typeName), of("all", configs{"metrics": "*"})).Diagnostics.None(t)
	w.Plan(h.Resource(typeName), of("all", configs{"metrics": "*"})).Diagnostics.One(t).Expect(t, `the configs of client metrics subscription "all"`, typeName)
}

func TestOldBrokersAreNamed(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Own(t, testbed.Options{Version: "2.2.2", Mode: testbed.ZooKeeper, Brokers: 1}))
	h.Plan(h.Resource(typeName), of("all", configs{"metrics": "*"})).Diagnostics.One(t).Expect(t, "Kafka 3.7 or later in KRaft mode", `"all"`)
	h.Walk().Import(h.Resource(typeName), "all").One(t).Expect(t, "Kafka 3.7 or later in KRaft mode")
}
