// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// busyLeader answers the lookups for a topic with two partitions. Partition 0 always has an answer. The fields describe
// partition 1.
type busyLeader struct {
	start, local, end int64
	// first is the answer to a consumer's lookup of the highest timestamp, and later has those to the repetitions.
	first answer
	later []answer

	mu sync.Mutex
	// repeated has the partitions of each repetition.
	repeated [][]int32
	cutOff   time.Time
}

type answer int

const (
	noRecord answer = iota
	aRecord
	anError
	noResponse
)

const newestOffset = 12

func (b *busyLeader) respond(request *kmsg.ListOffsetsRequest) *kmsg.ListOffsetsResponse {
	b.mu.Lock()
	defer b.mu.Unlock()

	var asked []int32
	topic, newest := kmsg.ListOffsetsResponseTopic{Topic: "orders"}, b.first
	if request.ReplicaID == debuggingReplica {
		newest = b.later[min(len(b.repeated), len(b.later)-1)]
	}
	for _, p := range request.Topics[0].Partitions {
		found := kmsg.NewListOffsetsResponseTopicPartition()
		found.Partition, asked = p.Partition, append(asked, p.Partition)
		switch {
		case p.Timestamp >= 0: // the first record of a dense topic is at the cut-off
			b.cutOff, found.Offset, found.Timestamp = time.UnixMilli(p.Timestamp), 5, p.Timestamp
		case p.Timestamp != maxTimestamp:
			found.Offset = map[int64]int64{-1: b.end, -2: b.start, earliestLocal: b.local}[p.Timestamp]
		case newest == aRecord || p.Partition == 0:
			found.Offset, found.Timestamp = newestOffset, time.Now().UnixMilli()
		case newest == anError:
			found.ErrorCode = kerr.NotLeaderForPartition.Code
		}
		topic.Partitions = append(topic.Partitions, found)
	}

	if request.ReplicaID == debuggingReplica {
		b.repeated = append(b.repeated, asked)
	}
	if newest == noResponse {
		return nil
	}
	return &kmsg.ListOffsetsResponse{Version: request.Version, Topics: []kmsg.ListOffsetsResponseTopic{topic}}
}

func (b *busyLeader) client(t *testing.T) *Leaders {
	t.Helper()
	fake := newFake(t, kfake.NumBrokers(1), kfake.SeedTopics(2, "orders"))
	fake.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		if response := b.respond(r.(*kmsg.ListOffsetsRequest)); response != nil {
			return response, nil, true
		}
		return nil, nil, true
	})

	return newTestClient(t, Options{BootstrapServers: fake.ListenAddrs(), RequestTimeout: 3 * time.Second}).NewLeaders(time.Hour)
}

func (b *busyLeader) read(t *testing.T) TopicWrites {
	t.Helper()
	found := b.client(t).NewWriteReader(time.Hour).Read(t.Context(), []string{"orders"})[0]
	if found.Err != nil || len(found.Partitions) != 2 {
		t.Fatalf("%d partitions were read: %v", len(found.Partitions), found.Err)
	}
	return found
}

func TestNewestRecordThatIsNotYetReplicated(t *testing.T) {
	for name, tt := range map[string]struct {
		leader      *busyLeader
		repetitions int
		isKnown     bool
	}{
		"it is replicated":         {&busyLeader{end: 10, first: aRecord}, 0, true},
		"it is not":                {&busyLeader{end: 10, later: []answer{aRecord}}, 1, true},
		"more arrive meanwhile":    {&busyLeader{end: 10, later: []answer{noRecord, noRecord, aRecord}}, 3, true},
		"some records are local":   {&busyLeader{local: 9, end: 10, later: []answer{aRecord}}, 1, true},
		"no answer has a record":   {&busyLeader{end: 10, later: []answer{noRecord}}, 3, false},
		"the platform rejects it":  {&busyLeader{end: 10, later: []answer{anError}}, 1, false},
		"the leader hangs":         {&busyLeader{end: 10, later: []answer{noResponse}}, 1, false},
		"it never had records":     {&busyLeader{later: []answer{aRecord}}, 0, false},
		"all records were deleted": {&busyLeader{start: 10, end: 10, later: []answer{aRecord}}, 0, false},
		"no record is local":       {&busyLeader{local: 10, end: 10, later: []answer{aRecord}}, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			found := tt.leader.read(t).Partitions
			if isKnown := found[1].Newest.Offset == newestOffset; isKnown != tt.isKnown || found[0].Newest.Offset != newestOffset {
				t.Errorf("The newest records are %v and %v", found[0].Newest, found[1].Newest)
			}

			tt.leader.mu.Lock()
			defer tt.leader.mu.Unlock()
			if want := slices.Repeat([][]int32{{1}}, tt.repetitions); !slices.EqualFunc(tt.leader.repeated, want, slices.Equal) {
				t.Errorf("The repetitions have the partitions %v, want %v", tt.leader.repeated, want)
			}
		})
	}
}

