// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/list"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// Resource manages the configs of one entity and nothing else. Resource types embed it and add
// Schema.
type Resource[M any, P Model[M]] struct {
	// Type is the type name, such as kafka_topic_config.
	Type string
	// IdentityAttribute is the identity attribute that names the entity, such as "topic".
	IdentityAttribute, IdentityDescription string
	// Renames: a change to another entity is an update, which writes the configs there before it
	// resets those of the former entity. Otherwise the attribute that names the entity requires a
	// replacement.
	Renames bool
	// Rules returns the rules for the entity.
	Rules func(run *runstate.Run) Rules
	// Reloads reports whether an update writes the configs of keystores and truststores again. It may be nil.
	Reloads func(plan, state P) bool

	part *Part
}

// Model has the methods that a Resource needs of its model M. Embedding Standalone provides Common and
// SetValues.
type Model[M any] interface {
	*M
	// Entity returns the topic or broker. known is false while the configuration has an unknown
	// value there.
	Entity() (entity kafkaapi.Entity, known bool)
	// Common returns the attributes that all such resources share. SetValues sets those of the configs, and
	// the defaults of the others.
	Common() Standalone
	SetValues(Values)
}

// Standalone are the attributes of kafka_topic_config and kafka_broker_config, except those that
// name the entity.
type Standalone struct {
	Values
	OnDestroy types.String   `tfsdk:"on_destroy"`
	Timeouts  timeouts.Value `tfsdk:"timeouts"`
}

// Common returns the attributes.
func (s *Standalone) Common() Standalone { return *s }

// SetValues sets the attributes of the configs, and the default of on_destroy.
func (s *Standalone) SetValues(to Values) { s.Values, s.OnDestroy = to, orDefault(s.OnDestroy) }

// StandalonePlain is Standalone for an entity whose configs are never secrets.
type StandalonePlain struct {
	Fields
	OnDestroy types.String   `tfsdk:"on_destroy"`
	Timeouts  timeouts.Value `tfsdk:"timeouts"`
}

// Common returns the attributes. The sensitive ones are empty.
func (s *StandalonePlain) Common() Standalone {
	null := types.MapNull(types.StringType)
	return Standalone{
		Values:    Values{Fields: s.Fields, SensitiveFields: SensitiveFields{Sensitive: null, WriteOnly: null, SensitiveKeys: setValue(nil)}},
		OnDestroy: s.OnDestroy, Timeouts: s.Timeouts,
	}
}

// SetValues sets the attributes of the configs, and the default of on_destroy.
func (s *StandalonePlain) SetValues(to Values) {
	s.Fields, s.OnDestroy = to.Fields, orDefault(s.OnDestroy)
}

// orDefault returns the default if the configuration has no value. An import has none either.
func orDefault(onDestroy types.String) types.String {
	if onDestroy.IsNull() {
		return types.StringValue(destroyReset)
	}
	return onDestroy
}

const (
	attrOnDestroy = "on_destroy"
	destroyReset  = "reset"
	destroyKeep   = "keep"
)

// Schema returns the schema of a model that embeds Standalone. entity has the attributes that name
// the entity, noun is its name in descriptions.
func Schema(ctx context.Context, noun string, entity map[string]schema.Attribute) schema.Schema {
	attributes := sensitiveAttributes(noun)
	maps.Copy(attributes, entity)
	return PlainSchema(ctx, noun, attributes)
}

// PlainSchema is Schema for a model that embeds StandalonePlain.
func PlainSchema(ctx context.Context, noun string, others map[string]schema.Attribute) schema.Schema {
	attributes := Attributes(noun)
	config, _ := attributes[attrConfig].(schema.MapAttribute)
	config.MarkdownDescription += " Leaving it out is the same as `config = {}`."
	attributes[attrConfig] = config
	maps.Copy(attributes, others)
	attributes[attrOnDestroy] = schema.StringAttribute{
		Optional:   true,
		Computed:   true,
		Default:    stringdefault.StaticString(destroyReset),
		Validators: []validator.String{stringvalidator.OneOf(destroyReset, destroyKeep)},
		MarkdownDescription: "Effect of a destroy on the configs: `reset` resets them to their inherited values, `keep` leaves them as " +
			"they are. Default: `reset`.",
	}
	return schema.Schema{Attributes: attributes, Blocks: shared.TimeoutsBlock(ctx, "the configs", false)}
}

// Metadata returns the type name.
func (r *Resource[M, P]) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = r.Type
	resp.ResourceBehavior.MutableIdentity = r.Renames
}

// DefaultName is the name of the cluster default in identities and import ids. In Kafka it has none.
const DefaultName = "default"

func (r *Resource[M, P]) identityOf(entity kafkaapi.Entity) attr.Value {
	return shared.IdentityOf(r.IdentityAttribute, cmp.Or(entity.Name, DefaultName))
}

