// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	leaderList, followerList = "leader.replication.throttled.replicas", "follower.replication.throttled.replicas"
	leaderRate, followerRate = "leader.replication.throttled.rate", "follower.replication.throttled.rate"
)

// throttledTo configures a throttle in bytes per second.
func (b bench) throttledTo(bytesPerSecond int) {
	b.reassignment(values{"throttle_bytes_per_second": bytesPerSecond})
}

// setLists sets a topic's lists of throttled replicas, or removes those that are empty.
func (b bench) setLists(topic, leaders, followers string) {
	b.t.Helper()
	var changes []kadm.AlterConfig
	for key, text := range map[string]string{leaderList: leaders, followerList: followers} {
		change := kadm.AlterConfig{Op: kadm.SetConfig, Name: key, Value: &text}
		if text == "" {
			change = kadm.AlterConfig{Op: kadm.DeleteConfig, Name: key}
		}
		changes = append(changes, change)
	}
	answers, err := b.admin.AlterTopicConfigs(b.t.Context(), changes, topic)
	if err = errors.Join(err, answers[0].Err); err != nil {
		b.t.Fatal(err)
	}
	b.showsLists(topic, leaders, followers)
}

// showsLists returns when every broker shows these lists as the topic's own.
func (b bench) showsLists(topic, leaders, followers string) {
	b.t.Helper()
	want := map[string]string{leaderList: leaders, followerList: followers}
	maps.DeleteFunc(want, func(_, text string) bool { return text == "" })
	for _, broker := range b.cluster.RunningBrokers() {
		b.waitFor(fmt.Sprintf("broker %d to show %v", broker.ID, want), func() error {
			request := kmsg.NewPtrDescribeConfigsRequest()
			resource := kmsg.NewDescribeConfigsRequestResource()
			resource.ResourceType, resource.ResourceName, resource.ConfigNames = kmsg.ConfigResourceTypeTopic, topic, []string{leaderList, followerList}
			request.Resources = append(request.Resources, resource)
			answer, err := b.client.Broker(broker.ID).RetriableRequest(b.t.Context(), request)
			if err != nil {
				return err
			}
			got := map[string]string{}
			for _, c := range answer.(*kmsg.DescribeConfigsResponse).Resources[0].Configs {
				if c.Source == kmsg.ConfigSourceDynamicTopicConfig {
					got[c.Name] = *c.Value
				}
			}
			if !maps.Equal(got, want) {
				return fmt.Errorf("it shows %v", got)
			}
			return nil
		})
	}
}

// ratesOf returns the rates that are set on a broker.
func (b bench) ratesOf(id int32) map[string]string {
	b.t.Helper()
	found, err := b.admin.DescribeBrokerConfigs(b.t.Context(), id)
	if err != nil {
		b.t.Fatal(err)
	}
	own := map[string]string{}
	for _, c := range found[0].Configs {
		if c.Source == kmsg.ConfigSourceDynamicBrokerConfig && strings.HasSuffix(c.Key, "throttled.rate") {
			own[c.Key] = *c.Value
		}
	}
	return own
}

// setRates sets both rates of a broker.
func (b bench) setRates(id int32, bytesPerSecond string) {
	b.t.Helper()
	changes := []kadm.AlterConfig{{Op: kadm.SetConfig, Name: leaderRate, Value: &bytesPerSecond}, {Op: kadm.SetConfig, Name: followerRate, Value: &bytesPerSecond}}
	answers, err := b.admin.AlterBrokerConfigs(b.t.Context(), changes, id)
	if err = errors.Join(err, answers[0].Err); err != nil {
		b.t.Fatal(err)
	}
	b.waitFor("the rates to show", func() error {
		if got := b.ratesOf(id); got[leaderRate] != bytesPerSecond || got[followerRate] != bytesPerSecond {
			return fmt.Errorf("they are %v", got)
		}
		return nil
	})
}

// untouched fails the test if a broker or a topic has a throttle.
func (b bench) untouched() {
	b.t.Helper()
	if b.throttleKeys() == "" {
		return
	}

	b.cluster.WaitThrottlesApplied(b.t)
	if left := b.throttleKeys(); left != "" {
		b.t.Errorf("These throttles are left:\n%s", left)
	}
}

