// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// unreliable is a cluster that stores names and loses requests or responses.
type unreliable struct {
	stored []string
	// late are names that are stored at a later time.
	late   []string
	lateAt time.Time
	// hidden is how often a read does not show the stored names.
	hidden   int
	requests int
	// respond returns errors for a request. Names without an error are stored.
	respond func(request int, names []string) ([]error, error)
}

// storeLate stores the late names when their time has come.
func (u *unreliable) storeLate() {
	if !time.Now().Before(u.lateAt) {
		u.stored, u.late = append(u.stored, u.late...), nil
	}
}

func (u *unreliable) send(names []string) ([]error, error) {
	u.requests++
	errs, err := u.respond(u.requests, names)
	if err != nil {
		return nil, err
	}
	u.storeLate()
	for i, name := range names {
		switch {
		case errs[i] != nil:
		case slices.Contains(u.stored, name):
			errs[i] = newError(opCreateTopics, Topic(name), kerr.TopicAlreadyExists.Code, "", nil)
		default:
			u.stored = append(u.stored, name)
		}
	}
	return errs, nil
}

func (u *unreliable) readBack(_ context.Context, todo []*change[string]) (left []*change[string]) {
	u.storeLate()
	u.hidden--
	for _, c := range todo {
		if u.hidden < 0 && slices.Contains(u.stored, c.item) {
			c.err = nil
		} else {
			left = append(left, c)
		}
	}
	return left
}

func lostResponse() error {
	return &transport.LostError{BrokerError: &BrokerError{Broker: 1, Request: "CreateTopics", Err: io.EOF}}
}

// A change is a success exactly if it is stored in the end.
func TestWritesEndWithTheirTrueOutcome(t *testing.T) {
	rejected := func(code int16, message string) error {
		return newError(opCreateTopics, Topic("a"), code, message, nil)
	}
	for name, tt := range map[string]struct {
		hidden  int
		respond func(u *unreliable, request int, names []string) ([]error, error)
		// failed are the names that end with an error. most is the highest number of requests.
		failed []string
		most   int
	}{
		"lost response, stored": {respond: func(u *unreliable, request int, names []string) ([]error, error) {
			if request == 1 {
				u.stored = append(u.stored, names...)
				return nil, lostResponse()
			}
			return make([]error, len(names)), nil
		}, most: 1},
		"lost response, stored, shown late": {hidden: 3, respond: func(u *unreliable, request int, names []string) ([]error, error) {
			if request == 1 {
				u.stored = append(u.stored, names...)
				return nil, lostResponse()
			}
			return make([]error, len(names)), nil
		}, most: 4},
		"lost request": {respond: func(_ *unreliable, request int, names []string) ([]error, error) {
			if request == 1 {
				return nil, lostResponse()
			}
			return make([]error, len(names)), nil
		}, most: 2},
		"timed out, stored": {hidden: 1, respond: func(u *unreliable, request int, names []string) ([]error, error) {
			errs := make([]error, len(names))
			if request == 1 {
				u.stored = append(u.stored, names[0])
				errs[0] = rejected(kerr.RequestTimedOut.Code, "")
			}
			return errs, nil
		}, most: 3},
		// The controller makes the change after the broker has given up. The retry finds it when the time is over.
		"timed out, stored late": {respond: func(u *unreliable, request int, names []string) ([]error, error) {
			time.Sleep(20 * time.Second)
			errs := make([]error, len(names))
			if request == 1 {
				for i := range errs {
					errs[i] = rejected(kerr.RequestTimedOut.Code, "")
				}
				u.late, u.lateAt = names, time.Now().Add(10*time.Second)
			}
			return errs, nil
		}, most: 2},
		"two silent brokers, stored": {respond: func(u *unreliable, request int, names []string) ([]error, error) {
			if request == 2 {
				u.stored = append(u.stored, names...)
			}
			return nil, &transport.LostError{BrokerError: &BrokerError{Broker: int32(request), Request: "CreateTopics", Timeout: time.Second}}
		}, most: 2},
		"lost response, stored, then no connection": {hidden: 1, respond: func(u *unreliable, request int, names []string) ([]error, error) {
			if request == 1 {
				u.stored = append(u.stored, names...)
				return nil, lostResponse()
			}
			return nil, &BrokerError{Broker: 1, Request: "CreateTopics", Err: errors.New("connection refused")}
		}, most: 2},
		"already exists": {respond: func(u *unreliable, request int, names []string) ([]error, error) {
			if request == 1 {
				u.stored = append(u.stored, "b")
			}
			return make([]error, len(names)), nil
		}, failed: []string{"b"}, most: 1},
		"too large together": {respond: func(_ *unreliable, _ int, names []string) ([]error, error) {
			errs := make([]error, len(names))
			if len(names) > 1 {
				for i := range errs {
					errs[i] = rejected(kerr.PolicyViolation.Code, "excessively large batch")
				}
			}
			return errs, nil
		}, most: 7},
		"one of them breaks the connection": {respond: func(_ *unreliable, _ int, names []string) ([]error, error) {
			if slices.Contains(names, "c") {
				return nil, lostResponse()
			}
			return make([]error, len(names)), nil
		}, failed: []string{"c"}, most: 12},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				u := &unreliable{hidden: tt.hidden}
				u.respond = func(request int, names []string) ([]error, error) { return tt.respond(u, request, names) }
				var errs []error
				w := writer[string, kmsg.Response]{
					client: NewClient(Options{}), readBack: u.readBack,
					errorOf:  func(_ string, i int, _ kmsg.Response) error { return errs[i] },
					repeated: func(_ string, code int16) bool { return code == kerr.TopicAlreadyExists.Code },
				}
				all := newPart([]string{"a", "b", "c", "d"}, w.client.transport.NewBackoff())
				changes, request := all.changes, transport.Request[kmsg.Response]{Write: true}

				for parts := []part[string]{all}; len(parts) > 0; {
					var err error
					errs, err = u.send(parts[0].items())
					parts = append(w.retry(t.Context(), parts[0], request, nil, err), parts[1:]...)
				}
				w.readBackFailed(t.Context(), request, changes)

				var failed []string
				for _, c := range changes {
					if c.err != nil {
						failed = append(failed, c.item)
					}
				}
				if !slices.Equal(failed, tt.failed) {
					t.Errorf("%v failed, want %v: %v", failed, tt.failed, errors.Join(changes[0].err, changes[1].err, changes[2].err, changes[3].err))
				}
				if u.requests > tt.most {
					t.Errorf("%d requests, want at most %d", u.requests, tt.most)
				}
			})
		})
	}
}

