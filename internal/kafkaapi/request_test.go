// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestAReadIsRepeatedWhenTheConnectionBreaks(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	for range 3 {
		recorder.Next(keyDescribeConfigs, testbed.CloseConnection())
		if err := client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{})[0].Err; err != nil {
			t.Fatal(err)
		}
	}
}

// Brokers, proxies and firewalls close idle connections.
func TestTheClusterIsDescribedAfterAnIdleConnectionWasClosed(t *testing.T) {
	ctx := testContext(t)
	client, _, recorder := recordedClient(t, 0)
	if _, err := client.Cluster(ctx); err != nil {
		t.Fatal(err)
	}
	recorder.Reset()
	recorder.Next(keyDescribeCluster, testbed.CloseConnection())
	if _, err := client.transport.Cluster(ctx, 0); err != nil {
		t.Error(err)
	}
	asked := recorder.RequestsOf(keyDescribeCluster)
	if len(asked) != 2 || asked[0].Broker != asked[1].Broker {
		t.Errorf("a closed idle connection counts as a failure of the broker:\n%s", recorder)
	}
}

func TestAHungBrokerIsPassedOver(t *testing.T) {
	// It costs one request timeout, once.
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, time.Second)
	topic := cluster.UniqueTopic(t, 1, 1)
	list := func() error {
		return client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{})[0].Err
	}
	if err := list(); err != nil {
		t.Fatal(err)
	}
	hung := recorder.RequestsOf(keyDescribeConfigs)[0].Broker
	if err := recorder.Hang(hung); err != nil {
		t.Fatal(err)
	}
	recorder.Reset()

	for range 5 {
		if err := list(); err != nil {
			t.Fatal(err)
		}
	}

	asked := 0
	for _, q := range recorder.RequestsOf(keyDescribeConfigs) {
		if q.Broker == hung {
			asked++
		}
	}
	if asked > 1 {
		t.Errorf("the hung broker was asked %d times", asked)
	}
	// No other broker can return these configs. The error names the broker and the request.
	err := client.DescribeConfigs(ctx, []Entity{BrokerEntity(int32(hung))}, DescribeConfigsOptions{})[0].Err
	var unavailable *BrokerError
	if !errors.As(err, &unavailable) || unavailable.Broker != int32(hung) || unavailable.Timeout != time.Second {
		t.Fatalf("got %v", err)
	}
	want := fmt.Sprintf("broker %d at %s did not answer DescribeConfigs within 1s", hung, recorder.Address(hung))
	if err.Error() != want {
		t.Errorf("got %q, want %q", err, want)
	}
	if err := recorder.Heal(hung); err != nil {
		t.Fatal(err)
	}
	if err := client.DescribeConfigs(ctx, []Entity{BrokerEntity(int32(hung))}, DescribeConfigsOptions{})[0].Err; err != nil {
		t.Errorf("the broker answers again, and the client says %v", err)
	}
}

func TestASilentAdvertisedAddressIsNamedWithTheBootstrapAddress(t *testing.T) {
	recorder := testbed.Record(t, testbed.Shared(t))
	if err := recorder.Hang(2); err != nil {
		t.Fatal(err)
	}
	bootstrap := recorder.Address(3)
	client := plainClient(t, Options{BootstrapServers: []string{bootstrap}, RequestTimeout: 3 * time.Second})
	for range 2 { // The second time, another broker has described the cluster.
		err := client.DescribeConfigs(testContext(t), []Entity{BrokerEntity(2)}, DescribeConfigsOptions{})[0].Err
		if text := errText(err); !strings.Contains(text, recorder.Address(2)) || !strings.Contains(text, "found through "+bootstrap) {
			t.Errorf("got %s", text)
		}
	}
}