// An update is interrupted during a reassignment. The throttle stays, and state has the step as
// pending. The next apply has another throttle, which takes effect on the running reassignment.
// Then no throttle remains.
func TestThrottleStaysAfterAnInterrupt(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	topic := b.topic(lists{{1, 2}})
	b.cluster.Produce(t, topic, 1, 20_000_000)
	b.throttledTo(100_000)
	r := b.imported(topic)
	want := lists{{1, 3}}
	e := b.interrupted(b.tf.Plan(r, explicit(topic, want)), topic, 0)
	mentions(t, e, "Partitions [0] are still being moved and continue in Kafka, throttled")
	b.showsLists(topic, "0:1,0:2", "0:3")
	for _, id := range []int32{1, 2, 3} {
		if got := b.ratesOf(id); got[leaderRate] != "100000" || got[followerRate] != "100000" {
			t.Errorf("Broker %d has %v", id, got)
		}
	}
	inState(t, r, want, true)
	b.throttledTo(50_000_000)
	p := b.tf.Plan(r, explicit(topic, want))
	planned(t, p, acctest.Update, want)
	diags := b.tf.ApplyPlan(p)
	diags.None(t) // the rates are known from the notes
	inState(t, r, want, false)
	b.has(topic, want)
	b.untouched()
	b.tf.Empty(r, explicit(topic, want))
}

// An apply that fails before it moves anything keeps the notes of the one before it. Without them,
// the next apply would take an operator's rate for one of a killed apply, overwrite it and delete
// it.
func TestFailedApplyKeepsThrottleNotes(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	topic := b.topic(lists{{2, 1}})
	b.cluster.Produce(t, topic, 1, 20_000_000)
	b.setRates(1, "90000") // the operator's
	b.throttledTo(100_000)
	r := b.imported(topic)
	want := lists{{2, 3}}
	b.interrupted(b.tf.Plan(r, explicit(topic, want)), topic, 0)
	grows := explicit(topic, append(want, []int32{2, 1})).With("timeouts", values{"update": "2s"})
	accepting := b.tf.Accepting("key_order:" + topic)
	e := accepting.ApplyPlan(accepting.Plan(r, grows)).One(t)
	mentions(t, e, "Partitions [0] are still being moved")
	b.throttledTo(50_000_000)
	b.tf.ApplyPlan(b.tf.Plan(r, explicit(topic, want))).NoErrors(t)
	b.has(topic, want)
	if got := b.ratesOf(1); got[leaderRate] != "90000" || got[followerRate] != "90000" {
		t.Errorf("The operator's rates are %v", got)
	}
	for _, id := range []int32{2, 3} {
		if got := b.ratesOf(id); len(got) > 0 {
			t.Errorf("Broker %d has %v", id, got)
		}
	}
}

// A cancellation removes the throttle.
func TestCancellationRemovesTheThrottle(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	replicas := lists{{2, 1}}
	topic := b.topic(replicas)
	b.cluster.Produce(t, topic, 1, 20_000_000)
	b.throttledTo(100_000)
	r := b.imported(topic)
	e := b.interrupted(b.tf.Plan(r, explicit(topic, lists{{2, 1, 3}}).With("on_interruption", "cancel")), topic, 0)
	mentions(t, e, "partitions [0] were cancelled")
	b.has(topic, replicas)
	b.untouched()
	inState(t, r, replicas, false)
}

// Two applies in two processes reassign different topics on the same brokers with the same
// throttle. When the first one ends, the other's reassignments are still throttled. When both have
// ended, no throttle remains.
func TestThrottleStaysUntilTheLastApplyEnds(t *testing.T) {
	testbed.Slow(t, "it copies 48 MB under a throttle")
	b := newBench(t)
	b.unlimited()
	short, long := b.topic(lists{{1, 2}}), b.topic(lists{{1, 2}})
	b.cluster.Produce(t, short, 1, 1_000_000)
	b.cluster.Produce(t, long, 1, 48_000_000) // 24 s: the short one may take a while on a busy machine
	b.throttledTo(2_000_000)
	other := b
	other.tf = acctest.New(t, values{"bootstrap_servers": b.rec.BootstrapServers(), "reassignment": values{"throttle_bytes_per_second": 2_000_000}})
	r, s := b.imported(short), other.imported(long)
	p, q := b.tf.Plan(r, explicit(short, lists{{1, 3}})), other.tf.Plan(s, explicit(long, lists{{1, 3}}))
	slow := other.background(q)
	b.waitFor("the longer move to begin", func() error {
		if len(b.moving(long)) == 0 {
			return errors.New("it does not move")
		}
		return nil
	})
	diags := b.tf.ApplyPlan(p)
	diags.NoErrors(t)
	b.has(short, lists{{1, 3}})
	b.showsLists(short, "", "")
	if len(b.moving(long)) == 0 {
		t.Fatal("The longer reassignment has ended already")
	}
	for _, id := range []int32{1, 2, 3} {
		if got := b.ratesOf(id); got[leaderRate] != "2000000" || got[followerRate] != "2000000" {
			t.Errorf("During the longer reassignment, broker %d has %v", id, got)
		}
	}
	mentions(t, warned(t, diags, "Replication throttle of topic"), "stay", long, "same throttle_bytes_per_second")
	(<-slow).NoErrors(t)
	b.has(long, lists{{1, 3}})
	b.untouched()
}

