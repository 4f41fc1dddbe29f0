// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const correct = " Correct the configuration; nothing was written."

// rejected are configs that a broker does not accept, with the entity, the path of the error, and its
// detail.
var rejected = map[string]struct {
	entity       acctest.Entity
	config       configs
	path, detail string
}{
	"read-only": {acctest.Broker(1), configs{"log.dirs": "/elsewhere"}, `config["log.dirs"]`,
		"INVALID_REQUEST: Cannot update these configs dynamically: [log.dirs]."},
	"read-only at the default": {acctest.ClusterDefault, configs{"log.dirs": "/elsewhere"}, `config["log.dirs"]`,
		"INVALID_REQUEST: Cannot update these configs dynamically: [log.dirs]."},
	"hours": {acctest.ClusterDefault, configs{"log.retention.hours": "24"}, `config["log.retention.hours"]`,
		"INVALID_REQUEST: Cannot update these configs dynamically: [log.retention.hours]. " +
			`Did you mean "log.retention.ms"? Convert the value to milliseconds: 1 hour is 3600000. For no limit, -1 stays -1.`},
	"security without listener": {acctest.Broker(1), configs{"ssl.keystore.location": "/k.p12"}, `config["ssl.keystore.location"]`,
		"INVALID_REQUEST: These security configs can be dynamically updated only per-listener using the listener prefix: [ssl.keystore.location]."},
	"per broker only": {acctest.ClusterDefault, configs{"listener.name.external.ssl.keystore.location": "/k.p12"}, `config["listener.name.external.ssl.keystore.location"]`,
		"INVALID_REQUEST: Cannot update these configs at default cluster level, broker id must be specified: [listener.name.external.ssl.keystore.location]."},
	"too many threads": {acctest.Broker(1), configs{"num.io.threads": "1000"}, `config["num.io.threads"]`,
		"INVALID_REQUEST: Invalid value org.apache.kafka.common.config.ConfigException: Dynamic thread count update validation failed for num.io.threads=1000, " +
			"value should not be greater than double the current value 4 for configuration Invalid dynamic configuration." +
			" A thread count can be halved or doubled at most at a time: from 4 to any of 2 to 8."},
	"too few threads at the default": {acctest.ClusterDefault, configs{"num.io.threads": "1"}, `config["num.io.threads"]`,
		"INVALID_REQUEST: Invalid value org.apache.kafka.common.config.ConfigException: Dynamic thread count update validation failed for num.io.threads=1, " +
			"value should be at least half the current value 4 for configuration Invalid dynamic configuration." +
			" A thread count can be halved or doubled at most at a time: from 4 to any of 2 to 8."},
	"too many cleaners": {acctest.Broker(1), configs{"log.cleaner.threads": "3"}, `config["log.cleaner.threads"]`,
		"INVALID_REQUEST: Invalid value org.apache.kafka.common.config.ConfigException: Log cleaner threads cannot be increased to more than double the current value 1 " +
			"for configuration Invalid dynamic configuration. A thread count can be halved or doubled at most at a time: from 1 to any of 1 to 2."},
	"not a number": {acctest.Broker(2), configs{"log.retention.bytes": "abc"}, `config["log.retention.bytes"]`,
		"INVALID_REQUEST: Invalid value abc for configuration log.retention.bytes: Not a number of type LONG."},
	"min.insync.replicas with eligible leader replicas": {acctest.Broker(1), configs{"min.insync.replicas": "2"}, `config["min.insync.replicas"]`,
		"INVALID_CONFIG: Broker-level min.insync.replicas cannot be altered while ELR is enabled."},
}

var scalaSet = regexp.MustCompile(`(?:Hash)?Set\((.*?)\)`)

// inJavaNotation rewrites the sets in a message of Kafka 3.
func inJavaNotation(d acctest.Diagnostic) acctest.Diagnostic {
	d.Detail = scalaSet.ReplaceAllString(d.Detail, "[$1]")
	return d
}

