// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflogtest"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// The load of a reassignment is one copy at each new broker, all copies at the leader, and one for
// each broker whose replica is removed.
func TestLoadCountsCopiesAndRemovedReplicas(t *testing.T) {
	for name, c := range map[string]struct {
		from, to []int32
		leader   int32
		want     map[int32]int
	}{
		"swap":             {[]int32{1, 2}, []int32{1, 3}, 1, map[int32]int{1: 1, 2: 1, 3: 1}},
		"the leader goes":  {[]int32{1, 2}, []int32{3, 2}, 1, map[int32]int{1: 1, 3: 1}},
		"two at once":      {[]int32{1}, []int32{1, 2, 3}, 1, map[int32]int{1: 2, 2: 1, 3: 1}},
		"all new":          {[]int32{1, 2}, []int32{3, 4}, 1, map[int32]int{1: 2, 2: 1, 3: 1, 4: 1}},
		"no leader":        {[]int32{1}, []int32{2}, -1, map[int32]int{1: 1, 2: 1}},
		"order only":       {[]int32{1, 2}, []int32{2, 1}, 1, nil},
		"removal only":     {[]int32{1, 2, 3}, []int32{1, 2}, 1, nil},
		"removal and swap": {[]int32{1, 2, 3}, []int32{3, 4}, 1, map[int32]int{1: 1, 2: 1, 4: 1}},
	} {
		moved := task{From: c.from, To: c.to, seen: kafkaapi.PartitionDescription{Leader: c.leader}}
		if got := moved.load(); !maps.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// copies returns a reassignment that copies from the first broker to the others.
func copies(topic string, size int64, brokers ...int32) *task {
	return &task{Topic: topic, From: brokers[:1], To: brokers, size: size, seen: kafkaapi.PartitionDescription{Leader: brokers[0]}}
}

// The limit counts reassignments in progress of all topics. Under-replicated and small partitions
// go first. Those that copy nothing go at once. One that needs more than the limit goes if its
// brokers are idle.
func TestRepairsAndSmallPartitionsGoFirst(t *testing.T) {
	repair := copies("z", 900, 1, 2)
	repair.seen.Replicas = []int32{1}
	for name, c := range map[string]struct {
		waiting    []*task
		inProgress map[int32]int // copies by broker
		limit      int
		want       string // the topics
	}{
		"nothing":                           {nil, nil, 5, ""},
		"small ones first":                  {[]*task{copies("a", 30, 1, 2), copies("b", 10, 1, 2), copies("c", 20, 1, 2)}, nil, 2, "bc"},
		"a repair before a small one":       {[]*task{copies("a", 1, 1, 2), repair}, nil, 1, "z"},
		"an unknown size last":              {[]*task{copies("a", -1, 1, 2), copies("b", 1<<40, 1, 2)}, nil, 1, "b"},
		"copies in progress count":          {[]*task{copies("a", 1, 1, 2), copies("b", 2, 3, 4)}, map[int32]int{1: 2, 2: 2}, 2, "b"},
		"other brokers are free":            {[]*task{copies("a", 1, 1, 2), copies("b", 2, 1, 2), copies("c", 3, 3, 4)}, nil, 1, "ac"},
		"one broker is enough to hold back": {[]*task{copies("a", 1, 1, 9)}, map[int32]int{9: 2}, 2, ""},
		"another order does not wait":       {[]*task{copies("a", 1, 1, 2), copies("b", 7, 1)}, map[int32]int{1: 1, 2: 1}, 1, "b"},
		"bigger than the limit, idle":       {[]*task{copies("a", 1, 1, 2, 3, 4)}, nil, 2, "a"},
		"bigger than the limit, busy":       {[]*task{copies("a", 1, 1, 2, 3, 4)}, map[int32]int{1: 1, 8: 1}, 2, ""},
		"by name where sizes are the same":  {[]*task{copies("b", 1, 1, 2), copies("a", 1, 1, 2)}, nil, 1, "a"},
		"in progress, more than the limit":  {[]*task{copies("a", 1, 1, 2)}, map[int32]int{1: 3, 2: 3}, 2, ""},
	} {
		got := ""
		load := map[int32]int{}
		maps.Copy(load, c.inProgress)
		for _, picked := range schedule(c.waiting, load, c.limit) {
			got += picked.Topic
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// No broker ever gets more than the limit, except by a single reassignment. If nothing is in
// progress, something always starts.
func TestScheduleHoldsTheLimit(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		limit := 1 + random.IntN(4)
		var waiting []*task
		for p := range 1 + random.IntN(30) {
			brokers := random.Perm(6)
			from, to := []int32{int32(brokers[0]), int32(brokers[1])}, []int32{int32(brokers[random.IntN(3)]), int32(brokers[3]), int32(brokers[4])}
			m := Move{Partition: int32(p), From: from, To: to}
			waiting = append(waiting, &task{Move: m, size: random.Int64N(5), seen: kafkaapi.PartitionDescription{Leader: from[0]}})
		}
		var inFlight []*task
		for len(waiting) > 0 {
			load, moves := map[int32]int{}, map[int32]int{}
			for _, t := range inFlight {
				for id, n := range t.load() {
					load[id] += n
				}
			}
			picked := schedule(waiting, load, limit)
			if len(inFlight) == 0 && len(picked) == 0 {
				t.Fatalf("Nothing starts of %v", waiting)
			}
			inFlight = append(inFlight, picked...)
			clear(load)
			for _, t := range inFlight {
				for id, n := range t.load() {
					load[id] += n
					moves[id]++
				}
			}
			for id, n := range load {
				if n > limit && moves[id] > 1 {
					t.Fatalf("Broker %d has %d copies of %d moves at a limit of %d", id, n, moves[id], limit)
				}
			}
			waiting = slices.DeleteFunc(waiting, func(t *task) bool { return slices.Contains(picked, t) })
			if n := len(inFlight); n > 0 {
				inFlight = slices.Delete(inFlight, 0, 1+random.IntN(n))
			}
		}
	}
}

// A broker goes down while as many replicas are copied to it as the limit allows. After a minute they
// no longer keep another topic's partitions waiting, however their own job ended.
func TestStalledReassignmentsDoNotBlockOthers(t *testing.T) {
	for name, c := range map[string]struct {
		job     Job
		timeout time.Duration
	}{
		"stalled":             {Job{}, time.Hour},
		"detached":            {Job{Detach: true}, time.Hour},
		"ended by a timeout":  {Job{}, 10 * time.Second},
		"ended before a poll": {Job{}, time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			const down = 7 // it is not among the live brokers of the script
			kafka := &scripted{}
			submitted := map[string]int{}
			kafka.at = func(topic string, reading int) kafkaapi.TopicState {
				at := submitted[topic]
				state := rest(1, 2)
				switch {
				case topic == "first":
					state = assignmentOf([]int32{1, down, 2}, []int32{1, 2}, 1, &kafkaapi.Reassignment{Replicas: []int32{1, down, 2}, Adding: []int32{down}, Removing: []int32{2}})
				case at > 0 && reading > at+5:
					state = rest(1, 3)
				case at > 0:
					state = flight()
				}
				state.Name = topic
				return state
			}
			kafka.answer = func(context.Context, map[int32][]int32) map[int32]error {
				submitted["second"] = kafka.described
				return nil
			}
			e := New(kafka, Settings{MaxMovesPerBroker: 1})
			start := time.Now()
			ctx, interrupt := context.WithTimeout(t.Context(), c.timeout)
			defer interrupt()
			c.job.Topic, c.job.Moves = "first", []Move{{From: []int32{1, 2}, To: []int32{1, down}, InFlight: true}}
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				_, _ = e.Run(ctx, c.job) // its error is the subject of other tests
			}()
			limited, end := context.WithTimeout(t.Context(), 24*time.Hour)
			defer end()
			o, err := e.Run(limited, Job{Topic: "second", Moves: swap()})
			if took := time.Since(start); err != nil || !slices.Equal(o.Done, []int32{0}) || took < time.Minute || took > 2*time.Minute {
				t.Errorf("%s: %v, %+v after %s", name, err, o, took)
			}
			<-ended
			idle(t, e)
		})
	}
}

// Broker 7 keeps its replica and is down for longer than stall_timeout. The copy to broker 3 does not need
// it, and the reassignment is done when the copy is.
func TestReassignmentEndsWithoutABrokerThatKeepsItsReplica(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		kafka := &scripted{at: func(topic string, _ int) kafkaapi.TopicState {
			state := assignmentOf([]int32{1, 7, 3, 2}, []int32{1, 2}, 1, &kafkaapi.Reassignment{Replicas: []int32{1, 7, 3, 2}, Adding: []int32{3}, Removing: []int32{2}})
			if time.Since(start) > time.Hour {
				state = assignmentOf([]int32{1, 7, 3}, []int32{1, 3}, 1, nil)
			}
			state.Name = topic
			return state
		}}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			size := int64(1 << 40)
			if id == 3 {
				size = time.Since(start).Microseconds()
			}
			return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{UsableBytes: -1, Sizes: map[string]map[int32]int64{"orders": {0: size}}}}}
		}
		e := New(kafka, Settings{})
		o, err := e.Run(t.Context(), Job{Topic: "orders", Moves: []Move{{From: []int32{1, 7, 2}, To: []int32{1, 7, 3}, InFlight: true}}})
		if err != nil || !slices.Equal(o.Done, []int32{0}) {
			t.Errorf("%+v, %v after %s", o, err, time.Since(start))
		}
		idle(t, e)
	})
}

