// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// disks describes brokers whose volumes have 1000 bytes, and moves of partitions with one replica.
type disks struct {
	// free has the free bytes of each volume, by broker. The replicas that move are on the first one.
	free      map[int32][]int64
	transfers []Transfer
}

// moving adds a move for each size.
func (d disks) moving(from, to int32, ceiling Ceiling, sizes ...int64) disks {
	for _, size := range sizes {
		move := Move{Topic: "orders", Partition: int32(len(d.transfers)), From: []int32{from}, To: []int32{to}}
		d.transfers = append(slices.Clip(d.transfers), Transfer{Move: move, Size: size, Leader: from, Ceiling: ceiling})
	}
	return d
}

func (d disks) logDirs() LogDirs {
	var responses []kafkaapi.BrokerLogDirs
	for id, volumes := range d.free {
		response := kafkaapi.BrokerLogDirs{Broker: id}
		for i, free := range volumes {
			response.Dirs = append(response.Dirs, kafkaapi.LogDir{Path: fmt.Sprint("/", i), TotalBytes: 1000, UsableBytes: free})
		}
		for _, t := range d.transfers {
			if t.From[0] == id {
				response.Dirs[0].Sizes = kafkaapi.SetPartition(response.Dirs[0].Sizes, t.Topic, t.Partition, t.Size)
			}
		}
		responses = append(responses, response)
	}
	return LogDirsOf(responses)
}

func withFree(first, second, third int64) disks {
	return disks{free: map[int32][]int64{1: {first}, 2: {second}, 3: {third}}}
}

func TestWhetherMovesFit(t *testing.T) {
	twoVolumes := func(first, second int64) disks {
		return disks{free: map[int32][]int64{1: {900}, 2: {first, second}}}
	}
	hundreds := []int64{100, 100, 100, 100}

	for name, c := range map[string]struct {
		disks
		stuck int
		// says is a part of the shortages and overfills, and empty if there are none.
		says string
	}{
		"below the limit":          {withFree(0, 500, 0).moving(1, 2, UpToLimit, hundreds...), 0, ""},
		"optional above the limit": {withFree(0, 499, 0).moving(1, 2, UpToLimit, hundreds...), 1, "limited 2"},
		"declared above the limit": {withFree(0, 450, 0).moving(1, 2, UpToFull, hundreds...), 0, "/0 of broker 2 up to 95 % full"},
		"beyond the free space": {
			withFree(0, 399, 0).moving(1, 2, UpToFull, hundreds...), 1, "399 B of disk space left, and 400 B are to be copied",
		},
		"unchecked":          {withFree(0, 1, 0).moving(1, 2, Unchecked, hundreds...), 0, ""},
		"empty partitions":   {withFree(0, 1, 0).moving(1, 2, UpToLimit, 0, 0), 0, ""},
		"another move frees": {withFree(0, 0, 900).moving(1, 2, UpToLimit, 50).moving(2, 3, UpToLimit, 150), 0, ""},
		"that frees too little": {
			withFree(0, 0, 900).moving(1, 2, UpToFull, 50).moving(2, 3, UpToFull, 49), 1, "while moves free only 49 B before",
		},
		"an exchange in steps": {withFree(200, 200, 0).moving(1, 2, UpToLimit, hundreds...).moving(2, 1, UpToLimit, hundreds...), 0, ""},
		"an exchange of full brokers": {
			withFree(100, 150, 0).moving(1, 2, UpToFull, hundreds...).moving(2, 1, UpToFull, hundreds...), 0, "broker 2 up to 95 %",
		},
		"an exchange that cannot begin": {withFree(99, 99, 0).moving(1, 2, UpToFull, 100).moving(2, 1, UpToFull, 100), 2, "broker 1 has 99 B"},
		"a small volume":                {twoVolumes(199, 900).moving(1, 2, UpToFull, hundreds...), 2, "199 B of disk space left in /0"},
		"equal empty disks":             {twoVolumes(400, 400).moving(1, 2, UpToFull, 300, 300), 0, "may be one disk. The plan takes them for separate"},
		"one of them would do":          {twoVolumes(700, 700).moving(1, 2, UpToFull, 300, 300), 0, ""},
		"one would be nearly full":      {twoVolumes(650, 650).moving(1, 2, UpToFull, 300, 300), 0, "would make one disk 95 % full"},
		"volumes take turns":            {twoVolumes(410, 420).moving(1, 2, UpToLimit, 300, 10, 300, 10), 0, ""},
	} {
		p := NewPreview(c.transfers, nil, c.logDirs(), nil)

		var said []string
		for _, s := range p.Full {
			said = append(said, s.String())
		}
		for _, s := range p.Limited {
			said = append(said, fmt.Sprint("limited ", s.Broker))
		}
		for _, s := range p.Overfills {
			said = append(said, s.OverfillText())
		}
		for _, s := range p.Guesses {
			said = append(said, s.DoubtText())
		}
		if got := strings.Join(said, "; "); len(p.Stuck) != c.stuck || (got == "") != (c.says == "") || !strings.Contains(got, c.says) {
			t.Errorf("%s: %d moves are stuck, and it says %q; want %d and %q", name, len(p.Stuck), got, c.stuck, c.says)
		}
	}
}

