// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// Kafka has the requests that the part sends; *kafkaapi.Client implements it.
type Kafka interface {
	reassign.Kafka
	PrefetchedTopicState(ctx context.Context, topic string) kafkaapi.TopicState
	DescribeTopics(ctx context.Context, names []string) []kafkaapi.TopicDescription
	RecentLogDirs(ctx context.Context, brokers []int32, topics ...string) []kafkaapi.BrokerLogDirs
	CachedBrokers(ctx context.Context) (all []kafkaapi.Broker, complete bool, err error)
	MayAlterCluster(ctx context.Context) (bool, error)
	Abilities() kafkaapi.Abilities
	CordonedBrokers(ctx context.Context) []int32
	CheckPartitionCount(ctx context.Context, current, wanted int) error
	WithDefaultCounts(ctx context.Context, t kafkaapi.NewTopic) (kafkaapi.NewTopic, error)
	ValidateTopic(ctx context.Context, t kafkaapi.NewTopic) (kafkaapi.NewTopic, error)
	AddPartitions(ctx context.Context, added kafkaapi.NewPartitions, validateOnly bool) error
	BlameAwayBrokers(ctx context.Context, err error) error
	AwaitBrokers(ctx context.Context, write func() error) error
}

// Part manages the partitions and replicas of topics.
type Part struct {
	run *runstate.Run
	// kafka is nil while the cluster's address is unknown.
	kafka Kafka
}

// New returns the part for the resources of one plan or apply.
func New(run *runstate.Run) *Part {
	p := &Part{run: run}
	if run.Kafka != nil { // a nil pointer in an interface is not nil
		p.kafka = run.Kafka
	}
	return p
}

// Change is a create or update as Terraform plans or applies it.
type Change struct {
	// Owner is the resource; only Plan needs it.
	Owner runstate.Owner
	// Topic is empty while the name is unknown.
	Topic string
	// Creates: the resource creates the topic, so there is nothing to read and to compare with.
	Creates bool
	// ConfigsWritten: this apply has changed the configs of the topic already.
	ConfigsWritten bool
	// Config and Planned are the fields in the configuration and in the plan.
	Config, Planned Fields
	// MinInSync is the min.insync.replicas that the topic will have, 0 if it stays as it is.
	MinInSync int
	// State has the fields in state, nil if there is none for this topic.
	State   *Fields
	Private Private
}

// ChangesReplicas reports whether an apply changes partitions or replicas, or completes pending steps.
func (c Change) ChangesReplicas() bool {
	return c.State == nil || !c.Planned.Assignment.Equal(c.State.Assignment) || !c.Planned.ReassignmentPending.Equal(c.State.ReassignmentPending)
}

// effect returns a sentence for an apply that ends before it changes the replicas: whether it has written
// anything.
func (c Change) effect() string {
	if c.ConfigsWritten {
		return "The configs were changed, and the replicas were not."
	}
	return runstate.NothingWritten
}

// Result is the new state of a resource.
type Result struct {
	Fields  Fields
	Private Private
}

// PrivateKey is the key of Private in the private state of a resource.
const PrivateKey = "assignment"

// Private is stored in private state: the brokers as the last refresh saw them, from which a plan
// computes replicas, and the steps that are pending. It is small, because Terraform writes the
// whole state file after each change.
type Private struct {
	// Racks has the ids of all registered brokers by rack, Fenced those of the brokers that are
	// down.
	Racks  map[string][]int32 `json:"racks,omitempty"`
	Fenced []int32            `json:"fenced,omitempty"`
	// Unhealthy has the partitions of each live broker whose replica is offline or not in sync.
	Unhealthy map[int32][]int32 `json:"unhealthy,omitempty"`
	// TopicID changes if the topic is re-created; it is empty before Kafka 2.8.
	TopicID string `json:"topic_id,omitempty"`
	// GrewFrom is the number of partitions that the topic had when it was last applied, if others have
	// added some since.
	GrewFrom int32 `json:"grew_from,omitempty"`
	// Reassigning: partitions were being moved to the replicas in state.
	Reassigning bool `json:"reassigning,omitempty"`
	// Elect are the partitions that need an election of their preferred leader.
	Elect []int32 `json:"elect,omitempty"`
	// Former are the replicas that partitions had before a reassignment that still runs. A later
	// apply that cancels it restores their order.
	Former map[int32][]int32 `json:"former,omitempty"`
	// Throttle has the rates that an apply set and did not remove, because running reassignments need
	// them.
	Throttle throttle.Rates `json:"throttle,omitzero"`
	// Unthrottle: the topic has throttled replicas, or noted rates, that no reassignment needs.
	Unthrottle bool `json:"unthrottle,omitempty"`
	// Declared is not stored. A resource that also manages the configs sets it before a refresh or an apply.
	Declared throttle.Declared `json:"-"`
}

