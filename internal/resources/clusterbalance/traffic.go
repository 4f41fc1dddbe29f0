// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

const (
	// idleTime is how long no log may change for a cluster to count as idle. With the reading that follows, an idle
	// cluster costs less than a second.
	idleTime = 700 * time.Millisecond
	// trafficTime is how long a busy cluster is measured. That gives rates within a few percent.
	trafficTime = 5 * time.Second
	// trafficPause lies between two readings. Retention and compaction spoil only the interval in which they run.
	trafficPause = time.Second
	// trafficTimeout ends the measurement if brokers are slow.
	trafficTimeout = 9 * time.Second
)

// measureTraffic returns the write rates after a snapshot. It returns nil for an idle cluster, and leaves out the
// rates that it cannot read.
func measureTraffic(ctx context.Context, kafka Kafka, s overview.Snapshot) overview.Traffic {
	ctx, cancel := context.WithTimeout(ctx, trafficTimeout)
	defer cancel()
	if isIdle(ctx, kafka, s) {
		return nil
	}

	var meter overview.TrafficMeter
	start := time.Now()
	_ = poll.Until(ctx, trafficPause, trafficPause, func() (bool, error) { // at the timeout, the readings so far count
		if next := withSizes(ctx, kafka, s); ctx.Err() == nil {
			meter.Record(next, kafka.LogRanges(ctx, s.Topics))
		}
		return time.Since(start) >= trafficTime, nil
	})
	return meter.Traffic()
}

// isIdle reports whether no log changes for a moment after a snapshot.
func isIdle(ctx context.Context, kafka Kafka, s overview.Snapshot) bool {
	var meter overview.TrafficMeter
	meter.Record(s, nil)

	select {
	case <-time.After(time.Until(s.At.Add(idleTime))):
		meter.Record(withSizes(ctx, kafka, s), nil)
	case <-ctx.Done():
	}
	return meter.IsIdle()
}

// withSizes returns a snapshot with the present sizes. It does not ask a broker that has not responded, because that
// would take all the time.
func withSizes(ctx context.Context, kafka Kafka, s overview.Snapshot) overview.Snapshot {
	var brokers []int32
	for _, b := range s.LogDirs {
		if b.Err == nil {
			brokers = append(brokers, b.Broker)
		}
	}

	s.At = time.Now()
	s.LogDirs = kafka.DescribeAllReplicas(ctx, brokers)
	return s
}

// withTraffic returns the same work with the moves and leaders that also even out the write rates. It returns the
// work as it is if those would exceed the bytes that are left, or be stopped: no error may depend on a rate.
func (a *applying) withTraffic(ctx context.Context, w *work) *work {
	if w.bytesToCopy() == 0 || w.options.Scope != placement.Everything {
		return w
	}
	if !a.hasMeasured {
		a.traffic, a.hasMeasured = measureTraffic(ctx, a.kafka, w.snapshot), true
	}
	if len(a.traffic) == 0 {
		return w
	}

	g := w.goal
	g.traffic = a.traffic
	rated, err := decide(w.cluster, g, w.rates)
	if err != nil || rated.bytesToCopy() > min(a.goal.MaxBytes, a.bound.mostBytes())-a.copied || a.obstacles(ctx, rated).HasError() {
		return w
	}
	return rated
}
