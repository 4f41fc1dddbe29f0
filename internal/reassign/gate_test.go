// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"errors"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func textOf(s *Shortage) string {
	if s == nil {
		return ""
	}
	return s.String()
}

// Each volume needs room for the largest replicas that Kafka may put there.
func TestMissingDiskSpaceIsReported(t *testing.T) {
	type dirs = []kafkaapi.LogDir
	dir := func(path string, free int64, replicas int) kafkaapi.LogDir {
		return kafkaapi.LogDir{Path: path, TotalBytes: 1000, UsableBytes: free, OtherReplicas: replicas}
	}
	cordoned, begun := dir("/a", 10, 0), dir("/a", 100, 0)
	cordoned.Cordoned = true
	begun.Sizes = map[string]map[int32]int64{"orders": {0: 30}}
	terabyte := func(path string, free int64) kafkaapi.LogDir {
		return kafkaapi.LogDir{Path: path, TotalBytes: 1e12, UsableBytes: free}
	}

	for name, c := range map[string]struct {
		dirs dirs
		// sizes are those of the new replicas, by partition.
		sizes []int64
		says  string
	}{
		"just enough":           {dirs{dir("/a", 100, 3)}, []int64{50, 50}, ""},
		"too much":              {dirs{dir("/a", 100, 3)}, []int64{50, 51}, "broker 1 has 100 B of disk space left, and 101 B are to be copied to it"},
		"no free space known":   {dirs{dir("/a", -1, 3)}, []int64{1 << 50}, ""},
		"no answer":             {nil, []int64{1 << 50}, ""},
		"the full one is taken": {dirs{dir("/a", 30, 1), dir("/b", 900, 2)}, []int64{57}, "30 B of disk space left in /a, and Kafka may copy 57 B there"},
		"the full one is not":   {dirs{dir("/a", 30, 3), dir("/b", 900, 2)}, []int64{57}, ""},
		"either one is taken":   {dirs{dir("/b", 900, 2), dir("/a", 30, 2)}, []int64{57}, "left in /a"},
		"the second may be":     {dirs{dir("/a", 30, 3), dir("/b", 900, 2)}, []int64{57, 1}, "left in /a, and Kafka may copy 57 B"},
		"in turn":               {dirs{dir("/a", 100, 0), dir("/b", 101, 0)}, []int64{50, 50, 50, 50}, ""},
		"in turn, in any order": {dirs{dir("/a", 100, 0), dir("/b", 900, 0)}, []int64{60, 1, 1, 60}, "Kafka may copy 120 B"},
		"an offline one":        {dirs{{Err: errors.New("offline"), UsableBytes: -1}, dir("/b", 900, 2)}, []int64{57}, ""},
		"a cordoned one":        {dirs{cordoned, dir("/b", 900, 2)}, []int64{57}, ""},
		"one volume":            {dirs{dir("/a", 100, 0), dir("/b", 100, 0)}, []int64{60, 60}, "broker 1 has 100 B of disk space left, and 120 B"},
		"one volume, in use":    {dirs{terabyte("/a", 1e9), terabyte("/b", 1e9-4096)}, []int64{6e8, 6e8}, "disk space left, and 1.1 GiB"},
		"the rest of a copy":    {dirs{begun}, []int64{80, 50}, ""},
		"more than the rest":    {dirs{begun}, []int64{80, 51}, "101 B are to be copied"},
		"a copy on another one": {dirs{begun, dir("/b", 60, 0)}, []int64{130, 60}, ""},
	} {
		space := newGate(LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: 1, Dirs: c.dirs}}), nil)
		last := len(c.sizes) - 1
		for p, size := range c.sizes[:last] {
			space.reserve(kafkaapi.Replica{Topic: "orders", Partition: int32(p), Broker: 1}, size)
		}

		if got := textOf(space.shortage(1, UpToFull, c.sizes[last])); (got == "") != (c.says == "") || !strings.Contains(got, c.says) {
			t.Errorf("%s: %q, want %q", name, got, c.says)
		}
	}
}