// setBrokers stores the registered brokers.
func (p *Private) setBrokers(all []kafkaapi.Broker) {
	p.Racks, p.Fenced = map[string][]int32{}, nil
	for _, b := range all {
		p.Racks[b.Rack] = append(p.Racks[b.Rack], b.ID)
		if b.Fenced {
			p.Fenced = append(p.Fenced, b.ID)
		}
	}
}

// brokers returns the stored brokers by ascending id.
func (p Private) brokers() []kafkaapi.Broker {
	var all []kafkaapi.Broker
	for rack, ids := range p.Racks {
		for _, id := range ids {
			all = append(all, kafkaapi.Broker{ID: id, Rack: rack, Fenced: slices.Contains(p.Fenced, id)})
		}
	}
	slices.SortFunc(all, func(a, b kafkaapi.Broker) int { return int(a.ID) - int(b.ID) })
	return all
}

// pending reports whether steps of an apply are pending.
func (p Private) pending() types.Bool {
	return types.BoolValue(p.Reassigning || len(p.Elect) > 0 || p.Unthrottle)
}

// Refresh returns the fields as the topic has them now, and exists = false if there is no such
// topic. After an import, the assignment in state is null. If the resource has just created the topic,
// reassignment_pending is unknown, and the assignment may be unknown.
func (p *Part) Refresh(ctx context.Context, topic string, state Fields, private Private) (result Result, exists bool, diags diag.Diagnostics) {
	unchanged := Result{Fields: state, Private: private}
	if p.kafka == nil {
		diags.AddError(fmt.Sprintf("Cannot read the replicas of topic %q", topic), p.run.Offline)
		return unchanged, true, diags
	}
	known := assignmentOf(state.Assignment)
	read := readForRefresh
	if state.ReassignmentPending.IsUnknown() {
		read = readCreated
	}
	s, err := read(ctx, p.kafka, topic)
	// A list is not confirmed. The import that follows it is.
	if err == nil && !state.Assignment.IsUnknown() && !p.run.Command.IsListing() {
		throttled := s.Throttled
		s, err = confirm(ctx, p.kafka, s, state.expected(len(s.target)))
		s.Throttled = throttled
	}
	switch {
	case errors.Is(err, kafkaapi.ErrUnknownTopic):
		return unchanged, false, abandonedRates(topic, private)
	case s.isUnlisted(err) && state.ReassignmentPending.IsUnknown():
		// Nothing reassigns a topic that the resource has just created, so all its replicas are final.
	case s.isUnlisted(err) && !replicationFactor(s.target).IsNull() && int(state.Partitions.ValueInt32()) != len(s.target):
		// After an import or new partitions, state is of no use. A reassignment would make some lists longer.
		if !p.deniesMoves(ctx, s) && p.run.Once("unlisted reassignments") {
			diags.AddWarning(fmt.Sprintf("Cannot list the reassignments of topic %q", topic),
				explain(err)+" The provider assumes that none is in progress if all partitions have equally many replicas.")
		}
	case s.isUnlisted(err) && s.restsAt(known) && p.deniesMoves(ctx, s):
		// Nothing has changed, and no permission would help.
	case s.isUnlisted(err) && !state.Partitions.IsNull(): // after an import, there is nothing to keep
		diags.AddWarning(fmt.Sprintf("The replicas of topic %q were not refreshed", topic),
			explain(err)+" Without the list of reassignments, the provider cannot tell former from new replicas. State keeps the last known replicas.")
		return unchanged, true, diags
	case err != nil:
		diags.AddError(fmt.Sprintf("Cannot read the replicas of topic %q", topic), explain(err))
		return unchanged, true, diags
	}
	if state.ReassignmentPending.IsUnknown() {
		diags.Append(createdOnDownBrokers(s)...)
	}
	// State lacks new partitions, and after an import all of them. With the targets of their reassignments in state,
	// the next plan would not show that these are still in progress.
	if len(known) < len(s.target) {
		known = append(known, s.former()[len(known):]...)
	}
	return refreshed(s, known, state, private, &diags), true, diags
}

