// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

var brokerCases = []testCase{
	{name: "cluster default and two brokers", run: brokerLayers, core: true},
	{name: "drift of one broker", run: brokerDrift, core: true},
	{name: "create adopts", run: brokerAdopts},
	{name: "one request for an update", run: brokerUpdate, core: true},
	{name: "refused at plan", run: brokerRefused, core: true},
	{name: "mistyped key", run: brokerMistyped, core: true},
	{name: "known key that every broker holds", run: brokerEverywhere},
	{name: "secret in the plain map", run: brokerPlainSecret},
	{name: "secrets", run: brokerSecrets, core: true},
	{name: "hidden key that is left alone", run: brokerHidden, needs: incremental, instead: brokerHiddenRefused, core: true},
	{name: "keys left alone", run: brokerLeftAlone},
	{name: "throttle rate that is left alone", run: brokerThrottle, needs: incremental, instead: brokerThrottleRefused},
	{name: "throttle rate that is declared", run: brokerThrottleDeclared, core: true},
	{name: "texts that read as the same list", run: brokerTexts, needs: keyTypes, instead: brokerLists},
	{name: "shadowed default", run: brokerShadow},
	{name: "min.insync.replicas of the cluster default", run: brokerReplicas},
	{name: "default for topics on Kafka up to 2.4", run: brokerForgets},
	{name: "import", run: brokerImport},
	{name: "spelling", run: brokerSpelling},
}

var absentBrokerCases = []testCase{
	{name: "broker that is down", run: brokerDown},
	{name: "broker that is gone", run: brokerGone, needs: registered, instead: brokerGoneIsDown},
}

func ofBroker(id int, config any) values { return values{"broker_id": id, "config": config} }
func ofDefault(config any) values        { return values{"cluster_default": true, "config": config} }

const (
	secret       = "Tr0ub4dor-and-3"
	nextSecret   = "correct-horse-battery"
	storeSecret  = "listener.name.external.ssl.keystore.password"
	otherSecret  = "listener.name.external.ssl.truststore.password"
	pluginSecret = "com.example.plugin.token"
)

// Each resource manages only the configs of its broker or of the cluster default, never the static
// ones.
func brokerLayers(h *harness) {
	first, second, whole := h.Resource(brokerType), h.Resource(brokerType), h.Resource(brokerType)
	ofFirst, ofSecond, ofAll := configs{"log.segment.delete.delay.ms": "222222222"}, configs{"log.cleaner.threads": "2"}, configs{"log.segment.delete.delay.ms": "111111111", "log.flush.interval.ms": "9000"}
	h.Apply(whole, ofDefault(ofAll))
	h.Apply(first, ofBroker(1, ofFirst))
	h.Apply(second, ofBroker(2, ofSecond))
	h.ExpectConfigs(acctest.ClusterDefault, ofAll)
	h.ExpectConfigs(acctest.Broker(1), ofFirst)
	h.ExpectConfigs(acctest.Broker(2), ofSecond)
	h.Requests.Reset()
	h.empty(whole, ofDefault(ofAll))
	h.empty(first, ofBroker(1, ofFirst))
	h.empty(second, ofBroker(2, ofSecond))
	h.ExpectNoWrites()
	for _, r := range []*acctest.Resource{first, second, whole} {
		h.Destroy(r)
	}
	h.ExpectConfigs(acctest.ClusterDefault, configs{})
	h.ExpectConfigs(acctest.Broker(1), configs{})
	h.ExpectConfigs(acctest.Broker(2), configs{})
}

// empty fails the test unless a plan changes nothing. Warnings are allowed.
func (h *harness) empty(r *acctest.Resource, config values) {
	h.Helper()
	p := h.Plan(r, config)
	p.Diagnostics.NoErrors(h)
	if p.Action != acctest.NoOp {
		h.Errorf("The plan is a %s:\nbefore %v\nafter  %v", p.Action, p.Before, p.After)
	}
}

// A config that was set on one broker outside Terraform is reset on this broker only.
func brokerDrift(h *harness) {
	declared := configs{"log.segment.delete.delay.ms": "222222222"}
	r := h.Resource(brokerType)
	h.Apply(r, ofBroker(1, declared))
	for _, e := range []acctest.Entity{acctest.Broker(1), acctest.Broker(2), acctest.ClusterDefault} {
		h.ChangeConfigs(e, acctest.Change{"log.flush.interval.ms": "9000"})
	}
	h.Requests.Reset()
	p := h.updates(r, ofBroker(1, declared))
	r.ExpectState(h, "config", configs{"log.segment.delete.delay.ms": "222222222", "log.flush.interval.ms": "9000"})
	h.ApplyPlan(p).None(h)
	h.expectWrite(acctest.Broker(1), acctest.Change{"log.flush.interval.ms": nil}, declared)
	h.ExpectConfigs(acctest.Broker(1), declared)
	h.ExpectConfigs(acctest.Broker(2), configs{"log.flush.interval.ms": "9000"})
	h.ExpectConfigs(acctest.ClusterDefault, configs{"log.flush.interval.ms": "9000"})
}

