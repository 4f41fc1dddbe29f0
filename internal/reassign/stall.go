// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// outages remembers since when brokers are down. It is older than a reassignment that begins during an
// outage, so that the reassignments to a broker that does not come back do not end one after the other.
type outages struct {
	since map[int32]time.Time
	at    time.Time
}

// update applies a measurement and returns since when each of the brokers is down.
func (o *outages) update(m measurement, brokers []int32) map[int32]time.Time {
	if m.alive == nil {
		return o.since
	}
	since := map[int32]time.Time{}
	for _, id := range brokers {
		if m.alive[id] {
			continue
		}
		since[id] = m.at
		if known, down := o.since[id]; down && m.at.Sub(o.at) < downTimeout {
			since[id] = known
		}
	}
	o.since, o.at = since, m.at
	return since
}

const (
	// downTimeout is how long a broker may be down until a reassignment that waits for it no longer
	// holds up others. The reassignment itself has stalled only after Settings.StallTimeout, because a
	// restart can take minutes.
	downTimeout = time.Minute
	// flappingReplica is how often a new replica falls out of sync before that counts as the reason
	// for a stall.
	flappingReplica = 2
)

// stallWatch remembers the progress of a reassignment.
type stallWatch struct {
	lastProgress time.Time
	// synced are the replicas that have been in sync since the reassignment began.
	synced []int32
	// missing is the smallest number of bytes that the new replicas lacked, -1 before any
	// measurement.
	missing int64
	// atProgress is the measurement at the last progress, last the newest one.
	atProgress, last sample
	// inSync are the replicas in sync at the last poll. fellOut counts how often a new replica was
	// in sync and then was not.
	inSync  []int32
	fellOut int
	// downReason says which broker that is down has to come back, or is "". downSince is when it went
	// down, measuredAt when that was last known.
	downReason            string
	downSince, measuredAt time.Time
}

// sample is how many bytes of a partition the leader and all new replicas together had at a moment.
type sample struct {
	at             time.Time
	source, copied int64
	known          bool
}

// poll applies one poll. A replica that comes in sync for the first time is progress.
func (w *stallWatch) poll(t *task, now time.Time) {
	for _, id := range t.Adding() {
		if slices.Contains(w.inSync, id) && !slices.Contains(t.seen.InSyncReplicas, id) {
			w.fellOut++
		}
	}
	w.inSync = slices.Clone(t.seen.InSyncReplicas)
	for _, id := range t.To {
		if slices.Contains(w.inSync, id) && !slices.Contains(w.synced, id) {
			w.synced = append(w.synced, id)
			w.progress(now)
		}
	}
}

func (w *stallWatch) progress(now time.Time) {
	w.lastProgress, w.atProgress = now, w.last
}

// measure applies one measurement. It is progress if fewer bytes are missing than ever before. The
// copied bytes alone would not do: they also grow if producers are faster than the copy. The time in
// which the reassignment waits for a broker does not count, and neither do the bytes that producers
// write in it.
func (w *stallWatch) measure(t *task, m measurement) {
	waited := w.downReason != ""
	if waited {
		w.lastProgress = w.lastProgress.Add(m.at.Sub(w.measuredAt))
	}
	w.measuredAt = m.at
	w.findDown(t, m, m.at)
	s := sampleOf(t, m)
	if !s.known {
		return
	}
	w.last = s
	missing := int64(len(t.Adding()))*s.source - s.copied
	switch {
	case w.atProgress.known && missing < w.missing:
		w.missing = missing
		w.progress(m.at)
	case !w.atProgress.known, waited && w.downReason == "":
		w.atProgress, w.missing = s, missing
	}
}

// sampleOf adds up the sizes of the new replicas. It is unknown if the leader did not report its
// size.
func sampleOf(t *task, m measurement) sample {
	source, known := m.sizes[t.on(t.seen.Leader)]
	s := sample{at: m.at, source: source, known: known}
	for _, id := range t.Adding() {
		s.copied += min(m.sizes[t.on(id)], source)
	}
	return s
}

// lagging returns the replicas that Kafka waits for. While data is copied these are the new ones: a
// broker that keeps its replica may restart in the meantime. Once the new ones are in sync, Kafka
// completes the reassignment, unless the cluster uses ZooKeeper or the partition gets fewer
// replicas. Then it also waits for the replicas that stay.
func (t *task) lagging() []int32 {
	if added := placement.Added(t.seen.InSyncReplicas, t.Adding()); len(added) > 0 {
		return added
	}
	return placement.Added(t.seen.InSyncReplicas, t.To)
}

// findDown finds out which broker has to come back before the reassignment can end, and since when it is
// down.
func (w *stallWatch) findDown(t *task, m measurement, now time.Time) {
	reason, since := "", now
	if t.seen.Leader < 0 {
		reason = fmt.Sprintf("there is no live replica to copy from; the replicas are on brokers %s", placement.IDs(t.From))
	}
	for _, id := range t.lagging() {
		if at, down := m.down[id]; down {
			reason, since = downText(id), at
			break
		}
	}
	if reason != w.downReason {
		w.downReason, w.downSince = reason, since
	}
}

