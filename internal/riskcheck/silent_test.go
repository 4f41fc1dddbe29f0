// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// hungLeader is a cluster whose broker 1 does not answer some lookups of offsets. It leads partition 1 of the topics "a"
// and "b". Broker 0 leads partition 0.
type hungLeader struct {
	kafka *kafkaapi.Client
	// waits counts the requests without a response.
	waits atomic.Int32
}

func newHungLeader(t *testing.T, hangs func(timestamp int64) bool) *hungLeader {
	t.Helper()
	fake, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(2, "a", "b"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)

	for _, topic := range []string{"a", "b"} {
		for id := range int32(2) {
			if err := fake.MoveTopicPartition(topic, id, id); err != nil {
				t.Fatal(err)
			}
		}
	}

	h := &hungLeader{kafka: kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: fake.ListenAddrs(), RequestTimeout: time.Second})}
	t.Cleanup(func() { _ = h.kafka.Close() })
	fake.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		isDropped := fake.CurrentNode() == 1 && hangs(r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions[0].Timestamp)
		if isDropped {
			h.waits.Add(1)
		}
		return nil, nil, isDropped
	})
	return h
}

func TestPlanWaitsAtMostTwiceForAHungLeader(t *testing.T) {
	t.Parallel()
	reads := []func(t *testing.T, f *Facts, topic string) string{
		func(t *testing.T, f *Facts, topic string) string { return f.Records(t.Context(), topic).NotRead.Text },
		func(t *testing.T, f *Facts, topic string) string {
			return f.Writes(t.Context(), []string{topic})[topic].NotRead.Text
		},
		func(t *testing.T, f *Facts, topic string) string {
			return f.Logs(t.Context(), []string{topic})[topic].NotRead.Text
		},
		func(t *testing.T, f *Facts, topic string) string {
			return notRead(f.offsets().NewerThan(t.Context(), topic, 1000).Err).Text
		},
		func(t *testing.T, f *Facts, topic string) string {
			_, err := f.kafka.FirstOffsetsAt(t.Context(), 1, topic, []int32{1})
			return notRead(err).Text
		},
	}

	for first := range reads {
		h := newHungLeader(t, func(int64) bool { return true })
		f := NewFacts(h.kafka, Settings{})
		for i := range 2 * len(reads) {
			text := reads[(first+i)%len(reads)](t, f, []string{"a", "b"}[i/len(reads)])
			if !strings.Contains(text, "did not answer ListOffsets") || !strings.Contains(text, "shorten request_timeout") {
				t.Errorf("Reading %d after %d has the reason %q", i, first, text)
			}
		}

		if waits := h.waits.Load(); waits > 2 {
			t.Errorf("A plan that begins with reading %d waits %d times", first, waits)
		}
		if healthy := f.Writes(t.Context(), []string{"a"}, 0)["a"]; healthy.NotRead.IsSet() || len(healthy.Partitions) != 1 {
			t.Errorf("The partition of the healthy broker is %+v", healthy)
		}
	}
}

// Tiered storage can be too slow for one topic. The verdict of another must not depend on which comes first.
func TestSlowLookupByTimestampShutsNoLeaderOut(t *testing.T) {
	t.Parallel()
	const maxTimestamp = -3
	h := newHungLeader(t, func(at int64) bool { return at >= 0 || at == maxTimestamp })
	f := NewFacts(h.kafka, Settings{})

	if slow := f.Writes(t.Context(), []string{"a"})["a"]; !slow.NotRead.IsSet() {
		t.Errorf("The slow topic was read: %+v", slow)
	}
	if other := f.Records(t.Context(), "b"); other.NotRead.IsSet() {
		t.Errorf("The other topic was not read: %s", other.NotRead.Text)
	}
}

func TestOnlyAnApplyAsksAHungLeaderAgain(t *testing.T) {
	t.Parallel()
	var isBack atomic.Bool
	h := newHungLeader(t, func(int64) bool { return !isBack.Load() })
	plan, apply := NewFacts(h.kafka, Settings{}), &ApplyFacts{Start: NewFacts(h.kafka, Settings{IsApply: true})}
	if !plan.Records(t.Context(), "a").NotRead.IsSet() || !apply.Start.Records(t.Context(), "a").NotRead.IsSet() {
		t.Fatal("The hung broker has answered")
	}

	isBack.Store(true)
	time.Sleep(maxFactAge)
	if !plan.Records(t.Context(), "b").NotRead.IsSet() {
		t.Error("The plan has asked again")
	}
	for name, f := range map[string]*Facts{"start": apply.Start, "recent": apply.Recent(), "next plan": NewFacts(h.kafka, Settings{})} {
		if reason := f.Records(t.Context(), "b").NotRead; reason.IsSet() {
			t.Errorf("%s: %s", name, reason.Text)
		}
	}
}
