// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Thirty topics are reassigned in one apply, ten at a time. No broker has more copies than
// max_moves_per_broker, each broker's rate is written once, all topics share the reads, and no
// throttle remains.
func TestManyTopicsKeepTheLimitAndShareRequests(t *testing.T) {
	testbed.Slow(t, "it moves the replicas of 30 topics")
	b := newBench(t)
	b.unlimited()
	const limit, topics = 4, 30
	b.reassignment(values{"max_moves_per_broker": limit, "throttle_bytes_per_second": 20_000_000})
	leaders := map[string][]int32{}
	var names []string
	var plans []*acctest.Plan
	for i := range topics {
		first := int32(1 + i%5)
		next := func(n int32) int32 { return (first+n-1)%5 + 1 }
		// Every third topic reaches the limit alone, because on a busy machine the topics start one by one.
		pairs := 1
		if i%3 == 0 {
			pairs = limit / 2
		}
		topic := b.topic(slices.Repeat(lists{{first, next(1)}, {next(1), next(2)}}, pairs))
		target := slices.Repeat(lists{{first, next(2)}, {next(1), next(3)}}, pairs)
		b.cluster.Produce(t, topic, int32(2*pairs), 3<<20)
		leaders[topic], names = slices.Repeat([]int32{first, next(1)}, pairs), append(names, topic)
		config := explicit(topic, target).With("skip_checks", []string{"rack_spread"})
		p := b.tf.Plan(b.imported(topic), config)
		planned(t, p, acctest.Update, target)
		plans = append(plans, p)
	}
	mentions(t, warned(t, plans[0].Diagnostics, "New replica assignment"), "With the throttle of 19 MiB per second (20 MB/s) for each broker, this takes at least")
	b.rec.Reset()
	stop := b.watchMoves(leaders)
	start := time.Now()
	for i, diags := range b.together(plans, 10) {
		diags.NoErrors(t)
		if len(diags.Warnings()) > 1 { // that of the cost
			t.Errorf("Topic %d: %s", i, diags)
		}
	}
	took := time.Since(start)
	most, samples := stop()
	busiest := 0
	for id, n := range most {
		busiest = max(busiest, n)
		if n > limit {
			t.Errorf("Broker %d had %d copies at a time", id, n)
		}
	}
	if samples < 10 || busiest < limit {
		t.Errorf("%d samples, and at most %d copies at a broker: so the limit was not tested", samples, busiest)
	}
	rates := map[string]int{}
	for _, q := range b.rec.Writes() {
		alter, ok := q.Body.(*kmsg.IncrementalAlterConfigsRequest)
		for i := range alterResources(alter, ok) {
			if r := alter.Resources[i]; r.ResourceType == kmsg.ConfigResourceTypeBroker && r.Configs[0].Op == kmsg.IncrementalAlterConfigOpSet {
				rates[r.ResourceName]++
			}
		}
	}
	if len(rates) != 5 {
		t.Errorf("The rates of %d brokers were written", len(rates))
	}
	polls, most1 := b.rec.Count(keyList), 0
	byName := map[string]int{}
	for _, q := range b.rec.Requests() {
		byName[kmsg.NameForKey(q.Key)]++
		if metadata, ok := q.Body.(*kmsg.MetadataRequest); ok {
			most1 = max(most1, len(metadata.Topics))
		}
	}
	t.Logf("Requests: %v", byName)
	t.Logf("%s, %d lists of up to %d topics, %d copies at most, %d samples, %d requests", took, polls, most1, busiest, samples, len(b.rec.Requests()))
	if limit := int(took.Seconds()*20) + 3*topics; polls > limit || most1 < 5 {
		t.Errorf("%d lists of up to %d topics in %s, want %d at most", polls, most1, took, limit)
	}
	for _, topic := range names {
		first := leaders[topic][0]
		next := func(n int32) int32 { return (first+n-1)%5 + 1 }
		b.has(topic, slices.Repeat(lists{{first, next(2)}, {next(1), next(3)}}, len(leaders[topic])/2))
	}
	b.untouched()
}

func alterResources(alter *kmsg.IncrementalAlterConfigsRequest, ok bool) []kmsg.IncrementalAlterConfigsRequestResource {
	if !ok {
		return nil
	}
	return alter.Resources
}

