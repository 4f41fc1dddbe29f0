// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/hashicorp/terraform-plugin-framework-validators/int32validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/setvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/hashicorp/terraform-plugin-framework/types/basetypes"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

const (
	attrAssignment        = "assignment"
	attrPartitions        = "partitions"
	attrReplicationFactor = "replication_factor"
	attrPlacement         = "placement"
	attrSkipChecks        = "skip_checks"
)

// brokerDefault is the replication_factor that means "not declared". Configurations of other
// providers use it.
const brokerDefault = -1

// Fields are the attributes of a topic's partitions and replicas, as Attributes describes them.
type Fields struct {
	Assignment            types.Map    `tfsdk:"assignment"`
	Partitions            types.Int32  `tfsdk:"partitions"`
	ReplicationFactor     types.Int32  `tfsdk:"replication_factor"`
	Placement             types.Object `tfsdk:"placement"`
	SkipChecks            types.Set    `tfsdk:"skip_checks"`
	WaitForCompletion     types.Bool   `tfsdk:"wait_for_completion"`
	ElectPreferredLeaders types.Bool   `tfsdk:"elect_preferred_leaders"`
	OnInterruption        types.String `tfsdk:"on_interruption"`
	ReassignmentPending   types.Bool   `tfsdk:"reassignment_pending"`
}

// replicaLists is the type of the assignment attribute: broker ids by partition, preferred leader
// first.
var replicaLists = types.ListType{ElemType: types.Int32Type}

// Attributes returns the schema of Fields. All attributes are optional or computed.
func Attributes() map[string]schema.Attribute {
	return map[string]schema.Attribute{
		attrAssignment: schema.MapAttribute{
			ElementType: replicaLists,
			Optional:    true,
			Computed:    true,
			MarkdownDescription: "Broker IDs of the replicas of each partition, keyed by partition number (`0`, `1` and so on). The first " +
				"broker is the preferred leader. Conflicts with `placement`. Default: computed from `partitions`, " +
				"`replication_factor` and `placement`. It is null if the cluster does not show replicas.",
		},
		attrPartitions: schema.Int32Attribute{
			Optional:   true,
			Computed:   true,
			Validators: []validator.Int32{int32validator.AtLeast(1)},
			MarkdownDescription: "Number of partitions. You cannot lower it. After an increase, records with the same key may go to a " +
				"different partition. With KRaft, one apply can add at most 10,000. Default: the partitions that the topic has.",
		},
		attrReplicationFactor: schema.Int32Attribute{
			Optional:   true,
			Computed:   true,
			Validators: []validator.Int32{int32validator.Between(1, 32767)},
			MarkdownDescription: "Number of replicas of each partition. Default: the replicas that each partition has. The value is null if " +
				"partitions have different numbers of replicas.",
		},
		attrPlacement: placementAttribute(),
		attrSkipChecks: schema.SetAttribute{
			ElementType: types.StringType,
			Optional:    true,
			Validators:  []validator.Set{setvalidator.NoNullValues(), setvalidator.ValueStringsAre(stringvalidator.OneOf(checkNames...))},
			MarkdownDescription: "Checks of the plan to skip: `offline_broker`, `cordoned_broker`, `uneven_replication_factor`, `min_insync_replicas`, " +
				"`rack_spread`, `disk_space`, `foreign_reassignment`, `internal_topic`, `unhealthy_replica`.",
		},
		"wait_for_completion": schema.BoolAttribute{
			Optional: true,
			Computed: true,
			Default:  booldefault.StaticBool(true),
			MarkdownDescription: "Whether to wait until all replicas are copied. With `false`, apply ignores `max_moves_per_broker`, " +
				"and returns when all copies have started. A copy still waits for disk space and for unhealthy replicas. " +
				"A later apply then elects the preferred leaders. Default: `true`.",
		},
		"elect_preferred_leaders": schema.BoolAttribute{
			Optional:            true,
			Computed:            true,
			Default:             booldefault.StaticBool(true),
			MarkdownDescription: "Whether to make the first replica of each partition its leader after a reassignment. Default: `true`.",
		},
		"on_interruption": interruptionAttribute(),
		"reassignment_pending": schema.BoolAttribute{
			Computed: true,
			MarkdownDescription: "Whether steps of an earlier apply are pending: a running reassignment, throttle configs that are no longer " +
				"needed, or a leader election. The plan then shows `true -> false`, and the next apply completes them. " +
				"With `wait_for_completion = false`, the plan shows that only after the reassignment has ended.",
		},
	}
}

