// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

var topicCases = []testCase{
	{name: "create adopts", run: topicAdopts, core: true},
	{name: "empty plans right after apply", run: topicEmptyPlans},
	{name: "one request for an update", run: topicUpdate, core: true},
	{name: "drift", run: topicDrift, core: true},
	{name: "keys left alone", run: topicLeftAlone, core: true},
	{name: "inherited values", run: topicInherited},
	{name: "pinned to the default", run: topicPinned},
	{name: "no change sends nothing", run: topicQuiet},
	{name: "refused at plan", run: topicRefused, core: true},
	{name: "refused at apply", run: topicRefusedAtApply},
	{name: "spelling", run: topicSpelling},
	{name: "topic made in the same apply", run: topicMade, core: true},
	{name: "cluster's counts for a topic that is not there", run: topicCounts, needs: countless, instead: topicCountsWrittenOut},
	{name: "topic that is not there at apply", run: topicAbsent},
	{name: "topic deleted outside", run: topicDeleted},
	{name: "flagged values", run: topicFlagged},
	{name: "write-only values", run: topicWriteOnly},
	{name: "import", run: topicImport},
	{name: "destroy", run: topicDestroy},
	{name: "data loss is named", run: topicDataLoss},
	{name: "replacement", run: topicReplaced, core: true},
}

func ofTopic(name string, config any) values { return values{"topic": name, "config": config} }

func topicAdopts(h *harness) {
	name := h.topic(configs{"segment.ms": "3600000", "retention.ms": "86400000"})
	r, config := h.Resource(topicType), ofTopic(name, configs{"retention.ms": "172800000"})
	h.Plan(r, config).Diagnostics.Stop(h, "overwrite:"+name)

	h.accept("overwrite:" + name)
	p := h.Plan(r, config)
	p.Diagnostics.BesidesWarning(h, "will be overwritten", "86400000").OneWarning(h).Expect(h, name, "segment.ms", "3600000")
	h.ApplyPlan(p).NoErrors(h)
	h.expectWrite(acctest.Topic(name), acctest.Change{"retention.ms": "172800000", "segment.ms": nil}, configs{"retention.ms": "172800000"})
	h.ExpectConfigs(acctest.Topic(name), configs{"retention.ms": "172800000"})
	h.Empty(r, config)
}

func topicEmptyPlans(h *harness) {
	name := h.topic(nil)
	r := h.Resource(topicType)
	for i := range 5 {
		config := ofTopic(name, configs{"retention.ms": fmt.Sprint(86400000 + i)})
		h.Apply(r, config)
		for _, broker := range h.Cluster.Brokers() {
			acctest.New(h, values{"bootstrap_servers": []string{broker.Address}}).Empty(r.Copy(), config)
		}
	}
}

func topicUpdate(h *harness) {
	name := h.topic(nil)
	r := h.Resource(topicType)
	h.Apply(r, ofTopic(name, configs{"segment.ms": "3600000", "segment.bytes": "1048576", "max.message.bytes": "100000"}))
	h.Requests.Reset()
	next := configs{"segment.bytes": "1048576", "max.message.bytes": "200000", "index.interval.bytes": "8192"}
	h.ApplyPlan(h.updates(r, ofTopic(name, next))).None(h)
	h.expectWrite(acctest.Topic(name), acctest.Change{"segment.ms": nil, "max.message.bytes": "200000", "index.interval.bytes": "8192"}, next)
	h.ExpectConfigs(acctest.Topic(name), next)
	h.Empty(r, ofTopic(name, next))
}

func topicDrift(h *harness) {
	name := h.topic(nil)
	declared := configs{"segment.ms": "3600000", "segment.bytes": "1048576"}
	r := h.Resource(topicType)
	h.Apply(r, ofTopic(name, declared))
	h.ChangeConfigs(acctest.Topic(name), acctest.Change{"segment.ms": nil, "segment.bytes": "2097152", "flush.ms": "1000", "retention.ms": "604800000"})
	h.Requests.Reset()
	p := h.updates(r, ofTopic(name, declared))
	p.Diagnostics.None(h)
	r.ExpectState(h, "config", configs{"segment.bytes": "2097152", "flush.ms": "1000", "retention.ms": "604800000"})
	h.ApplyPlan(p).None(h)
	h.expectWrite(acctest.Topic(name), acctest.Change{"segment.ms": "3600000", "segment.bytes": "1048576", "flush.ms": nil, "retention.ms": nil}, declared)
	h.ExpectConfigs(acctest.Topic(name), declared)
}