func TestRemovedReplicaCanChangeTheDirectory(t *testing.T) {
	full := kafkaapi.LogDir{Path: "/a", UsableBytes: 30, Sizes: map[string]map[int32]int64{"orders": {0: 1}}}
	space := newGate(LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: 1, Dirs: []kafkaapi.LogDir{full, {UsableBytes: 900}}}}), nil)
	if got := textOf(space.shortage(1, UpToFull, 57)); got != "" {
		t.Errorf("Before the removal: %s", got)
	}

	space.leave(replicaOn(1))
	if got := textOf(space.shortage(1, UpToFull, 57)); !strings.Contains(got, "left in /a") {
		t.Errorf("During the removal: %q", got)
	}
}

// Partition 0 of another topic goes from broker 1 to broker 2, which has 100 bytes left and 20 bytes of it.
func TestGateCountsEveryListedReassignment(t *testing.T) {
	listed := Listed{"other": {0: {Replicas: []int32{2, 1}, Adding: []int32{2}, Removing: []int32{1}}}}
	with := func(size int64) kafkaapi.LogDir {
		return kafkaapi.LogDir{Path: "/a", TotalBytes: 120, UsableBytes: 100, Sizes: map[string]map[int32]int64{"other": {0: size}}}
	}
	const unknown = `unknown. Partition 0 of topic "other" is being copied to it, and brokers [1] do not report its size`

	for name, c := range map[string]struct {
		source kafkaapi.BrokerLogDirs
		size   int64
		says   string
	}{
		"both fit":                {kafkaapi.BrokerLogDirs{Dirs: []kafkaapi.LogDir{with(80)}}, 40, ""},
		"one byte too many":       {kafkaapi.BrokerLogDirs{Dirs: []kafkaapi.LogDir{with(80)}}, 41, "includes the 60 B that reassignments"},
		"the source is silent":    {kafkaapi.BrokerLogDirs{Err: kafkaapi.ErrBrokerUnavailable}, 1, unknown},
		"its disk has failed":     {kafkaapi.BrokerLogDirs{Dirs: []kafkaapi.LogDir{{Err: errors.New("offline")}}}, 1, unknown},
		"an empty copy passes":    {kafkaapi.BrokerLogDirs{Err: kafkaapi.ErrBrokerUnavailable}, 0, ""},
		"the move has just ended": {kafkaapi.BrokerLogDirs{Dirs: []kafkaapi.LogDir{{}}}, 100, ""},
	} {
		c.source.Broker = 1
		dirs := LogDirsOf([]kafkaapi.BrokerLogDirs{c.source, {Broker: 2, Dirs: []kafkaapi.LogDir{with(20)}}})

		got := textOf(newGate(dirs, dirs.Running(listed.Changing([]int32{2}))).shortage(2, UpToFull, c.size))
		if (got == "") != (c.says == "") || !strings.Contains(got, c.says) {
			t.Errorf("%s: %q, want %q", name, got, c.says)
		}
	}
}

func TestShortageNamesBytesOfNoReplica(t *testing.T) {
	for replicaBytes, says := range map[int64]string{300: "600 B belong to no replica. That can be stray logs", 900: ""} {
		dir := kafkaapi.LogDir{Path: "/a", TotalBytes: 1000, UsableBytes: 100, OtherBytes: replicaBytes}
		g := newGate(LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: 1, Dirs: []kafkaapi.LogDir{dir}}}), nil)

		if got := textOf(g.shortage(1, UpToFull, 101)); strings.Contains(got, "no replica") != (says != "") || !strings.Contains(got, says) {
			t.Errorf("With replicas of %d bytes: %q", replicaBytes, got)
		}
	}
}

