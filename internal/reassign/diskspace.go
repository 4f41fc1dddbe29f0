// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// withDiskSpace returns the tasks whose new replicas fit on the disks of their brokers. The others
// wait if a reassignment in progress may still free space there. If none involves these brokers,
// they are rejected. dirs were read in this round. If they lack one of the brokers, all are read again.
func (l *loop) withDiskSpace(ctx context.Context, batch []*task, dirs LogDirs) []*task {
	destinations, complete := map[int32]bool{}, true
	for _, t := range batch {
		for _, id := range t.needsSpaceOn() {
			_, known := dirs.disks[id]
			destinations[id], complete = true, complete && (known || dirs.silent[id] != nil)
		}
	}
	if len(destinations) == 0 {
		return batch
	}

	inProgress := l.inProgress()
	if !complete {
		dirs = l.readLogDirs(ctx, destinations, inProgress)
	}

	incoming, involved := incomingOf(inProgress, dirs)
	return slices.DeleteFunc(batch, func(t *task) bool {
		adding, shortage := t.needsSpaceOn(), ""
		for _, id := range adding {
			shortage = cmp.Or(shortage, dirs.Shortage(id, incoming, t.size))
		}
		if shortage == "" {
			for _, id := range adding {
				incoming[id] += max(t.size, 0)
				involved[id] = true
			}
			return false
		}
		if !slices.ContainsFunc(adding, func(id int32) bool { return involved[id] }) {
			l.refuse(t, fmt.Errorf("%s; nothing was submitted for this partition. Free disk space, or add disk_space to skip_checks", shortage))
		}
		return true
	})
}

// needsSpaceOn returns the brokers whose disk space is checked for a task.
func (t *task) needsSpaceOn() []int32 {
	if t.job.AnyDisk {
		return nil
	}
	return t.Adding()
}

// incomingOf returns how many bytes reassignments in progress still have to copy to their new
// brokers, and the brokers of those that may still free space, which a stalled one does not. A
// replica that stays where it is needs no more space, however large it is.
func incomingOf(inProgress []*task, dirs LogDirs) (incoming map[int32]int64, involved map[int32]bool) {
	incoming, involved = map[int32]int64{}, map[int32]bool{}
	for _, t := range inProgress {
		for _, id := range t.Adding() {
			incoming[id] += max(t.size-dirs.sizes[t.on(id)], 0)
		}
		for _, id := range slices.Concat(t.From, t.To) {
			involved[id] = involved[id] || t.stalled == ""
		}
	}
	return incoming, involved
}

// readLogDirs asks brokers for their free space and for the sizes of partitions.
func (l *loop) readLogDirs(ctx context.Context, brokers map[int32]bool, of []*task) LogDirs {
	if len(brokers) == 0 {
		return LogDirs{}
	}
	partitions := kafkaapi.TopicPartitions{}
	for _, t := range of {
		partitions[t.Topic] = append(partitions[t.Topic], t.Partition)
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	return LogDirsOf(l.kafka.DescribeLogDirs(ctx, slices.Sorted(maps.Keys(brokers)), partitions))
}

// LogDirs has the sizes of replicas and the free space in the log directories of brokers, in bytes.
type LogDirs struct {
	sizes map[kafkaapi.Replica]int64
	disks map[int32]disk
	// offline has the reason for each broker with an offline log directory.
	offline map[int32]string
	// silent has the error of each broker that did not answer.
	silent map[int32]error
}

// disk is the free space of a broker: of its emptiest volume, and of all of them together.
type disk struct{ largest, all int64 }

// LogDirsOf reads the answers of brokers to DescribeLogDirs. Brokers that did not answer, or do not
// report their free space (before Kafka 3.3), have no entry in disks. Cordoned directories get no replicas, so
// their space does not count.
func LogDirsOf(responses []kafkaapi.BrokerLogDirs) LogDirs {
	l := LogDirs{sizes: kafkaapi.SizesOf(responses), disks: map[int32]disk{}, offline: map[int32]string{}, silent: map[int32]error{}}
	for _, response := range responses {
		if errors.Is(response.Err, kafkaapi.ErrBrokerUnavailable) || errors.Is(response.Err, context.DeadlineExceeded) {
			l.silent[response.Broker] = response.Err
		}
		for _, dir := range response.Dirs {
			switch d := l.disks[response.Broker]; {
			case dir.Err != nil:
				l.offline[response.Broker] = fmt.Sprintf("the log directory %s of broker %d is offline: %v", dir.Path, response.Broker, dir.Err)
			case dir.UsableBytes >= 0 && !dir.Cordoned:
				l.disks[response.Broker] = disk{largest: max(d.largest, dir.UsableBytes), all: d.all + dir.UsableBytes}
			}
		}
	}
	return l
}

// Sizes returns how large the largest replica of each partition of a topic is, or -1 if no broker
// reported one.
func (l LogDirs) Sizes(topic string, partitions int) []int64 {
	sizes := slices.Repeat([]int64{-1}, partitions)
	for replica, size := range l.sizes {
		if replica.Topic == topic && int(replica.Partition) < partitions {
			sizes[replica.Partition] = max(sizes[replica.Partition], size)
		}
	}
	return sizes
}

// Shortage returns why one more replica of size bytes does not fit on a broker, or "" if it fits or
// the free space is not known. A replica needs a volume that is large enough for it, and all
// replicas together need the space of all volumes. incoming has the bytes that are still to be copied
// to each broker.
func (l LogDirs) Shortage(broker int32, incoming map[int32]int64, size int64) string {
	d, known := l.disks[broker]
	size = max(size, 0)
	switch total := incoming[broker] + size; {
	case !known:
		return ""
	case total > d.all:
		return fmt.Sprintf("broker %d has %s of disk space left, and %s are to be copied to it", broker, risk.Bytes(d.all), risk.Bytes(total))
	case size > d.largest:
		return fmt.Sprintf("no volume of broker %d has more than %s left, and a replica of %s is to be copied to it", broker, risk.Bytes(d.largest), risk.Bytes(size))
	}
	return ""
}
