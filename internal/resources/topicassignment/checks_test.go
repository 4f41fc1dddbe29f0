// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// rejectedUnlessSkipped plans a configuration. Without skip_checks the plan fails, and the error
// names the check at the given path. With skip_checks it succeeds.
func (b bench) rejectedUnlessSkipped(r *acctest.Resource, config values, check, at string, says ...string) *acctest.Plan {
	b.t.Helper()
	e := b.tf.Plan(r, config).Diagnostics.One(b.t)
	if e.Path != at {
		b.t.Errorf("The error is at %q, want %q", e.Path, at)
	}
	mentions(b.t, e, append(says, check, "skip_checks", config["topic"].(string))...)
	p := b.tf.Plan(r, config.With("skip_checks", []string{check}))
	p.Diagnostics.NoErrors(b.t)
	return p
}

// The check uneven_replication_factor.
func TestCheckUnevenReplicationFactor(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2}, {2, 3}, {3, 1}})
	r := b.imported(topic)
	want := lists{{1, 2}, {2, 3, 4}, {3, 1}}
	p := b.rejectedUnlessSkipped(r, explicit(topic, want), "uneven_replication_factor", "assignment", "2 replicas: partitions [0, 2]; 3 replicas: partitions [1]")
	b.tf.ApplyPlan(p).NoErrors(t)
	b.has(topic, want)
	// One more partition like the others adds no difference.
	b.tf.Plan(r, explicit(topic, append(want, []int32{1, 5}))).Diagnostics.NoErrors(t)
}

// The check min_insync_replicas.
func TestCheckMinInsyncReplicas(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := testbed.UniqueName(t)
	b.cluster.CreateTopic(t, topic, 1, 3, map[string]string{"min.insync.replicas": "2"})
	r := b.imported(topic)
	b.rejectedUnlessSkipped(r, values{"topic": topic, "replication_factor": 1}, "min_insync_replicas", "", "min.insync.replicas is 2", "gets 1 replica,", "acks=all",
		"Lower min.insync.replicas first", "apply the removal first")
	b.tf.Plan(r, values{"topic": topic, "replication_factor": 2}).Diagnostics.NoErrors(t)
}

// A partition with fewer replicas than min.insync.replicas accepts records, but not while another replica is copied.
// The check min_insync_replicas reports that risk, and its remedy works.
func TestCopyThatStopsProducersIsARisk(t *testing.T) {
	b := newBench(t)
	topic := testbed.UniqueName(t)
	b.cluster.CreateTopic(t, topic, 1, 1, map[string]string{"min.insync.replicas": "2"})
	b.fill(topic, 1)
	b.hold(topic)
	r := b.imported(topic)
	more := values{"topic": topic, "replication_factor": 2}
	const summary = "Producers to topic"
	for _, config := range []values{more, explicit(topic, lists{{b.describe(topic).Partitions[0].Leader%5 + 1}})} {
		stop := b.tf.Plan(r, config).Diagnostics.Stop(t, "outage:"+topic)
		stop.Expect(t, summary, topic, "partition 0 has 1 replica", "min.insync.replicas is 2", "min.insync.replicas = 1")
		if said := b.tf.Plan(r, config.With("skip_checks", []string{"min_insync_replicas"})).Diagnostics; strings.Contains(said.String(), summary) {
			t.Errorf("It is skipped:\n%s", said)
		}
	}
	b.tf.Accepting("outage:"+topic).Apply(r, more.With("wait_for_completion", false))
	b.waitFor("the leader to reject producers during the copy", func() error {
		if err := b.produceOnce(topic); !errors.Is(err, kerr.NotEnoughReplicas) {
			return errors.Join(errors.New("it does not lack replicas"), err)
		}
		return nil
	})
	one := "1"
	if _, err := b.admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "min.insync.replicas", Value: &one}}, topic); err != nil {
		t.Fatal(err)
	}
	b.waitFor("producers to succeed", func() error { return b.produceOnce(topic) })
	b.release(topic)
}

