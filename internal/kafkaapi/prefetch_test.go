// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"fmt"
	"maps"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// It has a cluster of its own, because the other tests need one with few topics.
func TestThousandTopicsTakeFewRequests(t *testing.T) {
	cluster := testbed.Own(t, testbed.Options{})
	names := make([]string, 1000)
	for i := range names {
		names[i] = fmt.Sprintf("large-%04d", i)
	}
	if _, err := cluster.Admin(t).CreateTopics(t.Context(), 1, 1, nil, names...); err != nil {
		t.Fatal(err)
	}
	cluster.WaitTopic(t, names[len(names)-1], 1)
	recorder := testbed.Record(t, cluster)
	for _, parallelism := range []int{10, 100} {
		t.Run(fmt.Sprintf("parallelism %d", parallelism), func(t *testing.T) {
			dialer := &countingDialer{}
			c := NewClient(Options{BootstrapServers: recorder.BootstrapServers(), Dialer: dialer})
			defer func() {
				_ = c.Close()
				if dialer.opened == 0 || dialer.open != 0 {
					t.Errorf("%d of %d connections are left", dialer.open, dialer.opened)
				}
			}()
			recorder.Reset()
			side(parallelism, names, func(name string) {
				if answer := c.PrefetchedConfigs(t.Context(), Topic(name), DescribeConfigsOptions{}); answer.Err != nil || len(answer.Configs) == 0 {
					t.Errorf("%s: %v", name, answer.Err)
				}
			})
			described, listed := recorder.Count(keyDescribeConfigs), recorder.Count(keyMetadata)
			t.Logf("refresh: %d DescribeConfigs, %d Metadata", described, listed)
			if described > map[int]int{10: 110, 100: 12}[parallelism] || listed > 1 {
				t.Errorf("a refresh of %d topics took %d DescribeConfigs and %d Metadata", len(names), described, listed)
			}
			for _, validateOnly := range []bool{true, false} {
				recorder.Reset()
				side(parallelism, names, func(name string) {
					change := Alteration{Entity: Topic(name), Set: map[string]string{"retention.ms": fmt.Sprint(100_000 + parallelism)}}
					if err := c.AlterConfigs(t.Context(), []Alteration{change}, validateOnly)[0].Err; err != nil {
						t.Errorf("%s: %v", name, err)
					}
				})
				sent := recorder.Count(keyIncremental)
				t.Logf("validate only %v: %d IncrementalAlterConfigs", validateOnly, sent)
				if sent > 4*len(names)/parallelism {
					t.Errorf("%d requests for %d topics", sent, len(names))
				}
			}
			// The number of connections does not depend on the number of callers.
			if dialer.most > len(cluster.Brokers())*transport.MaxConnections {
				t.Errorf("%d connections at once", dialer.most)
			}
		})
	}
	t.Run("written after it was fetched", func(t *testing.T) { writtenAfterFetched(t, recorder, names) })
	t.Run("all at once", func(t *testing.T) { thousandWritesAtOnce(t, cluster, recorder, names) })
}