// Without waiting, the throttle stays during the reassignment. When it has ended, the throttle
// shows as pending, and the next apply removes it.
func TestThrottleIsPendingWithoutWaiting(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	topic := b.topic(lists{{1, 2}})
	b.cluster.Produce(t, topic, 1, 2_000_000)
	b.throttledTo(1_000_000)
	r := b.imported(topic)
	config := explicit(topic, lists{{1, 3}}).With("wait_for_completion", false)
	b.tf.Apply(r, config)
	inState(t, r, lists{{1, 3}}, true)
	b.showsLists(topic, "0:1,0:2", "0:3")
	b.has(topic, lists{{1, 3}})
	p := b.tf.Plan(r, config)
	planned(t, p, acctest.Update, lists{{1, 3}})
	if p.After["reassignment_pending"] != false {
		t.Errorf("Pending is planned as %v", p.After["reassignment_pending"])
	}
	b.tf.ApplyPlan(p).None(t)
	inState(t, r, lists{{1, 3}}, false)
	b.untouched()
	b.tf.Empty(r, config)
}

// A one-time reassignment: the resource is removed when its replicas have moved, or before.
func TestThrottleIsRemovedWithItsResource(t *testing.T) {
	for name, bytes := range map[string]int64{"after the reassignment": 2_000_000, "during the reassignment": 20_000_000} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			b.unlimited()
			topic := b.topic(lists{{1, 2}})
			b.cluster.Produce(t, topic, 1, bytes)
			b.throttledTo(1_000_000)
			r := b.imported(topic)
			b.tf.Apply(r, explicit(topic, lists{{1, 3}}).With("wait_for_completion", false))
			b.showsLists(topic, "0:1,0:2", "0:3")
			if bytes > 2_000_000 {
				mentions(t, b.tf.Destroy(r).OneWarning(t), "Replication throttle of topic", "rates of brokers [1, 2, 3] stay", "kafka-configs.sh")
				return
			}
			b.has(topic, lists{{1, 3}})
			b.tf.Destroy(r).None(t)
			b.untouched()
		})
	}
}

// The lists of throttled replicas go with a deleted topic, the rates of the brokers do not.
func TestThrottleIsRemovedWithItsTopic(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	b.throttledTo(1_000_000)
	topic, r := testbed.UniqueName(t), b.tf.Resource("kafka_topic")
	config := values{"name": topic, "assignment": mapOf(lists{{1, 2}}), "wait_for_completion": false, "deletion_protection": false}
	b.tf.Apply(r, config)
	b.cluster.Produce(t, topic, 1, 20_000_000)
	b.tf.Apply(r, config.With("assignment", mapOf(lists{{1, 3}})))
	b.showsLists(topic, "0:1,0:2", "0:3")
	b.tf.Accepting("data_loss:"+topic).Destroy(r).OneWarning(t).Expect(t, "Risk: data_loss:"+topic)
	b.untouched()
}

// An apply was killed during a reassignment and has stored nothing. The next plan shows the change
// and the running reassignment. Apply waits for it with its own throttle and removes both.
func TestThrottleOfAKilledApplyIsRemoved(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	topic := b.topic(lists{{1, 2}})
	b.cluster.Produce(t, topic, 1, 20_000_000)
	r := b.imported(topic)
	b.setLists(topic, "0:1,0:2", "0:3") // as a killed apply had set and submitted them
	for _, id := range []int32{1, 2, 3} {
		b.setRates(id, "100000")
	}
	b.reassign(topic, map[int32][]int32{0: {1, 3}})
	b.throttledTo(50_000_000)
	p := b.tf.Plan(r, explicit(topic, lists{{1, 3}}))
	planned(t, p, acctest.Update, lists{{1, 3}})
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "Partitions [0] are already being moved to these replicas")
	diags := b.tf.ApplyPlan(p)
	diags.NoErrors(t)
	mentions(t, warned(t, diags, "Replication throttle of topic"), "100 kB/s", "interrupted apply", "50 MB/s")
	inState(t, r, lists{{1, 3}}, false)
	b.has(topic, lists{{1, 3}})
	b.untouched()
}