func brokerAdopts(h *harness) {
	h.ChangeConfigs(acctest.Broker(2), acctest.Change{"log.flush.interval.ms": "9000"})
	r, config := h.Resource(brokerType), ofBroker(2, configs{"log.segment.delete.delay.ms": "222222222"})
	h.Plan(r, config).Diagnostics.Stop(h, "overwrite:broker/2")

	h.accept("overwrite:broker/2")
	p := h.Plan(r, config)
	withoutForgetting(p.Diagnostics).OneWarning(h).Expect(h, "broker 2", "log.flush.interval.ms", "9000")
	h.ApplyPlan(p).NoErrors(h)
	h.ExpectConfigs(acctest.Broker(2), configs{"log.segment.delete.delay.ms": "222222222"})
	h.Empty(r, config)
}

func brokerUpdate(h *harness) {
	r := h.Resource(brokerType)
	h.Apply(r, ofBroker(1, configs{"log.segment.delete.delay.ms": "222222222", "log.flush.interval.ms": "9000", "num.io.threads": "5"}))
	h.Requests.Reset()
	next := configs{"log.segment.delete.delay.ms": "333333333", "num.io.threads": "5", "log.segment.bytes": "104857600"}
	h.ApplyPlan(h.updates(r, ofBroker(1, next))).None(h)
	h.expectWrite(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "333333333", "log.flush.interval.ms": nil, "log.segment.bytes": "104857600"}, next)
	h.ExpectConfigs(acctest.Broker(1), next)
	h.Empty(r, ofBroker(1, next))
}

func brokerRefused(h *harness) {
	for _, c := range []struct {
		config     values
		key, words string
	}{
		{ofBroker(1, configs{"log.dirs": "/elsewhere"}), "log.dirs", "Cannot update these configs dynamically: "},
		{ofBroker(1, configs{"ssl.keystore.location": "/k.p12"}), "ssl.keystore.location", "only per-listener using the listener prefix: "},
		{ofDefault(configs{"listener.name.external.ssl.keystore.location": "/k.p12"}), "listener.name.external.ssl.keystore.location",
			"Cannot update these configs at default cluster level, broker id must be specified: "},
		{ofBroker(1, configs{"num.io.threads": "1000"}), "num.io.threads", "value should not be greater than double the current value 4"},
		{ofDefault(configs{"num.io.threads": "1"}), "num.io.threads", "value should be at least half the current value 4"},
		{ofBroker(2, configs{"log.retention.bytes": "abc"}), "log.retention.bytes", "Invalid value abc for configuration log.retention.bytes: Not a number of type LONG"},
	} {
		got := h.Plan(h.Resource(brokerType), c.config).Diagnostics.One(h)
		if got.Path != fmt.Sprintf("config[%q]", c.key) {
			h.Errorf("Not at %s: %s", c.key, got)
		}
		got.Expect(h, c.words, "nothing was written")
	}
	if n := len(h.Requests.Writes()); n > 0 {
		h.Errorf("%d writes were sent:\n%s", n, h.Requests)
	}
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

func brokerMistyped(h *harness) {
	for _, config := range []values{ofBroker(1, configs{"num.io.thread": "4"}), ofDefault(configs{"num.io.thread": "4"})} {
		got := h.Plan(h.Resource(brokerType), config).Diagnostics.One(h)
		got.Expect(h, "No broker knows the config", `"num.io.threads"`)
		if got.Path != `config["num.io.thread"]` {
			h.Errorf("%s", got)
		}
	}
	h.ExpectNoWrites()
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"num.io.thread": "4"})
	h.Plan(h.Resource(brokerType), ofBroker(1, configs{"num.io.thread": "5"})).Diagnostics.One(h).Expect(h, `"num.io.threads"`)
}