func TestWriteIsReadBackIfItsResponseIsLost(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := testbed.UniqueName(t)
	cluster.CreateTopic(t, topic, 1, 1, map[string]string{"segment.ms": "5"})
	recorder.Next(keyIncremental, testbed.LoseAnswer())

	err := alterOne(ctx, client, Alteration{
		Entity: Topic(topic), Set: map[string]string{"retention.ms": "1000"}, Delete: []string{"segment.ms"},
	}, false)

	if err != nil {
		t.Fatal(err)
	}
	waitStored(t, cluster, topic, map[string]string{"retention.ms": "1000"})
	if recorder.Count(keyDescribeConfigs) == 0 {
		t.Error("the topic was not read back")
	}
}

func TestAWriteThatTheBrokerNeverSawIsRepeated(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	recorder.Next(keyIncremental, testbed.CloseConnection())

	if err := alterOne(ctx, client, Alteration{Entity: Topic(topic), Set: map[string]string{"retention.ms": "1000"}}, false); err != nil {
		t.Fatal(err)
	}

	waitStored(t, cluster, topic, map[string]string{"retention.ms": "1000"})
	if n := len(recorder.Writes()); n != 2 {
		t.Errorf("%d writes, want 2:\n%s", n, recorder)
	}
}

func TestALostWriteToATopicThatIsGone(t *testing.T) {
	ctx := testContext(t)
	client, _, recorder := recordedClient(t, 0)
	recorder.Next(keyIncremental, testbed.CloseConnection())

	err := alterOne(ctx, client, Alteration{Entity: Topic(testbed.UniqueName(t)), Set: map[string]string{"retention.ms": "1"}}, false)

	if !errors.Is(err, ErrUnknownTopic) {
		t.Errorf("got %v", err)
	}
}

func TestAHungWriteIsMadeElsewhere(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, time.Second)
	topic := cluster.UniqueTopic(t, 1, 1)
	recorder.Next(keyIncremental, testbed.NoAnswer())

	if err := alterOne(ctx, client, Alteration{Entity: Topic(topic), Set: map[string]string{"retention.ms": "1000"}}, false); err != nil {
		t.Fatal(err)
	}

	waitStored(t, cluster, topic, map[string]string{"retention.ms": "1000"})
	writes := recorder.Writes()
	if len(writes) != 2 || writes[0].Broker == writes[1].Broker {
		t.Errorf("writes:\n%s", recorder)
	}
}

