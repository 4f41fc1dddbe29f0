// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// TestMain runs the tests and stops the cluster that they share.
func TestMain(m *testing.M) { testbed.Main(m) }

// If a resource creates the topic itself and declares no replicas, the plan leaves them to Kafka. A
// refresh reads them, and later plans keep them, even if partitions were added outside Terraform.
func TestUndeclaredReplicasStayAsKafkaPlacedThem(t *testing.T) {
	cluster, ctx := testbed.Shared(t), t.Context()
	client := kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: cluster.BootstrapServers()})
	t.Cleanup(func() { _ = client.Close() })
	run := &runstate.Run{Kafka: client}
	run.Executor = run.NewExecutor()
	part := New(run)
	topic := testbed.UniqueName(t)
	config := Fields{
		Assignment: types.MapNull(replicaLists), SkipChecks: types.SetNull(types.StringType),
		ReplicationFactor: types.Int32Value(brokerDefault), Placement: types.ObjectNull(nil),
	}

	planned, diags := part.Plan(ctx, Change{Topic: topic, Creates: true, Config: config, Planned: config})
	if len(diags) > 0 || !planned.Assignment.IsUnknown() || !planned.Partitions.IsUnknown() || planned.ReplicationFactor.ValueInt32() != brokerDefault {
		t.Fatalf("Planned %+v, %v", planned, diags)
	}
	cluster.CreateTopic(t, topic, 3, 1, nil)
	created, exists, diags := part.Refresh(ctx, topic, planned, Private{})
	if !exists || len(diags) > 0 || len(assignmentOf(created.Fields.Assignment)) != 3 || created.Fields.Partitions.ValueInt32() != 3 ||
		created.Fields.ReplicationFactor.ValueInt32() != brokerDefault || created.Fields.ReassignmentPending.ValueBool() {
		t.Fatalf("Created %+v, %v", created.Fields, diags)
	}
	state := created.Fields
	grown := append(assignmentOf(state.Assignment), []int32{1})
	state.setAssignment(grown) // as the next refresh stores it
	planned, diags = part.Plan(ctx, Change{Topic: topic, Config: config, Planned: config, State: &state, Private: created.Private})
	if len(diags) > 0 || !planned.Assignment.Equal(state.Assignment) || planned.ReplicationFactor.ValueInt32() != brokerDefault {
		t.Errorf("The second plan is %+v, %v", planned, diags)
	}
	if _, exists, _ := part.Refresh(ctx, testbed.UniqueName(t), planned, Private{}); exists {
		t.Error("A refresh finds a topic that does not exist")
	}
}

// partitions and replication_factor may stand next to an assignment that agrees with them, as in
// generated configuration.
func TestNumbersMustAgreeWithAssignment(t *testing.T) {
	replicas := mapOf(placement.Assignment{{1, 2}, {2, 3}})
	for name, c := range map[string]struct {
		config Fields
		want   string
	}{
		"agree":                  {Fields{Assignment: replicas, Partitions: types.Int32Value(2), ReplicationFactor: types.Int32Value(2)}, ""},
		"unknown":                {Fields{Assignment: replicas, Partitions: types.Int32Unknown(), ReplicationFactor: types.Int32Unknown()}, ""},
		"default of the brokers": {Fields{Assignment: replicas, ReplicationFactor: types.Int32Value(brokerDefault)}, ""},
		"partitions":             {Fields{Assignment: replicas, Partitions: types.Int32Value(3)}, "partitions contradicts assignment"},
		"replication factor":     {Fields{Assignment: replicas, ReplicationFactor: types.Int32Value(3)}, "replication_factor contradicts assignment"},
	} {
		diags := c.config.Validate()
		if (c.want == "") != (len(diags) == 0) || len(diags) > 1 || len(diags) == 1 && diags[0].Summary() != c.want {
			t.Errorf("%s: %v, want %q", name, diags, c.want)
		}
	}
}

// A plan is outdated if the topic or a broker that gets replicas has changed.
func TestPlanIsOutdatedIfTheTopicOrItsBrokersChanged(t *testing.T) {
	before, wanted := placement.Assignment{{1, 2}, {2, 3}}, placement.Assignment{{1, 4}, {2, 3}}
	private := Private{TopicID: "id", Racks: map[string][]int32{"r": {1, 2, 3, 4}}}
	for name, c := range map[string]struct {
		change func(s *snapshot)
		skip   []string
		says   string
	}{
		"nothing changed":         {func(*snapshot) {}, nil, ""},
		"another topic":           {func(s *snapshot) { s.ID = "new" }, nil, "re-created"},
		"a cluster without ids":   {func(s *snapshot) { s.ID = "" }, nil, ""},
		"grown":                   {func(s *snapshot) { s.replicas = append(s.replicas, []int32{1}); s.setReassignments(nil) }, nil, "3 partitions"},
		"moved":                   {func(s *snapshot) { s.target[1] = []int32{3, 2} }, nil, "Partition 1 has the replicas [3, 2]"},
		"moved as wanted":         {func(s *snapshot) { s.target[0] = []int32{1, 4} }, nil, ""},
		"being moved elsewhere":   {func(s *snapshot) { s.setReassignments(map[int32]kafkaapi.Reassignment{0: {Replicas: []int32{5, 1}}}) }, nil, ""}, // the check foreign_reassignment handles this
		"destination removed":     {func(s *snapshot) { s.brokers = slices.Delete(s.brokers, 3, 4) }, nil, "broker 4, which was removed"},
		"destination down":        {func(s *snapshot) { s.brokers[3].Fenced = true }, nil, "broker 4, which is down"},
		"down and skipped":        {func(s *snapshot) { s.brokers[3].Fenced = true }, []string{checkOfflineBroker}, ""},
		"destination moved":       {func(s *snapshot) { s.brokers[3].Rack = "s" }, nil, `in rack "r" and is in "s"`},
		"another down":            {func(s *snapshot) { s.brokers[0].Fenced = true }, nil, ""},
		"another removed":         {func(s *snapshot) { s.brokers = slices.Delete(s.brokers, 4, 5) }, nil, ""},
		"old cluster":             {func(s *snapshot) { s.registered = false; s.brokers = slices.Delete(s.brokers, 3, 4) }, nil, "is down or was removed"},
		"old cluster and skipped": {func(s *snapshot) { s.registered = false; s.brokers = slices.Delete(s.brokers, 3, 4) }, []string{checkOfflineBroker}, ""},
	} {
		s := snapshotWith(before.Clone(), nil)
		c.change(&s)
		got := outdated(s, before, wanted, private, c.skip)
		if got == "" != (c.says == "") || !strings.Contains(got, c.says) {
			t.Errorf("%s: %q, want %q", name, got, c.says)
		}
	}
}

// The state file has the brokers once per topic, so they take little space.
func TestPrivateStateIsSmall(t *testing.T) {
	brokers := brokersUpTo(60)
	brokers[7].Fenced = true
	var private, read Private
	private.setBrokers(brokers)
	raw, err := json.Marshal(private)
	if err != nil || len(raw) > 300 {
		t.Errorf("%d bytes, %v: %s", len(raw), err, raw)
	}
	if err := json.Unmarshal(raw, &read); err != nil || !reflect.DeepEqual(read.brokers(), brokers) {
		t.Errorf("%v, %v", read.brokers(), err)
	}
}
