// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const mib = 1 << 20

// story is a reassignment of partition 0 from [1, 2] to [1, 3] that is measured every ten seconds.
type story struct {
	// from and to are [1, 2] and [1, 3] if they are empty.
	from, to []int32
	leader   int32
	inSync   func(beat int) []int32
	source   func(beat int) int64
	copied   func(beat int) int64
	alive    func(beat int) map[int32]bool
	usable   int64
	broken   string
	silent   int32
	throttle int64
}

// tell returns the seconds until the reassignment counts as stalled, and the reason. It returns 0
// if that does not happen within an hour.
func (s story) tell(timeout time.Duration) (int, string) {
	start := time.Unix(0, 0)
	if s.from == nil {
		s.from, s.to = []int32{1, 2}, []int32{1, 3}
	}
	t := &task{Topic: "orders", From: s.from, To: s.to, size: 100 * mib}
	t.seen = kafkaapi.PartitionDescription{Leader: s.leader, InSyncReplicas: s.from}
	t.submitted(start)
	settings := Settings{StallTimeout: timeout, ThrottleBytesPerSecond: s.throttle}
	var outages outages
	var last measurement
	for beat := 1; beat <= 360; beat++ {
		now := start.Add(time.Duration(beat) * measureInterval)
		if s.inSync != nil {
			t.seen.InSyncReplicas = s.inSync(beat)
		}
		t.watch.poll(t, now)
		m := measurement{at: now, sizes: map[kafkaapi.Replica]int64{}, disks: map[int32]disk{3: {largest: s.usable, all: s.usable}}, offline: map[int32]string{}}
		if s.source != nil && s.leader >= 0 {
			m.sizes[replicaOn(s.leader)] = s.source(beat)
			m.sizes[replicaOn(3)] = s.copied(beat)
		}
		if s.alive != nil {
			m.alive = s.alive(beat)
			if !m.alive[3] {
				delete(m.sizes, replicaOn(3))
			}
		}
		if s.broken != "" {
			m.offline[3] = s.broken
		}
		if s.silent != 0 {
			m.silent = LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: s.silent, Err: fmt.Errorf("waiting for it: %w", context.DeadlineExceeded)}, {Broker: 5, Err: kafkaapi.ErrNotAuthorized}}).silent
			if len(m.silent) != 1 {
				panic("a broker that returned an error is not silent")
			}
		}
		m.down = outages.update(m, []int32{1, 2, 3, 4})
		t.judgeStall(now.Add(-time.Second), last, settings) // several polls lie between two measurements
		t.watch.measure(t, m)
		last = m
		if t.judgeStall(now, m, settings); t.stalled != "" {
			return beat * 10, t.stalled
		}
	}
	return 0, ""
}

func always(ids ...int32) func(int) []int32 { return func(int) []int32 { return ids } }

// copiedAt returns the replicas in sync while broker 2 is down. Broker 3 is one of them from this
// beat on.
func copiedAt(at int) func(int) []int32 {
	return func(beat int) []int32 {
		if beat < at {
			return []int32{1, 4}
		}
		return []int32{1, 3, 4}
	}
}

func still(n int64) func(int) int64 { return func(int) int64 { return n } }
func grows(from, perBeat int64) func(int) int64 {
	return func(beat int) int64 { return from + int64(beat)*perBeat }
}

// A broker can stop after it was listed as live and before it returns its log directories. It is
// reported as down. A broker that hangs is reported as not responding.
func TestBrokersThatAreDownOrHangAreDistinguished(t *testing.T) {
	for err, want := range map[error]string{
		&kafkaapi.BrokerError{Broker: 3, Request: "DescribeLogDirs", Live: []int32{1, 2}}:  "is down",
		&kafkaapi.BrokerError{Broker: 3, Request: "DescribeLogDirs", Timeout: time.Second}: "does not respond: broker 3 did not answer DescribeLogDirs within 1s",
		fmt.Errorf("waiting for it: %w", context.DeadlineExceeded):                         "does not respond: waiting for it: context deadline exceeded",
	} {
		if got := unresponsiveText(err); got != want {
			t.Errorf("%v: %s, want %s", err, got, want)
		}
	}
}

