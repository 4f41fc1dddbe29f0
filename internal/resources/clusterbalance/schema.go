// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework-validators/float64validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/int32validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/int64validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/setvalidator"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	attrCapacity       = "capacity"
	attrOnInterruption = "on_interruption"
	attrTrigger        = "write_rate_trigger"
	attrBalanced       = "balanced"
	attrClusterID      = "cluster_id"
)

type model struct {
	BrokersToEmpty types.Set      `tfsdk:"brokers_to_empty"`
	Keep           types.Set      `tfsdk:"keep"`
	MaxBytes       types.Int64    `tfsdk:"max_bytes"`
	Tolerance      types.Float64  `tfsdk:"tolerance"`
	Cordoned       types.Set      `tfsdk:"cordoned"`
	Demoted        types.Set      `tfsdk:"demoted"`
	Capacity       types.Map      `tfsdk:"capacity"`
	OnInterruption types.String   `tfsdk:"on_interruption"`
	Trigger        types.String   `tfsdk:"write_rate_trigger"`
	Balanced       types.Bool     `tfsdk:"balanced"`
	Timeouts       timeouts.Value `tfsdk:"timeouts"`
}

// Schema returns the attributes of the goal, and those of its apply.
func (r *Resource) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Keeps the data and the leaders of all topics even over the brokers. It also empties a broker " +
			"before you remove it, and takes the leaders off a broker before maintenance.",
		Attributes: map[string]schema.Attribute{
			"brokers_to_empty": brokerSet("IDs of brokers that you are going to remove. Their replicas move to the other " +
				"brokers, even if they are down."),
			"cordoned": brokerSet("IDs of brokers that get no new replicas. The provider adds the " +
				"brokers that are cordoned in Kafka. A partition with a replica on such a broker does not move, " +
				"unless it also has one on a broker of `brokers_to_empty`. Then both replicas move."),
			"demoted": brokerSet("IDs of brokers that give their leaders to other healthy replicas. No data is copied for this. " +
				"A partition keeps its leader if it matches `keep`, has a replica on a cordoned broker, or has a reassignment " +
				"that the balance does not wait for. When you remove an ID, the leaders from before the demotion return, " +
				"with [some exceptions](../guides/maintain-a-broker.md#how-the-leaders-come-back)."),
			"keep": schema.SetAttribute{
				ElementType: types.StringType,
				Optional:    true,
				Validators:  []validator.Set{setvalidator.NoNullValues(), setvalidator.ValueStringsAre(topicPattern)},
				MarkdownDescription: "Names or patterns of topics that count as load but do not change, such as `audit.*`. " +
					"Internal topics take part in the balance unless a pattern matches them.",
			},
			"max_bytes": schema.Int64Attribute{
				Optional:   true,
				Validators: []validator.Int64{int64validator.AtLeast(0)},
				MarkdownDescription: "Most bytes that one apply starts to copy. Apply again until the plan is empty. " +
					"A larger partition never moves. Default: no limit.",
			},
			"tolerance": schema.Float64Attribute{
				Optional:   true,
				Validators: []validator.Float64{float64validator.Between(0, 1)},
				MarkdownDescription: "Fraction from 0 to 1 by which the bytes and the leaders of a broker may differ from " +
					"its share. Default: `0.1`.",
			},
			attrCapacity:       capacityAttribute(),
			attrOnInterruption: assignment.Attributes()[attrOnInterruption],
			attrTrigger: schema.StringAttribute{
				Optional: true,
				MarkdownDescription: "Any text. With each new value, the apply measures the write rates for 30 seconds, and evens out " +
					"those of the leaders. It copies no data for that. A value in a create counts as new. Removing the attribute changes nothing.",
			},
			attrBalanced: schema.BoolAttribute{
				Computed: true,
				Default:  booldefault.StaticBool(true),
				MarkdownDescription: "Whether nothing is left to do. A refresh sets it to `false` if a move, a leader election " +
					"or the removal of a throttle is pending. The plan then shows `false -> true`.",
			},
		},
		Blocks: map[string]schema.Block{
			"timeouts": timeouts.Block(ctx, timeouts.Opts{
				Create:            true,
				CreateDescription: shared.CopyDescription("a create"),
				Update:            true,
				UpdateDescription: shared.CopyDescription("an update"),
			}),
		},
	}
}

// IdentitySchema identifies the resource by the ID of its cluster.
func (r *Resource) IdentitySchema(_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse) {
	resp.IdentitySchema = shared.Identity(map[string]string{attrClusterID: "ID of the cluster."})
}

func brokerSet(description string) schema.Attribute {
	return schema.SetAttribute{
		ElementType:         types.Int32Type,
		Optional:            true,
		Validators:          []validator.Set{setvalidator.NoNullValues(), setvalidator.ValueInt32sAre(int32validator.AtLeast(0))},
		MarkdownDescription: description,
	}
}

func capacityAttribute() schema.Attribute {
	return schema.MapAttribute{
		ElementType: types.Int64Type,
		Optional:    true,
		MarkdownDescription: "Bytes that each broker can store, keyed by broker ID. Brokers are filled to the same share of " +
			"their capacity, and lead in proportion to it. List every broker that may get replicas. Default: equal leaders, " +
			"and bytes by the size of a broker's volumes if all brokers report it (Kafka 3.3 or later). Otherwise, equal bytes.",
	}
}