// A prefetched response is used for a topic that was not written, and not for one that was.
func writtenAfterFetched(t *testing.T, recorder *testbed.Recorder, names []string) {
	c := newTestClient(t, Options{BootstrapServers: recorder.BootstrapServers()})
	requests := func(topic string) (n int) {
		for _, request := range recorder.RequestsOf(keyDescribeConfigs) {
			for _, r := range request.Body.(*kmsg.DescribeConfigsRequest).Resources {
				if r.ResourceName == topic {
					n++
				}
			}
		}
		return n
	}
	recorder.Reset()
	side(10, names[:2*configsThreshold], func(name string) {
		if found := c.PrefetchedConfigs(t.Context(), Topic(name), DescribeConfigsOptions{}); found.Err != nil {
			t.Error(found.Err)
		}
	})
	written, other := names[500], names[501]
	for ctx := testContext(t); requests(written) == 0 || requests(other) == 0; runtime.Gosched() {
		if ctx.Err() != nil {
			t.Fatal("nothing was prefetched")
		}
	}
	if err := alterOne(t.Context(), c, Alteration{Entity: Topic(written), Set: map[string]string{"retention.ms": "123456"}}, false); err != nil {
		t.Fatal(err)
	}
	recorder.Reset()
	if found := c.PrefetchedConfigs(t.Context(), Topic(other), DescribeConfigsOptions{}); found.Err != nil || requests(other) != 0 {
		t.Errorf("a prefetched topic was requested again: %v, %s", found.Err, recorder)
	}
	if found := c.PrefetchedConfigs(t.Context(), Topic(written), DescribeConfigsOptions{}); found.Err != nil || requests(written) != 1 {
		t.Errorf("a written topic was not requested again: %v, %s", found.Err, recorder)
	}
}

// Together, they are more records than KRaft accepts in one request.
func thousandWritesAtOnce(t *testing.T, cluster *testbed.Cluster, recorder *testbed.Recorder, names []string) {
	c := newTestClient(t, Options{BootstrapServers: recorder.BootstrapServers()})
	set := fifteenConfigs()
	recorder.Reset()
	side(len(names), names, func(name string) {
		if err := c.AlterConfigs(t.Context(), []Alteration{{Entity: Topic(name), Set: set}}, false)[0].Err; err != nil {
			t.Errorf("%s: %v", name, err)
		}
	})
	written := 0
	for _, request := range recorder.RequestsOf(keyIncremental) {
		records := 0
		for _, resource := range request.Body.(*kmsg.IncrementalAlterConfigsRequest).Resources {
			records += len(resource.Configs)
		}
		if records > 10_000 {
			t.Errorf("a request of %d records", records)
		}
		written += records
	}
	sent := recorder.Count(keyIncremental)
	t.Logf("%d records in %d requests", written, sent)
	if written != len(names)*len(set) || sent > len(names)/10 {
		t.Errorf("%d records in %d requests", written, sent)
	}
	for i := 0; i < len(names); i += 50 {
		waitStored(t, cluster, names[i], set)
	}
}

// Ten resources must not list all topics of a large cluster.
func TestTenResourcesOnAnEnormousCluster(t *testing.T) {
	ctx := testContext(t)
	names := make([]string, 20_000)
	for i := range names {
		names[i] = fmt.Sprintf("foreign-%05d", i)
	}
	fake := newFake(t, kfake.SeedTopics(1, names...))
	dialer := &countingDialer{}
	client := newTestClient(t, Options{BootstrapServers: fake.ListenAddrs(), Dialer: dialer})
	var mu sync.Mutex
	whole, named := 0, 0
	fake.ControlKey(keyMetadata, func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		mu.Lock()
		defer mu.Unlock()
		if m := request.(*kmsg.MetadataRequest); m.Topics == nil {
			whole++
		} else {
			named = max(named, len(m.Topics))
		}
		return nil, nil, false
	})
	side(10, names[:10], func(name string) {
		if response := client.PrefetchedConfigs(ctx, Topic(name), DescribeConfigsOptions{}); response.Err != nil {
			t.Error(response.Err)
		}
		if state := client.PrefetchedTopicState(ctx, name); state.Err != nil || len(state.Partitions) != 1 {
			t.Errorf("%+v", state)
		}
	})
	if whole != 0 || named == 0 || named > 10 {
		t.Errorf("%d requests for all topics, and for up to %d by name", whole, named)
	}
	// The names of all topics are 800 kB, all configs of ten topics 30 kB.
	ten := dialer.received
	if ten == 0 || ten > 200_000 {
		t.Errorf("Ten topics took %d bytes", ten)
	}
	if all, err := client.TopicNames(ctx); err != nil || len(all) != len(names) || whole != len(fake.ListenAddrs()) {
		t.Errorf("All names: %d, %v, and %d requests for all", len(all), err, whole)
	}
	if all := dialer.received - ten; all < 400_000 {
		t.Errorf("All names took %d bytes: the count does not count", all)
	}
}

