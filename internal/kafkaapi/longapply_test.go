// SPDX-License-Identifier: MPL-2.0

package kafkaapi_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// A throttled reassignment can take hours. The provider must not open a connection each minute.
func TestLongReassignmentKeepsItsConnectionsAndGoroutines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const bytesPerSecond = 1_000_000
		network := &memoryNetwork{}
		fake := slowReassignment(t, network, 31*time.Minute)
		client := kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: fake.ListenAddrs(), Dialer: network})
		run := runstate.Run{Kafka: client, Reassignment: reassign.Settings{ThrottleBytesPerSecond: bytesPerSecond, StallTimeout: time.Hour}}
		executor := run.NewExecutor()
		start := time.Now()
		done := make(chan struct{})
		go func() {
			defer close(done)
			outcome, err := executor.Run(t.Context(), reassign.Job{Topic: "orders", Moves: []reassign.Move{{From: []int32{0, 1}, To: []int32{0, 2}}}})
			if err != nil || len(outcome.Done) != 1 {
				t.Errorf("got %+v, %v", outcome, err)
			}
		}()
		count := func(after time.Duration) [2]int {
			time.Sleep(time.Until(start.Add(after)))
			synctest.Wait()
			open, opened := network.connections()
			t.Logf("after %v: %d connections open, %d opened so far, %d goroutines", after, open, opened, goroutinesInBubble())
			return [2]int{open, goroutinesInBubble()}
		}

		early, late := count(2*time.Minute), count(30*time.Minute)

		if early != late || early[0] == 0 {
			t.Errorf("%v connections and goroutines after 2 minutes, %v after 30", early, late)
		}
		<-done
		_ = client.Close()
		fake.Close()
	})
}

// goroutinesInBubble does not count those of earlier tests.
func goroutinesInBubble() int {
	stacks := make([]byte, 1<<20)
	return bytes.Count(stacks[:runtime.Stack(stacks, true)], []byte("synctest bubble"))
}

// Connections that only a burst of requests needed are closed while other requests go on.
func TestConnectionsOfABurstAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &memoryNetwork{}
		fake, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.ListenFn(network.Listen), kfake.SeedTopics(1, "orders"))
		if err != nil {
			t.Fatal(err)
		}
		client := kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: fake.ListenAddrs(), Dialer: network})
		fake.ControlKey(int16(kmsg.ElectLeaders), func(kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			fake.SleepControl(func() { time.Sleep(time.Second) })
			return nil, nil, false
		})
		var burst sync.WaitGroup
		for range 6 {
			burst.Go(func() {
				if _, err := client.ElectPreferredLeaders(t.Context(), kafkaapi.TopicPartitions{"orders": {0}}); err != nil {
					t.Error(err)
				}
			})
		}
		burst.Wait()
		if open, _ := network.connections(); open < 6 {
			t.Errorf("%d connections for 6 requests at a time", open)
		}

		for range 5 {
			time.Sleep(time.Minute)
			if _, err := client.Cluster(t.Context()); err != nil {
				t.Error(err)
			}
		}

		synctest.Wait()
		if open, _ := network.connections(); open != 1 {
			t.Errorf("%d connections are open after 5 minutes with one request each, want 1", open)
		}
		_ = client.Close()
		fake.Close()
	})
}

// Every assignment reads the brokers and its permissions several times. All of them must share the
// responses.
func TestManyDecisionsCostOneDescribeClusterASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &memoryNetwork{}
		fake, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.ListenFn(network.Listen))
		if err != nil {
			t.Fatal(err)
		}
		requests := 0
		fake.ControlKey(int16(kmsg.DescribeCluster), func(kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			requests++
			return nil, nil, false
		})
		client := kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: fake.ListenAddrs(), Dialer: network})
		start := time.Now()
		var callers sync.WaitGroup
		for range 100 {
			callers.Go(func() {
				for time.Since(start) < 15*time.Second {
					_, _, refreshErr := client.CachedBrokers(t.Context())
					_, _, decisionErr := client.RegisteredBrokers(t.Context())
					may, err := client.MayAlterCluster(t.Context())
					if err := errors.Join(refreshErr, decisionErr, err); !may && !errors.Is(err, kafkaapi.ErrUnsupported) {
						t.Errorf("got %t, %v", may, err)
					}
					time.Sleep(100 * time.Millisecond)
				}
			})
		}
		callers.Wait()
		if requests > 20 {
			t.Errorf("%d DescribeCluster in 15 seconds, want one a second and a few at the start", requests)
		}
		_ = client.Close()
		fake.Close()
	})
}