// A broker does not come back. The first reassignment to it is given up after stall_timeout, and those
// of the next topics soon after they start. Otherwise an apply of many topics would take hours.
func TestReassignmentsToABrokerThatStaysDownEndTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const down = 7 // it is not among the live brokers of the script
		kafka := &scripted{at: func(topic string, _ int) kafkaapi.TopicState {
			state := assignmentOf([]int32{1, down, 2}, []int32{1, 2}, 1, &kafkaapi.Reassignment{Replicas: []int32{1, down, 2}, Adding: []int32{down}, Removing: []int32{2}})
			state.Name = topic
			return state
		}}
		e := New(kafka, Settings{})
		for topic, limit := range []time.Duration{DefaultStallTimeout + time.Minute, time.Minute, time.Minute} {
			start := time.Now()
			_, err := e.Run(t.Context(), Job{Topic: fmt.Sprint(topic), Moves: []Move{{From: []int32{1, 2}, To: []int32{1, down}, InFlight: true}}})
			var stalled *StalledError
			if took := time.Since(start); !errors.As(err, &stalled) || !strings.Contains(err.Error(), "broker 7 is down") || took > limit || topic == 0 && took < DefaultStallTimeout {
				t.Errorf("Topic %d: %v after %s", topic, err, took)
			}
		}
		idle(t, e)
	})
}

