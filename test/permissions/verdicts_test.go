// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// resourceChange is the planned change of one resource. config is nil for a destroy.
type resourceChange struct {
	resource *acctest.Resource
	config   values
}

// changeChoice has changes that exclude each other, because they concern the same resources.
type changeChoice [][]resourceChange

// everyChange prepares topics in use with their ACLs and configs at all levels, and returns their possible changes.
func everyChange(t *testing.T, h *acctest.Harness) []changeChoice {
	t.Helper()
	const day, month, high, low = "86400000", "2592000000", "1000000", "102400"
	h.ResetBrokerConfigs()

	ofDefault := h.Create(brokerConfig, values{"cluster_default": true, "config": configs{"log.retention.ms": month}})
	own := configs{"log.retention.ms": month, "message.max.bytes": high, "log.index.size.max.bytes": high}
	ofBroker := h.Create(brokerConfig, values{"broker_id": 1, "config": own})
	setDefault := func(c configs) []resourceChange {
		return []resourceChange{{ofDefault, values{"cluster_default": true, "config": c}}}
	}

	choices := []changeChoice{{
		setDefault(configs{"log.retention.ms": day}),
		setDefault(configs{"log.retention.ms": month, "message.max.bytes": low}),
		setDefault(configs{"log.retention.ms": month, "log.index.size.max.bytes": "1"}),
		setDefault(configs{"log.retention.ms": month, "min.insync.replicas": "2"}),
	}, {
		{{ofBroker, nil}},
		{{ofBroker, values{"broker_id": 1, "config": configs{"log.retention.ms": month}}}},
		{{ofBroker, values{"broker_id": 1, "config": configs{"log.retention.ms": month, "log.cleanup.policy": "compact"}}}},
	}}

	for broker := range int32(2) {
		topic := h.Cluster.AssignedTopic(t, []int32{broker + 1})
		choices = append(choices, choicesOfTopic(t, h, topic, configs{
			"retention.ms": month, "max.message.bytes": high, "segment.index.bytes": high,
		})...)
		choices = append(choices, choiceOfACLs(t, h, topic))
	}
	return append(choices, choiceOfState(t, h), choiceOfReader(t, h), choiceOfReplacement(t, h))
}

// choiceOfState gives a schema registry its topic on broker 1.
func choiceOfState(t *testing.T, h *acctest.Harness) changeChoice {
	t.Helper()
	const topic = "_schemas"
	h.Cluster.CreateTopicOn(t, topic, []int32{1})
	of := func(c configs) values { return values{"topic": topic, "config": c} }
	declared := h.Create(topicConfig, of(configs{"cleanup.policy": "compact"}))
	if err := h.Client.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Key: []byte("key")}).FirstErr(); err != nil {
		t.Fatal(err)
	}

	return changeChoice{
		{{declared, nil}},
		{{declared, of(configs{"cleanup.policy": "compact,delete"})}},
		{{declared, of(configs{"cleanup.policy": "delete", "retention.ms": "-1"})}},
	}
}

// choiceOfReader gives a topic a user whose group has no members.
func choiceOfReader(t *testing.T, h *acctest.Harness) changeChoice {
	t.Helper()
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.Cluster.ProduceAged(t, topic, 0, 1, 0)
	h.Cluster.Commit(t, topic, topic, 1)

	onTopic, onGroup := h.Create("kafka_acl", allowing(topic, "Read", "Topic", topic)), h.Create("kafka_acl", allowing(topic, "Read", "Group", topic))
	credential := h.Create("kafka_user_scram_credential", credentialOf(topic))
	t.Cleanup(func() {
		h.Context = context.Background()
		h.Accepting("*:*").Destroy(onTopic)
		h.Accepting("*:*").Destroy(onGroup)
	})
	return changeChoice{
		{{onTopic, nil}, {onGroup, nil}, {credential, nil}},
		{{onGroup, nil}, {credential, credentialOf(topic).With("scram_iterations", 8192)}},
	}
}

// choiceOfReplacement gives a topic with a record a resource for its configs.
func choiceOfReplacement(t *testing.T, h *acctest.Harness) changeChoice {
	t.Helper()
	name := testbed.UniqueName(t)
	config := values{"name": name, "partitions": 2, "replication_factor": 1, "deletion_protection": false}
	ofConfigs := values{"topic": name, "config": configs{"retention.ms": "-1"}}
	topic, declared := h.Create("kafka_topic", config), h.Create(topicConfig, ofConfigs)
	t.Cleanup(func() { h.Cluster.DeleteTopic(t, name) })
	h.Cluster.ProduceAged(t, name, 0, 1, 0)

	return changeChoice{{{topic, config.With("partitions", 1)}, {declared, ofConfigs}}}
}