// A write of the complete set keeps the values of unmanaged configs.
func topicLeftAlone(h *harness) {
	foreign := configs{"leader.replication.throttled.replicas": "*", "flush.ms": "5000"}
	name := h.topic(foreign)
	r, config := h.Resource(topicType), ofTopic(name, configs{"segment.ms": "3600000"}).With("unmanaged_keys", []string{"flush.*"})
	h.Apply(r, config).None(h)
	whole := configs{"segment.ms": "3600000", "leader.replication.throttled.replicas": "*", "flush.ms": "5000"}
	h.expectWrite(acctest.Topic(name), acctest.Change{"segment.ms": "3600000"}, whole)
	h.ExpectConfigs(acctest.Topic(name), whole)
	r.ExpectState(h, "config", configs{"segment.ms": "3600000"})
	h.Empty(r, config)
	h.ChangeConfigs(acctest.Topic(name), acctest.Change{"flush.ms": "6000"})
	h.Empty(r, config)
	h.Destroy(r).None(h)
	h.ExpectConfigs(acctest.Topic(name), configs{"leader.replication.throttled.replicas": "*", "flush.ms": "6000"})
}

// Configs of brokers and of the cluster default do not show up as configs of a topic, whichever
// broker responds.
func topicInherited(h *harness) {
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"log.retention.ms": "111111111"})
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": "222222222", "log.segment.bytes": "104857600"})
	name := h.topic(configs{"flush.ms": "5000"})
	r, config := h.Resource(topicType), ofTopic(name, configs{"flush.ms": "5000"})
	h.Apply(r, config).None(h)
	h.ExpectNoWrites()
	for _, broker := range h.Cluster.Brokers() {
		acctest.New(h, values{"bootstrap_servers": []string{broker.Address}}).Empty(r, config)
		r.ExpectState(h, "config", configs{"flush.ms": "5000"})
	}
}

func topicPinned(h *harness) {
	name := h.topic(nil)
	r, config := h.Resource(topicType), ofTopic(name, configs{"retention.ms": "604800000"})
	h.Apply(r, config)
	h.ExpectConfigs(acctest.Topic(name), configs{"retention.ms": "604800000"})
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"log.retention.ms": "111111111"})
	h.Empty(r, config)
	h.ExpectConfigs(acctest.Topic(name), configs{"retention.ms": "604800000"})
}

func topicQuiet(h *harness) {
	for name, config := range map[string]values{
		"declared":     {"config": configs{"retention.ms": "86400000"}},
		"nothing":      {},
		"null element": {"config": values{"retention.ms": nil}},
		"write-only":   {"sensitive_config_wo": configs{"retention.ms": "86400000"}, "sensitive_config_wo_version": 1},
	} {
		r, config := h.Resource(topicType), config.With("topic", h.topic(nil))
		h.Apply(r, config)
		h.Requests.Reset()
		h.Empty(r, config)
		h.Apply(r, config).None(h)
		if n := len(h.Requests.Writes()) + len(h.Requests.Validations()); n > 0 {
			h.Errorf("%s: %d writes and validations:\n%s", name, n, h.Requests)
		}
	}
}

// invalidConfigs returns invalid topic configs and the messages of the brokers. The error code
// depends on the version.
func invalidConfigs(h *harness) map[string][3]string {
	return map[string][3]string{
		"retention.ms":        {"sixty", h.platform.badValue, "Invalid value sixty for configuration retention.ms: Not a number of type LONG"},
		"cleanup.policy":      {"compact,foo", h.platform.badValue, "Invalid value foo for configuration cleanup.policy: String must be one of: compact, delete"},
		"preallocate":         {"yes", h.platform.badValue, "Invalid value yes for configuration preallocate: Expected value to be either true or false"},
		"retention.mss":       {"1", "INVALID_CONFIG", `Unknown topic config name: retention.mss. Did you mean "retention.ms"?`},
		"min.insync.replicas": {"0", h.platform.badValue, "Invalid value 0 for configuration min.insync.replicas: Value must be at least 1"},
	}
}

func topicRefused(h *harness) {
	name := h.topic(nil)
	r := h.Resource(topicType)
	h.Apply(r, ofTopic(name, configs{"flush.ms": "1000"}))
	h.Requests.Reset()
	check := func(key, value, code, text string) {
		h.Helper()
		for _, at := range []*acctest.Resource{h.Resource(topicType), r} {
			got := h.Plan(at, ofTopic(name, configs{"flush.ms": "1000", key: value})).Diagnostics.One(h)
			if got.Path != fmt.Sprintf("config[%q]", key) || !strings.HasPrefix(got.Detail, code+": ") {
				h.Errorf("Not %s at %s: %s", code, key, got)
			}
			got.Expect(h, text, "nothing was written")
		}
	}
	for key, c := range invalidConfigs(h) {
		check(key, c[0], c[1], c[2])
	}
	check("retention.ms", "999999999999", "POLICY_VIOLATION", "retention.ms 999999999999 is more than ten years")
	if n := len(h.Requests.Writes()); n > 0 {
		h.Errorf("%d writes were sent", n)
	}
	h.ExpectConfigs(acctest.Topic(name), configs{"flush.ms": "1000"})
}

