// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// exception has values for which the plan may differ from the sweep.
type exception struct {
	values *regexp.Regexp
	reason string
}

func exceptions(t *testing.T) []exception {
	t.Helper()
	all := []exception{{
		regexp.MustCompile(`min\.compaction\.lag\.ms=\d{5,}$|log\.cleaner\.backoff\.ms=\d{5,6}$`),
		"it delays compaction as it says, and the probe does not wait so long",
	}}
	if startsBeforeItsConfigs(t) {
		all = append(all, exception{
			regexp.MustCompile(`^broker (log\.index\.size\.max\.bytes=\d{2,5}|listeners=.*EXTERNAL://\{busy\})$`),
			"this version starts without the value, but the broker exits after an upgrade to 4.4",
		})
	}
	return all
}

// verdict is what a plan says about the harm of a value.
type verdict string

const (
	silent verdict = "nothing"
	noted  verdict = "a note"
	risky  verdict = "a risk"
)

// interruption matches the risks that the sweep can confirm. It does not wait for retention, so it sees no data loss.
var interruption = regexp.MustCompile(`Risk: (outage|lockout):`)

func verdictOf(messages acctest.Diagnostics, key string) verdict {
	messages = messages.WithoutUnused() // "no effect" warns of no harm

	switch {
	case interruption.MatchString(messages.String()):
		return risky
	case slices.ContainsFunc(messages, func(d acctest.Diagnostic) bool { return d.Contains(key) }):
		return noted
	default:
		return silent
	}
}

// compareWithPlan fails if a harmful value gets no message, or if a harmless one is a risk.
func compareWithPlan(t *testing.T, cluster *testbed.Cluster, s *subject, values []value, found *results) {
	t.Helper()
	if err := s.fillStock(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Logf("%d values, of which Kafka rejects %d", len(values), len(found.at(rejected, values)))

	for _, outcome := range []stage{harmful, harmless} {
		counts := map[verdict]int{}
		for _, v := range found.at(outcome, values) {
			t.Run(v.String(), func(t *testing.T) {
				messages := s.plan(t, cluster, v)
				said := verdictOf(messages, v.key)
				counts[said]++
				judge(t, v, found.of(v), said, messages)
			})
		}
		t.Logf("%d values are %s. The plan has a risk for %d, a note for %d and nothing for %d.",
			len(found.at(outcome, values)), outcome, counts[risky], counts[noted], counts[silent])
	}
}

func judge(t *testing.T, v value, outcome result, said verdict, messages acctest.Diagnostics) {
	t.Helper()
	differs := outcome.Stage == harmful && said == silent || outcome.Stage == harmless && said == risky
	excepted := exceptions(t)
	i := slices.IndexFunc(excepted, func(e exception) bool { return e.values.MatchString(v.String()) })

	switch {
	case differs && i < 0:
		t.Errorf("%s is %s, and the plan has %s. %s\n%s", v, outcome.Stage, said, outcome.Harm, messages)
	case differs:
		t.Logf("%s is an exception: %s", v, excepted[i].reason)
	case said != silent:
		t.Logf("%s is %s, and the plan has %s.", v, outcome.Stage, said)
	}
}

func (s *subject) plan(t *testing.T, cluster *testbed.Cluster, v value) acctest.Diagnostics {
	t.Helper()
	terraform := acctest.New(t, acctest.Values{"bootstrap_servers": cluster.BootstrapServers(), "plan_validation": "off"})
	config := map[string]string{}
	if v.ofTopic {
		for key, text := range stockConfigs {
			config[key] = *text
		}
	}
	config[v.key] = s.addresses.Replace(v.text)

	typeName, values := "kafka_broker_config", acctest.Values{"broker_id": int(s.id), "config": config}
	if v.ofTopic {
		typeName, values = "kafka_topic_config", acctest.Values{"topic": s.stock, "config": config}
	}
	return terraform.Plan(terraform.Resource(typeName), values).Diagnostics
}