// produceOnce writes a record with acks=all to partition 0 and does not try again.
func (b bench) produceOnce(topic string) error {
	b.t.Helper()
	client, err := b.cluster.NewClient(kgo.DisableIdempotentWrite(), kgo.RecordRetries(0))
	if err != nil {
		b.t.Fatal(err)
	}
	defer client.Close()
	return client.ProduceSync(b.t.Context(), &kgo.Record{Topic: topic, Value: []byte("x")}).FirstErr()
}

// The check rack_spread. Fewer replicas alone do not trigger it.
func TestCheckRackSpread(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}})
	r := b.imported(topic)
	skipped := explicit(topic, lists{{1, 4, 2}, {2, 3, 1}, {3, 1, 2}})
	b.rejectedUnlessSkipped(r, skipped, "rack_spread", "assignment[0]", "on 3 racks now and would be on 2", "3 replicas can be on 3")
	b.tf.Plan(r, explicit(topic, lists{{1}, {2}, {3}})).Diagnostics.NoErrors(t)
}

// Three replicas of 3 MiB go to a broker with three imitated log directories, each of which has 4 MiB left.
func TestReplicasFitOnSeveralVolumes(t *testing.T) {
	b := newBench(t)
	topic := b.topic(lists{{1}, {1}, {1}})
	b.fill(topic, 3)
	r := b.imported(topic)

	// plan has the total bytes of each directory's volume, and the number of partitions in the first one.
	plan := func(totals []int64, inFirst int) acctest.Diagnostics {
		dirs := make([]kmsg.DescribeLogDirsResponseDir, len(totals))
		for i, total := range totals {
			dirs[i] = kmsg.DescribeLogDirsResponseDir{Dir: fmt.Sprint("/disk", i), TotalBytes: total, UsableBytes: 4 << 20}
		}
		other := kmsg.DescribeLogDirsResponseDirTopic{Topic: "other"}
		for p := range int32(inFirst) {
			other.Partitions = append(other.Partitions, kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: p})
		}
		dirs[0].Topics = append(dirs[0].Topics, other)

		defer b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
			if q.Key != keyDescribeLogDirs || q.Broker != 3 {
				return testbed.Forward()
			}
			return testbed.EditAnswer(func(answer kmsg.Response) { answer.(*kmsg.DescribeLogDirsResponse).Dirs = dirs })
		})()
		return b.tf.Plan(r, explicit(topic, lists{{3}, {3}, {3}})).Diagnostics
	}

	separate, same := []int64{1 << 30, 2 << 30, 3 << 30}, []int64{1 << 30, 1 << 30, 1 << 30}
	plan(separate, 0).NoErrors(t)
	mentions(t, plan(separate, 5).One(t), "4.0 MiB of disk space left in /disk1", "fewest partitions")

	guessed := plan(same, 0)
	guessed.NoErrors(t)
	mentions(t, warned(t, guessed, "Copies may not fit on broker 3"), "/disk0 and /disk1 and /disk2", "may be one disk")
}

// The check internal_topic, for new partitions and for reassignments. Kafka creates the topic when
// a group commits.
func TestCheckInternalTopic(t *testing.T) {
	b := newBench(t)
	const topic = "__consumer_offsets"
	offsets := kadm.Offsets{}
	offsets.AddOffset(b.topic(lists{{1}}), 0, 1, -1)
	b.waitFor("a group to commit", func() error {
		answers, err := b.admin.CommitOffsets(t.Context(), testbed.UniqueName(t), offsets)
		if err != nil {
			return err
		}
		return answers.Error()
	})
	r := b.imported(topic)
	before := listsOf(t, r.State()["assignment"])
	b.tf.Empty(r, explicit(topic, before))
	b.adoptedAsItIs(topic, before)
	b.tf.Provider["accept_risks"] = []string{"key_order:" + topic, "outage:" + topic}
	b.rejectedUnlessSkipped(r, values{"topic": topic, "partitions": len(before) + 1}, "internal_topic", "", "internal Kafka topic")

	b.tf.Provider["accept_risks"] = []string{"key_order:" + topic}
	b.growthIsAnOutage(r, topic, before)

	turned := slices.Clone(before)
	turned[0] = slices.Concat(before[0][1:], before[0][:1])
	p := b.rejectedUnlessSkipped(r, explicit(topic, turned), "internal_topic", "assignment", "internal Kafka topic")
	b.tf.ApplyPlan(p).NoErrors(t)
	b.has(topic, turned)
}

