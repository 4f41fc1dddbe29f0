// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

const (
	// surveyTime is how long before a stall the executor begins to measure the traffic under the throttle.
	surveyTime = time.Minute
	// starvingShare is the part of a rate that new records must take for a copy to count as starved. It is below 1
	// because neither Kafka's quotas nor the measured rates are exact.
	starvingShare = 0.9
	// headroom is the factor between the rate that new records need and the advised one. The rest copies the stored records.
	headroom = 1.5
)

// survey has the throttles of the cluster, and a snapshot of the topics that they list.
type survey struct {
	throttles throttle.InEffect
	snapshot  overview.Snapshot
}

// isAboutToStall reports whether the reason for a stall of the copy may soon be needed.
func (t *task) isAboutToStall(now time.Time, s Settings) bool {
	return len(t.Adding()) > 0 && t.stalled == "" && t.watch.downReason == "" &&
		now.Sub(t.watch.lastProgress) >= max(s.StallTimeout-surveyTime, s.StallTimeout/4)
}

// readSurvey reads all live brokers and their topics, because the partitions that other tools have listed share the rates.
func (l *loop) readSurvey(ctx context.Context, alive map[int32]bool) *survey {
	brokers := maps.Clone(alive)
	maps.DeleteFunc(brokers, func(_ int32, is bool) bool { return !is })
	snapshot := overview.Snapshot{LogDirs: l.dirs.read(ctx, brokers, kafkaapi.EveryReplica()), At: time.Now()}

	holders, topics := map[int32]bool{}, map[string]bool{}
	for r := range kafkaapi.SizesOf(snapshot.LogDirs) {
		holders[r.Broker], topics[r.Topic] = true, true
	}
	throttles := throttle.ReadInEffect(ctx, l.kafka, slices.Sorted(maps.Keys(holders)), slices.Sorted(maps.Keys(topics)),
		l.settings.ThrottleBytesPerSecond)

	if listed := throttles.Topics(); len(listed) > 0 {
		for _, state := range l.kafka.DescribeTopicStates(ctx, listed) {
			snapshot.Topics = append(snapshot.Topics, state.TopicDescription)
		}
	}
	return &survey{throttles: throttles, snapshot: snapshot}
}

// judgeStarvation notes for each task whether a survey shows that it starves.
func (m *meter) judgeStarvation(s *survey, tasks []*task) {
	m.traffic.Record(s.snapshot, nil)
	traffic := overview.Traffic{}
	maps.Copy(traffic, m.traffic.Traffic())

	// The surveys can lie between two bursts of a producer. A task has watched its own partition for longer.
	for _, t := range tasks {
		id := overview.PartitionID{Topic: t.Topic, Number: t.Partition}
		_, written := t.watch.rates(len(t.Adding()))
		traffic[id] = max(traffic[id], float64(written))
	}

	demands := s.throttles.Demands(s.snapshot.Topics, traffic)
	for _, t := range tasks {
		t.watch.starved = starvationOf(t, s.throttles, demands)
	}
}

// starvation says that new records leave too little of a quota for a copy. Its numbers are bytes per second.
type starvation struct {
	throttle.Quota
	limit, demand int64
	// enough is a rate for all brokers, so the errors of several topics advise the same one.
	enough int64
	// unread is the number of topics that may add to the demand.
	unread int
}

// starvationOf returns the quota of a copy that is the furthest below its demand, or nil if the copy does not starve.
func starvationOf(t *task, throttles throttle.InEffect, demands map[throttle.Quota]float64) (worst *starvation) {
	highest := starvingShare
	for _, id := range t.lagging() {
		for _, q := range throttles.QuotasOf(t.Topic, t.seen, id) {
			if share := demands[q] / float64(throttles.Limits[q]); share >= highest {
				highest = share
				worst = &starvation{Quota: q, limit: throttles.Limits[q], demand: int64(demands[q]), unread: throttles.Unread}
			}
		}
	}

	if worst != nil {
		worst.enough = roundUp(headroom * slices.Max(slices.Collect(maps.Values(demands))))
	}
	return worst
}

// isStarved reports whether the throttle is the reason for a stall. A higher rate would not help a broker that is
// down, silent or full.
func (t *task) isStarved(m measurement, s Settings) bool {
	w := t.watch
	return w.starved != nil && w.missing > 0 && w.downReason == "" && diskProblem(t, m, s) == "" && unresponsive(t, m) == ""
}

// roundUp returns the next number with two significant digits.
func roundUp(n float64) int64 {
	unit := max(math.Pow10(int(math.Log10(n))-1), 1)
	return int64(math.Ceil(n/unit) * unit)
}

// reason explains the stall of a starved copy. configured is 0 if the provider has not throttled it.
func (s *starvation) reason(t *task, configured int64) string {
	text := "the throttle starves the copy. "
	if copied, written := t.watch.rates(len(t.Adding())); written > 0 && copied <= written {
		text += fmt.Sprintf("%s per second are copied, but producers write %s per second. ", display.Bytes(max(copied, 0)), display.Bytes(written))
	}

	verb := "receive"
	if s.Sends {
		verb = "send"
	}
	text += fmt.Sprintf("The throttle is %s per second, and broker %d needs %s per second just to %s the new records of its "+
		"throttled partitions. Kafka also counts the followers that are in sync. ", display.Bytes(s.limit), s.Broker, display.Bytes(s.demand), verb)
	if s.unread > 0 {
		text += fmt.Sprintf("It may need more, because the provider cannot read the configs of all topics (%d are missing). ", s.unread)
	}

	if s.limit == configured {
		return text + fmt.Sprintf("Raise throttle_bytes_per_second to %d or more", s.enough)
	}
	text += fmt.Sprintf("This apply has not set that rate. Raise leader.replication.throttled.rate and follower.replication.throttled.rate "+
		"of brokers %s to %d or more", display.IDs(slices.Concat(t.From, t.Adding())), s.enough)
	if configured > 0 && configured < s.enough {
		text += ", and throttle_bytes_per_second with them"
	}
	return text
}
