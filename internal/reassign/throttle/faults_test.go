// SPDX-License-Identifier: MPL-2.0

package throttle_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// If a broker does not respond, there is a warning, and the others are throttled. A rate that
// cannot be removed is reported and noted. The next apply that finds it removes it.
func TestRateOfADeadBrokerIsRemovedLater(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	rec := testbed.Record(t, b.cluster)
	client := b.client(rec.BootstrapServers()...)
	moves := []throttle.Move{move(topic, 0, []int32{1}, []int32{2, 4})}
	th := throttle.New(client, 10*mega)
	b.must(rec.Refuse(4))
	warnings := b.covered(th.Set(t.Context(), moves))
	mentions(t, warnings, "Broker 4 does not respond")
	b.throttled(10*mega, 1, 2)
	b.quiet(b.covered(th.Set(t.Context(), moves))) // there is only one warning
	b.must(rec.Heal(4))
	b.quiet(th.Release(t.Context(), nil))
	b.clean([]string{topic}, 1, 2, 4)

	th = throttle.New(client, 10*mega)
	b.quiet(b.covered(th.Set(t.Context(), moves)))
	b.must(rec.Refuse(4))
	mentions(t, th.Release(t.Context(), nil), "broker 4", "could not be removed", "kafka-configs.sh")
	b.clean([]string{topic}, 1, 2)
	noted := th.Held(topic)
	if !maps.Equal(noted, throttle.Rates{4: {10 * mega, 10 * mega}}) {
		t.Errorf("Noted is %+v", noted)
	}
	b.must(rec.Heal(4))
	next, warnings := b.next(5*mega, topic, noted, noneMoves)
	b.quiet(warnings)
	b.quiet(next.Release(t.Context(), nil))
	b.clean(nil, 4)
}

// The rates that an earlier batch set on a broker are removed at the end even if the broker could
// not be read for a later batch.
func TestRatesAreRemovedAfterAFailedRead(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	for name, verdict := range map[string]testbed.Verdict{"no answer": testbed.CloseConnection(), "not authorized": testbed.EditAnswer(func(answer kmsg.Response) {
		for i := range answer.(*kmsg.DescribeConfigsResponse).Resources {
			answer.(*kmsg.DescribeConfigsResponse).Resources[i].ErrorCode = kerr.ClusterAuthorizationFailed.Code
		}
	})} {
		t.Run(name, func(t *testing.T) {
			rec := testbed.Record(t, b.cluster)
			th := throttle.New(b.client(rec.BootstrapServers()...), 10*mega)
			moves := []throttle.Move{move(topic, 0, []int32{1}, []int32{2})}
			b.quiet(b.covered(th.Set(t.Context(), moves)))
			stop := rec.Intercept(func(q testbed.Request) testbed.Verdict {
				if q.Broker == 2 && q.Key == keyDescribe && asksBroker(q) {
					return verdict
				}
				return testbed.Forward()
			})
			th.Set(t.Context(), moves)
			stop()
			b.throttled(10*mega, 1, 2)
			b.quiet(th.Release(t.Context(), nil))
			b.clean([]string{topic}, 1, 2)
		})
	}
}

// Rates that an earlier apply noted stay noted until their broker can be reached, however many
// applies that takes.
func TestNotedRatesOutliveSeveralFailures(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	rec := testbed.Record(t, b.cluster)
	client := b.client(rec.BootstrapServers()...)
	run := throttle.New(client, 10*mega)
	b.quiet(b.covered(run.Set(t.Context(), []throttle.Move{move(topic, 0, []int32{1}, []int32{2})})))
	b.must(rec.Refuse(2))
	for range 3 {
		mentions(t, run.Release(t.Context(), nil), "broker 2", "could not be removed", "kafka-configs.sh")
		noted := run.Held(topic)
		if noted[2] != [2]int64{10 * mega, 10 * mega} {
			t.Fatalf("Noted is %+v", noted)
		}
		run = throttle.New(client, 5*mega)
		run.TakeOver(t.Context(), throttle.ReadThrottled(t.Context(), client, topic), []throttle.Earlier{{Topic: topic, Moving: noneMoves, Noted: noted}})
	}
	b.must(rec.Heal(2))
	b.quiet(run.Release(t.Context(), nil))
	b.clean([]string{topic}, 1, 2)
}

// A broker that hangs does not delay the others after an interrupt, when only five seconds are
// left.
func TestHangingBrokerDoesNotDelayAnInterrupt(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	rec := testbed.Record(t, b.cluster)
	th := throttle.New(b.client(rec.BootstrapServers()...), 10*mega)
	b.quiet(b.covered(th.Set(t.Context(), []throttle.Move{move(topic, 0, []int32{1}, []int32{2, 3})})))
	stop := rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Broker == 3 && q.Key == keyDescribe && asksBroker(q) {
			return testbed.NoAnswer()
		}
		return testbed.Forward()
	})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	mentions(t, th.Release(ctx, nil), "broker 3", "could not be removed")
	stop()
	b.clean([]string{topic}, 1, 2)
	b.throttled(10*mega, 3)
	b.quiet(th.Release(t.Context(), nil))
	b.clean([]string{topic}, 3)
}