// A config is known even if it is set on every broker, so that no broker reports its default, and
// if brokers report no types.
func brokerEverywhere(h *harness) {
	resources := map[int]*acctest.Resource{}
	for _, broker := range h.Cluster.Brokers() {
		resources[broker.ID] = h.Resource(brokerType)
		h.Apply(resources[broker.ID], ofBroker(broker.ID, configs{"log.segment.delete.delay.ms": "222222222"}))
	}
	for id, r := range resources {
		h.Apply(r, ofBroker(id, configs{"log.segment.delete.delay.ms": "333333333"}))
		h.ExpectConfigs(acctest.Broker(id), configs{"log.segment.delete.delay.ms": "333333333"})
	}
}

func brokerPlainSecret(h *harness) {
	for _, key := range []string{storeSecret, "ssl.key.password"} {
		got := h.Plan(h.Resource(brokerType), ofBroker(1, configs{key: secret})).Diagnostics.One(h)
		got.Expect(h, "is a secret", "sensitive_config")
		if strings.Contains(got.String(), secret) {
			h.Error("The error shows the secret")
		}
	}
	h.ExpectNoWrites()
}

func brokerSecrets(h *harness) {
	config := values{
		"broker_id": 1, "config": configs{"log.segment.delete.delay.ms": "222222222"},
		"sensitive_config_wo": configs{storeSecret: secret}, "sensitive_config_wo_version": 1,
	}
	r := h.Resource(brokerType)
	h.Apply(r, config)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "222222222", storeSecret: acctest.Hidden})
	r.ExpectState(h, "sensitive_keys", []string{storeSecret})
	h.Empty(r, config)

	// Another config changes. A complete set must include the secret.
	h.Requests.Reset()
	config["config"] = configs{"log.segment.delete.delay.ms": "333333333"}
	h.ApplyPlan(h.updates(r, config)).None(h)
	h.expectWrite(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "333333333"}, configs{"log.segment.delete.delay.ms": "333333333", storeSecret: secret})

	// A new version writes only the secret.
	h.Requests.Reset()
	config["sensitive_config_wo"], config["sensitive_config_wo_version"] = configs{storeSecret: nextSecret}, 2
	h.ApplyPlan(h.updates(r, config)).WithoutUnused().None(h)
	h.expectWrite(acctest.Broker(1), acctest.Change{storeSecret: nextSecret}, configs{"log.segment.delete.delay.ms": "333333333", storeSecret: nextSecret})

	// A missing secret is written again without a new version.
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{storeSecret: nil})
	h.ApplyPlan(h.updates(r, config)).WithoutUnused().None(h)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "333333333", storeSecret: acctest.Hidden})

	// An undeclared secret is reported by name, and removed if the risk is accepted.
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{storeSecret: nextSecret, otherSecret: secret})
	h.Plan(r, config).Diagnostics.Stop(h, "overwrite:broker/1").Expect(h, otherSecret)
	h.accept("overwrite:broker/1")
	p := h.updates(r, config)
	r.ExpectState(h, "sensitive_keys", []string{storeSecret, otherSecret})
	h.ApplyPlan(p).NoErrors(h)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "333333333", storeSecret: acctest.Hidden})
	h.Empty(r, config)
	if text := r.Raw() + fmt.Sprint(p.Before, p.After, p.Diagnostics); strings.Contains(text, secret) || strings.Contains(text, nextSecret) {
		h.Error("A secret is in plan or state")
	}
	h.Destroy(r)
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

// leftHidden sets a hidden config outside Terraform and returns a configuration that ignores it.
func (h *harness) leftHidden() values {
	h.Helper()
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{pluginSecret: secret})
	return ofBroker(1, configs{"log.segment.delete.delay.ms": "222222222"}).With("unmanaged_keys", []string{"com.example.*"})
}

func brokerHidden(h *harness) {
	config := h.leftHidden()
	r := h.Resource(brokerType)
	withoutForgetting(h.Apply(r, config)).None(h)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "222222222", pluginSecret: acctest.Hidden})
	h.Empty(r, config)
}

// A complete set would lose the hidden value. The plan names the config, and nothing is written.
func brokerHiddenRefused(h *harness) { h.refusesToLose(h.leftHidden(), pluginSecret, acctest.Hidden) }

// refusesToLose fails the test unless a change of broker 1 is rejected because it would lose this
// config.
func (h *harness) refusesToLose(config values, key, value string) {
	h.Helper()
	p := h.Plan(h.Resource(brokerType), config)
	p.Diagnostics.Expect(h, key)
	if len(p.Diagnostics.Errors()) == 0 {
		h.ApplyPlan(p).One(h).Expect(h, "broker 1", key, "nothing was written")
	}
	if n := len(h.Requests.Writes()); n > 0 {
		h.Errorf("%d writes were sent:\n%s", n, h.Requests)
	}
	h.ExpectConfigs(acctest.Broker(1), configs{key: value})
}