// The reassignment of an empty topic takes at most two seconds longer than Kafka needs.
func TestSmallReassignmentHasLittleOverhead(t *testing.T) {
	b := newBench(t)
	var kafka, provider []time.Duration
	for range 3 {
		topic := b.topic(lists{{1, 2}})
		start := time.Now()
		b.reassign(topic, map[int32][]int32{0: {1, 3}})
		b.has(topic, lists{{1, 3}})
		kafka = append(kafka, time.Since(start))

		other := b.topic(lists{{1, 2}})
		p := b.tf.Plan(b.imported(other), explicit(other, lists{{1, 3}}))
		start = time.Now()
		b.tf.ApplyPlan(p).NoErrors(t)
		provider = append(provider, time.Since(start))
	}
	t.Logf("By hand %s, with the provider %s", kafka, provider)
	if slices.Min(provider) > slices.Max(kafka)+2*time.Second {
		t.Errorf("By hand it takes %s, with the provider %s", kafka, provider)
	}
}

// New partitions and reassignments that copy no data do not wait for those of another topic.
// Without waiting, all are submitted at once.
func TestChangesWithoutCopiesDoNotWait(t *testing.T) {
	b := newBench(t)
	b.reassignment(values{"max_moves_per_broker": 1})
	held := b.held(lists{{1, 2}, {1, 2}, {1, 2}})
	grown, ordered, unwatched := b.topic(lists{{1, 2}}), b.topic(lists{{1, 2}}), b.held(lists{{1, 2}, {1, 2}})
	moved := lists{{1, 3}, {1, 3}, {1, 3}}
	p := b.tf.Plan(b.imported(held), explicit(held, moved))
	others := []*acctest.Plan{
		b.tf.Plan(b.imported(grown), explicit(grown, lists{{1, 2}, {1, 3}})), b.tf.Plan(b.imported(ordered), explicit(ordered, lists{{2, 1}})),
		b.tf.Plan(b.imported(unwatched), explicit(unwatched, lists{{1, 3}, {1, 3}}).With("wait_for_completion", false)),
	}
	w, done := b.tf.Walk(), make(chan acctest.Diagnostics, 1)
	b.rec.Reset()
	go func() { done <- w.Apply(p, nil) }()
	b.waits()
	for _, other := range others {
		w.Apply(other, nil).NoErrors(t)
	}
	b.has(grown, lists{{1, 2}, {1, 3}})
	b.has(ordered, lists{{2, 1}})
	b.led(ordered)
	if got := b.moving(unwatched); !slices.Equal(got, []int32{0, 1}) {
		t.Errorf("Of the topic that is not waited for, %v are moving", got)
	}
	if got := b.moving(held); len(got) != 1 {
		t.Errorf("%v are moving at a limit of one", got)
	}
	b.release(unwatched)
	b.release(held)
	(<-done).NoErrors(t)
	b.has(held, moved)
}

// Kafka rejects one partition of twenty, and the others are done. The error has the broker's
// message, state has the current replicas, and the next plan shows only the rejected partition.
func TestRejectedPartitionDoesNotStopTheOthers(t *testing.T) {
	b := newBench(t)
	var replicas, want lists
	for range 20 {
		replicas, want = append(replicas, []int32{1, 2}), append(want, []int32{1, 3})
	}
	topic := b.topic(replicas)
	b.fillPartition(topic, 7)
	b.hold(topic)
	r := b.imported(topic)
	p := b.tf.Plan(r, explicit(topic, want))
	stop := b.rec.Intercept(b.rejecting(topic, 7))
	e := b.tf.ApplyPlan(p).One(t)
	stop()
	mentions(t, e, topic, "Cannot start the reassignment of partitions [7]", "INVALID_REPLICA_ASSIGNMENT", "no room at the inn")
	reached := slices.Clone(want)
	reached[7] = []int32{1, 2}
	b.has(topic, reached)
	inState(t, r, reached, false)
	again := b.tf.Plan(r, explicit(topic, want))
	planned(t, again, acctest.Update, want)
	mentions(t, warned(t, again.Diagnostics, "New replica assignment"), "copies 1 replica,", "7: [1, 2] -> [1, 3]")
	b.rec.Reset()
	b.release(topic)
	b.tf.ApplyPlan(again).NoErrors(t)
	b.sends(map[int32][]int32{7: {1, 3}})
	b.has(topic, want)
}

// rejecting plays a controller that rejects one partition: it cancels the reassignment before the
// response says so.
func (b bench) rejecting(topic string, partition int32) func(testbed.Request) testbed.Verdict {
	return func(q testbed.Request) testbed.Verdict {
		if q.Key != keyReassign {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) {
			for _, t := range response.(*kmsg.AlterPartitionAssignmentsResponse).Topics {
				for i := range t.Partitions {
					if t.Topic == topic && t.Partitions[i].Partition == partition {
						b.reassign(topic, map[int32][]int32{partition: nil})
						message := "no room at the inn"
						t.Partitions[i].ErrorCode, t.Partitions[i].ErrorMessage = kerr.InvalidReplicaAssignment.Code, &message
					}
				}
			}
		})
	}
}