// Two directories report 1000 bytes, of which 60 are in use.
func TestWhichEqualDirectoriesMayBeSeparateDisks(t *testing.T) {
	for name, c := range map[string]struct {
		first, second int64
		isGuessed     bool
		capacity      int64
	}{
		"both are empty":            {0, 0, true, 1000},
		"one has replicas":          {60, 0, false, 1000},
		"the replicas explain 60":   {30, 30, false, 1000},
		"each has nearly all of 60": {59, 59, true, 2000},
		"unequal and compressed":    {80, 40, false, 1000},
	} {
		reported := []kafkaapi.LogDir{
			{Path: "/a", TotalBytes: 1000, UsableBytes: 940, OtherBytes: c.first},
			{Path: "/b", TotalBytes: 1000, UsableBytes: 940, OtherBytes: c.second},
		}
		if got, ifSeparate := Capacity(reported); got != c.capacity || (ifSeparate == 2000) != c.isGuessed {
			t.Errorf("%s: the capacity is %d or %d, want %d", name, got, ifSeparate, c.capacity)
		}

		dirs := LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: 1, Dirs: reported}})
		isSplit := len(dirs.IfSeparate().disks[1].volumes) == 2
		if dirs.IsGuessed(1) != c.isGuessed || isSplit != c.isGuessed || len(dirs.disks[1].volumes) != 1 {
			t.Errorf("%s: guessed %t, split %t, with the volumes %v", name, dirs.IsGuessed(1), isSplit, dirs.disks[1].volumes)
		}
	}
}

func twoEmptyDisks() *gate {
	dirs := []kafkaapi.LogDir{{Path: "/a", TotalBytes: 1000, UsableBytes: 1000}, {Path: "/b", TotalBytes: 2000, UsableBytes: 2000}}
	return newGate(LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: 1, Dirs: dirs}}), nil)
}

func TestUnknownSpaceIsAVerdictOfItsOwn(t *testing.T) {
	for want, c := range map[verdict]struct {
		broker int32
		size   int64
	}{spaceSuffices: {1, 1000}, spaceLacks: {1, 1001}, spaceUnknown: {2, 1}} {
		if got, reason := twoEmptyDisks().judge(c.broker, UpToFull, c.size); got != want || (reason != nil) != (want == spaceLacks) {
			t.Errorf("%+v: %d, %v", c, got, reason)
		}
	}
}

// These are the examples in the comments of bySize and settle.
func TestOrderOfCopiesLowersTheNeed(t *testing.T) {
	g, sizes := twoEmptyDisks(), []int64{10, 20, 30, 40, 50, 60}
	c := g.claim(1)
	if unordered, ordered := c.inAnyOrder(0, sizes), c.bySize(0, sizes); unordered != 60+50+40 || ordered != 60+50+30 {
		t.Errorf("%d in any order, %d by size", unordered, ordered)
	}

	g.reserve(replicaOn(1), 90)
	if g.settle(1); c.placed[0] != 0 {
		t.Errorf("%d are placed after one replica", c.placed[0])
	}
	g.reserve(replicaOn(1), 80)
	g.settle(1)
	if needed := c.placed[0] + c.inAnyOrder(0, []int64{10, 20}); needed != 90+20 {
		t.Errorf("%d are needed", needed)
	}
}

// If the disks counted as one while they hold equal replicas, a balance would move a replica back and forth.
func TestEmptyDirectoryDoesNotHideEqualDisks(t *testing.T) {
	for want, sizes := range map[int64][]int64{2000: {60, 60, 0}, 1000: {30, 30, 0}} {
		var reported []kafkaapi.LogDir
		for _, size := range sizes {
			reported = append(reported, kafkaapi.LogDir{TotalBytes: 1000, UsableBytes: 940, OtherBytes: size})
		}

		if got, ifSeparate := Capacity(reported); got != want || ifSeparate != want {
			t.Errorf("With replicas of %v bytes, the capacity is %d or %d, want %d", sizes, got, ifSeparate, want)
		}
	}
}