// A stalled reassignment is reported with its reason, within the time limit. A reassignment that
// makes progress has not stalled, however slow it is.
func TestStalledReassignmentIsReportedWithItsReason(t *testing.T) {
	all := func(ids ...int32) func(int) map[int32]bool {
		return func(int) map[int32]bool {
			m := map[int32]bool{}
			for _, id := range ids {
				m[id] = true
			}
			return m
		}
	}
	back := func(beat int) map[int32]bool { return map[int32]bool{1: true, 2: true, 3: beat%5 == 0} }
	restarts := func(from, to int) func(int) map[int32]bool {
		return func(beat int) map[int32]bool { return map[int32]bool{1: true, 2: true, 3: beat < from || beat >= to} }
	}
	// resumes copies a little more than perBeat, except from one beat to the other.
	resumes := func(from, to int, perBeat int64) func(int) int64 {
		return func(beat int) int64 { return int64(beat-max(0, min(beat, to)-from)) * (perBeat + 100) }
	}
	flapping := func(beat int) []int32 {
		if beat%2 == 1 {
			return []int32{1, 2, 3}
		}
		return []int32{1, 2}
	}
	for name, c := range map[string]struct {
		story story
		after int
		says  []string
	}{
		"comes nearer, slowly":                {story{leader: 1, source: still(100 * mib), copied: grows(0, 100), usable: 1 << 40}, 0, nil},
		"comes nearer though producers write": {story{leader: 1, source: grows(100*mib, mib), copied: grows(0, mib+1), usable: 1 << 40}, 0, nil},
		"nothing is copied":                   {story{leader: 1, source: still(100 * mib), copied: still(40 * mib), usable: 1 << 40}, 600, []string{"no progress for 10m", "60 MiB are still to be copied to brokers [3]", "has not set a throttle"}},
		"the copy never catches up": {story{leader: 1, source: grows(100*mib, 10*mib), copied: grows(0, 5*mib), usable: 1 << 40, throttle: mib / 2}, 600,
			[]string{"512 KiB per second are copied, but producers write 1.0 MiB per second", "The throttle is 512 KiB per second for each broker. Raise throttle_bytes_per_second"}},
		"the destination is down":                                            {story{leader: 1, source: still(100 * mib), copied: still(0), alive: all(1, 2), usable: 1 << 40}, 610, []string{"broker 3 is down and its replica is not in sync (for 10m0s)"}},
		"the destination comes and goes":                                     {story{leader: 1, source: still(100 * mib), copied: grows(0, 1000), alive: back, usable: 1 << 40}, 0, nil},
		"the destination restarts, and producers write as fast as it copies": {story{leader: 1, source: grows(100*mib, mib), copied: resumes(20, 54, mib), alive: restarts(20, 54), usable: 1 << 40}, 0, nil},
		"the destination restarts again and again, and copies nothing":       {story{leader: 1, source: still(100 * mib), copied: still(0), alive: back, usable: 1 << 40}, 3000, []string{"no progress for 10m"}},
		"every source is down":                                               {story{leader: -1, inSync: func(int) []int32 { return []int32{1} }, alive: all(2, 3)}, 610, []string{"there is no live replica to copy from; the replicas are on brokers [1, 2]"}},
		"the disk is full":                                                   {story{leader: 1, source: still(100 * mib), copied: still(90 * mib), usable: mib}, 600, []string{"broker 3 has only 1.0 MiB of disk space left"}},
		"the disk is broken":                                                 {story{leader: 1, source: still(100 * mib), copied: still(90 * mib), usable: 1 << 40, broken: "the log directory /d of broker 3 is offline: KAFKA_STORAGE_ERROR"}, 600, []string{"/d of broker 3 is offline"}},
		"the new replica flaps":                                              {story{leader: 1, inSync: flapping, source: still(100 * mib), copied: still(100 * mib), usable: 1 << 40}, 610, []string{"came in sync and fell out again 30 times"}},
		"the destination hangs":                                              {story{leader: 1, source: still(100 * mib), copied: still(40 * mib), usable: 1 << 40, silent: 3, throttle: mib}, 600, []string{"broker 3, which gets a replica, does not respond: waiting for it"}},
		"the source hangs":                                                   {story{leader: 1, source: still(100 * mib), copied: still(40 * mib), usable: 1 << 40, silent: 1, throttle: mib}, 600, []string{"broker 1, the leader to copy from, does not respond"}},
		"a broker that stays is down while the copy comes nearer":            {story{from: []int32{1, 2, 4}, to: []int32{1, 2, 3}, leader: 1, inSync: always(1, 4), source: still(100 * mib), copied: grows(0, 100), alive: all(1, 3, 4), usable: 1 << 40}, 0, nil},
		"a broker that stays is down when all is copied": {story{from: []int32{1, 2, 4}, to: []int32{1, 2, 3}, leader: 1, inSync: copiedAt(30), source: still(100 * mib), copied: grows(0, 100), alive: all(1, 3, 4), usable: 1 << 40}, 610,
			[]string{"broker 2 is down and its replica is not in sync (for 10m0s)"}},
		"a broker that stays is down, and nothing is copied": {story{from: []int32{1, 2, 4}, to: []int32{1, 2}, leader: 1, inSync: always(1, 4), alive: all(1, 4)}, 610, []string{"broker 2 is down and its replica is not in sync"}},
		"no broker returns sizes":                            {story{leader: 1}, 600, []string{"replicas on brokers [3] do not come in sync, and the brokers do not report"}},
	} {
		after, reason := c.story.tell(10 * time.Minute)
		if after != c.after {
			t.Errorf("%s: stalled after %d s, want %d: %s", name, after, c.after, reason)
		}
		for _, text := range c.says {
			if !strings.Contains(reason, text) {
				t.Errorf("%s: it does not say %q: %s", name, text, reason)
			}
		}
	}
	// stall_timeout is also the time limit for brokers that are down.
	if after, _ := (story{leader: -1}).tell(20 * time.Second); after != 20 && after != 30 {
		t.Errorf("Stalled after %d s at a stall_timeout of 20s", after)
	}
}