// choicesOfTopic gives a topic its configs and a large old and a large new record.
func choicesOfTopic(t *testing.T, h *acctest.Harness, topic string, own configs) []changeChoice {
	t.Helper()
	of := func(c configs) values { return values{"topic": topic, "config": c} }
	declared := h.Create(topicConfig, of(own))

	for _, age := range []time.Duration{240 * time.Hour, 0} {
		record := &kgo.Record{Topic: topic, Value: make([]byte, 200_000), Timestamp: time.Now().Add(-age)}
		_, _ = rand.NewChaCha8([32]byte{}).Read(record.Value) // so that it does not compress
		if err := h.Client.ProduceSync(t.Context(), record).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}

	replicas := func(key string, count int) []resourceChange {
		return []resourceChange{{h.Resource("kafka_topic_assignment"), values{"topic": topic, key: count}}}
	}
	return []changeChoice{{
		{{declared, nil}},
		{{declared, of(configs{"retention.ms": own["retention.ms"]})}},
		{{declared, of(configs{"retention.ms": own["retention.ms"], "min.insync.replicas": "2"})}},
		{{declared, nil}, {h.Resource(topicConfig), of(own)}}, // a rename
	}, {
		replicas("replication_factor", 2),
		replicas("partitions", 2),
	}}
}

// choiceOfACLs gives a topic a list of two writers.
func choiceOfACLs(t *testing.T, h *acctest.Harness, topic string) changeChoice {
	t.Helper()
	writer := func(name string) values { return allowing(topic+name, "Write", "Topic", topic) }
	first, second := h.Create("kafka_acl", writer("-a")), h.Create("kafka_acl", writer("-b"))
	t.Cleanup(func() {
		h.Context = context.Background()
		h.Accepting("*:*").Destroy(first)
		h.Accepting("*:*").Destroy(second)
	})

	added := func(config values) resourceChange { return resourceChange{h.Resource("kafka_acl"), config} }
	return changeChoice{
		{{first, nil}},
		{{first, nil}, {second, nil}},
		{{first, nil}, added(writer("-a"))}, // a rename
		{{first, nil}, {second, nil}, added(writer("-a")), added(writer("-b"))},
		{{first, writer("-b")}, {second, nil}},                               // the list loses its first element
		{{first, writer("-c")}, {second, writer("-a")}, added(writer("-b"))}, // it gets a new first one
		{{first, nil}, added(writer("-b").With("acl_permission_type", "Deny"))},
	}
}

// verdictOf plans the changes in one walk, and returns the IDs of the risks that fail it, and the titles of the notes
// that depend on several resources.
func verdictOf(t *testing.T, tf *acctest.Terraform, changes []resourceChange, inParallel bool) string {
	t.Helper()
	walk, said := tf.Walk(), make([]acctest.Diagnostics, len(changes))

	var planning sync.WaitGroup
	for i, change := range changes {
		planning.Go(func() {
			if change.resource.State() != nil {
				said[i] = walk.Refresh(change.resource)
			}
			said[i] = append(said[i], walk.Plan(change.resource, change.config).Diagnostics...)
		})
		if !inParallel {
			planning.Wait()
		}
	}
	planning.Wait()

	var ids []string
	for _, failure := range slices.Concat(said...).Errors() {
		_, id, isRisk := strings.Cut(failure.Detail, "\nRisk: ")
		if !isRisk || failure.Contains("was not checked") {
			t.Errorf("Not a harm: %s", failure)
		}
		ids = append(ids, id)
	}
	for _, note := range slices.Concat(said...).Warnings() {
		if strings.Contains(note.Summary, "without members") || strings.Contains(note.Summary, "Replaced topic") {
			ids = append(ids, note.Summary)
		}
	}
	slices.Sort(ids)
	return strings.Join(slices.Compact(ids), " ")
}

func TestEachSetOfChangesHasOneVerdict(t *testing.T) {
	testbed.Slow(t, "it makes 600 plans")
	h := acctest.NewHarness(t, own.Cluster(t))
	defer h.ResetBrokerConfigs()
	choices := everyChange(t, h)
	tf := acctest.New(t, values{
		"bootstrap_servers": h.Cluster.BootstrapServers(),
		"plan_validation":   "off",
		"fail_on_risks":     []string{"outage", "lockout"},
	})

	verdicts := map[string]int{}
	for seed := range uint64(200) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))

			var changes []resourceChange
			for _, i := range random.Perm(len(choices))[:2+random.IntN(3)] {
				changes = append(changes, choices[i][random.IntN(len(choices[i]))]...)
			}
			shuffle := func() {
				random.Shuffle(len(changes), func(i, j int) { changes[i], changes[j] = changes[j], changes[i] })
			}

			shuffle()
			first := verdictOf(t, tf.For(t), changes, false)
			slices.Reverse(changes)
			reversed := verdictOf(t, tf.For(t), changes, false)
			shuffle()
			parallel := verdictOf(t, tf.For(t), changes, true)

			if verdicts[first]++; reversed != first || parallel != first {
				t.Errorf("One at a time: %q\nreversed: %q\nin parallel: %q", first, reversed, parallel)
			}
		})
	}

	t.Logf("%d different verdicts, and %d sets pass", len(verdicts), verdicts[""])
	if len(verdicts) < 10 || verdicts[""] == 0 {
		t.Errorf("The sets have too few different verdicts: %v", verdicts)
	}
}