// An apply was killed while it moved a partition that it had added, so state does not have the
// partition. The next plan shows the reassignment, and apply removes its throttle.
func TestThrottleOfAKilledApplyIsRemovedFromANewPartition(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	topic := b.topic(lists{{1}, {2}})
	r, config := b.imported(topic), computed(topic, 3, 2)
	want := listsOf(t, b.tf.Plan(r, config).After["assignment"])

	// These are the steps of the killed apply.
	leader, follower := want[2][0], want[2][1]
	b.addPartition(topic, leader)
	b.reassign(topic, map[int32][]int32{0: want[0], 1: want[1]})
	b.has(topic, lists{want[0], want[1], {leader}})
	b.fillPartition(topic, 2)
	b.setLists(topic, fmt.Sprint("2:", leader), fmt.Sprint("2:", follower))
	b.setRates(leader, "1000")
	b.setRates(follower, "1000")
	b.reassign(topic, map[int32][]int32{2: want[2]})

	b.throttledTo(50_000_000)
	p := b.tf.Plan(r, config)
	planned(t, p, acctest.Update, want)
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "Partitions [2] are already being moved to these replicas")

	b.tf.ApplyPlan(p).NoErrors(t)
	inState(t, r, want, false)
	b.has(topic, want)
	b.untouched()
	b.tf.Empty(r, config)
}

// Throttled replicas that no reassignment needs are shown as pending. The next apply removes them,
// and removes rates that are the same as the configured one. A warning names other rates, which
// stay. A "*" stays as it is.
func TestUnneededThrottledReplicasArePending(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	replicas := lists{{1, 2}, {2, 3}}
	topic := b.topic(replicas)
	b.throttledTo(7_000_000)
	r := b.imported(topic)
	b.tf.Empty(r, explicit(topic, replicas))
	b.setLists(topic, "1:2", "*")
	b.setRates(2, "7000000")
	b.setRates(3, "8000000")
	b.setLists(topic, "1:2,1:3", "*")
	p := b.tf.Plan(r, explicit(topic, replicas))
	planned(t, p, acctest.Update, replicas)
	if p.Before["reassignment_pending"] != true || p.After["reassignment_pending"] != false {
		t.Errorf("Pending goes from %v to %v", p.Before["reassignment_pending"], p.After["reassignment_pending"])
	}
	b.rec.Reset()
	diags := b.tf.ApplyPlan(p)
	diags.NoErrors(t)
	stays := warned(t, diags, "Replication throttle of topic")
	mentions(t, stays, "Broker 3", "8.0 MB/s", "stays", "--delete-config "+leaderRate)
	if strings.Contains(fmt.Sprint(stays), followerRate) {
		t.Errorf("The advice removes a rate that the warning does not name: %v", stays)
	}
	b.sends(nil)
	b.showsLists(topic, "", "*")
	if got := b.ratesOf(2); len(got) > 0 {
		t.Errorf("Broker 2 has %v", got)
	}
	if got := b.ratesOf(3); got[leaderRate] != "8000000" {
		t.Errorf("Broker 3 has %v", got)
	}
	inState(t, r, replicas, false)
	b.tf.Empty(r, explicit(topic, replicas))
}

// Throttled replicas of a partition that another tool moves are not pending.
func TestThrottledReplicasOfAnotherToolAreNotPending(t *testing.T) {
	b := newBench(t)
	replicas := lists{{1, 2}, {1, 2}}
	topic := b.held(replicas)
	r := b.imported(topic)
	b.reassign(topic, map[int32][]int32{0: {1, 3}})
	b.setLists(topic, "0:1,0:2", "0:3")
	w := b.tf.Walk()
	diags := w.Refresh(r)
	mentions(t, warned(t, diags, "Partitions of topic"), "0: adding [3]")
	inState(t, r, replicas, false)
	b.setLists(topic, "", "")
	b.has(topic, lists{{1, 3}, {1, 2}})
}