func placementAttribute() schema.Attribute {
	return schema.SingleNestedAttribute{
		Optional: true,
		Attributes: map[string]schema.Attribute{
			"brokers": schema.SetAttribute{
				ElementType:         types.Int32Type,
				Optional:            true,
				Validators:          []validator.Set{setvalidator.SizeAtLeast(1), setvalidator.NoNullValues(), setvalidator.ValueInt32sAre(int32validator.AtLeast(0))},
				MarkdownDescription: "IDs of the brokers that may hold replicas. Replicas on other brokers move. Default: all brokers.",
			},
			"racks": schema.StringAttribute{
				Optional:   true,
				Validators: []validator.String{stringvalidator.OneOf(string(placement.RacksSpread), string(placement.RacksIgnore))},
				MarkdownDescription: "Use of racks: `spread` moves replicas until each partition is on as many racks as possible, `ignore` " +
					"chooses brokers regardless of their racks. Default: new replicas are spread over racks, and existing ones " +
					"stay.",
			},
		},
		MarkdownDescription: "Brokers and racks for the replicas. Conflicts with `assignment`.",
	}
}

func interruptionAttribute() schema.Attribute {
	return schema.StringAttribute{
		Optional:   true,
		Computed:   true,
		Default:    stringdefault.StaticString(string(reassign.Continue)),
		Validators: []validator.String{stringvalidator.OneOf(string(reassign.Continue), string(reassign.Cancel))},
		MarkdownDescription: "Handling of running reassignments when apply is interrupted, times out or makes no progress. `continue`: " +
			"they continue in Kafka, and the next apply waits for them. `cancel`: they are cancelled, and the previous " +
			"replicas are restored, unless that would cost a partition a healthy copy. Default: `continue`.",
	}
}

// Declares reports whether a configuration sets partitions or replicas. If not, both stay as they
// are.
func (f Fields) Declares() bool {
	return !f.Assignment.IsNull() || !f.Partitions.IsNull() || !f.Placement.IsNull() ||
		!f.ReplicationFactor.IsNull() && f.ReplicationFactor.ValueInt32() != brokerDefault
}

// PartitionCount returns the declared number of partitions, 0 if there is none or it is unknown.
func (f Fields) PartitionCount() int32 {
	if f.Partitions.IsNull() {
		return int32(len(f.Assignment.Elements()))
	}
	return f.Partitions.ValueInt32()
}

// ReplicaCount returns the declared number of replicas of a partition, 0 if there is none or it is unknown.
func (f Fields) ReplicaCount(partition int) int {
	if list, isList := f.Assignment.Elements()[strconv.Itoa(partition)].(types.List); isList && !list.IsUnknown() {
		return len(list.Elements())
	}
	return f.declaredFactor()
}

// declaredFactor returns the replication factor, 0 if it is null, unknown or left to the brokers.
func (f Fields) declaredFactor() int { return max(int(f.ReplicationFactor.ValueInt32()), 0) }

const letProviderChoose = "Remove assignment to let the provider choose the brokers, or make the two agree."

// Validate returns the errors of a configuration that do not depend on the cluster.
func (f Fields) Validate() diag.Diagnostics {
	if f.Assignment.IsNull() || f.Assignment.IsUnknown() {
		return nil
	}
	lists := f.Assignment.Elements()
	diags := firstErrors(checkLists(lists))
	if !f.Placement.IsNull() && !f.Placement.IsUnknown() {
		diags.AddAttributeError(path.Root(attrAssignment), "assignment conflicts with placement",
			"assignment lists the brokers of each partition, and placement lets the provider choose them. Remove one of the two.")
	}
	if n := f.Partitions; !n.IsNull() && !n.IsUnknown() && int(n.ValueInt32()) != len(lists) {
		diags.AddAttributeError(path.Root(attrPartitions), "partitions contradicts assignment",
			fmt.Sprintf("partitions is %d, and assignment has %s. "+letProviderChoose,
				n.ValueInt32(), display.Count(len(lists), "partition")))
	}
	if n := f.ReplicationFactor; !n.IsNull() && !n.IsUnknown() && n.ValueInt32() != brokerDefault {
		for _, key := range slices.Sorted(maps.Keys(lists)) {
			if list, ok := lists[key].(types.List); ok && !list.IsUnknown() && len(list.Elements()) != int(n.ValueInt32()) {
				diags.AddAttributeError(path.Root(attrReplicationFactor), "replication_factor contradicts assignment",
					fmt.Sprintf("replication_factor is %d, and assignment has %s for partition %s. "+letProviderChoose,
						n.ValueInt32(), display.Count(len(list.Elements()), "replica"), key))
				break
			}
		}
	}
	return diags
}