// expected returns the replicas in state for so many partitions. State lacks the lists of new partitions, and that of
// another provider lacks all. These get lists of the right length that name no broker. A replica that is behind then does
// not pass for a sign of a move, which would slow each plan.
func (f Fields) expected(partitions int) placement.Assignment {
	const noBroker = -1
	lists := assignmentOf(f.Assignment)
	unnamed := slices.Repeat([]int32{noBroker}, max(int(f.ReplicationFactor.ValueInt32()), len(lists.Replicas(0))))
	for len(lists) < partitions {
		lists = append(lists, unnamed)
	}
	return lists
}

// refreshed returns the new state. While another tool moves partitions, their last known replicas
// stay.
func refreshed(s snapshot, known placement.Assignment, state Fields, private Private, diags *diag.Diagnostics) Result {
	others := s.movingElsewhere(known)
	if len(others) > 0 {
		diags.AddWarning(fmt.Sprintf("Partitions of topic %q are being moved", s.Name),
			fmt.Sprintf("Another tool, a balance, or an apply that was killed, is moving partitions to other brokers than those in state: %s. Until that is done, state keeps their last known replicas.",
				strings.Join(s.reassignmentTexts(others), "; ")))
	}
	if private.TopicID != "" && private.TopicID != s.ID {
		diags.Append(abandonedRates(s.Name, private)...)
	}
	private.setBrokers(s.brokers)
	private.TopicID, private.Former, private.Unhealthy = s.ID, s.formerOf(known, private.Former), s.unhealthyOnLiveBrokers()
	// No entry leads to the rates if a declared list covered the reassignment, or has been written since.
	hasLeftRates := (private.Reassigning || private.Unthrottle) && len(s.Moving) == 0 && len(private.Throttle) > 0
	private.Reassigning = len(s.Moving) > len(others)
	// A tool that still moves partitions of the topic removes the entries of the completed ones at its end.
	private.Unthrottle = len(others) == 0 && !s.isUnlisted(s.MovesErr) &&
		(hasLeftRates || throttle.LeftOn(private.Declared.Added(s.Throttled), s.isMoving))
	private.Elect = slices.DeleteFunc(s.withoutPreferredLeader(private.Elect), func(p int32) bool { return slices.Contains(others, p) })
	if private.GrewFrom == 0 {
		private.GrewFrom = state.Partitions.ValueInt32()
	}
	if int(private.GrewFrom) >= len(s.replicas) {
		private.GrewFrom = 0
	}
	state.setReplicas(s, s.reached(known, known))
	state.ReassignmentPending = private.pending()
	state.SetDefaults()
	return Result{Fields: state, Private: private}
}

// abandonedRates warns of the rates that an earlier apply set for a topic that has been deleted since. A refresh
// must not remove them, because it does not write.
func abandonedRates(topic string, private Private) diag.Diagnostics {
	commands := private.Throttle.RemoveCommands()
	if len(commands) == 0 {
		return nil
	}
	return throttleWarnings(topic, []string{
		"The topic was deleted outside Terraform before an apply removed the throttle of its last reassignment. " +
			"The rates stay on the brokers and limit later reassignments. When no reassignment needs them, run:\n\n  " +
			strings.Join(commands, "\n  "),
	})
}
