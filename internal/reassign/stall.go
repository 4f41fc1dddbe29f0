// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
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
	// missing is the number of bytes that the new replicas lacked when it was last known, -1 before that.
	missing int64
	// recent are the measurements of the last half of the stall timeout, oldest first, and at least one.
	recent []sample
	// falling: the last measurement found fewer bytes missing than the one before, or was the first and found some copied.
	falling bool
	// lastCopied is when the new replicas last grew, or a silent broker may have hidden that.
	lastCopied time.Time
	// atProgress is the measurement at the last progress, last the newest one.
	atProgress, last sample
	// starved is nil unless the last survey since the last progress has shown that the throttle is too low.
	starved *starvation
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
	at                      time.Time
	source, copied, missing int64
	known                   bool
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
	w.lastProgress, w.atProgress, w.starved = now, w.last, nil
}

// measure applies one measurement. It is progress if bytes were copied, and fewer are missing than in all
// recent measurements. The copied bytes alone would not do: they also grow if producers are faster than the
// copy. Older measurements do not count, because a copy may need long to catch up after a burst. The time in
// which the reassignment waits for a broker does not count, and neither do the bytes that producers write in it.
func (w *stallWatch) measure(t *task, m measurement) {
	if w.lastProgress.IsZero() {
		return // it was in progress before its job, and no poll has succeeded yet
	}

	waited := w.downReason != ""
	if waited {
		w.lastProgress = w.lastProgress.Add(m.at.Sub(w.measuredAt))
	}
	w.measuredAt, w.falling = m.at, false
	w.findDown(t, m, m.at)
	if slices.ContainsFunc(append(t.Adding(), t.seen.Leader), m.isSilent) {
		w.lastCopied = m.at
	}

	s := sampleOf(t, m)
	if !s.known {
		return
	}
	copies := w.last.known && s.copied != w.last.copied
	if copies {
		w.lastCopied, w.falling = m.at, s.missing < w.missing
	}
	if !w.last.known && s.copied > 0 { // silent brokers can delay the first measurement, and one alone shows no stall
		w.lastCopied, w.falling = m.at, true
	}
	w.last, w.missing = s, s.missing

	switch {
	case copies && w.falling && !slices.ContainsFunc(w.recent, func(r sample) bool { return r.missing <= s.missing }):
		w.progress(m.at)
	case !w.atProgress.known, waited && w.downReason == "":
		w.atProgress, w.recent = s, nil
	}
	w.recent = append(w.recent, s)
}

// forget drops the measurements before a time, except the last one.
func (w *stallWatch) forget(before time.Time) {
	for len(w.recent) > 1 && w.recent[0].at.Before(before) {
		w.recent = w.recent[1:]
	}
}

// isDry reports whether the sizes show that the new replicas have received nothing for so long.
func (w *stallWatch) isDry(d time.Duration) bool {
	return w.last.known && w.last.at.Sub(w.lastCopied) >= d
}

// mayCopy reports whether a reassignment that has stalled, or waits for a broker, may still load its brokers. A starved
// one does as soon as its throttle allows it.
func (t *task) mayCopy(m measurement, s Settings) bool {
	isDry := t.watch.isDry(max(s.StallTimeout/2, downTimeout)) // a throttled copy pauses between its fetches
	return t.hasReceiver(m) && (!isDry || t.watch.starved != nil)
}

// hasReceiver reports whether a new replica on a live broker has yet to catch up with a leader.
func (t *task) hasReceiver(m measurement) bool {
	return t.seen.Leader >= 0 && slices.ContainsFunc(t.Adding(), func(id int32) bool {
		_, down := m.down[id]
		return !down && !slices.Contains(t.seen.InSyncReplicas, id)
	})
}

// sampleOf adds up the sizes of the new replicas. It is unknown if the leader did not report its
// size.
func sampleOf(t *task, m measurement) sample {
	source, known := m.sizes[t.on(t.seen.Leader)]
	s := sample{at: m.at, source: source, known: known}
	for _, id := range t.Adding() {
		s.copied += min(m.sizes[t.on(id)], source)
	}
	s.missing = int64(len(t.Adding()))*source - s.copied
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
		reason = fmt.Sprintf("there is no live replica to copy from; the replicas are on brokers %s", display.IDs(t.From))
	}
	for _, id := range t.lagging() {
		if at, down := m.down[id]; down {
			reason, since = downText(id), at
			break
		}
	}
	if t.onlyCounts && t.hasReceiver(m) {
		reason = "" // others wait only for its copies to live brokers, so their progress decides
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
	if t.onlyCounts { // if nothing arrives, it must lose its slots before its stall rejects others
		s.StallTimeout = max(s.StallTimeout, 2*downTimeout)
	}
	w.forget(now.Add(-s.StallTimeout / 2))
	if w.downReason == "" { // the next measurement shows that the broker is back
		w.findDown(t, m, now)
	}
	switch {
	case w.downReason != "":
		down := now.Sub(w.downSince)
		if t.blocked = down >= downTimeout; down >= s.StallTimeout {
			t.stalled = fmt.Sprintf("%s (for %s)%s", w.downReason, down.Round(time.Second), failedSources(t, m))
		}
	case now.Sub(w.lastProgress)-m.overdue >= s.StallTimeout && !w.falling:
		t.stalled = fmt.Sprintf("no progress for %s: %s", now.Sub(w.lastProgress).Round(time.Second), stallReason(t, m, s))
	}
}