// checkLists returns an error unless the keys are 0 to n-1 and each list has distinct broker ids.
func checkLists(lists map[string]attr.Value) diag.Diagnostics {
	var diags diag.Diagnostics
	if len(lists) == 0 {
		diags.AddAttributeError(path.Root(attrAssignment), "The assignment is empty", "A topic has at least one partition. List the brokers of each partition, starting with partition 0.")
	}
	for _, key := range slices.Sorted(maps.Keys(lists)) {
		p, err := strconv.Atoi(key)
		if err != nil || p < 0 || p >= len(lists) || strconv.Itoa(p) != key {
			diags.AddAttributeError(path.Root(attrAssignment), fmt.Sprintf("Invalid partition %q", key),
				"assignment needs all partitions of the topic, numbered from 0 and without leading zeros. "+firstMissing(lists)+
					" To change only some partitions, use merge(data.kafka_topic.NAME.assignment, CHANGED).")
		} else if list, ok := lists[key].(types.List); ok && !list.IsUnknown() {
			diags.Append(checkReplicas(p, list)...)
		}
	}
	return diags
}

// listPath returns the path of a partition's replicas for a diagnostic. The key is a number
// although the map's keys are strings: Terraform panics ("not a string") on a string key if the
// configuration writes the keys as numbers, as in { 0 = [1, 2] }.
func listPath(partition int) path.Path {
	return path.Root(attrAssignment).AtListIndex(partition)
}

// firstMissing names the first partition without a list.
func firstMissing(lists map[string]attr.Value) string {
	for p := range len(lists) {
		if _, ok := lists[strconv.Itoa(p)]; !ok {
			return fmt.Sprintf("Partition %d has no list.", p)
		}
	}
	return ""
}

// checkReplicas returns the errors of one partition's replicas, without those that are unknown.
func checkReplicas(partition int, list types.List) diag.Diagnostics {
	var diags diag.Diagnostics
	var replicas []int32
	for _, value := range list.Elements() {
		id, ok := value.(types.Int32)
		switch {
		case !ok || id.IsUnknown():
			continue
		case id.IsNull():
			diags.AddAttributeError(listPath(partition), "Broker id is null", fmt.Sprintf("Partition %d lists null, but a broker id is a number from 0 up.", partition))
			return diags
		}
		replicas = append(replicas, id.ValueInt32())
	}
	if len(replicas) == 0 && len(list.Elements()) > 0 {
		return nil
	}
	for _, problem := range placement.CheckReplicas(partition, replicas) {
		diags.AddAttributeError(listPath(partition), problem.Summary, problem.Detail)
	}
	return diags
}

// declaration has the declared partitions and replicas. Its zero value declares nothing.
type declaration struct {
	// assignment is nil if the provider chooses the brokers.
	assignment placement.Assignment
	// partitions and replicationFactor are 0 if they stay as they are.
	partitions, replicationFactor int
	// brokers may hold replicas; nil means all.
	brokers    []int32
	racks      placement.RackMode
	skipChecks []string
}

// declaration reads a configuration. known is false while a value that decides on replicas is
// unknown.
func (f Fields) declaration(ctx context.Context) (d declaration, known bool, diags diag.Diagnostics) {
	if !f.IsKnown(ctx) {
		return d, false, nil
	}
	d.assignment = assignmentOf(f.Assignment)
	d.partitions, d.replicationFactor = int(f.Partitions.ValueInt32()), f.declaredFactor()
	diags = f.SkipChecks.ElementsAs(ctx, &d.skipChecks, false)
	if f.Placement.IsNull() {
		return d, true, diags
	}
	var p struct {
		Brokers []int32      `tfsdk:"brokers"`
		Racks   types.String `tfsdk:"racks"`
	}
	diags.Append(f.Placement.As(ctx, &p, basetypes.ObjectAsOptions{})...)
	slices.Sort(p.Brokers)
	d.brokers = p.Brokers
	d.racks = placement.RackMode(p.Racks.ValueString())
	return d, true, diags
}

