// SPDX-License-Identifier: MPL-2.0

package status

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// report is the status of a cluster. Values that could not be read are nil, and Warnings has the reason.
type report struct {
	Time              time.Time            `json:"time"`
	ClusterID         string               `json:"cluster_id"`
	Brokers           []broker             `json:"brokers"`
	Reassignments     []overview.Move      `json:"reassignments"`
	Progress          *overview.Progress   `json:"progress"`
	UnderReplicated   []overview.Partition `json:"under_replicated_partitions"`
	UnneededThrottles *throttle.Unneeded   `json:"unneeded_throttles"`
	AllTopicsVisible  bool                 `json:"all_topics_visible"`
	Warnings          []string             `json:"warnings"`

	// showsTraffic: the command measures write rates.
	showsTraffic bool
}

type broker struct {
	ID        int32  `json:"id"`
	Rack      string `json:"rack"`
	State     string `json:"state"`
	Replicas  int    `json:"replica_count"`
	Leaders   int    `json:"leader_count"`
	SizeBytes *int64 `json:"size_bytes"`
	// BytesIn and LeaderBytesIn are per second. Only -watch measures them, from its second reading on.
	BytesIn       *int64 `json:"bytes_in_per_second"`
	LeaderBytesIn *int64 `json:"leader_bytes_in_per_second"`
	// LogDirs is nil if the broker did not describe them.
	LogDirs []logDir `json:"log_dirs"`
}

// logDir is a log directory. The numbers are those of its volume. They are nil if it has failed, and before Kafka 3.3.
type logDir struct {
	Path        string `json:"path"`
	State       string `json:"state"`
	TotalBytes  *int64 `json:"total_bytes"`
	UsableBytes *int64 `json:"usable_bytes"`
	// PercentFull is rounded up. It includes files that are not Kafka's.
	PercentFull *int64 `json:"percent_full"`
}

// The states of a broker. A log directory has one of the first three.
const (
	up          = "up"
	cordoned    = "cordoned"
	diskFailed  = "disk_failed"
	unreachable = "unreachable"
	down        = "down"
)

// reader reads successive reports.
type reader struct {
	kafka *kafkaapi.Client
	meter overview.Meter
	// traffic is nil unless the command repeats its readings.
	traffic *overview.TrafficMeter
	// hidden is why topics may be missing. A denied request is not repeated, because brokers log each one.
	hidden error
}

func (from *reader) read(ctx context.Context) (report, error) {
	s, err := overview.Read(ctx, from.kafka)
	if err != nil {
		return report{}, err
	}
	cluster, err := from.kafka.Cluster(ctx)
	if err != nil {
		return report{}, err
	}

	r := report{
		Time:            s.At,
		ClusterID:       cluster.ID,
		Brokers:         brokersOf(s),
		UnderReplicated: s.UnderReplicated(),
		Warnings:        []string{},
	}
	for _, b := range s.LogDirs {
		r.warn("Sizes are missing", b.Err)
	}

	if from.traffic != nil {
		from.measureTraffic(ctx, s, &r)
	}

	if !errors.Is(from.hidden, kafkaapi.ErrNotAuthorized) {
		from.hidden = from.kafka.CheckDescribesAllTopics(ctx, s.UnlistedTopics())
	}
	r.AllTopicsVisible = from.hidden == nil
	r.warn("Topics may be missing from the counts and lists", from.hidden)

	r.warn("Reassignments and throttles are unknown", s.MovingErr)
	if s.MovingErr == nil {
		moves, progress := from.meter.Measure(s)
		r.Reassignments, r.Progress = moves, &progress
		r.UnneededThrottles, err = from.unneededThrottles(ctx, s)
		r.warn("Not all throttles were checked", err)
	}
	return r, ctx.Err()
}

// measureTraffic adds the write rates of the brokers that respond.
func (from *reader) measureTraffic(ctx context.Context, s overview.Snapshot, r *report) {
	from.traffic.Record(s, from.kafka.LogRanges(ctx, s.Topics))
	r.showsTraffic = true

	traffic := from.traffic.Traffic()
	rates := traffic.ByBroker(s.Topics)
	for i, b := range r.Brokers {
		if traffic != nil && b.SizeBytes != nil {
			r.Brokers[i].BytesIn, r.Brokers[i].LeaderBytesIn = new(int64(rates[b.ID].In)), new(int64(rates[b.ID].AsLeader))
		}
	}
}

// warn adds a warning if there is an error. Errors that several brokers return appear once.
func (r *report) warn(effect string, err error) {
	if err == nil {
		return
	}
	if text := effect + ": " + diagnostics.Reason(err, nil); !slices.Contains(r.Warnings, text) {
		r.Warnings = append(r.Warnings, text)
	}
}

// unneededThrottles returns nil if it finds none but could not read all configs.
func (from *reader) unneededThrottles(ctx context.Context, s overview.Snapshot) (*throttle.Unneeded, error) {
	var topics []string
	for _, t := range s.Topics {
		topics = append(topics, t.Name)
	}
	var brokers []int32
	for _, b := range s.LogDirs {
		if stateOf(b) != unreachable {
			brokers = append(brokers, b.Broker)
		}
	}

	found, err := throttle.FindUnneeded(ctx, from.kafka, topics, brokers, s.Moving)
	if err != nil && len(found.Topics)+len(found.Brokers) == 0 {
		return nil, err
	}
	return &found, err
}

// brokersOf returns the brokers in order of their ids. Before Kafka 4.0, only its replicas show a broker
// that is down.
func brokersOf(s overview.Snapshot) []broker {
	all := map[int32]broker{}
	for id, load := range s.Loads() {
		all[id] = broker{ID: id, State: down, Replicas: load.Replicas, Leaders: load.Leaders}
	}

	for _, registered := range s.Brokers {
		b := all[registered.ID]
		b.ID, b.Rack, b.State = registered.ID, registered.Rack, down
		all[b.ID] = b
	}

	for _, live := range s.LogDirs {
		b := all[live.Broker]
		b.State, b.SizeBytes, b.LogDirs = stateOf(live), sizeOf(live), logDirsOf(live)
		all[b.ID] = b
	}
	return slices.SortedFunc(maps.Values(all), func(a, b broker) int { return cmp.Compare(a.ID, b.ID) })
}

func stateOf(live kafkaapi.BrokerLogDirs) string {
	switch {
	case errors.Is(live.Err, kafkaapi.ErrBrokerUnavailable):
		return unreachable
	case slices.ContainsFunc(live.Dirs, func(d kafkaapi.LogDir) bool { return d.Err != nil }):
		return diskFailed
	case live.IsCordoned():
		return cordoned
	}
	return up
}

func sizeOf(live kafkaapi.BrokerLogDirs) *int64 {
	if live.Err != nil {
		return nil
	}

	size := int64(0)
	for _, dir := range live.Dirs {
		size += dir.Size()
	}
	return &size
}

func logDirsOf(live kafkaapi.BrokerLogDirs) (all []logDir) {
	for _, d := range live.Dirs {
		dir := logDir{Path: d.Path, State: up}
		switch {
		case d.Err != nil:
			dir.State = diskFailed
		case d.Cordoned:
			dir.State = cordoned
		}

		if d.Err == nil && d.TotalBytes > 0 && d.UsableBytes >= 0 {
			used := float64(max(d.TotalBytes-d.UsableBytes, 0))
			dir.TotalBytes, dir.UsableBytes = new(d.TotalBytes), new(d.UsableBytes)
			dir.PercentFull = new(int64(math.Ceil(100 * used / float64(d.TotalBytes))))
		}
		all = append(all, dir)
	}
	return all
}