func brokerLeftAlone(h *harness) {
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.flush.interval.ms": "9000"})
	r, config := h.Resource(brokerType), ofBroker(1, configs{"log.segment.delete.delay.ms": "222222222"}).With("unmanaged_keys", []string{"log.flush.*"})
	withoutForgetting(h.Apply(r, config)).None(h)
	whole := configs{"log.segment.delete.delay.ms": "222222222", "log.flush.interval.ms": "9000"}
	h.expectWrite(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "222222222"}, whole)
	h.ExpectConfigs(acctest.Broker(1), whole)
	r.ExpectState(h, "config", configs{"log.segment.delete.delay.ms": "222222222"})
	h.Empty(r, config)
	h.Destroy(r)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.flush.interval.ms": "9000"})
}

const throttleRate = "leader.replication.throttled.rate"

func brokerThrottle(h *harness) {
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{throttleRate: "1000000"})
	r, config := h.Resource(brokerType), ofBroker(1, configs{"log.segment.delete.delay.ms": "222222222"})
	withoutForgetting(h.Apply(r, config)).None(h)
	r.ExpectState(h, "config", configs{"log.segment.delete.delay.ms": "222222222"})
	h.Empty(r, config)
	h.Destroy(r)
	if _, there := h.Configs(acctest.Broker(1))[throttleRate]; !there {
		h.Error("The throttle rate is gone")
	}
}

// Before Kafka 2.3, brokers hide the rates, so a complete set would lose them.
func brokerThrottleRefused(h *harness) {
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{throttleRate: "1000000"})
	h.refusesToLose(ofBroker(1, configs{"log.segment.delete.delay.ms": "222222222"}), throttleRate, acctest.Hidden)
}

// Old brokers hide the rates and keep reporting deleted ones.
func brokerThrottleDeclared(h *harness) {
	r := h.Resource(brokerType)
	for _, c := range []configs{
		{"log.segment.delete.delay.ms": "222222222", throttleRate: "1000000"}, {"log.segment.delete.delay.ms": "222222222", throttleRate: "2000000"},
		// Another config changes. A complete set must include the rate, which some versions hide.
		{"log.segment.delete.delay.ms": "333333333", throttleRate: "2000000"},
	} {
		h.Apply(r, ofBroker(1, c))
		h.Empty(r, ofBroker(1, c))
	}
	h.Destroy(r)
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

// texts plans a different path that would be equal if it were a list.
func (h *harness) texts() *acctest.Plan {
	h.Helper()
	const key = "listener.name.external.ssl.keystore.location"
	r := h.Resource(brokerType)
	h.Apply(r, ofBroker(1, configs{key: "/a,b"}))
	return h.Plan(r, ofBroker(1, configs{key: "/a , b"}))
}

func brokerTexts(h *harness) {
	if p := h.texts(); p.Action != acctest.Update {
		h.Errorf("The plan is a %s", p.Action)
	}
}

// If brokers report no types, two values are equal if they are equal as lists.
func brokerLists(h *harness) {
	if p := h.texts(); p.Action != acctest.NoOp {
		h.Errorf("The plan is a %s to %v", p.Action, p.After)
	}
}

// withoutForgetting leaves out the warning that brokerForgets checks, which each default for topics gets.
func withoutForgetting(said acctest.Diagnostics) acctest.Diagnostics {
	return slices.DeleteFunc(said, func(d acctest.Diagnostic) bool { return d.Contains("KAFKA-9254") })
}

func brokerForgets(h *harness) {
	delete(h.Provider, "accept_risks")
	h.Plan(h.Resource(brokerType), ofDefault(configs{"num.io.threads": "5"})).Diagnostics.None(h)
	said := h.Plan(h.Resource(brokerType), ofDefault(configs{"message.max.bytes": "2000000"})).Diagnostics

	switch h.platform.options.Version {
	case "2.2.2":
		said.Stop(h, "data_loss:broker/default").Expect(h, "KAFKA-9254")
	case "2.4.1":
		said.OneWarning(h).Expect(h, "KAFKA-9254", "2.4.0 or 2.4.1")
	default:
		said.None(h)
	}
}

func brokerShadow(h *harness) {
	h.ChangeConfigs(acctest.Broker(2), acctest.Change{"log.segment.delete.delay.ms": "222222222"})
	p := h.Plan(h.Resource(brokerType), ofDefault(configs{"log.segment.delete.delay.ms": "111111111"}))
	p.Diagnostics.NoErrors(h)
	p.Diagnostics.Expect(h, "broker 2", "222222222")
}

// From Kafka 4.1, Kafka sets this config itself and rejects its removal. In older versions it is an
// ordinary config.
func brokerReplicas(h *harness) {
	const key = "min.insync.replicas"
	h.Requests.Imitate(testbed.OnlyTopics(testbed.UniqueName(h))) // other cases leave topics with one replica
	r := h.Resource(brokerType)
	for _, config := range []configs{
		{key: "2", "log.flush.interval.ms": "9000"}, {key: "1", "log.flush.interval.ms": "9000"}, {"log.flush.interval.ms": "9000"}, {key: "2"}, {}, {key: "1"},
	} {
		h.Apply(r, ofDefault(config))
		h.empty(r, ofDefault(config))
		if value, declared := config[key]; declared {
			h.ExpectConfigs(acctest.ClusterDefault, config)
			if got := h.Configs(acctest.ClusterDefault)[key]; got != value {
				h.Errorf("%s is %q, want %q", key, got, value)
			}
		}
	}
	h.Destroy(r)
}

func brokerImport(h *harness) {
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "222222222", "leader.replication.throttled.rate": "1000000"})
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"log.segment.bytes": "104857600"})
	for id, config := range map[string]values{"1": ofBroker(1, configs{"log.segment.delete.delay.ms": "222222222"}), "default": ofDefault(configs{"log.segment.bytes": "104857600"})} {
		r := h.Resource(brokerType)
		h.Walk().Import(r, id).None(h)
		r.ExpectState(h, "config", config["config"])
		h.Empty(r, config)
	}
	h.ExpectNoWrites()
}

