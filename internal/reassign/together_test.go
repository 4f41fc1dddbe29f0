// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// verdictOf returns the worst verdict on resources that each copy replicas of some sizes to broker 2.
func verdictOf(dirs []kafkaapi.LogDir, resources [][]int64) string {
	reading := LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: 2, Dirs: dirs}})

	var planned Planned
	var all Together
	for i, sizes := range resources {
		found := planned.Add(fmt.Sprint(i), NewPreview(disks{}.moving(1, 2, UpToFull, sizes...).transfers, nil, reading, nil))
		all.Full, all.Doubts = append(all.Full, found.Full...), append(all.Doubts, found.Doubts...)
		all.Overfills = append(all.Overfills, found.Overfills...)
	}

	switch {
	case len(all.Full) > 0:
		return "full"
	case len(all.Doubts) > 0:
		return "doubt"
	case len(all.Overfills) > 0:
		return "above the limit"
	}
	return "fits"
}

func TestResourcesAreJudgedForEachDirectoryInEveryOrder(t *testing.T) {
	dir := func(path string, total int64, replicas int) kafkaapi.LogDir {
		return kafkaapi.LogDir{Path: path, TotalBytes: total, UsableBytes: total, OtherReplicas: replicas}
	}
	two := []kafkaapi.LogDir{dir("/a", 1000, 0), dir("/b", 1001, 0)}
	each := func(sizes ...int64) (resources [][]int64) {
		for _, size := range sizes {
			resources = append(resources, []int64{size})
		}
		return resources
	}

	for name, c := range map[string]struct {
		dirs      []kafkaapi.LogDir
		resources [][]int64
		want      string
	}{
		"one for each disk":             {two, each(600, 600), "fits"},
		"three fit only on the broker":  {two, each(600, 600, 600), "full"},
		"two for each disk":             {two, each(450, 450, 450, 450), "fits"},
		"just above the limit":          {two, each(450, 451, 450, 450), "above the limit"},
		"a small one shifts the turns":  {two, each(700, 700, 200), "full"},
		"only in the worst order":       {two, each(400, 400, 400, 1, 1, 1), "doubt"},
		"many beside one":               {two, [][]int64{{80, 80, 80, 80, 80, 80, 180, 180, 180, 180, 180, 180}, {1}}, "doubt"},
		"an empty one shifts the turns": {two, [][]int64{{600, 600}, {0}}, "doubt"},
		"a new disk gets all":           {[]kafkaapi.LogDir{dir("/a", 9000, 5), dir("/b", 1000, 0)}, each(300, 300, 300, 101), "full"},
		"a full disk gets none":         {[]kafkaapi.LogDir{dir("/a", 10, 5), dir("/b", 1000, 0)}, each(300, 300, 300), "fits"},
		"equal empty disks":             {[]kafkaapi.LogDir{dir("/a", 1000, 0), dir("/b", 1000, 0)}, each(600, 600), "doubt"},
	} {
		random := rand.New(rand.NewPCG(1, 1))
		for range 20 {
			resources := slices.Clone(c.resources)
			random.Shuffle(len(resources), func(i, j int) { resources[i], resources[j] = resources[j], resources[i] })

			if got := verdictOf(c.dirs, resources); got != c.want {
				t.Errorf("%s: %v has the verdict %q, want %q", name, resources, got, c.want)
				break
			}
		}
	}
}

// Broker 2 has 1000 bytes left. One resource cancels a copy of 500 bytes to it, which may happen last.
func TestCancelledCopyCountsInEveryOrder(t *testing.T) {
	reading := LogDirsOf([]kafkaapi.BrokerLogDirs{onVolume(2, 1000, nil)})
	running := []Transfer{{Topic: "cancels", From: []int32{1}, To: []int32{2}, InFlight: true, Size: 500}}
	copies := disks{}.moving(1, 2, UpToFull, 300).transfers
	previews := map[string]Preview{
		"cancels": NewPreview(copies, nil, reading, nil),
		"other":   NewPreview(copies, running, reading, nil),
	}

	for _, order := range [][]string{{"cancels", "other"}, {"other", "cancels"}} {
		var planned Planned
		planned.Add(order[0], previews[order[0]])

		if verdict := planned.Add(order[1], previews[order[1]]); len(verdict.Full) != 1 || verdict.Full[0].total != 1100 {
			t.Errorf("In the order %v: %+v", order, verdict)
		}
	}
}

// Terraform can plan any part of the resources first, and an error cannot be taken back.
func TestFurtherCopyNeverLowersTheNeed(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	for range 2000 {
		var dirs []kafkaapi.LogDir
		for i := range 2 + random.IntN(3) {
			dirs = append(dirs, kafkaapi.LogDir{TotalBytes: 1000 + random.Int64N(3), OtherReplicas: random.IntN(4) * i})
		}
		c := newGate(LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: 1, Dirs: dirs}}), nil).claim(1)

		var sizes []int64
		for range 12 {
			before := c.bySize(0, sizes)
			sizes = withSize(sizes, random.Int64N(100))

			if after := c.bySize(0, sizes); after < before || after > c.inAnyOrder(0, sizes) {
				t.Fatalf("%+v needs %d bytes for %v, and %d for one less", dirs, after, sizes, before)
			}
		}
	}
}

// Broker 2 puts a new replica into its empty directory, unless another resource has emptied the full one before.
func TestResourceThatRemovesAReplicaCanChangeTheDirectory(t *testing.T) {
	full := kafkaapi.LogDir{Path: "/a", TotalBytes: 1000, UsableBytes: 30, Sizes: map[string]map[int32]int64{"orders": {0: 1}}}
	reading := LogDirsOf([]kafkaapi.BrokerLogDirs{{Broker: 2, Dirs: []kafkaapi.LogDir{full, {Path: "/b", TotalBytes: 1000, UsableBytes: 900}}}})
	copies := disks{}.moving(1, 2, UpToFull, 57).transfers
	copies[0].Topic = "other"

	var planned Planned
	planned.Add("other", NewPreview(copies, nil, reading, nil))
	verdict := planned.Add("orders", NewPreview(disks{}.moving(2, 1, UpToFull, 1).transfers, nil, reading, nil))

	if len(verdict.Doubts) != 1 || verdict.Doubts[0].Dirs() != "/a" {
		t.Errorf("%+v", verdict)
	}
}