const keyDescribe = 32

func asksBroker(q testbed.Request) bool {
	return slices.ContainsFunc(q.Body.(*kmsg.DescribeConfigsRequest).Resources, func(r kmsg.DescribeConfigsRequestResource) bool {
		return r.ResourceType == kmsg.ConfigResourceTypeBroker
	})
}

// If the throttle cannot be set, the partition must not be moved. The error has the broker's reason
// or the missing permission. The part of the throttle that was already set is removed.
func TestRejectedThrottleIsAnErrorOfThePartition(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1}, []int32{3})
	affected, other := move(topic, 0, []int32{1}, []int32{2}), move(topic, 1, []int32{3}, []int32{4})
	for _, tt := range []struct {
		name  string
		judge func(q testbed.Request) testbed.Verdict
		words []string
		// spared: only broker 2 rejects it.
		spared bool
		is     error
	}{
		{
			name: "lists rejected by a policy", judge: refuseAlter("", kmsg.ConfigResourceTypeTopic, kerr.PolicyViolation, "no throttles here"), is: kafkaapi.ErrPolicyViolation,
			words: []string{"throttle_bytes_per_second cannot be used here", topic, "POLICY_VIOLATION", "no throttles here", "Partitions are not moved without their throttle"},
		},
		{
			name: "rates rejected as invalid", judge: refuseAlter("2", kmsg.ConfigResourceTypeBroker, kerr.InvalidRequest, "Invalid value"), spared: true, is: kafkaapi.ErrInvalidConfig,
			words: []string{"on broker 2", "Partitions are not moved without their throttle"},
		},
		{
			name: "lists not permitted", judge: refuseAlter("", kmsg.ConfigResourceTypeTopic, kerr.TopicAuthorizationFailed, ""), is: kafkaapi.ErrNotAuthorized,
			words: []string{"grant ALTER_CONFIGS on Topic", topic},
		},
		{
			name: "rates not permitted", judge: refuseAlter("2", kmsg.ConfigResourceTypeBroker, kerr.ClusterAuthorizationFailed, ""), spared: true, is: kafkaapi.ErrNotAuthorized,
			words: []string{"on broker 2", "grant ALTER_CONFIGS on Cluster"},
		},
		{
			name: "rates rejected by a policy", judge: refuseAlter("2", kmsg.ConfigResourceTypeBroker, kerr.PolicyViolation, "no such thing"), spared: true, is: kafkaapi.ErrPolicyViolation,
			words: []string{"on broker 2", "no such thing", "Partitions are not moved without their throttle"},
		},
		{
			name: "not readable", judge: describeRefused, is: kafkaapi.ErrNotAuthorized,
			words: []string{"grant DESCRIBE_CONFIGS on Topic", topic},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			rec := testbed.Record(t, b.cluster)
			th := throttle.New(b.client(rec.BootstrapServers()...), 10*mega)
			stop := rec.Intercept(tt.judge)
			failed, warnings := th.Set(t.Context(), []throttle.Move{affected, other})
			stop()
			b.quiet(warnings)
			err := failed[topic][0]
			if err == nil || tt.is != nil && !errors.Is(err, tt.is) {
				t.Fatalf("The error of the partition is %v", err)
			}
			mentions(t, []string{err.Error()}, tt.words...)
			if spared := failed[topic][1] == nil; spared != tt.spared {
				t.Errorf("The other partition: %v", failed[topic][1])
			}
			if tt.spared {
				b.throttled(10*mega, 3, 4)
			}
			b.quiet(th.Release(t.Context(), nil))
			b.clean([]string{topic}, 1, 2, 3, 4)
		})
	}
}

// With wait_for_completion = false, all partitions of a topic are moved at once. If their list is too
// long for Kafka, they are not moved, and the error says how to move them with a throttle.
func TestTooManyThrottledReplicasAreAnError(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	var moves []throttle.Move
	for p := range int32(2000) {
		moves = append(moves, move(topic, p, []int32{1, 2, 3}, []int32{1, 2, 4}))
	}
	th := throttle.New(b.client(), 10*mega)
	failed, warnings := th.Set(t.Context(), moves)
	b.quiet(warnings)
	if len(failed[topic]) != len(moves) {
		t.Fatalf("%d partitions have an error, want all %d", len(failed[topic]), len(moves))
	}
	mentions(t, []string{failed[topic][0].Error()}, topic, "Partitions are not moved without their throttle", "wait_for_completion = true")
	b.quiet(th.Release(t.Context(), nil))
	b.clean([]string{topic}, 1, 2, 3, 4)
}