// After REQUEST_TIMED_OUT, the change may have been made. The retry then gets an error that means
// so.
func TestWriteThatTimedOutAndWasMadeIsNoFailure(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	created, resting := testbed.UniqueName(t), cluster.UniqueTopic(t, 1, 1)
	admin := cluster.Admin(t)
	t.Cleanup(func() { _, _ = admin.DeleteTopics(context.Background(), created) })
	recorder.Next(keyCreateTopics, testbed.EditAnswer(func(a kmsg.Response) {
		a.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode = kerr.RequestTimedOut.Code
	}))
	recorder.Next(keyReassign, testbed.EditAnswer(func(a kmsg.Response) {
		a.(*kmsg.AlterPartitionAssignmentsResponse).Topics[0].Partitions[0].ErrorCode = kerr.RequestTimedOut.Code
	}))

	if _, err := client.CreateTopic(ctx, NewTopic{Name: created}); err != nil {
		t.Errorf("create a topic: %v", err)
	}
	if rejected := reassignOne(ctx, client, resting, map[int32][]int32{0: nil}); len(rejected) > 0 {
		t.Errorf("cancel a reassignment: %v", rejected)
	}
	if recorder.Count(keyReassign) < 2 {
		t.Errorf("the cancel was not repeated:\n%s", recorder)
	}
}

func TestLostResponsesOfPartitions(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	for name, verdict := range map[string]testbed.Verdict{"done": testbed.LoseAnswer(), "not done": testbed.CloseConnection()} {
		t.Run(name, func(t *testing.T) {
			topic := placed(ctx, t, client, cluster, [][]int32{{1, 2}})
			for _, key := range []int16{keyCreatePartitions, keyReassign} {
				recorder.Next(key, verdict)
			}
			err := client.AddPartitions(ctx, NewPartitions{Topic: topic, Count: 2, Replicas: [][]int32{{2, 3}}}, false)
			if rejected := reassignOne(ctx, client, topic, map[int32][]int32{0: {2, 1}}); err != nil || len(rejected) > 0 {
				t.Fatalf("got %v, %v:\n%s", err, rejected, recorder)
			}
			waitReplicas(ctx, t, client, topic, [][]int32{{2, 1}, {2, 3}})
		})
	}
}

// Kafka rejects the retry, because the first request has added the partitions. Brokers may still
// show the old count.
func TestAddedPartitionsAreNoFailureWhenTheResponseWasLost(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	timedOut := testbed.EditAnswer(func(a kmsg.Response) {
		a.(*kmsg.CreatePartitionsResponse).Topics[0].ErrorCode = kerr.RequestTimedOut.Code
	})
	for name, verdict := range map[string]testbed.Verdict{"lost": testbed.LoseAnswer(), "timed out": timedOut} {
		t.Run(name, func(t *testing.T) {
			topic := placed(ctx, t, client, cluster, [][]int32{{1, 2}})
			outdated := ownAnswer(func(a *kmsg.MetadataResponse) {
				described := kmsg.NewMetadataResponseTopic()
				described.Topic = new(topic)
				described.Partitions = append(described.Partitions, kmsg.NewMetadataResponseTopicPartition())
				a.Topics = append(a.Topics, described)
			})
			recorder.Next(keyCreatePartitions, verdict)
			recorder.Next(keyMetadata, outdated)
			recorder.Next(keyMetadata, outdated)

			err := client.AddPartitions(ctx, NewPartitions{Topic: topic, Count: 2, Replicas: [][]int32{{2, 3}}}, false)

			if err != nil {
				t.Errorf("got %v:\n%s", err, recorder)
			}
			if n := recorder.Count(keyCreatePartitions); n < 2 {
				t.Errorf("%d CreatePartitions, want one that is repeated", n)
			}
		})
	}
}

func TestTopicIsCreatedOnceIfTheResponseIsLost(t *testing.T) {
	ctx := testContext(t)
	client, _, recorder := recordedClient(t, 0)
	for name, verdict := range map[string]testbed.Verdict{"done": testbed.LoseAnswer(), "not done": testbed.CloseConnection()} {
		t.Run(name, func(t *testing.T) {
			topic := testbed.UniqueName(t)
			recorder.Next(keyCreateTopics, verdict)
			if _, err := client.CreateTopic(ctx, NewTopic{Name: topic}); err != nil {
				t.Fatal(err)
			}
			waitTopics(ctx, t, client, []string{topic})
		})
	}
}