func brokerSpelling(h *harness) {
	for _, config := range []values{
		ofBroker(1, configs{"log.cleaner.min.cleanable.ratio": ".50", "log.segment.delete.delay.ms": "0222222222", "log.preallocate": "TRUE"}),
		ofDefault(configs{"log.cleaner.min.cleanable.ratio": ".50", "log.segment.delete.delay.ms": "0222222222", "log.preallocate": "TRUE"}),
	} {
		r := h.Resource(brokerType)
		h.Apply(r, config)
		r.ExpectState(h, "config", config["config"])
		h.Empty(r, config)
		h.Empty(r, config.With("config", configs{"log.cleaner.min.cleanable.ratio": "0.5", "log.segment.delete.delay.ms": "222222222", "log.preallocate": "true"}))
		h.Destroy(r)
	}
}

func brokerDown(h *harness) {
	mine, other := h.Resource(brokerType), h.Resource(brokerType)
	config := ofBroker(3, configs{"log.segment.delete.delay.ms": "222222222"})
	h.Apply(mine, config)
	h.Cluster.TakeDown(h.T, 3)
	defer h.restart(3)
	h.Apply(other, ofDefault(configs{"log.flush.interval.ms": "9000"}))
	h.Walk().Refresh(mine).OneWarning(h).Expect(h, "broker 3")
	p := h.Plan(mine, config)
	if p.Action != acctest.NoOp {
		h.Errorf("The plan is a %s", p.Action)
	}
	h.Plan(mine, ofBroker(3, configs{"log.segment.delete.delay.ms": "333333333"})).Diagnostics.Errors().Expect(h, "broker 3")
	p = h.Plan(mine, nil)
	p.Diagnostics.NoErrors(h)
	h.ApplyPlan(p).One(h).Expect(h, "broker 3")
	h.Destroy(other)
}

func brokerGone(h *harness) {
	mine, config := h.gone()
	defer h.restart(3)
	h.UnregisterBroker(3)
	p := h.Plan(mine, config)
	if mine.Exists() {
		h.Errorf("A broker that is gone is still in state; the plan is a %s:\n%s", p.Action, p.Diagnostics)
	}
}

// The provider cannot distinguish a removed broker from one that is down. Its resource stays in the
// state with the same warning.
func brokerGoneIsDown(h *harness) {
	mine, config := h.gone()
	defer h.restart(3)
	h.Walk().Refresh(mine).OneWarning(h).Expect(h, "broker 3")
	h.empty(mine, config)
	if !mine.Exists() {
		h.Error("A broker that may be down is gone from state")
	}
}

// gone stops a broker that has a resource.
func (h *harness) gone() (*acctest.Resource, values) {
	h.Helper()
	mine, config := h.Resource(brokerType), ofBroker(3, configs{"log.segment.delete.delay.ms": "222222222"})
	h.Apply(mine, config)
	h.Cluster.TakeDown(h.T, 3)
	return mine, config
}
