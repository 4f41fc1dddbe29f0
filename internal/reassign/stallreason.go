// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"errors"
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// stallReason returns the most likely reason for a stall, and where to look.
func stallReason(t *task, m measurement, s Settings) string {
	if t.IsForeign {
		s.ThrottleBytesPerSecond = 0 // it has the throttle of its own tool
	}
	if t.isStarved(m, s) {
		return t.watch.starved.reason(t, s.ThrottleBytesPerSecond)
	}
	if reason := diskProblem(t, m, s); reason != "" {
		return reason
	}
	if reason := unresponsive(t, m); reason != "" {
		return reason
	}

	w, lagging := t.watch, display.IDs(t.lagging())
	seeLogs := "Look for ReplicaFetcher errors in the server.log of brokers " + lagging
	copied, written := w.rates(len(t.Adding()))
	// Under a low throttle, a broker fetches once and then pauses for many seconds.
	isOutrun := s.ThrottleBytesPerSecond > 0 && written >= s.ThrottleBytesPerSecond

	switch {
	case w.isDry(s.StallTimeout/2) && w.missing > 0 && !isOutrun:
		return fmt.Sprintf("%s are still to be copied to brokers %s, and nothing arrives. %s. "+
			"A RecordBatchTooLargeException there means that a stored batch is larger than the topic's segment.bytes. %s",
			display.Bytes(w.missing), lagging, seeLogs, throttleAdvice(s, "If there is no error, raise"))
	case written > 0 && copied <= written && w.missing > 0:
		return fmt.Sprintf("%s per second are copied, but producers write %s per second, so the copy never catches up. %s",
			display.Bytes(copied), display.Bytes(written), throttleAdvice(s, "Raise"))
	case w.fellOut >= flappingReplica:
		return fmt.Sprintf("the new replicas came in sync and fell out again %d times. "+
			"Look for \"Shrinking ISR\" in the server.log of broker %d", w.fellOut, t.seen.Leader)
	case !w.last.known:
		return fmt.Sprintf("the replicas on brokers %s do not come in sync, and the brokers do not report their size. %s",
			lagging, seeLogs)
	case w.missing == 0 && len(t.lagging()) == 0:
		return "all replicas are in sync, but Kafka does not complete the reassignment. Look at the log of the active controller"
	case w.missing == 0:
		return fmt.Sprintf("all data is copied, but the replicas on brokers %s do not come in sync. %s", lagging, seeLogs)
	default:
		return fmt.Sprintf("%s are still to be copied to brokers %s. %s", display.Bytes(w.missing), lagging, throttleAdvice(s, "Raise"))
	}
}

// diskProblem names a log directory that has failed or is too full for the rest of the copy.
func diskProblem(t *task, m measurement, s Settings) string {
	w := t.watch
	for _, id := range append(t.lagging(), t.seen.Leader) {
		d, known := m.disks[id]
		free, where := d.largest, ""
		_, shown := m.sizes[t.on(id)]

		if i := d.dirOf(t.on(id)); i >= 0 { // a directory that has failed is another one
			free, where = d.dirs[i].UsableBytes, " in "+display.Name(d.dirs[i].Path)
		} else if reason := m.offline[id]; reason != "" && (!shown || w.isDry(s.StallTimeout/2)) {
			return reason
		}

		if known && (!d.isClosed || shown) && w.last.known && w.missing > 0 && free < w.last.source-m.sizes[t.on(id)] {
			return fmt.Sprintf("broker %d has only %s of disk space left%s, which is less than it still has to copy",
				id, display.Bytes(free), where)
		}
	}
	return ""
}

// failedSources names the failed log directories of the former replicas of a partition without a leader.
func failedSources(t *task, m measurement) (text string) {
	for _, id := range t.From {
		if reason := m.offline[id]; reason != "" && t.seen.Leader < 0 {
			text += ", and " + reason
		}
	}
	return text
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

// throttleAdvice says which throttle applies. raise begins the sentence that advises a higher one.
func throttleAdvice(s Settings, raise string) string {
	if s.ThrottleBytesPerSecond > 0 {
		return fmt.Sprintf("The throttle is %s per second for each broker. %s throttle_bytes_per_second", display.Bytes(s.ThrottleBytesPerSecond), raise)
	}
	return "This provider has not set a throttle. Check the brokers for leader.replication.throttled.rate, slow disks and slow networks"
}