// growthIsAnOutage adds a partition to an internal topic in each way. The skip does not let that pass.
func (b bench) growthIsAnOutage(r *acctest.Resource, topic string, has lists) {
	b.t.Helper()
	skip := []string{"internal_topic"}
	counted := values{"topic": topic, "partitions": len(has) + 1, "skip_checks": skip}
	listed := explicit(topic, append(slices.Clone(has), has[0])).With("skip_checks", skip)
	for _, config := range []values{counted, listed, counted.With("placement", acctest.Unknown)} {
		mentions(b.t, b.tf.Plan(r, config).Diagnostics.Errors().One(b.t), "committed offsets", "Risk: outage:"+topic)
	}

	p := b.tf.Plan(b.tf.Resource("kafka_topic_assignment"), counted.With("partitions", acctest.Unknown))
	p.Diagnostics.NoErrors(b.t)
	mentions(b.t, b.tf.ApplyWalk().Apply(p, counted).Errors().One(b.t), "Risk: outage:"+topic)
	b.has(topic, has)
}

// adoptedAsItIs creates resources that declare the present replicas. No check rejects that, and
// nothing is written.
func (b bench) adoptedAsItIs(topic string, has lists) {
	b.t.Helper()
	b.led(topic)
	b.rec.Reset()
	for _, config := range []values{explicit(topic, has), {"topic": topic, "partitions": len(has)}} {
		r := b.tf.Resource(typeName)
		b.tf.Apply(r, config)
		inState(b.t, r, has, false)
		b.tf.Empty(r, config)
	}
	b.quiet()
}

// The check offline_broker. A broker that is down and gets no replicas does not block the plan, and
// computed replicas avoid it.
func TestCheckOfflineBroker(t *testing.T) {
	testbed.Slow(t, "it stops a broker")
	b := newBench(t)
	topic := b.topic(lists{{1, 5}, {3, 2}})
	r := b.imported(topic)
	b.stopped(5)
	p := b.rejectedUnlessSkipped(r, explicit(topic, lists{{1, 5}, {3, 5}}), "offline_broker", "assignment[1]", "Broker 5 is down", "Partition 1")
	planned(t, p, acctest.Update, lists{{1, 5}, {3, 5}})
	b.tf.Plan(r, explicit(topic, lists{{1, 5}, {3, 1}})).Diagnostics.NoErrors(t)
	grown := b.tf.Plan(r, computed(topic, 2, 3))
	grown.Diagnostics.NoErrors(t)
	for p, list := range listsOf(t, grown.After["assignment"]) {
		if p == 1 && containsID(list, 5) {
			t.Errorf("Partition 1 would get a replica on a broker that is down: %v", list)
		}
	}
	// The error says that one broker is down, because otherwise the declared replicas would be
	// possible.
	mentions(t, b.tf.Plan(r, computed(topic, 2, 5)).Diagnostics.One(t), "5 replicas", "only 4 brokers", "Brokers [5] are down")
	// Moving a replica away from a dead broker repairs the topic.
	b.tf.Apply(r, computed(topic, 2, 2).With("placement", among(1, 2, 3, 4)))
	b.spread(listsOf(t, r.State()["assignment"]), 2, 2)
}