// The plan estimates the time at the throttle, and names brokers that have another rate.
func TestPlanEstimatesTheTimeAtTheThrottle(t *testing.T) {
	b := newBench(t)
	topic := b.topic(lists{{1, 2}})
	b.cluster.Produce(t, topic, 1, 20_000_000)
	r := b.imported(topic)
	config := explicit(topic, lists{{1, 3}})
	mentions(t, warned(t, b.tf.Plan(r, config).Diagnostics, "New replica assignment"), "There is no throttle")
	b.setLists(topic, "*", "*")
	mentions(t, warned(t, b.tf.Plan(r, config).Diagnostics, "New replica assignment"), "its brokers have one that can slow the copy")
	b.setLists(topic, "", "")
	b.throttledTo(1_000_000)
	// This package's brokers have a rate of 1000 for topics that are held.
	text := warned(t, b.tf.Plan(r, config).Diagnostics, "New replica assignment")
	mentions(t, text, "(1 MB/s)", "Broker 1 already has a rate, which applies instead", "1.0 kB/s (1000 bytes per second)", "at least 5h")
	b.unlimited()
	text = warned(t, b.tf.Plan(r, config).Diagnostics, "New replica assignment")
	mentions(t, text, "With the throttle of 977 KiB per second (1 MB/s)", "at least 20s")
	if strings.Contains(text.Detail, "already has a rate") {
		t.Errorf("It mentions other rates: %s", text)
	}
	for _, wrong := range []int{0, -1} {
		b.throttledTo(wrong)
		if _, diags := b.tf.Configure(); len(diags.Errors()) == 0 {
			t.Errorf("A throttle of %d is accepted", wrong)
		}
	}
}

// If the throttle cannot be set, nothing is moved, and the error says why.
func TestNothingMovesUnthrottled(t *testing.T) {
	b := newBench(t)
	topic := b.topic(lists{{1, 2}})
	b.throttledTo(1_000_000)
	r := b.imported(topic)
	p := b.tf.Plan(r, explicit(topic, lists{{1, 3}}))
	stop := b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != 44 {
			return testbed.Forward()
		}
		answer := q.Body.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		for _, asked := range q.Body.(*kmsg.IncrementalAlterConfigsRequest).Resources {
			refused := kmsg.NewIncrementalAlterConfigsResponseResource()
			refused.ResourceType, refused.ResourceName, refused.ErrorCode = asked.ResourceType, asked.ResourceName, 44
			refused.ErrorMessage = new("no throttles here")
			answer.Resources = append(answer.Resources, refused)
		}
		return testbed.Answer(answer)
	})
	e := b.tf.ApplyPlan(p).One(t)
	stop()
	mentions(t, e, topic, "throttle_bytes_per_second cannot be used here", "no throttles here", "remove throttle_bytes_per_second")
	b.sends(nil)
	b.has(topic, lists{{1, 2}})
	b.showsLists(topic, "", "")
}

// A refresh of 300 assignments reads the throttled replicas of a hundred topics with each request.
func TestRefreshOfManyTopicsSharesRequests(t *testing.T) {
	testbed.Slow(t, "it creates 300 topics")
	b := newBench(t)
	prefix := testbed.UniqueName(t)
	var names []string
	for i := range 300 {
		names = append(names, fmt.Sprintf("%s-%d", prefix, i))
	}
	if _, err := b.admin.CreateTopics(t.Context(), 1, 1, nil, names...); err != nil {
		t.Fatal(err)
	}
	admin := b.cluster.Admin(t)
	t.Cleanup(func() { deleteAll(t, admin, names) })
	b.cluster.WaitTopic(t, names[299], 1)
	b.waitFor("all topics to be known", func() error {
		for _, broker := range b.cluster.Brokers() {
			request := kmsg.NewPtrMetadataRequest()
			answer, err := b.client.Broker(broker.ID).RetriableRequest(t.Context(), request)
			if err != nil {
				return err
			}
			if n := len(answer.(*kmsg.MetadataResponse).Topics); n < len(names) {
				return fmt.Errorf("broker %d knows %d", broker.ID, n)
			}
		}
		return nil
	})
	resources := make([]*acctest.Resource, len(names))
	w := b.tf.Walk()
	for i, name := range names {
		resources[i] = b.tf.Resource(typeName)
		w.Import(resources[i], name).NoErrors(t)
	}
	b.rec.Reset()
	w = b.tf.Walk()
	start := time.Now()
	turns, done := make(chan struct{}, 10), make(chan error)
	for i, r := range resources {
		go func() {
			turns <- struct{}{}
			defer func() { <-turns }()
			if diags := w.Refresh(r); len(diags) > 0 {
				done <- fmt.Errorf("refresh of %s:\n%s", names[i], diags)
				return
			}
			done <- nil
		}()
	}
	for range resources {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	const describeConfigs = 32
	t.Logf("%v; %d DescribeConfigs of %d requests", time.Since(start).Round(time.Millisecond), b.rec.Count(describeConfigs), len(b.rec.Requests()))
	if n := b.rec.Count(describeConfigs); n > 8 {
		t.Errorf("%d requests for the throttle entries of 300 topics", n)
	}
}
