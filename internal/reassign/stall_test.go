// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// The copy gets 10 MiB in each beat of ten seconds, and has 100 GiB to go.
func TestBurstsAreToldFromACopyThatNeverCatchesUp(t *testing.T) {
	const start = 100 << 30
	during := func(from, to int, perBeat int64) func(int) int64 {
		return func(beat int) int64 { return start + int64(min(max(beat, from), to)-from)*perBeat }
	}
	every := func(beats int, size int64) func(int) int64 {
		return func(beat int) int64 { return int64(beat/beats) * size }
	}
	plus := func(a, b func(int) int64) func(int) int64 { return func(beat int) int64 { return a(beat) + b(beat) } }

	for name, c := range map[string]struct {
		source func(int) int64
		stalls bool
	}{
		"one burst":                        {during(20, 21, 9000*mib), false},
		"a burst of nine minutes":          {during(20, 74, 100*mib), false},
		"a burst of eleven minutes":        {during(20, 86, 100*mib), true},
		"a burst, then small ones":         {plus(during(20, 21, 9000*mib), every(3, 25*mib)), false},
		"more than the copy, every minute": {plus(still(start), every(6, 70*mib)), true},
	} {
		after, reason := story{leader: 1, usable: 1 << 50, source: c.source, copied: grows(0, 10*mib)}.tell(10 * time.Minute)
		if (after > 0) != c.stalls || c.stalls && (after > 900 || !strings.Contains(reason, "never catches up")) {
			t.Errorf("%s: stalled after %d s: %s", name, after, reason)
		}
	}
}

func TestStallNamesTheLogToLookAt(t *testing.T) {
	for name, source := range map[string]func(int) int64{
		"idle":                         still(100 * mib),
		"producers write":              grows(100*mib, mib),
		"retention shrinks the leader": grows(1000*mib, -mib),
	} {
		_, reason := story{leader: 1, usable: 1 << 40, source: source, copied: still(0)}.tell(10 * time.Minute)
		if !strings.Contains(reason, "server.log of brokers [3]") || !strings.Contains(reason, "segment.bytes") {
			t.Errorf("%s: %q", name, reason)
		}
	}
}

func TestStallNamesTheDirectory(t *testing.T) {
	failed := kafkaapi.LogDir{Path: "/bad", Err: &kafkaapi.Error{}}
	for says, c := range map[string]struct {
		to     []int32
		broker int32
		dirs   []kafkaapi.LogDir
	}{
		"/bad of broker 2 is offline":                       {[]int32{2}, 2, []kafkaapi.LogDir{{}, failed}},
		"/bad of broker 3 is offline":                       {[]int32{1, 3}, 3, []kafkaapi.LogDir{{}, failed}},
		"broker 3 has only 5 B of disk space left in /good": {[]int32{1, 3}, 3, []kafkaapi.LogDir{{UsableBytes: 1 << 40}, holding(10, 5), failed}},
	} {
		moved := &task{Topic: "orders", From: []int32{1, 2}, To: c.to}
		moved.seen = kafkaapi.PartitionDescription{Leader: 1, InSyncReplicas: []int32{1}}

		moved.submitted(time.Now())

		var responses []kafkaapi.BrokerLogDirs
		for _, id := range moved.measured() {
			dirs := map[int32][]kafkaapi.LogDir{1: {holding(100, 1<<40)}, c.broker: c.dirs}[id]
			responses = append(responses, kafkaapi.BrokerLogDirs{Broker: id, Dirs: dirs})
		}
		m := measurement{LogDirs: LogDirsOf(responses)}
		moved.watch.measure(moved, m)

		if got := stallReason(moved, m, Settings{StallTimeout: time.Minute}); !strings.Contains(got, says) {
			t.Errorf("%q, want %q", got, says)
		}
	}
}

// The first poll finds the broker down, before anything was measured. Then it is back and copies nothing.
func TestWaitBeforeTheFirstMeasurementIsNoProgress(t *testing.T) {
	start, s := time.Now(), Settings{StallTimeout: time.Minute}
	moved := &task{Move: swap()[0], seen: kafkaapi.PartitionDescription{Leader: 1, InSyncReplicas: []int32{1, 2}}}
	moved.submitted(start)
	moved.judgeStall(start, measurement{down: map[int32]time.Time{3: start}}, s)

	back := measurement{at: start.Add(measureInterval)}
	moved.watch.measure(moved, back)
	if moved.judgeStall(start.Add(2*time.Minute), back, s); moved.stalled == "" {
		t.Errorf("It has not stalled, and its last progress was at %s", moved.watch.lastProgress)
	}
}

// Broker 3 has room for 1 GiB. The throttle is 1 MiB per second, which is 10 MiB in a beat.
func TestStallIsBlamedOnProducersOnlyIfTheyOutrunTheCopy(t *testing.T) {
	for says, s := range map[string]story{
		"nothing arrives":        {source: grows(100*mib, mib), copied: still(0), usable: 1 << 30},
		"never catches up":       {source: grows(100*mib, 10*mib), copied: still(0), usable: 1 << 40},
		"all data is copied":     {source: grows(100*mib, mib), copied: grows(100*mib, mib), usable: 1 << 30},
		"GiB of disk space left": {source: still(2 << 30), copied: still(0), usable: 1 << 30},
	} {
		s.leader, s.throttle = 1, mib
		if _, reason := s.tell(10 * time.Minute); !strings.Contains(reason, says) {
			t.Errorf("%q, want %q", reason, says)
		}
	}
}