// volumes gives every broker a volume with this much free space. Broker 1 has replicas of
// partitions 0 and 1 with this size.
func volumes(usable func() int64, size int64) func(context.Context, int32) kafkaapi.BrokerLogDirs {
	return func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
		dir := kafkaapi.LogDir{UsableBytes: usable(), TotalBytes: 1 << 50}
		if id == 1 {
			dir.Sizes = map[string]map[int32]int64{"orders": {0: size, 1: size}}
		}
		return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{dir}}
	}
}

// The executor reads the free disk space before each batch. A second reassignment waits until the
// first one has ended. Then it starts if there is enough space. Otherwise it is rejected with the
// numbers.
func TestDiskSpaceIsCheckedBeforeEachBatch(t *testing.T) {
	for name, c := range map[string]struct {
		later    int64
		any      bool
		done     []int32
		rejected bool
	}{
		"enough space later": {150, false, []int32{0, 1}, false},
		"not enough space":   {50, false, []int32{0}, true},
		"check skipped":      {50, true, []int32{0, 1}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			usable := func() int64 {
				if time.Since(start) > time.Second {
					return c.later
				}
				return 150
			}
			kafka := &scripted{dirs: volumes(usable, 100), at: after(map[int]kafkaapi.TopicState{
				1: assignmentsOf(rest(1, 2), rest(1, 2)), 2: assignmentsOf(flight(), rest(1, 2)), 20: assignmentsOf(rest(1, 3), rest(1, 2)), 22: assignmentsOf(rest(1, 3), rest(1, 3)),
			})}
			o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: twice(), AnyDisk: c.any})
			if err != nil || !slices.Equal(o.Done, c.done) {
				t.Errorf("%s: %+v, %v", name, o, err)
			}
			if refusal := o.Rejected[1]; (refusal != nil) != c.rejected || refusal != nil && !strings.Contains(refusal.Error(), "broker 3 has 50 B of disk space left, and 100 B are to be copied") {
				t.Errorf("%s: rejected %v", name, refusal)
			}
			if batches := len(kafka.submitted); c.any != (batches == 1) && !c.rejected {
				t.Errorf("%s: %d batches", name, batches)
			}
		})
	}
}

// Broker 1 keeps its replica of a large partition that is being moved from broker 2 to 3. That
// replica needs no more space and frees none. Of three replicas that are to be copied to broker 1,
// only the two that fit are submitted.
func TestReplicaThatStaysFreesNoSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{}
		kafka.at = func(topic string, _ int) kafkaapi.TopicState {
			each := []kafkaapi.TopicState{flight()}
			for p := int32(1); p <= 3; p++ {
				state := rest(2, 4)
				for _, sent := range kafka.submitted {
					if _, is := sent[topic][p]; is {
						state = assignmentOf([]int32{2, 1, 4}, []int32{2, 4}, 2, &kafkaapi.Reassignment{Replicas: []int32{2, 1, 4}, Adding: []int32{1}, Removing: []int32{4}})
					}
				}
				each = append(each, state)
			}
			return assignmentsOf(each...)
		}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			sizes := map[int32]map[int32]int64{1: {0: 500}, 2: {1: 50, 2: 50, 3: 50}}[id]
			return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{UsableBytes: 100, Sizes: map[string]map[int32]int64{"orders": sizes}}}}
		}
		moves := swap()
		moves[0].InFlight = true
		for p := int32(1); p <= 3; p++ {
			moves = append(moves, Move{Partition: p, From: []int32{2, 4}, To: []int32{2, 1}})
		}
		ctx, interrupt := context.WithTimeout(t.Context(), time.Minute)
		defer interrupt()
		o, err := New(kafka, Settings{}).Run(ctx, Job{Topic: "orders", Moves: moves})
		if !errors.Is(err, context.DeadlineExceeded) || !slices.Equal(o.InFlight, []int32{0, 1, 2}) || !slices.Equal(o.Waiting, []int32{3}) {
			t.Errorf("%v, in progress are %v, waiting %v", err, o.InFlight, o.Waiting)
		}
	})
}