// Broker 1 is 95 % full, and can only send to a broker that gets fuller than the limit by that.
func TestFullBrokerSendsFirst(t *testing.T) {
	d := withFree(50, 110, 900).moving(3, 1, UpToFull, 10).moving(1, 2, UpToFull, 60)

	if s := newSequence(newGate(d.logDirs(), nil), d.transfers); len(s.steps) != 2 || s.steps[0].From[0] != 1 || s.overfills[1] != nil {
		t.Errorf("The steps are %+v, and the overfills %v", s.steps, s.overfills)
	}
}

func TestCopyOfAnotherToolTakesSpaceAndFreesNone(t *testing.T) {
	d := withFree(0, 150, 0).moving(1, 2, UpToFull, 100).moving(3, 2, UpToFull, 100).moving(3, 1, UpToFull, 100)
	d.transfers[0].InFlight = true

	if p := NewPreview(d.transfers, d.transfers[:1], d.logDirs(), nil); len(p.Stuck) != 1 || p.BytesLeft != 100 {
		t.Errorf("With an own copy: %+v", p)
	}
	if p := NewPreview(d.transfers[1:], d.transfers[:1], d.logDirs(), nil); len(p.Stuck) != 2 || p.BytesLeft != 0 {
		t.Errorf("With a copy of another tool: %+v", p)
	}
}

func TestPreviewCountsBytesAndRacks(t *testing.T) {
	racks := RacksOf([]kafkaapi.Broker{{ID: 1, Rack: "a"}, {ID: 2, Rack: "b"}, {ID: 3, Rack: "a"}, {ID: 4}})
	from := []int32{1, 2}

	p := NewPreview([]Transfer{
		{From: from, To: []int32{3, 2}, Size: 1, Leader: 2},
		{From: from, To: []int32{3, 4}, Size: 10, Leader: 1},
		{From: from, To: []int32{1, 4}, Size: -1, Leader: 1},
		{From: from, To: []int32{2, 1}, Size: 100, Leader: 1},
	}, nil, LogDirs{}, racks)

	flows := map[int32]Flow{1: {Out: 20}, 2: {Out: 1}, 3: {In: 11}, 4: {In: 10}}
	if p.Replicas != 4 || p.Bytes != 21 || p.UnknownSizes != 1 || !maps.Equal(p.Flows, flows) {
		t.Errorf("%+v", p)
	}
	if got := p.RacksText(); !strings.Contains(got, "2 partitions on fewer racks") {
		t.Errorf("It says %q", got)
	}
}

func TestPreviewShowsEachDiskAfterTheMoves(t *testing.T) {
	d := disks{free: map[int32][]int64{1: {50}, 2: {800, 500}}}.moving(1, 2, UpToFull, 200, 100)
	p := NewPreview(d.transfers, nil, d.logDirs(), nil)

	if got, want := p.Fills(1), []Fill{{"/0", 95, 65}}; !slices.Equal(got, want) {
		t.Errorf("The source has %v, want %v", got, want)
	}
	if got, want := p.Fills(2), []Fill{{"/1", 50, 70}, {"/0", 20, 40}}; !slices.Equal(got, want) {
		t.Errorf("The target has %v, want %v", got, want)
	}
	for ceiling, want := range map[Ceiling]int64{UpToLimit: 250, UpToFull: 350} {
		if got, isKnown := p.Room(1, ceiling); got != want || !isKnown {
			t.Errorf("The source has room for %d bytes, want %d", got, want)
		}
	}
}

func TestCopyTime(t *testing.T) {
	for _, c := range []struct {
		bytes, rate int64
		want        time.Duration
	}{{0, 10, 0}, {10, 0, 0}, {1, 1000, time.Second}, {600, 10, time.Minute}, {1 << 62, 1, maxCopySeconds * time.Second}} {
		if got := CopyTime(c.bytes, c.rate); got != c.want {
			t.Errorf("%d bytes at %d per second take %s, want %s", c.bytes, c.rate, got, c.want)
		}
	}
}