func TestDelayLeadsBackToTheCutOff(t *testing.T) {
	leader := &busyLeader{end: 10, first: aRecord}
	found := leader.read(t)

	leader.mu.Lock()
	defer leader.mu.Unlock()
	if cutOff := found.At.Add(-found.Delay - time.Hour); !cutOff.Equal(leader.cutOff) {
		t.Errorf("The cut-off is %v, and the broker got %v", cutOff, leader.cutOff)
	}
}

func TestOffsetsSinceAFixedTime(t *testing.T) {
	leader, since := &busyLeader{}, time.UnixMilli(1_700_000_000_123)
	found := leader.client(t).NewOffsetReader().Since(t.Context(), "orders", since)

	leader.mu.Lock()
	defer leader.mu.Unlock()
	if found.Err != nil || found.First[1] != 5 || !leader.cutOff.Equal(since) {
		t.Errorf("The offsets are %v (%v), and the broker got %v", found.First, found.Err, leader.cutOff)
	}
}

func TestPrefetchedOffsetsKeepTheFixedTime(t *testing.T) {
	names, since := make([]string, 3*offsetsThreshold), time.UnixMilli(1_700_000_000_123)
	for i := range names {
		names[i] = fmt.Sprint("topic-", i)
	}

	// The offset of each answer is the timestamp that was asked for.
	var requests atomic.Int64
	fake := newFake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, names...))
	fake.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		requests.Add(1)
		response := &kmsg.ListOffsetsResponse{Version: r.GetVersion()}
		for _, topic := range r.(*kmsg.ListOffsetsRequest).Topics {
			found := []kmsg.ListOffsetsResponseTopicPartition{{Offset: topic.Partitions[0].Timestamp}}
			response.Topics = append(response.Topics, kmsg.ListOffsetsResponseTopic{Topic: topic.Topic, Partitions: found})
		}
		return response, nil, true
	})

	reader := newTestClient(t, Options{BootstrapServers: fake.ListenAddrs()}).NewLeaders(time.Hour).NewOffsetReader()
	for _, name := range names {
		if found := reader.Since(t.Context(), name, since); found.Err != nil || found.First[0] != since.UnixMilli() {
			t.Errorf("%s was read since %v: %v", name, found.First, found.Err)
		}
	}
	if sent := requests.Load(); sent >= int64(len(names)) {
		t.Errorf("Nothing was prefetched: %d requests", sent)
	}
}

func TestLeaderThatLetsARepetitionTimeOutGetsNoOther(t *testing.T) {
	leader := &busyLeader{end: 10, later: []answer{noResponse}}
	reader := leader.client(t).NewWriteReader(time.Hour)
	for range 2 {
		if found := reader.Read(t.Context(), []string{"orders"})[0]; found.Err != nil || len(found.Partitions) != 2 {
			t.Errorf("%d partitions were read: %v", len(found.Partitions), found.Err)
		}
	}

	leader.mu.Lock()
	defer leader.mu.Unlock()
	if len(leader.repeated) != 1 {
		t.Errorf("The plan waits %d times", len(leader.repeated))
	}
}