// judgeStall finds out whether a reassignment in progress has stalled, or has waited for a broker for so
// long that others should not wait for it.
func (t *task) judgeStall(now time.Time, m measurement, s Settings) {
	t.stalled, t.blocked = "", false
	w := &t.watch
	// Before the first poll nothing is known about a reassignment that was in progress before its job. One
	// that seems to be done needs no broker any more.
	if w.lastProgress.IsZero() || t.confirmations > 0 {
		return
	}
	if w.downReason == "" { // the next measurement shows that the broker is back
		w.findDown(t, m, now)
	}
	switch {
	case w.downReason != "":
		down := now.Sub(w.downSince)
		if t.blocked = down >= downTimeout; down >= s.StallTimeout {
			t.stalled = fmt.Sprintf("%s (for %s)", w.downReason, down.Round(time.Second))
		}
	case now.Sub(w.lastProgress) >= s.StallTimeout:
		t.stalled = fmt.Sprintf("no progress for %s: %s", now.Sub(w.lastProgress).Round(time.Second), stallReason(t, m, s))
	}
}

// stallReason returns the most likely reason for a stall.
func stallReason(t *task, m measurement, s Settings) string {
	w, lagging := t.watch, t.lagging()
	for _, id := range lagging {
		if reason := m.offline[id]; reason != "" {
			return reason
		}
		if d, known := m.disks[id]; known && w.last.known && w.missing > 0 && d.all < w.last.source-m.sizes[t.on(id)] {
			return fmt.Sprintf("broker %d has only %s of disk space left, which is less than it still has to copy", id, risk.Bytes(d.all))
		}
	}
	if reason := unresponsive(t, m); reason != "" {
		return reason
	}
	copied, written := w.rates(len(t.Adding()))
	switch {
	case written > 0 && copied <= written:
		return fmt.Sprintf("%s per second are copied, but producers write %s per second, so the copy never catches up. %s", risk.Bytes(copied), risk.Bytes(written), throttleAdvice(s))
	case w.fellOut >= flappingReplica:
		return fmt.Sprintf("the new replicas came in sync and fell out again %d times", w.fellOut)
	case !w.last.known:
		return fmt.Sprintf("the replicas on brokers %s do not come in sync, and the brokers do not report their size", placement.IDs(lagging))
	case w.last.copied >= int64(len(t.Adding()))*w.last.source:
		return fmt.Sprintf("all data is copied, but the replicas on brokers %s do not come in sync", placement.IDs(lagging))
	default:
		return fmt.Sprintf("%s are still to be copied to brokers %s. %s", risk.Bytes(w.missing), placement.IDs(lagging), throttleAdvice(s))
	}
}

// unresponsive names a broker of the reassignment that does not respond. Kafka may count it as
// alive, and no throttle is to blame.
func unresponsive(t *task, m measurement) string {
	for _, id := range append(t.lagging(), t.seen.Leader) {
		switch text := unresponsiveText(m.silent[id]); {
		case text == "":
		case id == t.seen.Leader:
			return fmt.Sprintf("broker %d, the leader to copy from, %s", id, text)
		case text == "is down":
			return downText(id)
		default:
			return fmt.Sprintf("broker %d, which gets a replica, %s", id, text)
		}
	}
	return ""
}

func downText(id int32) string {
	return fmt.Sprintf("broker %d is down and its replica is not in sync", id)
}

// unresponsiveText distinguishes a broker that hangs from one that has gone down since the cluster was
// asked which brokers are alive.
func unresponsiveText(err error) string {
	var b *kafkaapi.BrokerError
	switch {
	case err == nil:
		return ""
	case errors.As(err, &b) && b.NotLive():
		return "is down"
	}
	return fmt.Sprintf("does not respond: %v", err)
}

// rates returns the bytes per second, since the last progress, that each new replica got and that
// producers wrote.
func (w stallWatch) rates(replicas int) (copied, written int64) {
	seconds := w.last.at.Sub(w.atProgress.at).Seconds()
	if !w.atProgress.known || !w.last.known || seconds <= 0 || replicas == 0 {
		return 0, 0
	}
	return int64(float64(w.last.copied-w.atProgress.copied) / seconds / float64(replicas)), int64(float64(w.last.source-w.atProgress.source) / seconds)
}

func throttleAdvice(s Settings) string {
	if s.ThrottleBytesPerSecond > 0 {
		return fmt.Sprintf("The throttle is %s per second for each broker. Raise throttle_bytes_per_second", risk.Bytes(s.ThrottleBytesPerSecond))
	}
	return "This provider has not set a throttle. Check the brokers for leader.replication.throttled.rate, slow disks and slow networks"
}