func TestOneRejectedChangeDoesNotFailItsBatch(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	var alterations []Alteration
	for i := range 4 {
		topic := fmt.Sprintf("%s-%d", testbed.UniqueName(t), i)
		cluster.CreateTopic(t, topic, 1, 1, nil)
		alterations = append(alterations, Alteration{Entity: Topic(topic), Set: map[string]string{"flush.ms": "1"}})
	}
	culprit := alterations[2].Entity.Name
	holdsCulprit := func(q testbed.Request) (*kmsg.IncrementalAlterConfigsRequest, bool) {
		request, ok := q.Body.(*kmsg.IncrementalAlterConfigsRequest)
		if !ok {
			return nil, false
		}
		for _, r := range request.Resources {
			if r.ResourceName == culprit {
				return request, true
			}
		}
		return request, false
	}
	tests := map[string]struct {
		judge func(testbed.Request) testbed.Verdict
		want  error
	}{
		"the broker drops the connection over one": {func(q testbed.Request) testbed.Verdict {
			if _, holds := holdsCulprit(q); holds {
				return testbed.CloseConnection()
			}
			return testbed.Forward()
		}, ErrBrokerUnavailable},
		"the broker finds the request too large": {func(q testbed.Request) testbed.Verdict {
			request, _ := holdsCulprit(q)
			if request == nil || len(request.Resources) == 1 {
				return testbed.Forward()
			}
			response := request.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
			for _, r := range request.Resources {
				a := kmsg.NewIncrementalAlterConfigsResponseResource()
				a.ResourceType, a.ResourceName, a.ErrorCode = r.ResourceType, r.ResourceName, kerr.PolicyViolation.Code
				a.ErrorMessage = new("Unable to perform excessively large batch operation.")
				response.Resources = append(response.Resources, a)
			}
			return testbed.Answer(response)
		}, nil},
		"the response leaves one out": {func(q testbed.Request) testbed.Verdict {
			return testbed.EditAnswer(func(r kmsg.Response) {
				response, ok := r.(*kmsg.IncrementalAlterConfigsResponse)
				if !ok {
					return
				}
				for i, a := range response.Resources {
					if a.ResourceName == culprit {
						response.Resources = append(response.Resources[:i:i], response.Resources[i+1:]...)
						return
					}
				}
			})
		}, errMissing},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			defer recorder.Intercept(tt.judge)()
			for _, r := range client.AlterConfigs(ctx, alterations, true) {
				want := error(nil)
				if r.Entity.Name == culprit {
					want = tt.want
				}
				if !errors.Is(r.Err, want) {
					t.Errorf("a trial of %s: %v, want %v", r.Entity, r.Err, want)
				}
			}
			for i := range alterations {
				// A value that is different in each case, because an existing one would count as
				// written.
				alterations[i].Set = map[string]string{"flush.ms": fmt.Sprint(len(name))}
			}
			for _, r := range client.AlterConfigs(ctx, alterations, false) {
				want := error(nil)
				if r.Entity.Name == culprit {
					want = tt.want
				}
				if !errors.Is(r.Err, want) {
					t.Errorf("%s: %v, want %v", r.Entity, r.Err, want)
				}
			}
		})
	}
}

func TestQuotaDelaysWrites(t *testing.T) {
	// The client waits as long as the response asks, unless the context ends.
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	throttle := func(q testbed.Request) testbed.Verdict {
		return testbed.EditAnswer(func(r kmsg.Response) {
			if response, ok := r.(*kmsg.DescribeConfigsResponse); ok {
				response.ThrottleMillis = int32(time.Hour / time.Millisecond)
			}
		})
	}
	stop := recorder.Intercept(throttle)
	list := func(ctx context.Context) error {
		return client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{})[0].Err
	}
	if err := list(ctx); err != nil {
		t.Fatal(err)
	}
	stop()
	recorder.Reset()
	short, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	if err := list(short); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v", err)
	}
	if n := recorder.Count(keyDescribeConfigs); n != 0 {
		t.Errorf("%d requests were sent in spite of the throttle", n)
	}
}

// The controller's quota delays requests that add partitions. Others are sent at once, on a connection
// that the broker reads.
func TestQuotaOfTheControllerDelaysNoReads(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	ctx := testContext(t)
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	client := newTestClient(t, Options{BootstrapServers: cluster.BootstrapServers(), ClientID: topic})
	quota := QuotaChange{Entity: QuotaEntity{ClientID: topic}, Set: Quotas{"controller_mutation_rate": 1}}
	if err := client.AlterQuotas(ctx, quota, false); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := client.AlterQuotas(ctx, QuotaChange{Entity: quota.Entity, Remove: []string{"controller_mutation_rate"}}, false); err != nil {
			t.Error(err)
		}
	}()
	// The second request exceeds the quota for half a minute.
	for i, want := range []error{nil, ErrNotValidated} {
		if err := client.AddPartitions(ctx, NewPartitions{Topic: topic, Count: int32(40 + i)}, want != nil); !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
	}
	short, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if err := client.AddPartitions(short, NewPartitions{Topic: topic, Count: 41}, false); err == nil || short.Err() == nil {
		t.Errorf("The quota does not delay the next partitions: %v", err)
	}
	short, cancel = context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for _, broker := range cluster.Brokers() {
		if err := client.DescribeConfigs(short, []Entity{Topic(topic)}, DescribeConfigsOptions{At: new(int32(broker.ID))})[0].Err; err != nil {
			t.Errorf("The quota delays a read: %v", err)
		}
	}
}