func TestABrokerThatRefusesConnections(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 5*time.Second)
	topic := cluster.UniqueTopic(t, 1, 1)
	for _, b := range cluster.Brokers() {
		t.Run(fmt.Sprintf("broker %d", b.ID), func(t *testing.T) {
			if err := recorder.Refuse(b.ID); err != nil {
				t.Fatal(err)
			}
			found := client.DescribeConfigs(ctx, []Entity{Topic(topic), BrokerEntity(int32(b.ID)), ClusterDefault()}, DescribeConfigsOptions{})
			if found[0].Err != nil || found[2].Err != nil {
				t.Errorf("got %v and %v", found[0].Err, found[2].Err)
			}
			if err := found[1].Err; !errors.Is(err, ErrBrokerUnavailable) || !strings.Contains(err.Error(), "connection refused") {
				t.Errorf("the configs of the broker itself give %v", err)
			}
			err := alterOne(ctx, client, Alteration{Entity: Topic(topic), Set: map[string]string{"retention.ms": fmt.Sprint(b.ID)}}, false)
			if err != nil {
				t.Error(err)
			}
			if err := recorder.Heal(b.ID); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestCancellationEndsACallAtOnce(t *testing.T) {
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	entity := Topic(topic)
	calls := map[string]struct {
		key  int16
		call func(context.Context) error
	}{
		"DescribeConfigs": {keyDescribeConfigs, func(ctx context.Context) error {
			return client.DescribeConfigs(ctx, []Entity{entity}, DescribeConfigsOptions{})[0].Err
		}},
		"AlterConfigs": {keyIncremental, func(ctx context.Context) error {
			return alterOne(ctx, client, Alteration{Entity: entity, Set: map[string]string{"flush.ms": "1"}}, false)
		}},
		"DescribeTopics": {keyMetadata, func(ctx context.Context) error { return client.DescribeTopics(ctx, []string{topic})[0].Err }},
		"CreateTopics": {keyCreateTopics, func(ctx context.Context) error {
			_, err := client.CreateTopic(ctx, NewTopic{Name: topic})
			return err
		}},
		"Cluster": {keyDescribeCluster, func(ctx context.Context) error {
			fresh := NewClient(Options{BootstrapServers: recorder.BootstrapServers()})
			defer func() { _ = fresh.Close() }()
			_, err := fresh.Cluster(ctx)
			return err
		}},
	}
	for name, tt := range calls {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(testContext(t))
			// The context ends after the request was sent, long before the request timeout of 30 s.
			stop := recorder.Intercept(func(q testbed.Request) testbed.Verdict {
				if q.Key != tt.key {
					return testbed.Forward()
				}
				cancel()
				return testbed.NoAnswer()
			})
			err := tt.call(ctx)
			stop()
			if !errors.Is(err, context.Canceled) {
				t.Fatalf("got %v", err)
			}
			if err := tt.call(testContext(t)); name != "CreateTopics" && err != nil {
				t.Errorf("the next call fails: %v", err)
			}
		})
	}
	waitStored(t, cluster, topic, map[string]string{"flush.ms": "1"})
}

func TestCloseEndsCallsInProgress(t *testing.T) {
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	recorder.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyDescribeConfigs {
			return testbed.Forward()
		}
		go func() { _ = client.Close() }()
		return testbed.NoAnswer()
	})
	for range 2 {
		err := client.DescribeConfigs(testContext(t), []Entity{Topic(topic)}, DescribeConfigsOptions{})[0].Err
		if !errors.Is(err, transport.ErrClosed) {
			t.Errorf("got %v", err)
		}
	}
}