// IdentitySchema names the entity.
func (r *Resource[M, P]) IdentitySchema(_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse) {
	resp.IdentitySchema = shared.Identity(map[string]string{r.IdentityAttribute: r.IdentityDescription})
}

// ImportState takes the name of the entity, as id or as identity. The attribute has the same name in the state.
func (r *Resource[M, P]) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	name := path.Root(r.IdentityAttribute)
	resource.ImportStatePassthroughWithIdentity(ctx, name, name, req, resp)
	resp.Diagnostics.Append(ImportState(ctx, resp.Private)...)
}

// Configure takes the provider's client.
func (r *Resource[M, P]) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	if run, ok := req.ProviderData.(*runstate.Run); ok {
		r.part = &Part{Run: run, Rules: r.Rules(run), Type: r.Type}
	}
}

// ValidateConfig rejects keys that two maps declare, and timeouts that are not positive.
func (r *Resource[M, P]) ValidateConfig(ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse) {
	config := P(new(M))
	resp.Diagnostics.Append(req.Config.Get(ctx, config)...)
	resp.Diagnostics.Append(config.Common().Validate()...)
	resp.Diagnostics.Append(shared.CheckTimeouts(config.Common().Timeouts)...)
}

// ModifyPlan plans the configs.
func (r *Resource[M, P]) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	config, state := P(new(M)), P(new(M))
	exists, remains := !req.State.Raw.IsNull(), !req.Plan.Raw.IsNull()
	if exists {
		resp.Diagnostics.Append(req.State.Get(ctx, state)...)
	}
	if remains {
		resp.Diagnostics.Append(req.Config.Get(ctx, config)...)
	}
	if resp.Diagnostics.HasError() {
		return
	}
	former, _ := state.Entity()
	if exists {
		if resp.Diagnostics.Append(r.part.Run.CheckPrior(ctx, claimed(former), r.Type)...); resp.Diagnostics.HasError() {
			return
		}
	}
	entity, known := config.Entity()
	if exists && (!remains || entity != former) && state.Common().OnDestroy.ValueString() != destroyKeep {
		resp.Diagnostics.Append(r.part.PlanDestroy(ctx, Request{Entity: former, State: state.Common().Values, Private: req.Private, Remember: resp.Private})...)
	}
	if !remains {
		return
	}
	request := Request{Entity: entity, Creates: !exists, Config: config.Common().Values, Private: req.Private, Remember: resp.Private}
	request.Replaces, request.Owner = shared.IsReplacement(ctx, req), shared.PlannedOwner(ctx, r.Type, req, resp)
	planned, diags := plannedValues(request.Config), diag.Diagnostics(nil)
	switch {
	case exists && entity == former:
		request.State, request.ReloadStores = state.Common().Values, r.Reloads != nil && r.Reloads(config, state)
		planned, diags = r.part.PlanUpdate(ctx, request)
		diags.Append(r.part.checkReplacedTopic(ctx, entity, r.Type)...)
	case known:
		planned, diags = r.part.PlanCreate(ctx, request)
	default:
		diags = r.part.planUnknownEntity(ctx, request)
		if exists {
			request.State = state.Common().Values
			diags.Append(r.part.checkNoLongerUnmanaged(ctx, former, request)...)
		}
	}
	resp.Diagnostics.Append(diags...)
	plan := *config
	P(&plan).SetValues(planned)
	shared.SetPlan(ctx, plan, *state, req, resp)
}

// Create sets the declared configs and resets all others.
func (r *Resource[M, P]) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	config, plan := P(new(M)), P(new(M))
	resp.Diagnostics.Append(req.Config.Get(ctx, config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, plan)...)
	limited, cancel := shared.WithTimeout(ctx, plan.Common().Timeouts.Create, shared.DefaultTimeout, &resp.Diagnostics)
	defer cancel()
	if resp.Diagnostics.HasError() {
		return
	}
	entity, _ := plan.Entity()
	values, diags := r.part.Apply(limited, Request{Entity: entity, Creates: true, Config: config.Common().Values, Plan: plan.Common().Values, Remember: resp.Private})
	resp.Diagnostics.Append(diags...)
	if !diags.HasError() {
		plan.SetValues(values)
		resp.Diagnostics.Append(resp.State.Set(ctx, plan)...)
		resp.Diagnostics.Append(resp.Identity.Set(ctx, r.identityOf(entity))...)
	}
}