// IsKnown reports whether all values that decide on replicas are known.
func (f Fields) IsKnown(ctx context.Context) bool { return f.firstUnknown(ctx) == "" }

// firstUnknown returns the name of an attribute that decides on replicas and has an unknown part, or "".
func (f Fields) firstUnknown(ctx context.Context) string {
	names := []string{attrAssignment, attrPlacement, attrReplicationFactor, attrPartitions, attrSkipChecks}
	for i, value := range []attr.Value{f.Assignment, f.Placement, f.ReplicationFactor, f.Partitions, f.SkipChecks} {
		if !shared.Known(ctx, value) {
			return names[i]
		}
	}
	return ""
}

func int32sOf(values []attr.Value) []int32 {
	ids := make([]int32, 0, len(values))
	for _, value := range values {
		if n, ok := value.(types.Int32); ok {
			ids = append(ids, n.ValueInt32())
		}
	}
	return ids
}

// assignmentOf reads a map that Validate has accepted. It returns nil for a null or unknown one.
func assignmentOf(m types.Map) placement.Assignment {
	if m.IsNull() || m.IsUnknown() {
		return nil
	}
	lists := m.Elements()
	all := make(placement.Assignment, len(lists))
	for key, value := range lists {
		p, err := strconv.Atoi(key)
		if list, ok := value.(types.List); ok && err == nil && p >= 0 && p < len(all) {
			all[p] = int32sOf(list.Elements())
		}
	}
	return all
}

// mapOf is the inverse of assignmentOf.
func mapOf(a placement.Assignment) types.Map {
	lists := make(map[string]attr.Value, len(a))
	for p, replicas := range a {
		ids := make([]attr.Value, 0, len(replicas))
		for _, id := range replicas {
			ids = append(ids, types.Int32Value(id))
		}
		lists[strconv.Itoa(p)] = types.ListValueMust(types.Int32Type, ids)
	}
	return types.MapValueMust(replicaLists, lists)
}

// setAssignment sets the assignment and the numbers that follow from it.
func (f *Fields) setAssignment(a placement.Assignment) {
	f.Assignment = mapOf(a)
	f.Partitions = types.Int32Value(int32(len(a)))
	if f.ReplicationFactor.ValueInt32() != brokerDefault {
		f.ReplicationFactor = replicationFactor(a)
	}
}

// setReplicas is setAssignment for a topic that was read. If the cluster hides replicas, the replication factor
// stays as it was declared.
func (f *Fields) setReplicas(s snapshot, a placement.Assignment) {
	if !s.hidden {
		f.setAssignment(a)
		return
	}
	f.Assignment, f.Partitions = types.MapNull(replicaLists), types.Int32Value(int32(len(a)))
}

// replicationFactor returns the number of replicas that all partitions have, or null if they
// differ.
func replicationFactor(a placement.Assignment) types.Int32 {
	if len(a) == 0 || slices.ContainsFunc(a, func(replicas []int32) bool { return len(replicas) != len(a[0]) }) {
		return types.Int32Null()
	}
	return types.Int32Value(int32(len(a[0])))
}

// AsPlanned returns the fields as Terraform demands them after an apply: with the values that the plan knew, and
// with null for those that could not be read.
func (f Fields) AsPlanned(planned Fields) Fields {
	f.Assignment = valueOr(planned.Assignment, valueOr(f.Assignment, types.MapNull(replicaLists)))
	f.Partitions = valueOr(planned.Partitions, valueOr(f.Partitions, types.Int32Null()))
	f.ReplicationFactor = valueOr(planned.ReplicationFactor, valueOr(f.ReplicationFactor, types.Int32Null()))
	f.ReassignmentPending = valueOr(f.ReassignmentPending, types.BoolValue(false))
	return f
}

// SetDefaults sets the defaults that an imported resource lacks.
func (f *Fields) SetDefaults() {
	f.ReassignmentPending = valueOr(f.ReassignmentPending, types.BoolValue(false))
	f.WaitForCompletion = valueOr(f.WaitForCompletion, types.BoolValue(true))
	f.ElectPreferredLeaders = valueOr(f.ElectPreferredLeaders, types.BoolValue(true))
	f.OnInterruption = valueOr(f.OnInterruption, types.StringValue(string(reassign.Continue)))
}

// valueOr returns a value, or another one if it is null or unknown.
func valueOr[T attr.Value](value, otherwise T) T {
	if value.IsNull() || value.IsUnknown() {
		return otherwise
	}
	return value
}
