// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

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
	// responded has the brokers that have listed their replicas.
	responded map[int32]bool
}

// disk has the online log directories of a broker, and their volumes.
type disk struct {
	dirs    []logDir
	volumes []volume
	// largest and all are the free space of the volumes that take new replicas: of the emptiest, and
	// of all of them together.
	largest, all int64
	// isClosed: all directories are cordoned.
	isClosed bool
}

type logDir struct {
	kafkaapi.LogDir
	// volume is an index of disk.volumes.
	volume   int
	replicas int
}

type volume struct {
	total, free int64
	dirs        []string
	// isOpen: one of its directories is not cordoned.
	isOpen bool
	// mayBeSeveral: its directories can be equal disks, because they are empty or exceed its use.
	mayBeSeveral bool
}

func (v volume) paths() string { return display.OneLine(strings.Join(v.dirs, " and ")) }

// percent returns how full the volume is with more bytes.
func (v volume) percent(more int64) float64 {
	return 100 * float64(v.total-v.free+more) / float64(max(v.total, 1))
}

// LogDirsOf reads the answers of brokers to DescribeLogDirs. Brokers that did not answer or do not
// report their free space (before Kafka 3.3) have no entry in disks.
func LogDirsOf(responses []kafkaapi.BrokerLogDirs) LogDirs {
	l := LogDirs{
		sizes:     kafkaapi.SizesOf(responses),
		disks:     map[int32]disk{},
		offline:   map[int32]string{},
		silent:    map[int32]error{},
		responded: map[int32]bool{},
	}

	for _, response := range responses {
		id := response.Broker
		l.responded[id] = response.Err == nil
		if isSilent(response) {
			l.silent[id] = response.Err
		}
		for _, dir := range response.Dirs {
			if dir.Err != nil {
				l.offline[id] = fmt.Sprintf("the log directory %s of broker %d is offline: %v", display.Name(dir.Path), id, dir.Err)
			}
		}
		if d := diskOf(response.Dirs); len(d.volumes) > 0 {
			l.disks[id] = d
		}
	}
	return l
}

// isSilent reports whether a broker has not responded. One that returns an error has.
func isSilent(response kafkaapi.BrokerLogDirs) bool {
	return errors.Is(response.Err, kafkaapi.ErrBrokerUnavailable) || errors.Is(response.Err, context.DeadlineExceeded)
}

func diskOf(reported []kafkaapi.LogDir) disk {
	var dirs []logDir
	for _, dir := range reported {
		if dir.ReportsSpace() {
			dirs = append(dirs, logDir{LogDir: dir, replicas: dir.Replicas()})
		}
	}

	d := newDisk(dirs, volume.holds)
	for i, v := range d.volumes {
		d.volumes[i].mayBeSeveral = len(v.dirs) > 1 && (d.isEmpty(i) || d.equalDisks(i) > 1)
	}
	return d
}

// newDisk puts each directory on the first volume that holds it, or on a new one.
func newDisk(dirs []logDir, holds func(volume, logDir) bool) disk {
	d := disk{dirs: slices.Clone(dirs), isClosed: true}
	for n, dir := range dirs {
		i := slices.IndexFunc(d.volumes, func(v volume) bool { return holds(v, dir) })
		if i < 0 {
			i, d.volumes = len(d.volumes), append(d.volumes, volume{total: dir.TotalBytes, free: dir.UsableBytes})
		}

		v := &d.volumes[i]
		d.dirs[n].volume, v.dirs, v.isOpen = i, append(v.dirs, dir.Path), v.isOpen || !dir.Cordoned
	}

	for _, v := range d.volumes {
		if v.isOpen {
			d.largest, d.all, d.isClosed = max(d.largest, v.free), d.all+v.free, false
		}
	}
	return d
}

// noise returns the bytes by which two readings of the volume can differ, because the broker writes while it reads its
// directories. That is 10 MB of a terabyte.
func (v volume) noise() int64 { return v.total / 100_000 }

// holds reports whether a directory seems to be on the volume. Kafka does not name volumes, so their sizes decide.
func (v volume) holds(dir logDir) bool {
	difference := max(v.free-dir.UsableBytes, dir.UsableBytes-v.free)
	return v.total >= 0 && v.total == dir.TotalBytes && difference <= v.noise()
}

// sizesOn returns the bytes of the replicas in each directory of a volume.
func (d disk) sizesOn(volume int) (sizes []int64) {
	for _, dir := range d.dirs {
		if dir.volume == volume {
			sizes = append(sizes, dir.Size())
		}
	}
	return sizes
}

func (d disk) isEmpty(volume int) bool {
	return slices.Max(d.sizesOn(volume)) <= d.volumes[volume].noise()
}

// equalDisks returns the number of a volume's directories with replicas if they have equally many bytes, and together
// more than the volume uses. Equal disks show that. One disk does only if its file system compresses. Otherwise it returns 1.
func (d disk) equalDisks(volume int) int64 {
	v, sizes := d.volumes[volume], slices.DeleteFunc(d.sizesOn(volume), func(size int64) bool { return size == 0 })
	if len(sizes) == 0 || slices.Max(sizes)-slices.Min(sizes) > v.noise() || sum(sizes) <= v.total-v.free {
		return 1
	}
	return int64(len(sizes))
}

// IsGuessed reports whether IfSeparate gives a broker more volumes.
func (l LogDirs) IsGuessed(broker int32) bool {
	return slices.ContainsFunc(l.disks[broker].volumes, func(v volume) bool { return v.mayBeSeveral })
}

// IfSeparate returns the reading as it is if directories that can be equal disks are that. It is a guess, so it is
// only for plans. Before a copy, the gate takes such directories for one disk.
func (l LogDirs) IfSeparate() LogDirs {
	separate := l
	separate.disks = maps.Clone(l.disks)

	for id, d := range l.disks {
		if l.IsGuessed(id) {
			separate.disks[id] = newDisk(d.dirs, func(v volume, dir logDir) bool {
				return v.holds(dir) && !d.volumes[dir.volume].mayBeSeveral
			})
		}
	}
	return separate
}

// dirOf returns the index of the directory that has a replica, or -1.
func (d disk) dirOf(r kafkaapi.Replica) int {
	return slices.IndexFunc(d.dirs, func(dir logDir) bool {
		_, has := dir.Sizes[r.Topic][r.Partition]
		return has
	})
}

// unexplained returns the bytes in use that the sizes of the replicas do not explain.
func (d disk) unexplained() (bytes int64) {
	for _, v := range d.volumes {
		bytes += v.total - v.free
	}
	for _, dir := range d.dirs {
		bytes -= dir.Size()
	}
	return bytes
}

// Capacity returns the bytes of the volumes that online directories are on, each counted once. Equal disks that happen
// to hold equal replicas all count. Otherwise a move could shrink the share of its target, and be undone by the next plan.
// ifSeparate also takes equal, empty directories for separate disks.
func Capacity(dirs []kafkaapi.LogDir) (bytes, ifSeparate int64) {
	d := diskOf(dirs)
	for i, v := range d.volumes {
		least := d.equalDisks(i)
		most := least
		if d.isEmpty(i) {
			most = int64(len(v.dirs))
		}
		bytes, ifSeparate = bytes+least*v.total, ifSeparate+most*v.total
	}
	return bytes, ifSeparate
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
