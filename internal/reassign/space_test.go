// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// withFreeBytes returns the response of a broker with a directory of 1000 bytes for each number.
func withFreeBytes(id int32, free ...int64) kafkaapi.BrokerLogDirs {
	response := kafkaapi.BrokerLogDirs{Broker: id}
	for i, bytes := range free {
		response.Dirs = append(response.Dirs, kafkaapi.LogDir{Path: fmt.Sprint("/", i), TotalBytes: 1000, UsableBytes: bytes})
	}
	return response
}

func transferOf(topic string, size int64, from, to int32) Transfer {
	return Transfer{Topic: topic, From: []int32{from}, To: []int32{to}, Size: size, Leader: from}
}

// Broker 3 has 700 bytes free, gets 100 and loses 30.
func TestRoomAndFillAreThoseAfterTheMoves(t *testing.T) {
	for _, c := range []struct {
		free    []int64
		toLimit int64
		fills   []Fill
	}{
		{[]int64{700}, 530, []Fill{{"/0", 30, 37}}},
		{[]int64{400, 300}, 430, []Fill{{"/1", 70, 80}, {"/0", 60, 67}}},
	} {
		response := withFreeBytes(3, c.free...)
		response.Dirs[0].Sizes = map[string]map[int32]int64{"out": {0: 30}}
		transfers := []Transfer{transferOf("in", 100, 1, 3), transferOf("out", 30, 3, 1)}
		p := NewPreview(transfers, nil, LogDirsOf([]kafkaapi.BrokerLogDirs{response}), nil)

		toFull, _ := p.Room(3, UpToFull)
		if toLimit, _ := p.Room(3, UpToLimit); toFull != 630 || toLimit != c.toLimit || !slices.Equal(p.Fills(3), c.fills) {
			t.Errorf("With %v: room for %d and %d bytes, and %v", c.free, toFull, toLimit, p.Fills(3))
		}
	}
}

func TestOnlyEqualEmptyDirectoriesAreAGuess(t *testing.T) {
	dirs := LogDirsOf([]kafkaapi.BrokerLogDirs{withFreeBytes(2, 1000), withFreeBytes(3, 1000, 1000)})
	p := NewPreview([]Transfer{transferOf("a", 950, 1, 2), transferOf("b", 950, 1, 3), transferOf("c", 950, 1, 3)}, nil, dirs, nil)
	if len(p.Guesses) != 1 || p.Guesses[0].Broker != 3 {
		t.Errorf("The guesses are %v", p.Guesses)
	}
}

// Two resources copy 300 bytes each to a broker with 500 free.
func TestResourcesAddUpOnlyTheirNewAndCheckedCopies(t *testing.T) {
	dirs := LogDirsOf([]kafkaapi.BrokerLogDirs{withFreeBytes(3, 500)})
	for _, c := range []struct {
		ceiling          Ceiling
		inFlight, isFull bool
	}{{isFull: true}, {ceiling: Unchecked}, {inFlight: true}} {
		second := transferOf("b", 300, 1, 3)
		second.Ceiling, second.InFlight = c.ceiling, c.inFlight

		var all Planned
		all.Add("a", NewPreview([]Transfer{transferOf("a", 300, 1, 3)}, nil, dirs, nil))
		if got := all.Add("b", NewPreview([]Transfer{second}, nil, dirs, nil)); (len(got.Full) > 0) != c.isFull {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

// No broker reports the size of a running copy any more. With a leader, it may have grown.
func TestLastSizeOfACopyHoldsOnlyWithoutALeader(t *testing.T) {
	for leader, want := range map[int32]int64{-1: 400, 1: 0} {
		l, j := newLoop(New(&scripted{}, Settings{})), newActiveJob(t.Context(), Job{Topic: "orders", Moves: twice()})
		l.jobs = []*activeJob{j}
		j.tasks[0].stage, j.tasks[0].size, j.tasks[0].seen.Leader = inFlight, 100, leader

		if got := l.newGate(LogDirsOf([]kafkaapi.BrokerLogDirs{withFreeBytes(3, 500)}), nil).room(3, UpToFull); got != want {
			t.Errorf("With the leader %d, broker 3 has room for %d bytes, want %d", leader, got, want)
		}
	}
}

func TestShortageNamesOnlyTheFactsThatApply(t *testing.T) {
	d := diskOf(withFreeBytes(3, 400, 300).Dirs)
	parts := []string{"left in /0", "moves free only", "those of", "in progress"}
	for want, s := range map[string]Shortage{
		"":                           {total: 701},
		"left in /0":                 {total: 700},
		"left in /0+moves free only": {total: 701, freed: 1},
		"those of":                   {total: 701, Resources: []string{"a", "b"}},
		"in progress":                {total: 701, running: 1},
	} {
		s.disk, s.volume = d, d.volumes[0]
		said := slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return !strings.Contains(s.String(), part) })
		if strings.Join(said, "+") != want {
			t.Errorf("%q, want only %q", s.String(), want)
		}
	}
}
