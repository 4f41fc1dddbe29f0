// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
)

// measurement is the state of the brokers, which the executor reads every few seconds.
type measurement struct {
	LogDirs
	at time.Time
	// overdue is the time that the measurement does not cover, because a broker is slow or silent.
	overdue time.Duration
	// alive is nil if the cluster did not answer.
	alive map[int32]bool
	// down has the brokers that are down, see outages.
	down map[int32]time.Time
	// survey is nil unless a copy is about to stall.
	survey *survey
}

// isSilent reports whether a broker has not responded, although it is not down.
func (m measurement) isSilent(broker int32) bool {
	_, isDown := m.down[broker]
	return m.silent[broker] != nil && !isDown
}

// registeredBrokers returns nil if the cluster does not answer.
func registeredBrokers(ctx context.Context, kafka Kafka) []kafkaapi.Broker {
	all, _, err := kafka.RegisteredBrokers(ctx)
	if err != nil {
		return nil
	}
	return all
}

// aliveOf returns which brokers are alive, or nil if the brokers are unknown.
func aliveOf(registered []kafkaapi.Broker) map[int32]bool {
	if len(registered) == 0 {
		return nil
	}
	alive := map[int32]bool{}
	for _, b := range registered {
		alive[b.ID] = !b.Fenced
	}
	return alive
}

// measureInterval is how often brokers are asked how far the copies are, and the progress is
// logged.
const measureInterval = 10 * time.Second

// meter has the results of measurements. Each runs in a goroutine of its own, because a broker that
// hangs must not hold up the loop.
type meter struct {
	interval time.Duration
	next     time.Time
	// result receives the measurement in progress, nil if there is none.
	result chan measurement
	last   measurement
	// began is when the newest measurement was started, and lastBegan when last was.
	began, lastBegan time.Time
	// traffic has the write rates that the surveys show.
	traffic overview.TrafficMeter
	// returned is the progress of jobs that have returned, logged the progress in the last log
	// line.
	returned, logged progress
	loggedAt         time.Time
}

// measure applies a measurement that is complete, and starts the next one when it is due.
func (l *loop) measure(ctx context.Context, now time.Time) {
	m, tasks := &l.meter, l.inProgress()
	select {
	case m.last = <-m.result:
		m.result, m.last.at, m.lastBegan = nil, now, m.began
		var brokers []int32
		for _, t := range tasks {
			brokers = append(append(brokers, t.From...), t.To...)
		}
		m.last.down = l.outages.update(m.last, brokers)
		for _, t := range tasks {
			t.watch.measure(t, m.last)
			t.measureSize(m.last.LogDirs)
		}
		if m.last.survey != nil {
			m.judgeStarvation(m.last.survey, tasks)
		}
		l.noteAlive(m.last.alive)
		l.logProgress(now)
	default:
	}
	validFor := m.interval
	if len(m.last.silent) > 0 {
		validFor = 0 // a broker that has crashed is silent first, and only a later measurement shows that it is down
	}
	m.last.overdue = max(now.Sub(m.lastBegan)-validFor, 0)
	if now.Before(m.next) || m.result != nil || len(tasks) == 0 {
		return
	}
	m.began, m.next = now, now.Add(m.interval)
	brokers, of := map[int32]bool{}, kafkaapi.TopicPartitions{}
	for _, t := range tasks {
		of[t.Topic] = append(of[t.Topic], t.Partition)
		for _, id := range t.measured() {
			brokers[id] = true
		}
	}
	surveys := slices.ContainsFunc(tasks, func(t *task) bool { return t.isAboutToStall(now, l.settings) })
	result := make(chan measurement, 1)
	m.result = result
	go func() {
		alive := aliveOf(registeredBrokers(ctx, l.kafka))
		next := measurement{alive: alive, LogDirs: LogDirsOf(l.dirs.read(ctx, brokers, of))}
		if surveys {
			next.survey = l.readSurvey(ctx, alive)
		}
		result <- next
	}()
}

// measured returns the brokers whose log directories show the progress of a task, or why there is none.
func (t *task) measured() []int32 {
	if t.seen.Leader < 0 {
		return slices.Concat(t.Adding(), t.From)
	}
	return slices.Concat(t.Adding(), t.lagging(), []int32{t.seen.Leader})
}

// logProgress writes one line for all topics at INFO, and one for each topic at DEBUG.
func (l *loop) logProgress(now time.Time) {
	m, ctx := &l.meter, l.jobs[0].ctx
	all := m.returned
	for _, j := range l.jobs {
		var one progress
		for _, t := range j.tasks {
			all.add(t, m.last)
			one.add(t, m.last)
		}
		tflog.Debug(ctx, one.String(), map[string]any{"topic": j.Topic, "partitions_done": one.done, "partitions": one.partitions, "bytes_done": one.copied, "bytes_left": one.bytes - one.copied})
	}
	perSecond, left := speed(m.logged, all, now.Sub(m.loggedAt))
	tflog.Info(ctx, all.text(perSecond, left), map[string]any{
		"partitions_done": all.done, "partitions": all.partitions, "bytes_done": all.copied, "bytes_left": all.bytes - all.copied,
		"bytes_per_second": perSecond, "eta_seconds": int64(left.Seconds()),
	})
	m.logged, m.loggedAt = all, now
}

// progress is how far reassignments are.
type progress struct {
	partitions, done int
	// bytes are those of all new replicas whose size is known, copied those that have arrived.
	bytes, copied int64
}

func (p *progress) add(t *task, m measurement) {
	p.partitions++
	if t.stage != waiting && t.stage != inFlight {
		p.done++
	}
	size := int64(len(t.Adding())) * max(t.size, 0)
	p.bytes += size
	switch t.stage {
	case finished:
		p.copied += size
	case inFlight:
		p.copied += min(sampleOf(t, m).copied, size)
	}
}

// speed returns the bytes per second between two measurements and the time that is left, or 0 if
// nothing was copied.
func speed(before, now progress, between time.Duration) (perSecond int64, left time.Duration) {
	if between <= 0 || now.copied <= before.copied {
		return 0, 0
	}
	perSecond = int64(float64(now.copied-before.copied) / between.Seconds())
	if perSecond > 0 {
		left = time.Duration(float64(now.bytes-now.copied) / float64(perSecond) * float64(time.Second))
	}
	return perSecond, left
}

func (p progress) String() string {
	return fmt.Sprintf("moving replicas: %d of %d partitions done, %s of %s copied", p.done, p.partitions, display.Bytes(p.copied), display.Bytes(p.bytes))
}

// text returns the progress with the speed since the last report.
func (p progress) text(perSecond int64, left time.Duration) string {
	text := p.String()
	switch {
	case p.bytes > p.copied && perSecond > 0:
		text += fmt.Sprintf(", %s per second, about %s left", display.Bytes(perSecond), left.Round(time.Second))
	case p.bytes > p.copied:
		text += ", nothing copied since the last report"
	}
	return text
}
