// SPDX-License-Identifier: MPL-2.0

package cluster_test

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// One of two brokers is down. A reassignment to it stays in progress.
func TestBrokersAndReassignmentsWhileABrokerIsDown(t *testing.T) {
	cluster := testbed.Own(t, testbed.Options{Brokers: 2, SeparateControllers: true})
	h := acctest.NewHarness(t, cluster)
	topic := cluster.UniqueTopic(t, 1, 1)
	cluster.Produce(t, topic, 1, 1<<20)
	admin := kadm.NewClient(h.Client)
	found, err := admin.ListTopics(t.Context(), topic)
	if err != nil {
		t.Fatal(err)
	}
	up := found[topic].Partitions[0].Leader
	down := 3 - up

	expectBrokers(t, h, 0)
	if got := h.Read("kafka_reassignments", nil)["reassignments"]; !reflect.DeepEqual(got, []any{}) {
		t.Errorf("The reassignments are %v, want none", got)
	}
	cluster.TakeDown(t, int(down))
	expectBrokers(t, h, down)

	var move kadm.AlterPartitionAssignmentsReq
	move.Assign(topic, 0, []int32{down})
	if moved, err := admin.AlterPartitionAssignments(t.Context(), move); err != nil || moved.Error() != nil {
		t.Fatal(err, moved.Error())
	}
	size := int64(0)
	for _, dir := range describedDirs(t, h)[up] {
		size += dir.Topics[topic][0].Size
	}
	want := []any{map[string]any{
		"topic": topic, "partition": int64(0), "replicas": []any{int64(down), int64(up)}, "adding": []any{int64(down)}, "removing": []any{int64(up)},
		"copied_bytes": int64(0), "remaining_bytes": size,
	}}
	if got := h.Read("kafka_reassignments", nil)["reassignments"]; size < 1<<20 || !reflect.DeepEqual(got, want) {
		t.Errorf("The reassignments are %v, want %v", got, want)
	}
	for _, assignment := range []any{
		h.Read("kafka_topic", acctest.Values{"name": topic})["assignment"],
		h.Read("kafka_topics", nil)["topics"].(map[string]any)[topic].(map[string]any)["assignment"],
	} {
		if !reflect.DeepEqual(assignment, map[string]any{"0": []any{int64(down)}}) {
			t.Errorf("The assignment is %v, want the one after the reassignment", assignment)
		}
	}
}

// expectBrokers compares both brokers with the description by kadm. fenced is the one that is down, 0 if
// there is none.
func expectBrokers(t *testing.T, h *acctest.Harness, fenced int32) {
	t.Helper()
	described := describedDirs(t, h)
	for i, found := range h.Read("kafka_brokers", nil)["brokers"].([]any) {
		id, b := int32(i+1), found.(map[string]any)
		want := []any{}
		for _, d := range described[id].Sorted() {
			want = append(want, map[string]any{"path": d.Dir, "total_bytes": d.TotalBytes, "size_bytes": d.Size(), "error": nil, "cordoned": false})
		}
		for _, d := range b["log_dirs"].([]any) {
			dir := d.(map[string]any)
			if usable := dir["usable_bytes"].(int64); usable <= 0 || usable > dir["total_bytes"].(int64) {
				t.Errorf("%d of %d bytes are usable", usable, dir["total_bytes"])
			}
			delete(dir, "usable_bytes") // it changes all the time
		}
		if b["id"] != int64(id) || b["fenced"] != (id == fenced) || (len(want) == 0) != (id == fenced) || !reflect.DeepEqual(b["log_dirs"], want) {
			t.Errorf("Broker %d is %v, want the log directories %v", id, b, want)
		}
	}
}

func describedDirs(t *testing.T, h *acctest.Harness) kadm.DescribedAllLogDirs {
	t.Helper()
	all, err := kadm.NewClient(h.Client).DescribeAllLogDirs(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return all
}