// The error has the path of the key and the broker's message, and nothing is written.
func TestRejectedConfigIsAnErrorOfThePlan(t *testing.T) {
	for name, c := range rejected {
		t.Run(name, func(t *testing.T) {
			if c.config[minInSyncReplicas] != "" {
				testbed.Needs(t, testbed.EligibleLeaders)
			}
			h := newHarness(t)
			r := h.Resource(typeName)
			want := acctest.Diagnostic{Path: c.path, Summary: fmt.Sprintf("Kafka rejected the planned create of the configs of %s", c.entity.String()), Detail: c.detail + correct}
			if got := h.Plan(r, declare(c.entity, c.config)).Diagnostics.One(t); inJavaNotation(got) != want {
				t.Errorf("Create: %s\nwant %s", got, want)
			}
			if n := len(h.Requests.Writes()); n != 0 {
				t.Errorf("%d writes were sent", n)
			}
			h.SetUp(r, declare(c.entity, configs{"log.roll.jitter.ms": "9000"}))
			want.Summary = fmt.Sprintf("Kafka rejected the planned update of the configs of %s", c.entity.String())
			if got := h.Plan(r, declare(c.entity, c.config)).Diagnostics.One(t); inJavaNotation(got) != want {
				t.Errorf("Update: %s\nwant %s", got, want)
			}
			if n := len(h.Requests.Writes()); n != 0 {
				t.Errorf("%d writes were sent", n)
			}
			h.ExpectConfigs(c.entity, configs{"log.roll.jitter.ms": "9000"})
		})
	}
}

func TestPastedPropertiesGetAHintForEachTime(t *testing.T) {
	h := newHarness(t)
	pasted := configs{"log.retention.hours": "168", "log.roll.hours": "168", "replica.high.watermark.checkpoint.interval.ms": "5000"}
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		h.Plan(h.Resource(typeName), declare(entity, pasted)).Diagnostics.One(t).Expect(t, `"log.retention.ms"`, `"log.roll.ms"`)
	}
}

// A rejected create leaves no state behind.
func TestRejectedConfigIsTheSameErrorAtApply(t *testing.T) {
	for name, c := range rejected {
		t.Run(name, func(t *testing.T) {
			if c.config[minInSyncReplicas] != "" {
				testbed.Needs(t, testbed.EligibleLeaders)
			}
			h := newHarness(t)
			h.Provider["plan_validation"] = "off"
			r := h.Resource(typeName)
			want := acctest.Diagnostic{Path: c.path, Detail: c.detail + correct}
			for _, action := range []acctest.Action{acctest.Create, acctest.Update} {
				p := h.Plan(r, declare(c.entity, c.config))
				p.Expect(t, action, "config", c.config)
				want.Summary = fmt.Sprintf("Cannot %s the configs of %s", action, c.entity.String())
				if got := h.ApplyPlan(p).One(t); inJavaNotation(got) != want {
					t.Errorf("%s\nwant %s", got, want)
				}
				h.Apply(r, declare(c.entity, configs{"log.roll.jitter.ms": "9000"}))
			}
			if n := len(h.Requests.Validations()); n != 0 {
				t.Errorf("%d validations were sent", n)
			}
			h.ExpectConfigs(c.entity, configs{"log.roll.jitter.ms": "9000"})
		})
	}
}

func TestRejectedConfigIsAWarningWithPlanValidationWarn(t *testing.T) {
	h := newHarness(t)
	h.Provider["plan_validation"] = "warn"
	r := h.Resource(typeName)
	p := h.Plan(r, ofBroker(1, configs{"log.dirs": "/elsewhere"}))
	want := rejected["read-only"]
	if got := p.Diagnostics.OneWarning(t); got.Path != want.path || inJavaNotation(got).Detail != want.detail+correct {
		t.Errorf("%s", got)
	}
	h.ApplyPlan(p).One(t)
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

// These are the steps that the error of a larger one suggests.
func TestThreadCountsCanBeHalvedAndDoubled(t *testing.T) {
	h := newHarness(t)
	r := h.Resource(typeName)
	for _, n := range []string{"8", "4", "3", "1", "2", "4"} {
		h.SetUp(r, ofBroker(1, configs{"num.io.threads": n}))
	}
	h.Destroy(r)
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

func TestRejectedResetIsAnErrorOfTheDestroyPlan(t *testing.T) {
	h := newHarness(t)
	r := h.Create(typeName, ofBroker(1, configs{"num.io.threads": "8"}))
	h.SetUp(r, ofBroker(1, configs{"num.io.threads": "16"}))
	got := h.Plan(r, nil).Diagnostics.One(t)
	got.Expect(t, "Kafka rejected the planned destroy of the configs of broker 1", "value should be at least half the current value 16", "from 16 to any of 8 to 32")
	if n := len(h.Requests.Writes()); n != 0 || got.Path != "" {
		t.Errorf("%d writes were sent: %s", n, got)
	}
	h.SetUp(r, ofBroker(1, configs{"num.io.threads": "8"}))
	h.Destroy(r)
}