func TestCodesAreRetriedOrNot(t *testing.T) {
	for _, tt := range []struct {
		code    int16
		retried bool
	}{
		{kerr.NotController.Code, true}, {kerr.RequestTimedOut.Code, true}, {kerr.BrokerNotAvailable.Code, true}, {kerr.NetworkException.Code, true},
		{kerr.LeaderNotAvailable.Code, true}, {kerr.ThrottlingQuotaExceeded.Code, true},
		{kerr.UnknownServerError.Code, false}, {kerr.UnknownTopicOrPartition.Code, false}, {kerr.TopicAuthorizationFailed.Code, false},
		{kerr.InvalidConfig.Code, false}, {kerr.PolicyViolation.Code, false}, {199, false},
	} {
		t.Run(transport.CodeName(tt.code), func(t *testing.T) {
			client, fake := fakeClient(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
			for _, key := range []kmsg.Key{kmsg.DescribeConfigs, kmsg.IncrementalAlterConfigs, kmsg.Metadata} {
				fake.ControlKey(int16(key), func(request kmsg.Request) (kmsg.Response, error, bool) {
					if tt.code == kerr.UnknownTopicOrPartition.Code {
						fake.KeepControl() // all live brokers are asked before a topic counts as missing
					}
					return rejectionOf(request, tt.code), nil, true
				})
			}
			ctx := testContext(t)
			errs := map[string]error{
				"Metadata":        client.DescribeTopics(ctx, []string{"orders"})[0].Err,
				"AlterConfigs":    alterOne(ctx, client, Alteration{Entity: Topic("orders"), Set: map[string]string{"flush.ms": "1"}}, false),
				"DescribeConfigs": client.DescribeConfigs(ctx, []Entity{Topic("orders")}, DescribeConfigsOptions{})[0].Err,
			}
			for op, err := range errs {
				var refused *Error
				switch {
				case tt.retried && err != nil:
					t.Errorf("%s: %v", op, err)
				case !tt.retried && (!errors.As(err, &refused) || refused.Code != tt.code || refused.Operation != op):
					t.Errorf("%s: got %v", op, err)
				}
			}
		})
	}
}

// rejectionOf returns a response with an error for the topic "orders".
func rejectionOf(request kmsg.Request, code int16) kmsg.Response {
	switch response := request.ResponseKind().(type) {
	case *kmsg.DescribeConfigsResponse:
		r := kmsg.NewDescribeConfigsResponseResource()
		r.ResourceType, r.ResourceName, r.ErrorCode = kmsg.ConfigResourceTypeTopic, "orders", code
		response.Resources = append(response.Resources, r)
		return response
	case *kmsg.IncrementalAlterConfigsResponse:
		r := kmsg.NewIncrementalAlterConfigsResponseResource()
		r.ResourceType, r.ResourceName, r.ErrorCode = kmsg.ConfigResourceTypeTopic, "orders", code
		response.Resources = append(response.Resources, r)
		return response
	case *kmsg.MetadataResponse:
		r := kmsg.NewMetadataResponseTopic()
		r.Topic, r.ErrorCode = new("orders"), code
		response.Topics = append(response.Topics, r)
		return response
	default:
		return response
	}
}

// During a rolling upgrade, the request may go to a new broker first and then to an old one.
func TestARepeatedRequestIsSentInTheVersionOfTheNextBroker(t *testing.T) {
	client, fake := fakeClient(t, kfake.NumBrokers(1))
	var newest atomic.Int32
	newest.Store(2)
	fake.ControlKey(int16(kmsg.ApiVersions), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		response := request.ResponseKind().(*kmsg.ApiVersionsResponse)
		response.ApiKeys = []kmsg.ApiVersionsResponseApiKey{
			{ApiKey: int16(kmsg.DescribeCluster)}, {ApiKey: int16(kmsg.ElectLeaders), MaxVersion: int16(newest.Load())},
		}
		return response, nil, true
	})
	var versions []int16
	_, err := client.sendToController(testContext(t), electLeadersMessage(&sarama.ElectLeadersRequest{}), 0, func(r *sarama.ElectLeadersResponse) error {
		if versions = append(versions, r.Version); len(versions) > 1 {
			return nil
		}
		newest.Store(1)
		client.CloseIdle()
		return newError(opElectLeaders, Entity{}, kerr.NotController.Code, "", nil)
	})
	if err != nil || len(versions) != 2 || versions[0] != 2 || versions[1] != 1 {
		t.Errorf("sent in versions %v: %v", versions, err)
	}
}

// After one slow response, requests go to other brokers.
func TestSlowBrokerIsPassedOver(t *testing.T) {
	c, cluster, recorder := recordedClient(t, 30*time.Second)
	topic := cluster.UniqueTopic(t, 1, 1)
	var slow int32 = -1
	stop := recorder.Intercept(func(r testbed.Request) testbed.Verdict {
		if r.Key != keyDescribeConfigs {
			return testbed.Forward()
		}
		if slow < 0 {
			slow = int32(r.Broker)
		}
		if int32(r.Broker) == slow {
			// The response is delayed, not the request, so that the broker itself is not disturbed.
			return testbed.EditAnswer(func(kmsg.Response) { time.Sleep(1100 * time.Millisecond) })
		}
		return testbed.Forward()
	})
	defer stop()
	for range 10 {
		if response := c.DescribeConfigs(t.Context(), []Entity{Topic(topic)}, DescribeConfigsOptions{})[0]; response.Err != nil {
			t.Fatal(response.Err)
		}
	}
	asked := 0
	for _, r := range recorder.RequestsOf(keyDescribeConfigs) {
		if int32(r.Broker) == slow {
			asked++
		}
	}
	if asked != 1 || recorder.Count(keyDescribeConfigs) != 10 {
		t.Errorf("the slow broker %d was asked %d times: %s", slow, asked, recorder)
	}
}

