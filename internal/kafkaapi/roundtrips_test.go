// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// expectTogether lets the first requests with these keys pass, and holds the next ones until so many have arrived.
func expectTogether(t *testing.T, recorder *testbed.Recorder, first, together int32, keys ...int16) {
	t.Helper()
	held, release := context.WithTimeout(t.Context(), 10*time.Second)
	var arrived atomic.Int32

	recorder.Intercept(func(q testbed.Request) testbed.Verdict {
		if !slices.Contains(keys, q.Key) {
			return testbed.Forward()
		}
		if n := arrived.Add(1); n == first+together {
			release()
		} else if n > first {
			<-held.Done()
		}
		return testbed.Forward()
	})

	t.Cleanup(func() {
		release()
		if arrived.Load() < first+together || errors.Is(held.Err(), context.DeadlineExceeded) {
			t.Errorf("%d requests were not in progress together:\n%s", together, recorder)
		}
	})
}

func TestIndependentReadsAreSentTogether(t *testing.T) {
	t.Run("a missing topic", func(t *testing.T) {
		c, _, recorder := recordedClient(t, 0)
		expectTogether(t, recorder, 1, 3, keyMetadata)
		if err := c.DescribeTopics(t.Context(), []string{"missing"})[0].Err; !errors.Is(err, ErrUnknownTopic) {
			t.Error(err)
		}
	})
	t.Run("its configs", func(t *testing.T) {
		c, _, recorder := recordedClient(t, 0)
		expectTogether(t, recorder, 0, 3, keyDescribeConfigs)
		missing := EntityConfigs{Entity: Topic("missing"), Err: ErrUnknownTopic}
		if err := c.ConfirmMissing(t.Context(), missing, DescribeConfigsOptions{}).Err; !errors.Is(err, ErrUnknownTopic) {
			t.Error(err)
		}
	})
	t.Run("a list", func(t *testing.T) {
		c, _, recorder := recordedClient(t, 0)
		expectTogether(t, recorder, 0, 3, keyMetadata)
		if _, err := c.TopicNames(t.Context()); err != nil {
			t.Error(err)
		}
	})
	t.Run("a topic and its reassignments", func(t *testing.T) {
		c, cluster, recorder := recordedClient(t, 0)
		topic := cluster.UniqueTopic(t, 1, 1)
		expectTogether(t, recorder, 0, 2, keyMetadata, keyListMoves)
		if state := c.DescribeTopicStates(t.Context(), []string{topic})[0]; state.Err != nil || state.MovesErr != nil {
			t.Errorf("%+v", state)
		}
	})
}

// unrelatedACLs returns creations that have neither a principal nor a resource in common.
func unrelatedACLs(prefix string, count int) (writes []aclWrite) {
	for i := range count {
		name := fmt.Sprint(prefix, i)
		writes = append(writes, aclWrite{ACL: ACL{
			Principal: "User:" + name, Host: "*", Operation: "Read", Permission: "Allow",
			ResourceType: "Topic", ResourceName: name, Pattern: "Literal",
		}})
	}
	return writes
}

func TestConfirmationOfACLsReadsLittle(t *testing.T) {
	fake := newFake(t)
	// The fake takes seconds to store thousands of ACLs.
	c := newTestClient(t, Options{BootstrapServers: fake.ListenAddrs(), RequestTimeout: time.Minute})
	var reads, lists atomic.Int32
	fake.ControlKey(kmsg.DescribeACLs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		reads.Add(1)
		if request.(*kmsg.DescribeACLsRequest).Principal == nil {
			lists.Add(1)
		}
		return nil, nil, false
	})
	write := func(prefix string, count int) {
		reads.Store(0)
		lists.Store(0)
		if err := errors.Join(c.writeACLs(t.Context(), unrelatedACLs(prefix, count))...); err != nil {
			t.Fatal(err)
		}
	}

	if write("few", 5); reads.Load() != 3 {
		t.Errorf("%d reads at three brokers", reads.Load())
	}

	write("many", 5000)
	if write("more", 5); lists.Load() != 0 || reads.Load() != 5+2 {
		t.Errorf("Next to many ACLs: %d reads, %d of them of all ACLs", reads.Load(), lists.Load())
	}
}

func TestRecentLogDirsShareOneList(t *testing.T) {
	c, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 3)
	cluster.Produce(t, topic, 1, 1000)
	leader := c.DescribeTopics(t.Context(), []string{topic})[0].Partitions[0].Leader

	for i := range 100 {
		sizes := SizesOf(c.RecentLogDirs(t.Context(), []int32{leader}, topic))
		if len(sizes) != 1 || sizes[Replica{Topic: topic, Broker: leader}] == 0 {
			t.Fatalf("Read %d: %v", i, sizes)
		}
	}
	if n := recorder.Count(opDescribeLogDirs.key); n > 20 {
		t.Errorf("%d requests for 100 reads", n)
	}

	if !c.HasReportedSpace(leader) || c.HasReportedSpace(leader%3+1) {
		t.Errorf("Only broker %d has reported its space", leader)
	}
	all := int64(0)
	for _, dir := range c.RecentLogDirs(t.Context(), []int32{leader})[0].Dirs {
		all += dir.Size()
	}
	if all < 1000 {
		t.Errorf("The topics that are left out have %d bytes", all)
	}
}

func TestTopicIsSettledAfterListsWithoutIt(t *testing.T) {
	var history moveHistory
	history.sawMove("moved")

	now := time.Now()
	for i, read := range []struct {
		after   time.Duration
		settled bool
	}{{0, false}, {settleTime / 2, false}, {settleTime / 2, true}, {2 * maxListGap, false}, {settleTime, true}} {
		now = now.Add(read.after)
		history.sawList(now)
		if history.isSettled("resting", now) != read.settled || history.isSettled("moved", now) {
			t.Errorf("Read %d: want %t for the resting topic, and false for the moved one", i, read.settled)
		}
	}
}