// A platform without throttle keys gets one warning in an apply, and reassignments go on. The part
// that was already set is removed.
func TestPlatformWithoutThrottlesGetsOneWarning(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1}, []int32{3})
	moves := []throttle.Move{move(topic, 0, []int32{1}, []int32{2}), move(topic, 1, []int32{3}, []int32{4})}
	for name, judge := range map[string]func(q testbed.Request) testbed.Verdict{
		"no such keys":  withoutListKeys,
		"lists unknown": refuseAlter("", kmsg.ConfigResourceTypeTopic, kerr.InvalidConfig, "Unknown topic config name: "+leaderList),
		"rates unknown": refuseAlter("", kmsg.ConfigResourceTypeBroker, kerr.InvalidRequest, "Unknown broker config name: "+followerRate),
	} {
		t.Run(name, func(t *testing.T) {
			rec := testbed.Record(t, b.cluster)
			th := throttle.New(b.client(rec.BootstrapServers()...), 10*mega)
			stop := rec.Intercept(judge)
			failed, warnings := th.Set(t.Context(), moves[:1])
			more, again := th.Set(t.Context(), moves[1:])
			stop()
			if len(failed)+len(more) != 0 || len(warnings) != 1 || len(again) != 0 {
				t.Fatalf("Errors: %v, %v; warnings %q and then %q", failed, more, warnings, again)
			}
			mentions(t, warnings, "Reassignments are not throttled", "throttle_bytes_per_second", "with the tools of your platform")
			b.quiet(th.Release(t.Context(), nil))
			b.clean([]string{topic}, 1, 2, 3, 4)
		})
	}
}

// If the provider cannot find out whether other reassignments need the rates, it keeps the rates
// and their entries. The next apply finds them.
func TestRatesStayIfOtherReassignmentsAreUnknown(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	rec := testbed.Record(t, b.cluster)
	th := throttle.New(b.client(rec.BootstrapServers()...), 10*mega)
	b.quiet(b.covered(th.Set(t.Context(), []throttle.Move{move(topic, 0, []int32{1}, []int32{2})})))
	const keyList = 46
	stop := rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyList {
			return testbed.Forward()
		}
		answer := q.Body.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
		answer.ErrorCode = kerr.ClusterAuthorizationFailed.Code
		return testbed.Answer(answer)
	})
	mentions(t, th.Release(t.Context(), nil), "brokers [1, 2]", "DESCRIBE on Cluster", "reassignment_pending", "--delete-config")
	stop()
	b.throttled(10*mega, 1, 2)
	if held := th.Held(topic); len(held) != 2 || !throttle.LeftOn(b.lists(topic), noneMoves) {
		t.Errorf("Held is %+v, and the lists are %v", held, b.lists(topic))
	}
	b.quiet(th.Release(t.Context(), nil))
	b.clean([]string{topic}, 1, 2)
}

// refuseAlter rejects alterations of one type of resource. If name is set, it rejects only those of
// this resource.
func refuseAlter(name string, kind kmsg.ConfigResourceType, code *kerr.Error, message string) func(testbed.Request) testbed.Verdict {
	return func(q testbed.Request) testbed.Verdict {
		request, ok := q.Body.(*kmsg.IncrementalAlterConfigsRequest)
		if !ok || request.Resources[0].ResourceType != kind || name != "" && request.Resources[0].ResourceName != name {
			return testbed.Forward()
		}
		answer := request.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		for _, r := range request.Resources {
			resource := kmsg.NewIncrementalAlterConfigsResponseResource()
			resource.ResourceType, resource.ResourceName, resource.ErrorCode = r.ResourceType, r.ResourceName, code.Code
			if message != "" {
				resource.ErrorMessage = &message
			}
			answer.Resources = append(answer.Resources, resource)
		}
		return testbed.Answer(answer)
	}
}

// withoutListKeys stands for a platform whose topics have no throttle keys.
func withoutListKeys(q testbed.Request) testbed.Verdict {
	if q.Key != keyDescribe {
		return testbed.Forward()
	}
	return testbed.EditAnswer(func(answer kmsg.Response) {
		for i := range answer.(*kmsg.DescribeConfigsResponse).Resources {
			r := &answer.(*kmsg.DescribeConfigsResponse).Resources[i]
			r.Configs = slices.DeleteFunc(r.Configs, func(c kmsg.DescribeConfigsResponseResourceConfig) bool {
				return strings.HasSuffix(c.Name, ".throttled.replicas")
			})
		}
	})
}

// describeRefused stands for a principal that must not read the topic's configs.
func describeRefused(q testbed.Request) testbed.Verdict {
	if q.Key != keyDescribe || asksBroker(q) {
		return testbed.Forward()
	}
	return testbed.EditAnswer(func(answer kmsg.Response) {
		for i := range answer.(*kmsg.DescribeConfigsResponse).Resources {
			r := &answer.(*kmsg.DescribeConfigsResponse).Resources[i]
			r.ErrorCode, r.Configs = kerr.TopicAuthorizationFailed.Code, nil
		}
	})
}

// Without a throttle in the configuration, no request is sent.
func TestWithoutThrottleNothingIsSent(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	rec := testbed.Record(t, b.cluster)
	th := throttle.New(b.client(rec.BootstrapServers()...), 0)
	b.quiet(b.covered(th.Set(t.Context(), []throttle.Move{move(topic, 0, []int32{1}, []int32{2})})))
	b.quiet(th.Release(t.Context(), nil))
	if got := rec.Requests(); len(got) > 0 {
		t.Errorf("%d requests:\n%s", len(got), rec)
	}
}
