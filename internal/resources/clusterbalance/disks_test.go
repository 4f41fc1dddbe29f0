// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

func checkDisks(w *work) diag.Diagnostics { return new(runstate.Run).CheckDisks(w.diskCopies()) }

func diskErrors(w *work) diag.Diagnostics { return checkDisks(w).Errors() }

func TestEqualEmptyDisksTakeABroker(t *testing.T) {
	r := onBrokers(2, 76, []int32{1}).reading()
	r.LogDirs[1].Dirs = nil
	for _, path := range []string{"/a", "/b", "/c", "/d"} {
		r.LogDirs[1].Dirs = append(r.LogDirs[1].Dirs, kafkaapi.LogDir{Path: path, TotalBytes: 50 * gib, UsableBytes: 50 * gib})
	}

	w := decideOn(t, r, emptying(1))
	if said := checkDisks(w); len(said) != 1 || said.HasError() || !strings.Contains(said[0].Detail(), "may be one disk") {
		t.Errorf("The check says %v", said)
	}
	if replicasAfter(w)[1] != 76 || len(w.shortfalls) > 0 {
		t.Errorf("The replicas are %v; %v", replicasAfter(w), w.shortfalls)
	}
	expectSays(t, w, conditions{}, "0 -> 38")
}

// Broker 2 has three disks like the one of broker 1. Two of them are empty, so they look like one.
func TestEmptiedDisksDoNotUndoABalance(t *testing.T) {
	for onFirst, hasCopies := range map[int]bool{10: false, 20: true} {
		d := onBrokers(2, onFirst, []int32{1})
		d.lists = append(d.lists, slices.Repeat([][]int32{{2}}, 40-onFirst)...)

		r := d.reading()
		r.LogDirs[1].Dirs[0].UsableBytes = 70 * gib
		for _, path := range []string{"/b", "/c"} {
			r.LogDirs[1].Dirs = append(r.LogDirs[1].Dirs, kafkaapi.LogDir{Path: path, TotalBytes: 100 * gib, UsableBytes: 100 * gib})
		}

		if w := decideOn(t, r, defaults()); (w.bytesToCopy() > 0) != hasCopies {
			t.Errorf("With %d of 40 replicas on broker 1, the balance ends at %v", onFirst, replicasAfter(w))
		}
	}
}

// The old disk of broker 2 is 92 % full, and its new one is empty.
func TestFullDiskBesideAnEmptyOneIsNamed(t *testing.T) {
	r := onBrokers(2, 46, []int32{1}, []int32{2}, []int32{2}).reading()
	r.LogDirs[1].Dirs[0].UsableBytes = 8 * gib
	r.LogDirs[1].Dirs = append(r.LogDirs[1].Dirs, kafkaapi.LogDir{Path: "/new", TotalBytes: 100 * gib, UsableBytes: 100 * gib})

	expectSays(t, decideOn(t, r, defaults()), conditions{}, "92 -> 92", "stay more than 90 % full: /a of broker 2 (now 92.0 %)")
}

func TestFullDiskThatTheMovesRelieveIsNamed(t *testing.T) {
	r := onBrokers(2, 92, []int32{1}).reading()
	r.LogDirs[0].Dirs[0].UsableBytes = 8 * gib

	w := decideOn(t, r, defaults())
	if len(w.shortfalls) > 0 {
		t.Error(w.shortfalls)
	}
	expectSays(t, w, conditions{}, "92 -> 46", "below 90 %: /a of broker 1 (now 92.0 %)")
}

// Another tool copies 60 GiB of a topic that the principal may not describe to broker 2.
func TestCopyOfAHiddenTopicTakesRoom(t *testing.T) {
	r := onBrokers(3, 60, []int32{1}).reading()
	r.LogDirs[2].Dirs[0].Sizes = map[string]map[int32]int64{"secret": {0: 60 * gib}}
	r.hidden = []string{"secret"}
	r.Moving["secret"] = map[int32]kafkaapi.Reassignment{0: {Replicas: []int32{3, 2}, Adding: []int32{2}}}

	g := emptying(1)
	g.Cordoned = []int32{3}
	if said := diskErrors(decideOn(t, r, g)); len(said) != 1 || !strings.Contains(said[0].Detail(), "60 GiB that reassignments in progress") {
		t.Errorf("The check says %v", said)
	}
}