func TestLayoutHasThrottledReplicas(t *testing.T) {
	cluster := testbed.Shared(t)
	rec := testbed.Record(t, cluster)
	c := newTestClient(t, Options{BootstrapServers: rec.BootstrapServers()})
	ctx := testContext(t)
	keys := ThrottledReplicasKeys()
	var names []string
	for range 8 {
		names = append(names, cluster.UniqueTopic(t, 1, 1))
	}
	throttled := Alteration{Entity: Topic(names[0]), Set: map[string]string{keys[0]: "0:1", keys[1]: "*"}}
	if err := c.AlterConfigs(ctx, []Alteration{throttled}, false)[0].Err; err != nil {
		t.Fatal(err)
	}
	awaitThrottled(t, c, names[0], throttled.Set)
	rec.Reset()
	var all sync.WaitGroup
	for i, name := range names {
		all.Go(func() {
			l := c.PrefetchedTopicState(ctx, name)
			want := map[string]string{}
			if i == 0 {
				want = throttled.Set
			}
			if l.Err != nil || l.ThrottledErr != nil || !maps.Equal(l.Throttled, want) {
				t.Errorf("Topic %d: %v, %v, %v; want %v", i, l.Throttled, l.Err, l.ThrottledErr, want)
			}
		})
	}
	all.Wait()
	const describeConfigs = 32
	if n := rec.Count(describeConfigs); n > 4 {
		t.Errorf("%d requests for the lists of %d topics:\n%s", n, len(names), rec)
	}
	if err := c.AlterConfigs(ctx, []Alteration{{Entity: Topic(names[0]), Delete: keys}}, false)[0].Err; err != nil {
		t.Fatal(err)
	}
	awaitThrottled(t, c, names[0], nil)
}

func awaitThrottled(t *testing.T, c *Client, topic string, want map[string]string) {
	t.Helper()
	var got map[string]string
	for until := time.Now().Add(10 * time.Second); time.Now().Before(until); time.Sleep(20 * time.Millisecond) {
		if got = c.PrefetchedTopicState(testContext(t), topic).Throttled; maps.Equal(got, want) {
			return
		}
	}
	t.Fatalf("The lists of %q are %v, want %v", topic, got, want)
}

func TestConcurrentReadsOfATopicShareRequests(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	const callers = 60
	topic := cluster.UniqueTopic(t, 2, 1)
	if _, _, err := client.RegisteredBrokers(ctx); err != nil { // connects
		t.Fatal(err)
	}
	recorder.Reset()

	var callersAtWork sync.WaitGroup
	errs := make(chan error, 4*callers)
	for range callers {
		callersAtWork.Go(func() {
			brokers, _, err := client.RegisteredBrokers(ctx)
			if err == nil && len(brokers) != 3 {
				err = fmt.Errorf("%d brokers", len(brokers))
			}
			errs <- err
			_, err = client.MayAlterCluster(ctx)
			errs <- err
			moving, err := client.AllReassignments(ctx)
			if err == nil && len(moving[topic]) > 0 {
				err = fmt.Errorf("a topic at rest moves: %v", moving)
			}
			errs <- err
			dirs := client.DescribeLogDirs(ctx, []int32{1}, TopicPartitions{topic: {0, 1}})[0]
			errs <- dirs.Err
		})
	}
	callersAtWork.Wait()
	close(errs)
	for err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, request := range []kmsg.Key{kmsg.DescribeCluster, kmsg.ListPartitionReassignments, kmsg.DescribeLogDirs} {
		if n := recorder.Count(int16(request)); n == 0 || n > callers/3 {
			t.Errorf("%d callers cost %d %s", callers, n, request.Name())
		}
	}
}