func topicRefusedAtApply(h *harness) {
	name := h.topic(configs{"flush.ms": "1000"})
	h.Provider["plan_validation"] = "off"
	for key, c := range invalidConfigs(h) {
		p := h.Plan(h.Resource(topicType), ofTopic(name, configs{"flush.ms": "1000", key: c[0]}))
		p.Diagnostics.NoErrors(h)
		got := h.ApplyPlan(p).One(h)
		if got.Path != fmt.Sprintf("config[%q]", key) || !strings.HasPrefix(got.Detail, c[1]+": ") {
			h.Errorf("Not %s at %s: %s", c[1], key, got)
		}
		got.Expect(h, c[2])
	}
	h.ExpectConfigs(acctest.Topic(name), configs{"flush.ms": "1000"})
}

func topicSpelling(h *harness) {
	name := h.topic(nil)
	config := configs{"cleanup.policy": "delete , compact", "min.cleanable.dirty.ratio": ".50", "preallocate": "TRUE", "retention.ms": "0100000"}
	r := h.Resource(topicType)
	h.Apply(r, ofTopic(name, config))
	r.ExpectState(h, "config", config)
	h.Empty(r, ofTopic(name, config))
	respelled := configs{"cleanup.policy": "delete,compact", "min.cleanable.dirty.ratio": "0.5", "preallocate": "true", "retention.ms": "100000"}
	h.Requests.Reset()
	h.Empty(r, ofTopic(name, respelled))
	h.ExpectNoWrites()
	respelled["flush.ms"] = "1000"
	h.ApplyPlan(h.updates(r, ofTopic(name, respelled))).NoErrors(h)
	h.Empty(r, ofTopic(name, respelled))
}

func topicMade(h *harness) {
	name := testbed.UniqueName(h)
	r, config := h.Resource(topicType), ofTopic(name, configs{"retention.ms": "86400000"})
	p := h.Plan(r, config)
	p.Diagnostics.OneWarning(h).Expect(h, name, "does not exist")
	bad := h.Plan(h.Resource(topicType), ofTopic(name, configs{"retention.ms": "sixty"})).Diagnostics.One(h)
	bad.Expect(h, "Invalid value sixty for configuration retention.ms")
	mistyped := h.Plan(h.Resource(topicType), ofTopic(name, configs{"retention.mss": "1"})).Diagnostics.One(h)
	mistyped.Expect(h, "Unknown topic config name: retention.mss")
	h.Cluster.CreateTopic(h, name, 1, 2, nil)
	h.ApplyPlan(p).NoErrors(h)
	h.ExpectConfigs(acctest.Topic(name), configs{"retention.ms": "86400000"})
}

// counts returns the partition count and the replication factor of the last validation for a
// missing topic.
func (h *harness) counts() (partitions int32, replicas int16) {
	h.Helper()
	h.Plan(h.Resource(topicType), ofTopic(testbed.UniqueName(h), configs{"retention.ms": "86400000"})).Diagnostics.OneWarning(h).Expect(h, "does not exist")
	validations := h.Requests.Validations()
	if len(validations) == 0 {
		h.Fatalf("No validation was sent:\n%s", h.Requests)
	}
	return countsOf(h, validations[len(validations)-1])
}

func topicCounts(h *harness) {
	if partitions, replicas := h.counts(); partitions != -1 || replicas != -1 {
		h.Errorf("It asked for %d partitions and %d replicas", partitions, replicas)
	}
}

// The defaults of the cluster are read and sent explicitly.
func topicCountsWrittenOut(h *harness) {
	if partitions, replicas := h.counts(); partitions != 1 || replicas != 1 {
		h.Errorf("It asked for %d partitions and %d replicas, not for the cluster's defaults", partitions, replicas)
	}
}

func topicAbsent(h *harness) {
	name := testbed.UniqueName(h)
	p := h.Plan(h.Resource(topicType), ofTopic(name, configs{"retention.ms": "86400000"}))
	p.Diagnostics.OneWarning(h).Expect(h, name, "does not exist")
	h.ApplyPlan(p).One(h).Expect(h, name, "does not exist")
}