// Update applies the difference that the plan showed. If the entity has changed, it creates the configs of
// the new one, and then resets those of the former one.
func (r *Resource[M, P]) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	config, plan, state := P(new(M)), P(new(M)), P(new(M))
	resp.Diagnostics.Append(req.Config.Get(ctx, config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, plan)...)
	resp.Diagnostics.Append(req.State.Get(ctx, state)...)
	resp.Diagnostics.Append(shared.ForgetOwner(ctx, resp.Private)...)
	entity, _ := plan.Entity()
	former, _ := state.Entity()
	resp.Diagnostics.Append(resp.Identity.Set(ctx, r.identityOf(former))...)
	limited, cancel := shared.WithTimeout(ctx, plan.Common().Timeouts.Update, shared.DefaultTimeout, &resp.Diagnostics)
	defer cancel()
	if resp.Diagnostics.HasError() {
		return
	}
	values, diags := r.part.Apply(limited, Request{
		Entity: entity, Creates: entity != former, Config: config.Common().Values, Plan: plan.Common().Values, State: state.Common().Values,
		ReloadStores: r.Reloads != nil && r.Reloads(plan, state), Private: req.Private, Remember: resp.Private,
	})
	kept := state.Common().Values
	switch {
	case entity == former:
		kept = values
	case !diags.HasError() && state.Common().OnDestroy.ValueString() != destroyKeep:
		var more diag.Diagnostics
		kept, more = r.part.Destroy(limited, Request{
			Entity: former, State: kept, Private: req.Private, Remember: resp.Private,
			Written: fmt.Sprintf("Only the configs of %s were written.", entity),
		})
		diags.Append(more...)
	}

	resp.Diagnostics.Append(diags...)
	if diags.HasError() {
		state.SetValues(kept)
		resp.Diagnostics.Append(resp.State.Set(ctx, state)...)
		return
	}
	plan.SetValues(values)
	resp.Diagnostics.Append(resp.State.Set(ctx, plan)...)
	resp.Diagnostics.Append(resp.Identity.Set(ctx, r.identityOf(entity))...)
}

// Delete resets the configs, unless on_destroy is "keep".
func (r *Resource[M, P]) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	state := P(new(M))
	resp.Diagnostics.Append(req.State.Get(ctx, state)...)
	ctx, cancel := shared.WithTimeout(ctx, state.Common().Timeouts.Delete, shared.DefaultTimeout, &resp.Diagnostics)
	defer cancel()
	if resp.Diagnostics.HasError() {
		return
	}
	entity, _ := state.Entity()
	if state.Common().OnDestroy.ValueString() == destroyKeep {
		r.part.Run.MarkReleased(claimed(entity))
		return
	}

	refreshed := shared.Refreshed(ctx, r.part.Run, r.Type, req.State, *state, func(m M) runstate.Key {
		entity, _ := P(&m).Entity()
		return claimed(entity)
	})
	kept, diags := r.part.Destroy(ctx, Request{
		Entity: entity, State: state.Common().Values, Refreshed: new(P(&refreshed).Common().Values), Private: req.Private, Remember: resp.Private,
	})
	resp.Diagnostics.Append(diags...)
	if diags.HasError() {
		state.SetValues(kept)
		resp.Diagnostics.Append(resp.State.Set(ctx, state)...)
		return
	}
	r.part.Run.MarkReleased(claimed(entity))
}

// Read refreshes the configs.
func (r *Resource[M, P]) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	state := P(new(M))
	resp.Diagnostics.Append(req.State.Get(ctx, state)...)
	if resp.Diagnostics.HasError() {
		return
	}
	entity, _ := state.Entity()
	// Terraform wants an identity after every read, also of an entity that is gone.
	resp.Diagnostics.Append(resp.Identity.Set(ctx, r.identityOf(entity))...)
	values, diags := r.part.Refresh(ctx, Request{Entity: entity, State: state.Common().Values, Private: req.Private, Remember: resp.Private})
	resp.Diagnostics.Append(diags...)
	if diags.HasError() {
		return
	}
	if values == nil {
		resp.State.RemoveResource(ctx)
		return
	}
	resp.Diagnostics.Append(r.part.Run.CheckRefreshed(claimed(entity), r.Type)...)
	refreshed := *state
	P(&refreshed).SetValues(*values)
	shared.SetRefreshed(ctx, refreshed, *state, resp)
}

// NewList returns the list resource of a type that manages the configs of entities which exist because
// they have configs: client metrics subscriptions or groups. attribute is the one with the name in the
// identity.
func NewList(typeName, description, attribute string, entities kafkaapi.EntityType) list.ListResource {
	const needs = "To list client metrics subscriptions, the cluster must run Kafka 3.7 or later, and to list groups with configs Kafka 4.1 or later."
	return shared.NewList(typeName, description, needs, func(ctx context.Context, kafka *kafkaapi.Client) ([]shared.Listed, error) {
		names, err := kafka.ListConfigResources(ctx, entities)
		var all []kafkaapi.Entity
		for _, name := range names {
			all = append(all, kafkaapi.Entity{Type: entities, Name: name})
		}

		// Brokers may still list an entity after the reset of its last config. It cannot be imported.
		var found []shared.Listed
		for _, d := range kafka.DescribeConfigs(ctx, all, kafkaapi.DescribeConfigsOptions{}) {
			if d.Err != nil || slices.ContainsFunc(d.Configs, d.Entity.Own) {
				found = append(found, shared.Listed{Name: d.Entity.Name, Identity: shared.IdentityOf(attribute, d.Entity.Name)})
			}
		}
		return found, err
	})
}
