// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// LogDirs has the sizes of replicas and the free space in the log directories of brokers, in bytes.
type LogDirs struct {
	sizes map[kafkaapi.Replica]int64
	disks map[int32]disk
	// offline has the reason for each broker with an offline log directory.
	offline map[int32]string
	// silent has the error of each broker that did not answer.
	silent map[int32]error
}

// disk has the online log directories of a broker, and their volumes.
type disk struct {
	dirs    []logDir
	volumes []volume
	// largest and all are the free space of the volumes that take new replicas: of the emptiest, and
	// of all of them together.
	largest, all int64
}

type logDir struct {
	kafkaapi.LogDir
	// volume is an index of disk.volumes.
	volume   int
	replicas int
}

type volume struct {
	total, free int64
	// open has the paths of its directories that are not cordoned.
	open []string
}

// LogDirsOf reads the answers of brokers to DescribeLogDirs. Brokers that did not answer, do not
// report their free space (before Kafka 3.3) or have only cordoned directories have no entry in disks.
func LogDirsOf(responses []kafkaapi.BrokerLogDirs) LogDirs {
	l := LogDirs{
		sizes:   kafkaapi.SizesOf(responses),
		disks:   map[int32]disk{},
		offline: map[int32]string{},
		silent:  map[int32]error{},
	}

	for _, response := range responses {
		id := response.Broker
		if errors.Is(response.Err, kafkaapi.ErrBrokerUnavailable) || errors.Is(response.Err, context.DeadlineExceeded) {
			l.silent[id] = response.Err
		}
		for _, dir := range response.Dirs {
			if dir.Err != nil {
				l.offline[id] = fmt.Sprintf("the log directory %s of broker %d is offline: %v", display.Name(dir.Path), id, dir.Err)
			}
		}
		if d, takesReplicas := diskOf(response.Dirs); takesReplicas {
			l.disks[id] = d
		}
	}
	return l
}

func diskOf(dirs []kafkaapi.LogDir) (d disk, takesReplicas bool) {
	for _, dir := range dirs {
		if dir.Err != nil || dir.UsableBytes < 0 {
			continue
		}

		i := slices.IndexFunc(d.volumes, func(v volume) bool { return v.holds(dir) })
		if i < 0 {
			i, d.volumes = len(d.volumes), append(d.volumes, volume{total: dir.TotalBytes, free: dir.UsableBytes})
		}
		if !dir.Cordoned {
			d.volumes[i].open = append(d.volumes[i].open, dir.Path)
		}
		d.dirs = append(d.dirs, logDir{LogDir: dir, volume: i, replicas: dir.Replicas()})
	}

	var free []int64
	for _, v := range d.volumes {
		if len(v.open) > 0 {
			free, d.all = append(free, v.free), d.all+v.free
		}
	}
	if len(free) == 0 {
		return d, false
	}
	d.largest = slices.Max(free)
	return d, true
}

// holds reports whether a directory seems to be on the volume. Kafka does not name volumes, so their
// sizes decide. The free space may differ a little, because the broker writes while it reads the directories.
func (v volume) holds(dir kafkaapi.LogDir) bool {
	const tolerance = 100_000 // 10 MB of a terabyte
	difference := max(v.free-dir.UsableBytes, dir.UsableBytes-v.free)
	return v.total >= 0 && v.total == dir.TotalBytes && difference <= v.total/tolerance
}

// dirOf returns the index of the directory that has a replica, or -1.
func (d disk) dirOf(r kafkaapi.Replica) int {
	return slices.IndexFunc(d.dirs, func(dir logDir) bool {
		_, has := dir.Sizes[r.Topic][r.Partition]
		return has
	})
}

// unlisted returns the bytes in use that the sizes of the replicas do not explain.
func (d disk) unlisted() (bytes int64) {
	for _, v := range d.volumes {
		bytes += v.total - v.free
	}
	for _, dir := range d.dirs {
		bytes -= dir.Size()
	}
	return bytes
}

// Capacity returns the bytes of the volumes that online directories are on, each counted once.
func Capacity(dirs []kafkaapi.LogDir) (bytes int64) {
	d, _ := diskOf(dirs)
	for _, v := range d.volumes {
		bytes += v.total
	}
	return bytes
}

// Room returns the bytes that the volumes of a broker can take together below a ceiling. They are
// negative if all volumes are above it. Kafka's choice of directories may allow less, which only
// NewPreview knows.
func (l LogDirs) Room(broker int32, ceiling Ceiling) (bytes int64, isKnown bool) {
	d, isKnown := l.disks[broker]
	var below, above int64
	for _, v := range d.volumes {
		if len(v.open) > 0 {
			below, above = below+max(v.below(ceiling), 0), above+min(v.below(ceiling), 0)
		}
	}
	return cmp.Or(below, above), isKnown
}

// Fullest returns the paths of the directories on the fullest volume of a broker that takes new replicas.
func (l LogDirs) Fullest(broker int32) (paths string) {
	most := -1.0
	for _, v := range l.disks[broker].volumes {
		if len(v.open) > 0 && v.percent(0) > most {
			paths, most = v.paths(), v.percent(0)
		}
	}
	return paths
}

// missing returns the bytes that a new replica lacks of a size.
func (l LogDirs) missing(r kafkaapi.Replica, size int64) int64 { return max(size-l.sizes[r], 0) }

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

// sizeOf returns how large a task's partition is, or -1 if no replica in sync reported that.
func (l LogDirs) sizeOf(t *task) int64 {
	largest := int64(-1)
	for _, id := range append([]int32{t.seen.Leader}, t.From...) {
		size, known := l.sizes[t.on(id)]
		if known && (id == t.seen.Leader || slices.Contains(t.seen.InSyncReplicas, id)) {
			largest = max(largest, size)
		}
	}
	return largest
}