// slowReassignment starts a fake cluster in which the partition of the topic "orders" takes this
// long to get its new replicas.
func slowReassignment(t *testing.T, network *memoryNetwork, takes time.Duration) *kfake.Cluster {
	t.Helper()
	fake, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.ListenFn(network.Listen), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	var begun time.Time
	present, adding, removing := []int32{0, 1}, []int32{2}, []int32{1}
	moving := func() bool { return !begun.IsZero() && time.Since(begun) < takes }
	fake.ControlKey(int16(kmsg.AlterPartitionAssignments), func(kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		begun = time.Now()
		return nil, nil, false
	})
	fake.ControlKey(int16(kmsg.ListPartitionReassignments), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		answer := request.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
		if moving() {
			answer.Topics = []kmsg.ListPartitionReassignmentsResponseTopic{{Topic: "orders", Partitions: []kmsg.ListPartitionReassignmentsResponseTopicPartition{
				{Replicas: []int32{0, 2, 1}, AddingReplicas: adding, RemovingReplicas: removing},
			}}}
		}
		return answer, nil, true
	})
	fake.ControlKey(int16(kmsg.Metadata), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		replicas := present
		switch {
		case moving():
			replicas = []int32{0, 2, 1}
		case !begun.IsZero():
			replicas = []int32{0, 2}
		}
		answer := request.ResponseKind().(*kmsg.MetadataResponse)
		topic := kmsg.NewMetadataResponseTopic()
		topic.Topic = new("orders")
		partition := kmsg.NewMetadataResponseTopicPartition()
		partition.Replicas, partition.ISR = replicas, slices.Clone(replicas[:2])
		if moving() {
			partition.ISR = present
		}
		topic.Partitions = append(topic.Partitions, partition)
		answer.Topics = append(answer.Topics, topic)
		return answer, nil, true
	})
	return fake
}

// memoryNetwork connects clients with servers in memory, so that both can live in the simulated
// time of a testing/synctest bubble.
type memoryNetwork struct {
	mu        sync.Mutex
	listeners map[string]*memoryListener
	opened    int
	open      map[net.Conn]bool
}

// Listen gives each server an address of its own.
func (n *memoryNetwork) Listen(string, string) (net.Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.listeners == nil {
		n.listeners, n.open = map[string]*memoryListener{}, map[net.Conn]bool{}
	}
	l := &memoryListener{
		address: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 9092 + len(n.listeners)},
		dialled: make(chan net.Conn), closed: make(chan struct{}),
	}
	n.listeners[l.address.String()] = l
	return l, nil
}

// DialContext connects to a server of this network.
func (n *memoryNetwork) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	n.mu.Lock()
	l := n.listeners[address]
	n.mu.Unlock()
	if l == nil {
		return nil, fmt.Errorf("%s: %w", address, syscall.ECONNREFUSED)
	}
	near, far := net.Pipe()
	select {
	case l.dialled <- far:
	case <-l.closed:
		return nil, fmt.Errorf("%s: %w", address, syscall.ECONNREFUSED)
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.opened++
	n.open[near] = true
	return &memoryConn{Conn: near, network: n}, nil
}

// connections returns how many connections are open and how many there have been.
func (n *memoryNetwork) connections() (open, opened int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.open), n.opened
}

// memoryConn is the client's end of a connection.
type memoryConn struct {
	net.Conn
	network *memoryNetwork
}

func (c *memoryConn) Close() error {
	c.network.mu.Lock()
	delete(c.network.open, c.Conn)
	c.network.mu.Unlock()
	return c.Conn.Close()
}

type memoryListener struct {
	address net.Addr
	dialled chan net.Conn
	once    sync.Once
	closed  chan struct{}
}

func (l *memoryListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.dialled:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *memoryListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

func (l *memoryListener) Addr() net.Addr { return l.address }