// The log shows the progress with these numbers.
func TestProgressHasRateAndRemainingTime(t *testing.T) {
	of := func(s stage, size int64, to ...int32) *task {
		t := &task{Topic: "orders", From: []int32{1, 2}, To: to, stage: s, size: size}
		t.seen.Leader = 1
		return t
	}
	m := measurement{sizes: map[kafkaapi.Replica]int64{replicaOn(1): 100 * mib, replicaOn(3): 40 * mib, replicaOn(4): 300 * mib}}
	var p progress
	for _, tr := range []*task{of(finished, 100*mib, 1, 3), of(inFlight, 100*mib, 1, 3), of(inFlight, 100*mib, 3, 4), of(waiting, 50*mib, 5, 1), of(inFlight, 7, 2, 1), of(waiting, -1, 1, 3), of(rejected, 10*mib, 1, 3)} {
		p.add(tr, m)
	}
	want := progress{partitions: 7, done: 2, bytes: (100 + 100 + 200 + 50 + 10) * mib, copied: (100 + 40 + 140) * mib}
	if p != want {
		t.Errorf("%+v, want %+v", p, want)
	}
	perSecond, left := speed(progress{copied: 180 * mib}, p, 10*time.Second)
	if perSecond != 10*mib || left != 18*time.Second {
		t.Errorf("%d per second, %s left", perSecond, left)
	}
	if got, want := p.text(perSecond, left), "moving replicas: 2 of 7 partitions done, 280 MiB of 460 MiB copied, 10 MiB per second, about 18s left"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if perSecond, left := speed(p, p, 10*time.Second); perSecond != 0 || left != 0 {
		t.Errorf("%d per second, %s left, although nothing was copied", perSecond, left)
	}
	if got := p.text(0, 0); !strings.Contains(got, "nothing copied since") {
		t.Errorf("%q", got)
	}
}