// A reassignment that has stalled frees no disk space, so another topic's partition that does not fit
// is rejected and does not wait for it.
func TestStalledReassignmentFreesNoRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: func(topic string, reading int) kafkaapi.TopicState {
			if topic == "first" {
				return after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight()})(topic, reading)
			}
			return after(map[int]kafkaapi.TopicState{1: rest(1, 2)})(topic, reading)
		}}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			dir := kafkaapi.LogDir{UsableBytes: 150}
			if id == 1 {
				dir.Sizes = map[string]map[int32]int64{"first": {0: 100}, "second": {0: 100}}
			}
			return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{dir}}
		}
		ctx, interrupt := context.WithTimeout(t.Context(), time.Hour)
		defer interrupt()
		e := New(kafka, Settings{})
		done := make(chan error)
		go func() {
			_, err := e.Run(ctx, Job{Topic: "first", Moves: swap()})
			done <- err
		}()
		o, err := e.Run(ctx, Job{Topic: "second", Moves: swap()})
		if err != nil || o.Rejected[0] == nil || !strings.Contains(o.Rejected[0].Error(), "broker 3 has 150 B of disk space left, and 200 B are to be copied") {
			t.Errorf("%v, %+v", err, o)
		}
		var stalled *StalledError
		if err := <-done; !errors.As(err, &stalled) {
			t.Errorf("The first topic: %v", err)
		}
		idle(t, e)
	})
}

// with INFO there is a line every ten seconds, in bytes with an ETA, for all topics; at DEBUG one
// for each.
func TestProgressIsLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var out bytes.Buffer
		ctx := tflogtest.RootLogger(t.Context(), &out)
		kafka := &scripted{}
		kafka.at = func(topic string, _ int) kafkaapi.TopicState {
			state := flight()
			if time.Since(start) > 100*time.Second {
				state = rest(1, 3)
			}
			state.Name = topic
			return state
		}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			size := int64(100 << 20)
			if id == 3 {
				size = int64(time.Since(start).Seconds()) << 20
			}
			return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{UsableBytes: -1, Sizes: map[string]map[int32]int64{"a": {0: size}, "b": {0: size}}}}}
		}
		e := New(kafka, Settings{})
		done := make(chan error)
		for _, topic := range []string{"a", "b"} {
			go func() {
				_, err := e.Run(ctx, Job{Topic: topic, Moves: swap()})
				done <- err
			}()
		}
		for range 2 {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
		idle(t, e)
		lines, err := tflogtest.MultilineJSONDecode(&out)
		if err != nil {
			t.Fatal(err)
		}
		var infos, debugs []map[string]any
		for _, line := range lines {
			switch line["@level"] {
			case "info":
				infos = append(infos, line)
			case "debug":
				debugs = append(debugs, line)
			}
		}
		if len(infos) < 8 || len(infos) > 11 || len(debugs) != 2*len(infos) {
			t.Fatalf("%d lines at INFO and %d at DEBUG in 100 s", len(infos), len(debugs))
		}
		last, before := infos[4], infos[3]
		if last["bytes_done"].(float64) <= before["bytes_done"].(float64) || last["bytes_per_second"].(float64) < 1.5*(1<<20) || last["eta_seconds"].(float64) < 30 || last["partitions"].(float64) != 2 {
			t.Errorf("%v", last)
		}
		if text := last["@message"].(string); !strings.Contains(text, "0 of 2 partitions done") || !strings.Contains(text, "of 200 MiB copied, 2.1 MiB per second, about 4") {
			t.Errorf("%q", text)
		}
	})
}

// The largest replica of a partition is its size: others may not have been copied yet.
func TestSizeIsThatOfTheLargestReplica(t *testing.T) {
	dirs := LogDirsOf([]kafkaapi.BrokerLogDirs{
		{Broker: 1, Dirs: []kafkaapi.LogDir{{Sizes: map[string]map[int32]int64{"orders": {0: 7, 5: 1}, "others": {1: 9}}}}},
		{Broker: 2, Dirs: []kafkaapi.LogDir{{Sizes: map[string]map[int32]int64{"orders": {0: 8}}}}},
	})
	if got, want := dirs.Sizes("orders", 2), []int64{8, -1}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
