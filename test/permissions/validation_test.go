// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

var mayValidate = onTopic("CREATE", acctest.StandInTopic)

// grantReading lets the user describe everything until the test ends. ACLs on all topics would change the lockout checks
// of other tests.
func (h harness) grantReading() {
	h.t.Helper()
	acls := []string{
		`DESCRIBE on Topic "*"`, `DESCRIBE_CONFIGS on Topic "*"`, `DESCRIBE_CONFIGS on Group "*"`,
		"DESCRIBE on Cluster", "DESCRIBE_CONFIGS on Cluster",
	}
	h.grant(acls...)
	h.t.Cleanup(func() { h.Cluster.Revoke(h.t, h.user, acls...) })
}

func TestStandInHasTheCompleteConfigs(t *testing.T) {
	h := newHarness(t)
	topic := testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, topic, 1, 1, configs{"max.compaction.lag.ms": "5000"})
	config := ofTopic(topic, configs{"flush.ms": "1000"}).With("unmanaged_keys", []string{"max.*"})
	r := h.applied(topicConfig, config)
	h.grant(onTopic("DESCRIBE_CONFIGS", topic), mayValidate)

	h.Plan(r, config.With("config", configs{"flush.ms": "2000"})).Diagnostics.None(t)
	h.Plan(r, nil).Diagnostics.None(t)

	conflict := h.Plan(r, config.With("config", configs{"min.compaction.lag.ms": "6000"})).Diagnostics.One(t)
	conflict.Expect(t, "Kafka rejected", topic, "max.compaction.lag.ms (5000)")
	if conflict.Path != `config["min.compaction.lag.ms"]` {
		t.Errorf("The error is on %q", conflict.Path)
	}

	t.Log("Without unmanaged_keys, a new resource resets the other config.")
	h.Provider["accept_risks"] = []string{"overwrite:" + topic}
	h.Plan(h.Resource(topicConfig), ofTopic(topic, configs{"min.compaction.lag.ms": "6000"})).Diagnostics.NoErrors(t)
	h.ExpectNoStandIn()
}

func TestEqualSetsAreValidatedOnce(t *testing.T) {
	const many, sets = 30, 3
	h := newHarness(t)
	topics := h.Cluster.UniqueTopics(t, many)
	h.grantReading()

	plan := func() []acctest.Diagnostics {
		h.Requests.Reset()
		w, said := h.Walk(), make([]acctest.Diagnostics, many)
		each(topics, func(i int) {
			said[i] = w.Plan(h.Resource(topicConfig), ofTopic(topics[i], configs{"flush.ms": strconv.Itoa(i%sets - 1)})).Diagnostics
		})
		return said
	}

	if plan(); h.StandIns() == 0 || h.StandIns() > sets {
		t.Errorf("%d requests for a stand-in that is denied", h.StandIns())
	}

	h.grant(mayValidate)
	for i, said := range plan() {
		if i%sets == 0 {
			said.One(t).Expect(t, strconv.Quote(topics[i]), "must be at least 0")
		} else {
			said.None(t)
		}
	}
	if h.StandIns() != sets {
		t.Errorf("%d requests for %d sets:\n%s", h.StandIns(), sets, h.Requests)
	}
}

// With and without the stand-in, the plan of a new topic fails where that of the apply user does.
func TestNewTopicOfAPlanUser(t *testing.T) {
	h := newHarness(t)
	existing := testbed.UniqueName(t) + ".a"
	h.Cluster.CreateTopic(t, existing, 1, 1, nil)
	h.grantReading()
	topic := values{"name": testbed.UniqueName(t)}
	// Such a cluster gives replicas to brokers that are down, and does not list them.
	countsHiddenBrokers := testbed.Has(testbed.Quorum) && !testbed.Has(testbed.FencedBrokers)

	for _, hasStandIn := range []bool{false, true} {
		tooFew, absent := "3 broker", "broker 7"
		if !testbed.Has(testbed.FencedBrokers) {
			absent = "replicas [7]"
		}
		if hasStandIn {
			h.grant(mayValidate)
			tooFew, absent = testbed.ByMode(tooFew, "available brokers: 3"), testbed.ByMode("broker 7", absent)
		}

		for _, c := range []struct {
			config     values
			path, says string
		}{
			{topic.With("config", configs{"cleanup.polcy": "compact"}), `config["cleanup.polcy"]`, `Did you mean "cleanup.policy"?`},
			{topic.With("config", configs{"retention.ms": "7d"}), `config["retention.ms"]`, "7d"},
			{topic.With("replication_factor", 5), "replication_factor", tooFew},
			{topic.With("assignment", assignmentOf(on(7))), "assignment", absent},
			{values{"name": existing}, "name", "already exists"},
			{values{"name": strings.TrimSuffix(existing, ".a") + "_a"}, "name", "collides"},
		} {
			h.admin.Plan(h.Resource("kafka_topic"), c.config).Diagnostics.One(t)
			said := h.Plan(h.Resource("kafka_topic"), c.config).Diagnostics
			if c.path == "replication_factor" && !hasStandIn && countsHiddenBrokers {
				said.Warning(t, "Kafka may reject").Expect(t, c.says)
				continue
			}

			got := said.One(t)
			if got.Expect(t, c.says, fmt.Sprint(c.config["name"])); !strings.HasPrefix(got.Path, c.path) || got.Contains(acctest.StandInTopic) {
				t.Errorf("Want an error on %s about the real topic: %s", c.path, got)
			}
		}

		for _, valid := range []values{
			topic.With("replication_factor", 3).With("config", configs{"retention.ms": "-1"}),
			topic.With("placement", values{"brokers": []any{1, 2, 3}}),
			topic.With("config", values{"retention.ms": acctest.Unknown}),
		} {
			if said := h.Plan(h.Resource("kafka_topic"), valid).Diagnostics; hasStandIn {
				said.None(t)
			} else {
				said.OneWarning(t).Expect(t, "did not validate", mayValidate)
			}
		}
	}
	h.ExpectNoStandIn()
}