var topicPattern shared.Rule = func(at path.Path, pattern string) diag.Diagnostic {
	if configset.CheckGlob(pattern) == nil {
		return nil
	}
	return diag.NewAttributeErrorDiagnostic(at, "Malformed pattern of topics", fmt.Sprintf(
		`keep lists %q, which is empty or has an incomplete [ or \. List topic names or patterns, as in ["audit.*"].`, pattern))
}

// checkCapacity returns an error for each entry that is not a broker ID with a positive size. The errors are about
// the whole map, because Terraform cannot point to a key that is written as a number.
func (m model) checkCapacity() (diags diag.Diagnostics) {
	invalid := func(detail string) { diags.AddAttributeError(path.Root(attrCapacity), "Invalid capacity", detail) }

	entries := m.Capacity.Elements()
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		size, _ := entries[key].(types.Int64)

		if _, ok := brokerID(key); !ok {
			invalid(fmt.Sprintf("capacity has the key %q. Use broker IDs as keys, as in { 1 = 2e12 }.", key))
		} else if !size.IsUnknown() && size.ValueInt64() <= 0 {
			invalid(fmt.Sprintf("The capacity of broker %s is %s. Set a positive number of bytes. "+
				"To leave no replica on a broker, add it to brokers_to_empty.", key, size))
		}
	}
	return diags
}

func brokerID(text string) (int32, bool) {
	id, err := strconv.ParseInt(text, 10, 32)
	return int32(id), err == nil && id >= 0 && strconv.FormatInt(id, 10) == text
}

// goal is the balance that a configuration declares.
type goal struct {
	// Options have the declared values. The facts of the cluster are added for each decision.
	placement.Options
	toEmpty []int32
	keep    configset.Globs
	// traffic chooses among the moves of an apply. A refresh and a plan have none.
	traffic overview.Traffic
}

// isKnown reports whether all attributes of the goal are known.
func (m model) isKnown(ctx context.Context) bool {
	return shared.Known(ctx, m.BrokersToEmpty, m.Keep, m.MaxBytes, m.Tolerance, m.Cordoned, m.Demoted, m.Capacity)
}

// hasGoalOf reports whether two models declare the same goal.
func (m model) hasGoalOf(other model) bool {
	return m.BrokersToEmpty.Equal(other.BrokersToEmpty) && m.Keep.Equal(other.Keep) && m.MaxBytes.Equal(other.MaxBytes) &&
		m.Tolerance.Equal(other.Tolerance) && m.Cordoned.Equal(other.Cordoned) && m.Demoted.Equal(other.Demoted) &&
		m.Capacity.Equal(other.Capacity)
}

// hasNewTrigger reports whether write_rate_trigger has, or may get, another value than in the state. It is no part of the
// goal, because a changed goal has no bound on its bytes.
func (m model) hasNewTrigger(state model) bool {
	return !m.Trigger.IsNull() && !m.Trigger.Equal(state.Trigger)
}

// goal returns the goal of a model whose attributes are known and valid.
func (m model) goal() goal {
	g := goal{Options: placement.DefaultOptions(), toEmpty: idsOf(m.BrokersToEmpty), keep: m.keep().Patterns}
	g.Cordoned, g.Demoted = idsOf(m.Cordoned), idsOf(m.Demoted)

	if !m.MaxBytes.IsNull() {
		g.MaxBytes = m.MaxBytes.ValueInt64()
	}
	if !m.Tolerance.IsNull() {
		g.Tolerance = m.Tolerance.ValueFloat64()
	}

	g.Capacity = map[int32]int64{}
	for key, value := range m.Capacity.Elements() {
		id, _ := brokerID(key)
		size, _ := value.(types.Int64)
		g.Capacity[id] = size.ValueInt64()
	}
	return g
}

func (m model) onInterruption() reassign.Interruption {
	return reassign.Interruption(m.OnInterruption.ValueString())
}

// keep returns the patterns of keep that are known.
func (m model) keep() runstate.Keep {
	keep := runstate.Keep{Incomplete: m.Keep.IsUnknown()}
	for _, value := range m.Keep.Elements() {
		if pattern, _ := value.(types.String); pattern.IsUnknown() {
			keep.Incomplete = true
		} else {
			keep.Patterns = append(keep.Patterns, pattern.ValueString())
		}
	}
	return keep
}

// closed returns the brokers that get no replicas or no leaders, as far as they are known.
func (m model) closed() runstate.ClosedBrokers {
	return runstate.ClosedBrokers{ToEmpty: idsOf(m.BrokersToEmpty), Cordoned: idsOf(m.Cordoned), Demoted: idsOf(m.Demoted)}
}

// idsOf returns the known broker IDs of a set, ascending.
func idsOf(set types.Set) []int32 {
	var ids []int32
	for _, value := range set.Elements() {
		if id, _ := value.(types.Int32); !id.IsUnknown() {
			ids = append(ids, id.ValueInt32())
		}
	}
	slices.Sort(ids)
	return ids
}