// One of the brokers takes two seconds for each response.
func TestManyTopicsWithASlowBroker(t *testing.T) {
	cluster := testbed.Shared(t)
	names := cluster.UniqueTopics(t, 60)
	recorder := testbed.Record(t, cluster)
	for name, kind := range map[string]struct {
		key int16
		do  func(c *Client, name string) error
		// atFirst is how many requests can be in progress before the first slow response: two
		// batches and a prefetch.
		atFirst int
	}{
		"reads": {keyDescribeConfigs, func(c *Client, name string) error {
			return c.PrefetchedConfigs(t.Context(), Topic(name), DescribeConfigsOptions{}).Err
		}, workers + 1},
		"validations": {keyIncremental, func(c *Client, name string) error {
			return alterOne(t.Context(), c, Alteration{Entity: Topic(name), Set: map[string]string{"flush.ms": "1000"}}, true)
		}, workers},
	} {
		t.Run(name, func(t *testing.T) {
			for slow := range 3 {
				c := newTestClient(t, Options{BootstrapServers: recorder.BootstrapServers()})
				// The first connection may go to the slow broker.
				if _, err := c.Cluster(t.Context()); err != nil {
					t.Fatal(err)
				}
				recorder.Reset()
				over := make(chan struct{})
				stop := recorder.Intercept(func(r testbed.Request) testbed.Verdict {
					if r.Broker != slow+1 {
						return testbed.Forward()
					}
					return testbed.EditAnswer(func(kmsg.Response) {
						select {
						case <-time.After(2 * time.Second):
						case <-over:
						}
					})
				})
				start := time.Now()
				side(10, names, func(name string) {
					if err := kind.do(c, name); err != nil {
						t.Errorf("%s: %v", name, err)
					}
				})
				stop()
				close(over)
				asked := 0
				for _, r := range recorder.RequestsOf(kind.key) {
					if r.Broker == slow+1 {
						asked++
					}
				}
				t.Logf("broker %d slow: asked %d times, %s in all", slow+1, asked, time.Since(start).Round(100*time.Millisecond))
				if asked > kind.atFirst {
					t.Errorf("the slow broker %d was asked %d times: %s", slow+1, asked, recorder)
				}
			}
		})
	}
}

func TestOneBrokerOfThree(t *testing.T) {
	// The controller is a separate node. If it is paused, a broker waits up to 30 s for it, and so
	// does every write.
	ctx := testContext(t)
	cluster := testbed.Own(t, testbed.Options{SeparateControllers: true})
	topic := cluster.UniqueTopic(t, 1, 3)
	opts := Options{BootstrapServers: cluster.BootstrapServers(), RequestTimeout: 6 * time.Second}
	client := plainClient(t, opts)
	if _, err := client.Cluster(ctx); err != nil {
		t.Fatal(err)
	}
	value := 0
	works := func(t *testing.T, c *Client) {
		t.Helper()
		if err := c.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{})[0].Err; err != nil {
			t.Error(err)
		}
		value++
		a := Alteration{Entity: Topic(topic), Set: map[string]string{"retention.ms": fmt.Sprint(value)}}
		for _, validateOnly := range []bool{true, false} {
			if err := alterOne(ctx, c, a, validateOnly); err != nil {
				t.Error(err)
			}
		}
	}
	for _, tt := range []struct {
		name       string
		ids        []int
		hurt, heal func(int) error
	}{
		{"killed", []int{1}, func(id int) error { return cluster.Kill(ctx, id) }, func(id int) error { return cluster.Restart(ctx, id) }},
		{"paused", []int{2, 3}, cluster.Pause, cluster.Resume},
	} {
		for _, id := range tt.ids {
			t.Run(fmt.Sprintf("%s %d", tt.name, id), func(t *testing.T) {
				if err := tt.hurt(id); err != nil {
					t.Fatal(err)
				}
				works(t, client)
				works(t, plainClient(t, opts))
				err := client.DescribeConfigs(ctx, []Entity{BrokerEntity(int32(id))}, DescribeConfigsOptions{})[0].Err
				var unavailable *BrokerError
				if !errors.As(err, &unavailable) || unavailable.Broker != int32(id) || unavailable.Request != "DescribeConfigs" {
					t.Errorf("the configs of broker %d give %v", id, err)
				}
				if err := tt.heal(id); err != nil {
					t.Fatal(err)
				}
				answersAgain(ctx, t, client, int32(id))
			})
		}
	}
	waitStored(t, cluster, topic, map[string]string{"retention.ms": fmt.Sprint(value)})
}

// answersAgain waits until a restarted broker responds.
func answersAgain(ctx context.Context, t *testing.T, c *Client, id int32) {
	t.Helper()
	var last error
	err := poll.Until(ctx, 100*time.Millisecond, time.Second, func() (bool, error) {
		last = c.DescribeConfigs(ctx, []Entity{BrokerEntity(id)}, DescribeConfigsOptions{})[0].Err
		return last == nil, nil
	})
	if err != nil {
		t.Fatalf("broker %d is back, and the client returns %v", id, last)
	}
}

// The error names the step that took too long, even if the client was already connected.
func TestInterruptedCallNamesItsStep(t *testing.T) {
	client, _, recorder := recordedClient(t, 0)
	if _, err := client.Cluster(testContext(t)); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(testContext(t))
	recorder.Intercept(func(testbed.Request) testbed.Verdict {
		cancel()
		return testbed.NoAnswer()
	})
	_, err := client.topicNames.Get(ctx, time.Minute)
	if !errors.Is(err, context.Canceled) || !strings.HasPrefix(err.Error(), "listing the topics of the Kafka cluster: ") {
		t.Errorf("got %v", err)
	}
}