// Kafka before 3.3 does not report free space.
func TestUnknownSpaceIsNotAFullDisk(t *testing.T) {
	moved := &task{Move: swap()[0], seen: kafkaapi.PartitionDescription{Leader: 1, InSyncReplicas: []int32{1, 2}}}
	moved.Topic = "orders"
	moved.submitted(time.Now())

	m := measurement{LogDirs: LogDirsOf([]kafkaapi.BrokerLogDirs{
		{Broker: 1, Dirs: []kafkaapi.LogDir{holding(100, -1)}},
		{Broker: 3, Dirs: []kafkaapi.LogDir{holding(10, -1)}},
	})}
	moved.watch.measure(moved, m)

	if got := diskProblem(moved, m, Settings{StallTimeout: time.Minute}); got != "" || moved.watch.missing != 90 {
		t.Errorf("With %d bytes to copy: %q", moved.watch.missing, got)
	}
}

// For five minutes, no measurement shows a byte of the copy to broker 3. A silent broker would hide them.
func TestCopyOnASilentBrokerKeepsItsSlot(t *testing.T) {
	for silent, want := range map[int32]bool{1: true, 2: false, 3: true} {
		start := time.Now()
		moved := &task{Move: swap()[0], seen: kafkaapi.PartitionDescription{Leader: 1, InSyncReplicas: []int32{1, 2}}}
		moved.Topic = "orders"
		moved.submitted(start)

		responses := []kafkaapi.BrokerLogDirs{{Broker: 1, Dirs: []kafkaapi.LogDir{holding(100, -1)}}, {Broker: 2}, {Broker: 3}}
		moved.watch.measure(moved, measurement{at: start.Add(4 * time.Minute), LogDirs: LogDirsOf(responses)})
		responses[silent-1] = kafkaapi.BrokerLogDirs{Broker: silent, Err: kafkaapi.ErrBrokerUnavailable}
		moved.watch.measure(moved, measurement{at: start.Add(5 * time.Minute), LogDirs: LogDirsOf(responses)})

		// The loop of a later job has measured nothing yet.
		if got := moved.mayCopy(measurement{}, Settings{StallTimeout: time.Minute}); got != want {
			t.Errorf("After broker %d was silent, it may copy: %t", silent, got)
		}
	}
}

// Broker 3 has 5 bytes free for a copy of 100. A cordoned directory only counts if it has the copy.
func TestStallNamesAFullDiskThatTheCopyCanBeOn(t *testing.T) {
	for _, c := range []struct{ isCordoned, hasCopy, want bool }{{false, false, true}, {true, true, true}, {true, false, false}} {
		moved := newActiveJob(t.Context(), Job{Topic: "orders", Moves: swap()}).tasks[0]
		moved.seen = flight().Partition(0)
		moved.submitted(time.Now())

		dir := holding(10, 5)
		dir.Cordoned = c.isCordoned
		if !c.hasCopy {
			dir.Sizes = nil
		}
		m := measurement{LogDirs: LogDirsOf([]kafkaapi.BrokerLogDirs{
			{Broker: 1, Dirs: []kafkaapi.LogDir{holding(100, 1000)}},
			{Broker: 3, Dirs: []kafkaapi.LogDir{dir}},
		})}
		moved.watch.measure(moved, m)

		if got := diskProblem(moved, m, Settings{}); strings.Contains(got, "only 5 B") != c.want || (got != "") != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestStallNamesAFailedSourceOnlyWithoutALeader(t *testing.T) {
	m := measurement{offline: map[int32]string{2: "its disk has failed"}}
	for leader, want := range map[int32]string{-1: ", and its disk has failed", 1: ""} {
		if got := failedSources(&task{Move: swap()[0], seen: kafkaapi.PartitionDescription{Leader: leader}}, m); got != want {
			t.Errorf("With the leader %d: %q, want %q", leader, got, want)
		}
	}
}

// A survey reads the whole cluster.
func TestOnlyTheLastMinuteOfACopyBeforeItsStallIsSurveyed(t *testing.T) {
	start := time.Now()
	for name, c := range map[string]struct {
		task    task
		minutes int
		want    bool
	}{
		"earlier":           {task{Move: swap()[0]}, 8, false},
		"the last minute":   {task{Move: swap()[0]}, 9, true},
		"nothing is copied": {task{}, 9, false},
		"it has stalled":    {task{Move: swap()[0], stalled: "yes"}, 11, false},
		"a broker is down":  {task{Move: swap()[0], watch: stallWatch{downReason: downText(3)}}, 9, false},
	} {
		c.task.watch.lastProgress = start
		if got := c.task.isAboutToStall(start.Add(time.Duration(c.minutes)*time.Minute), Settings{StallTimeout: 10 * time.Minute}); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// The rate on the brokers is 100, and 300 would be enough.
func TestStarvationAdvisesTheSettingOnlyIfItIsTooLow(t *testing.T) {
	for configured, want := range map[int64]bool{0: false, 100: true, 200: true, 300: false} {
		for unread := range 2 {
			got := (&starvation{limit: 100, enough: 300, unread: unread}).reason(&task{Move: swap()[0]}, configured)
			if strings.Contains(got, "throttle_bytes_per_second") != want || strings.Contains(got, "may need more") != (unread > 0) ||
				strings.Contains(got, "producers write") {
				t.Errorf("With %d configured and %d topics unread: %s", configured, unread, got)
			}
		}
	}
}