func TestPlanValidationAppliesToAPlanUser(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.grantReading()
	invalid := configs{"flush.ms": "1s"}

	for _, summary := range []string{"Kafka would reject", "Kafka rejected"} {
		if summary == "Kafka rejected" {
			h.grant(mayValidate)
		}

		for resource, config := range map[string]values{
			topicConfig: ofTopic(topic, invalid), "kafka_topic": {"name": topic + "-new", "config": invalid},
		} {
			h.Provider["plan_validation"] = "warn"
			said := h.Plan(h.Resource(resource), config).Diagnostics
			said.NoErrors(t)
			said.Warning(t, summary).Expect(t, "1s")

			h.Provider["plan_validation"] = "off"
			h.Requests.Reset()
			h.Plan(h.Resource(resource), config).Diagnostics.None(t)
			h.ExpectNoWrites()
		}
	}
}

// The harness fails a test whose messages show a value that begins with "canary-".
func TestPlanUserSeesNoSecretAndChecksNoUnknownValue(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.grantReading()

	for _, hasStandIn := range []bool{false, true} {
		if hasStandIn {
			h.grant(mayValidate)
		}

		secret := configs{"flush.ms": "canary-flush"}
		for attribute, config := range map[string]values{
			"sensitive_config":    {"topic": topic, "sensitive_config": secret},
			"sensitive_config_wo": {"topic": topic, "sensitive_config_wo": secret, "sensitive_config_wo_version": 1},
		} {
			got := h.Plan(h.Resource(topicConfig), config).Diagnostics.One(t)
			if got.Expect(t, "(sensitive value)"); got.Path != attribute+`["flush.ms"]` {
				t.Errorf("The error is on %q", got.Path)
			}
		}

		h.Requests.Reset()
		h.Plan(h.Resource(topicConfig), values{"topic": topic, "config": values{"flush.ms": acctest.Unknown}}).Diagnostics.None(t)
		h.ExpectNoWrites()
	}
}

// Only the first broker of a plan gets a request that Kafka denies.
func TestEveryBrokerOfAPlanIsChecked(t *testing.T) {
	h := newHarness(t)
	h.grantReading()

	w := h.Walk()
	valid := values{"broker_id": 1, "config": configs{jitter: "9000"}, "unmanaged_keys": []string{"*"}}
	w.Plan(h.Resource(brokerConfig), valid).Diagnostics.OneWarning(t).Expect(t, "did not validate", "ALTER_CONFIGS on Cluster")

	static := values{"broker_id": 2, "config": configs{"num.partitions": "3"}}
	w.Plan(h.Resource(brokerConfig), static).Diagnostics.One(t).Expect(t, "broker 2", "cannot be updated dynamically")

	hours := values{"broker_id": 3, "config": configs{"log.roll.hours": "1"}}
	w.Plan(h.Resource(brokerConfig), hours).Diagnostics.One(t).Expect(t, `Did you mean "log.roll.ms"? Convert the value`)

	mistyped := values{"cluster_default": true, "config": configs{jitter: "9s"}}
	w.Plan(h.Resource(brokerConfig), mistyped).Diagnostics.One(t).Expect(t, "the cluster default", `"9s"`)
	if n := h.Requests.Count(kmsg.IncrementalAlterConfigs.Int16()); n != 1 {
		t.Errorf("%d validations", n)
	}
}

func TestGroupsOfAPlanUser(t *testing.T) {
	testbed.Needs(t, testbed.GroupConfigs)
	h := newHarness(t)
	h.grantReading()
	name := testbed.UniqueName(t)
	group := func(key, value string) acctest.Diagnostics {
		return h.Plan(h.Resource("kafka_group_config"), values{"group": name, "config": configs{key: value}}).Diagnostics
	}

	group("consumer.session.timeout.ms", "50000").OneWarning(t).Expect(t, "ALTER_CONFIGS on Group")
	group("consumer.session.timeout.ms", "50s").One(t).Expect(t, name, "whole number")
	group("consumer.sesion.timeout.ms", "50000").One(t).Expect(t, `Did you mean "consumer.session.timeout.ms"?`)

	t.Log("Kafka accepts this config, and does not describe it.")
	internal := values{"group": name, "config": configs{"streams.num.warmup.replicas": "1"}}
	h.admin.Plan(h.Resource("kafka_group_config"), internal).Diagnostics.NoErrors(t)
	group("streams.num.warmup.replicas", "1").NoErrors(t)
}

func TestSubscriptionsOfAPlanUser(t *testing.T) {
	testbed.Needs(t, testbed.ClientMetrics)
	h := newHarness(t)
	h.grantReading()
	name := testbed.UniqueName(t)
	subscription := func(key string) acctest.Diagnostics {
		return h.Plan(h.Resource("kafka_client_metrics_config"), values{"name": name, "config": configs{"metrics": "*", key: "1000"}}).Diagnostics
	}

	subscription("interval.ms").OneWarning(t).Expect(t, "ALTER_CONFIGS on Cluster")
	if mistyped := subscription("intervall.ms"); testbed.Has(testbed.DescribedMetrics) {
		mistyped.One(t).Expect(t, name, `Did you mean "interval.ms"?`)
	} else {
		mistyped.OneWarning(t).Expect(t, "did not validate")
	}
}