func topicDeleted(h *harness) {
	name := h.topic(nil)
	r, config := h.Resource(topicType), ofTopic(name, configs{"retention.ms": "86400000"})
	h.Apply(r, config)
	h.Cluster.DeleteTopic(h, name)
	p := h.Plan(r, config)
	p.Diagnostics.NoErrors(h)
	if r.Exists() || p.Action != acctest.Create {
		h.Errorf("The plan is a %s", p.Action)
	}
}

func topicFlagged(h *harness) {
	name := h.topic(nil)
	r, config := h.Resource(topicType), values{"topic": name, "sensitive_config": configs{"retention.ms": "0086400000"}}
	h.Apply(r, config)
	r.ExpectState(h, "sensitive_keys", []string{"retention.ms"})
	r.ExpectState(h, "config", nil)
	h.Empty(r, config)
	h.ChangeConfigs(acctest.Topic(name), acctest.Change{"retention.ms": "1000"})
	h.ApplyPlan(h.updates(r, config)).None(h)
	h.ExpectConfigs(acctest.Topic(name), configs{"retention.ms": "86400000"})
}

func topicWriteOnly(h *harness) {
	name := h.topic(nil)
	r, config := h.Resource(topicType), values{"topic": name, "sensitive_config_wo": configs{"retention.ms": "86400000"}, "sensitive_config_wo_version": 1}
	h.Apply(r, config)
	h.Empty(r, config)
	config["sensitive_config_wo"] = configs{"retention.ms": "172800000"}
	h.Empty(r, config)
	h.ExpectConfigs(acctest.Topic(name), configs{"retention.ms": "86400000"})
	config["sensitive_config_wo_version"] = 2
	h.Apply(r, config)
	h.ExpectConfigs(acctest.Topic(name), configs{"retention.ms": "172800000"})
	if text := r.Raw(); strings.Contains(text, "172800000") || strings.Contains(text, "86400000") {
		h.Error("A write-only value is in state")
	}
	h.ChangeConfigs(acctest.Topic(name), acctest.Change{"retention.ms": nil})
	h.ApplyPlan(h.updates(r, config)).NoErrors(h)
	h.ExpectConfigs(acctest.Topic(name), configs{"retention.ms": "172800000"})
}

func topicImport(h *harness) {
	own := configs{"retention.ms": "86400000", "cleanup.policy": "compact"}
	name := h.topic(own)
	r := h.Resource(topicType)
	h.Walk().Import(r, name).None(h)
	r.ExpectState(h, "config", own)
	h.Empty(r, ofTopic(name, own))
	h.ExpectNoWrites()
}

func topicDestroy(h *harness) {
	name := h.topic(nil)
	r := h.Resource(topicType)
	h.Apply(r, ofTopic(name, configs{"retention.ms": "86400000"}))
	p := h.Plan(r, nil)
	p.Diagnostics.NoErrors(h)
	h.ChangeConfigs(acctest.Topic(name), acctest.Change{"flush.ms": "1000"})
	h.Requests.Reset()
	h.ApplyPlan(p).NoErrors(h)
	h.expectWrite(acctest.Topic(name), acctest.Change{"retention.ms": nil}, configs{"flush.ms": "1000"})
	h.ExpectConfigs(acctest.Topic(name), configs{"flush.ms": "1000"})
}

func topicDataLoss(h *harness) {
	name := h.topic(nil)
	r := h.Resource(topicType)
	h.Apply(r, ofTopic(name, configs{"retention.ms": "86400000", "cleanup.policy": "compact"}))
	h.Cluster.ProduceAged(h, name, 0, 1, 48*time.Hour)
	for _, next := range []configs{{"retention.ms": "86400000"}, {"retention.ms": "3600000", "cleanup.policy": "delete"}} {
		h.Plan(r, ofTopic(name, next)).Diagnostics.Stop(h, "data_loss:"+name)
	}
	h.updates(r, ofTopic(name, configs{"retention.ms": "172800000", "cleanup.policy": "compact"})).Diagnostics.None(h)
}

// A ZooKeeper cluster deletes a topic in the background. The new one of a replacement waits for that.
func topicReplaced(h *harness) {
	r, config := h.Resource("kafka_topic"), values{"name": testbed.UniqueName(h), "partitions": 20, "replication_factor": 2, "deletion_protection": false}
	h.Apply(r, config)
	h.Walk().Apply(h.Walk().Replace(r, config), config).NoErrors(h)
	h.Empty(r, config)
	h.Destroy(r)
	h.Plan(r, config).Diagnostics.NoErrors(h)
}
