// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"slices"
	"time"
)

// collectTime is how long the throttles of ended reassignments are collected, to remove them with the same requests.
// With the poll that shows the end, a partition stays throttled for less than five seconds.
const collectTime = 2 * time.Second

// releaseSoon notes that a throttle may have become unneeded.
func (l *loop) releaseSoon() {
	if l.releaseBy.IsZero() {
		l.releaseBy = time.Now().Add(collectTime)
	}
}

// isReleaseDue reports whether the next round would be too late to remove throttles.
func (l *loop) isReleaseDue() bool {
	return !l.releaseBy.IsZero() && len(l.jobs) > 0 && time.Until(l.releaseBy) < l.pause
}

// release removes the throttle that no reassignment needs any more, and lets the jobs return that have ended.
func (l *loop) release(ctx context.Context) {
	var later []*task
	needed := slices.DeleteFunc(l.inProgress(), func(t *task) bool { return t.onlyCounts }) // no job would note their rates
	for _, t := range l.tasksIn(waiting) {
		if t.throttled {
			needed = append(needed, t)
		} else {
			later = append(later, t)
		}
	}
	l.warnings = append(l.warnings, l.throttler.Release(ctx, movesOf(needed), movesOf(later)...)...)

	l.releaseBy = time.Time{}
	if l.throttler.HasStale() {
		l.releaseSoon()
	}

	for _, j := range l.returning {
		l.letReturn(j)
	}
	l.returning = nil
}

// postponeRelease lets only the jobs without a throttle return. The others wait until the next partitions have
// started, because a release before that would remove rates that have to be set again.
func (l *loop) postponeRelease() {
	l.releaseSoon()
	l.returning = slices.DeleteFunc(l.returning, func(j *activeJob) bool {
		if l.throttler.Held(j.Topic) != nil {
			return false
		}
		l.letReturn(j)
		return true
	})
}

func (l *loop) letReturn(j *activeJob) {
	j.close(l.throttler.Held(j.Topic), l.warnings)
	l.warnings = nil
}
