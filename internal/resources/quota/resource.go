// SPDX-License-Identifier: MPL-2.0

// Package quota is the resource kafka_quota: all quotas of a user, a client id, or an IP address.
package quota

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/identityschema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

var (
	_ resource.ResourceWithConfigure       = (*Resource)(nil)
	_ resource.ResourceWithIdentity        = (*Resource)(nil)
	_ resource.ResourceWithImportState     = (*Resource)(nil)
	_ resource.ResourceWithModifyPlan      = (*Resource)(nil)
	_ resource.ResourceWithUpgradeIdentity = (*Resource)(nil)
	_ resource.ResourceWithUpgradeState    = (*Resource)(nil)
	_ resource.ResourceWithValidateConfig  = (*Resource)(nil)
)

// Resource is kafka_quota.
type Resource struct{ shared.Object[model] }

// New returns an unconfigured resource.
func New() resource.Resource {
	r := &Resource{shared.Object[model]{TypeName: "kafka_quota", Kind: kind{}, Needs: needs, Remedy: remedy}}
	r.Recheck = r.recheck
	return r
}

const needs = "Client quotas need Kafka 2.6 or later, and those of IP addresses Kafka 2.8 or later. " +
	"On other platforms, use their own tool."

type model struct {
	ID         types.String   `tfsdk:"id"`
	Entity     types.Object   `tfsdk:"entity"`
	EntityType types.String   `tfsdk:"entity_type"`
	EntityName types.String   `tfsdk:"entity_name"`
	Config     types.Map      `tfsdk:"config"`
	Timeouts   timeouts.Value `tfsdk:"timeouts"`
}

// target returns the entity, which entity or entity_type and entity_name describe.
func (m model) target() (e kafkaapi.QuotaEntity) {
	if !m.EntityType.IsNull() {
		*e.Part(m.EntityType.ValueString()) = cmp.Or(m.EntityName.ValueString(), kafkaapi.QuotaDefault)
		return e
	}
	for _, t := range kafkaapi.QuotaEntityTypes() {
		if name, ok := m.Entity.Attributes()[attribute(t)].(types.String); ok {
			*e.Part(t) = name.ValueString()
		}
	}
	return e
}

// attribute returns the name of a part in the entity attribute.
func attribute(entityType string) string { return strings.ReplaceAll(entityType, "-", "_") }

// id returns the import id. It is unknown while a part of the entity is.
func (m model) id(ctx context.Context) types.String {
	switch {
	case !shared.Known(ctx, m.Entity, m.EntityType, m.EntityName):
		return types.StringUnknown()
	case m.EntityType.IsNull():
		return types.StringValue(m.target().String())
	}
	return types.StringValue(idOf(m.EntityType, m.EntityName))
}

// idOf returns the import id in the form of other providers.
func idOf(entityType, name types.String) string {
	return cmp.Or(name.ValueString(), "entity-default") + "|" + entityType.ValueString()
}

// Schema returns the attributes. entity_type, entity_name and config are those of Mongey/kafka and
// armitageee/kafka, whose state has schema version 0.
func (r *Resource) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	part := func(description string, more ...validator.String) schema.StringAttribute {
		notEmpty := stringvalidator.RegexMatches(regexp.MustCompile(`(?s).`), `must not be empty. Write "<default>" for the default quotas`)
		return schema.StringAttribute{Optional: true, Validators: append(more, notEmpty), MarkdownDescription: description}
	}
	user, clientID, ip := path.MatchRoot("entity").AtName("user"), path.MatchRoot("entity").AtName("client_id"), path.MatchRoot("entity").AtName("ip")
	resp.Schema = schema.Schema{
		Version: 1,
		MarkdownDescription: "Manages all quotas of a user, a client id, a user with a client id, or an IP address. Brokers slow down clients that exceed a quota. " +
			"Requires Kafka 2.6 or later, and for IP addresses Kafka 2.8 or later.",
		Attributes: map[string]schema.Attribute{
			"id": schema.StringAttribute{Computed: true, MarkdownDescription: "The import id, such as `user=alice,client-id=web` or `alice|user`."},
			"entity": schema.SingleNestedAttribute{
				Optional: true,
				MarkdownDescription: "Clients that the quotas apply to: `user`, `client_id` or both, or `ip` alone. " +
					"The name `<default>` stands for all that have no quotas of their own. Set either `entity` or `entity_type`.",
				Attributes: map[string]schema.Attribute{
					"user":      part("Name of the user, such as `alice`. Do not add `User:`.", stringvalidator.AtLeastOneOf(clientID, ip), shared.UserName),
					"client_id": part("Client id, which applications set as `client.id`."),
					"ip":        part("IP address.", stringvalidator.ConflictsWith(user, clientID)),
				},
			},
			"entity_type": schema.StringAttribute{
				Optional: true, Validators: []validator.String{shared.OneOf(kafkaapi.QuotaEntityTypes()...), stringvalidator.ExactlyOneOf(path.MatchRoot("entity"), path.MatchRoot("entity_type"))},
				MarkdownDescription: "`user`, `client-id` or `ip`. Configurations for other providers have it instead of `entity`.",
			},
			"entity_name": schema.StringAttribute{
				Optional: true, Computed: true, Validators: []validator.String{stringvalidator.AlsoRequires(path.MatchRoot("entity_type")), shared.UserName},
				MarkdownDescription: "Name of the user, the client id or the IP address, for use with `entity_type`. Without a name, the quotas apply to all users, client ids " +
					"or IP addresses that have none of their own.",
			},
			"config": schema.MapAttribute{
				Required: true, ElementType: types.NumberType,
				MarkdownDescription: "Quotas by name: `producer_byte_rate` and `consumer_byte_rate` in bytes per second at each broker, `request_percentage`, `controller_mutation_rate`, " +
					"and for IP addresses `connection_creation_rate`. The provider removes quotas that you do not declare.",
			},
		},
		Blocks: shared.TimeoutsBlock(ctx, "the quotas", false),
	}
}

// UpgradeState reads the state of other providers. A default has no name there, or an empty one.
func (r *Resource) UpgradeState(ctx context.Context) map[int64]resource.StateUpgrader {
	return shared.UpgradeState(ctx, r, func(state *model) { state.EntityName = types.StringValue(state.EntityName.ValueString()) })
}

// identity has a type and a name, or the two names of a user with a client id.
type identity struct {
	EntityType types.String `tfsdk:"entity_type"`
	EntityName types.String `tfsdk:"entity_name"`
	User       types.String `tfsdk:"user"`
	ClientID   types.String `tfsdk:"client_id"`
}

// Identity is the same for both forms of an entity.
func (kind) Identity(m model) any { return identityOf(m.target()) }

func identityOf(e kafkaapi.QuotaEntity) identity {
	if e.User != "" && e.ClientID != "" {
		return identity{User: types.StringValue(e.User), ClientID: types.StringValue(e.ClientID)}
	}
	entityType, name, _ := strings.Cut(e.String(), "=")
	if name == kafkaapi.QuotaDefault {
		name = ""
	}
	return identity{EntityType: types.StringValue(entityType), EntityName: types.StringValue(name)}
}

// IdentitySchema has the attributes of armitageee/kafka, and those of a user with a client id.
func (r *Resource) IdentitySchema(_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse) {
	resp.IdentitySchema = identityschema.Schema{Version: 1, Attributes: map[string]identityschema.Attribute{
		"entity_type": identityschema.StringAttribute{OptionalForImport: true, Description: "user, client-id or ip."},
		"entity_name": identityschema.StringAttribute{OptionalForImport: true, Description: "Name of the user, the client id or the IP address. Empty for the default."},
		"user":        identityschema.StringAttribute{OptionalForImport: true, Description: "Name of the user, if the quotas are for a user with a client id."},
		"client_id":   identityschema.StringAttribute{OptionalForImport: true, Description: "Client id, if the quotas are for a user with a client id."},
	}}
}

// UpgradeIdentity drops the identity that armitageee/kafka stores, because Terraform rejects one that lacks an
// attribute. The next refresh sets it.
func (r *Resource) UpgradeIdentity(context.Context) map[int64]resource.IdentityUpgrader {
	return map[int64]resource.IdentityUpgrader{0: {
		IdentityUpgrader: func(ctx context.Context, _ resource.UpgradeIdentityRequest, resp *resource.UpgradeIdentityResponse) {
			resp.Diagnostics.Append(resp.Identity.Set(ctx, identity{})...)
		},
	}}
}

const importForms = `Import kafka_quota by its entity, such as "user=alice,client-id=web", "user=<default>" or "ip=10.0.0.1", ` +
	`or by name and type, such as "alice|user" or "entity-default|client-id".`

var typeAndName = regexp.MustCompile(`(?s)^(?:entity-default|(?P<entity_name>.+))\|(?P<entity_type>user|client-id|ip)$`)

// ImportState takes the id in one of its two forms, or the identity.
func (r *Resource) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	e := parseEntity(req.ID)
	if req.ID == "" {
		var id identity
		resp.Diagnostics.Append(req.Identity.Get(ctx, &id)...)
		e = kafkaapi.QuotaEntity{User: id.User.ValueString(), ClientID: id.ClientID.ValueString()}
	}
	if e == (kafkaapi.QuotaEntity{}) || typeAndName.MatchString(req.ID) {
		shared.ImportByParts(ctx, typeAndName, importForms, req, resp)
		return
	}
	for _, t := range kafkaapi.QuotaEntityTypes() {
		if name := *e.Part(t); name != "" {
			resp.Diagnostics.Append(resp.State.SetAttribute(ctx, path.Root("entity").AtName(attribute(t)), name)...)
		}
	}
}

// ModifyPlan plans the id, rejects an entity that another resource declares, and has the brokers
// validate the change.
func (r *Resource) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	config, plan, state, ok := r.Planned(ctx, req, resp)
	if req.Plan.Raw.IsNull() && !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(r.checkRisks(ctx, plan, state)...)
	}
	if !ok {
		return
	}
	if plan.EntityName = config.EntityName; plan.EntityName.IsNull() && !plan.EntityType.IsNull() {
		plan.EntityName = types.StringValue("")
		if plan.EntityType.IsUnknown() { // both can turn out to be null
			plan.EntityName = types.StringUnknown()
		}
	}
	known := shared.Known(ctx, plan.Config)
	if known && maps.Equal(numbersOf(plan.Config), numbersOf(state.Config)) {
		plan.Config = state.Config // another notation is no change
	}
	plan.ID = plan.id(ctx)
	r.ClaimAndSetPlan(ctx, plan.ID, plan, state, req, resp)
	if known && !plan.ID.IsUnknown() && r.Run.Kafka != nil && !resp.Diagnostics.HasError() {
		r.check(ctx, plan, state, &resp.Diagnostics)
	}
	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(r.checkRisks(ctx, plan, state)...)
		if !shared.IsReplacement(ctx, req) {
			resp.Diagnostics.Append(r.checkTakeover(ctx, plan, state)...)
		}
	}
}

// check has the brokers validate the change.
func (r *Resource) check(ctx context.Context, plan, state model, diags *diag.Diagnostics) {
	change, err := changeOf(ctx, r.Run, plan, state)
	if err != nil {
		diags.Append(r.Failed("read", plan, err))
		return
	}
	diags.Append(r.Validate(plan, func() error { return r.Run.Kafka.AlterQuotas(ctx, change, true) })...)
}

// changeOf returns the difference between the quotas of the planned entity and the plan. An entity that is
// new to the resource may have quotas, which the declared ones replace.
func changeOf(ctx context.Context, run *runstate.Run, plan, state model) (kafkaapi.QuotaChange, error) {
	e, declared := plan.target(), numbersOf(plan.Config)
	if state.target() == e {
		return kafkaapi.ChangeQuotas(e, numbersOf(state.Config), declared), nil
	}
	present, err := listedQuotas(ctx, run, e)
	change := kafkaapi.ChangeQuotas(e, present, declared)
	change.Repeats = change.IsEmpty()
	change.Set = declared // another resource of this apply may have removed them since
	return change, err
}

// listedQuotas returns the quotas of an entity. All resources of a plan share one request.
func listedQuotas(ctx context.Context, run *runstate.Run, e kafkaapi.QuotaEntity) (kafkaapi.Quotas, error) {
	all, err := run.Plan().Quotas.Get(func() (map[kafkaapi.QuotaEntity]kafkaapi.Quotas, error) { return run.Kafka.AllQuotas(ctx) })
	return all[e], err
}

// kind has the rules of quotas.
type kind struct{}

// entityKey identifies the quotas of an entity.
type entityKey kafkaapi.QuotaEntity

// String quotes the entity if a name has a character that needs an escape sequence.
func (k entityKey) String() string {
	entity := kafkaapi.QuotaEntity(k).String()
	if quoted := strconv.Quote(entity); quoted != `"`+entity+`"` {
		entity = quoted
	}
	return "the quotas of " + entity
}

func (kind) Key(m model) runstate.Key { return entityKey(m.target()) }

func (kind) Timeouts(m model) timeouts.Value { return m.Timeouts }

func (kind) Check(ctx context.Context, config model) diag.Diagnostics {
	return checkNumbers(ctx, path.Root("config"), config.Config)
}

func (kind) CanWrite(ctx context.Context, run *runstate.Run) error {
	return run.Kafka.CanWriteQuotas(ctx)
}

func (kind) Read(ctx context.Context, run *runstate.Run, state model) (model, bool, error) {
	quotas, err := run.Kafka.Quotas(ctx, state.target())
	state.ID, state.Config = state.id(ctx), numberMap(quotas, state.Config)
	return state, len(quotas) > 0, err
}

func (kind) Write(ctx context.Context, run *runstate.Run, _, plan, former model) error {
	change, err := changeOf(ctx, run, plan, former)
	if err != nil {
		return err
	}
	return run.Kafka.AlterQuotas(ctx, change, false)
}

// Remove removes the quotas in state and no others.
func (kind) Remove(ctx context.Context, run *runstate.Run, state model) error {
	return run.Kafka.AlterQuotas(ctx, kafkaapi.ChangeQuotas(state.target(), numbersOf(state.Config), nil), false)
}

// remedy returns the attribute that causes a rejection by the brokers.
func remedy(m model, err error) (at path.Path, remedy string) {
	var rejected *kafkaapi.Error
	declared := m.Config.Elements()
	switch {
	case errors.Is(err, shared.ErrMissing):
		return at, importRemedy(m.target())
	case !errors.Is(err, kafkaapi.ErrInvalidConfig) || !errors.As(err, &rejected):
		return at, ""
	case declared[rejected.Key] != nil:
		at = diagnostics.KeyPath("config", rejected.Key, maps.Keys(declared))
	case m.EntityType.IsNull():
		at = path.Root("entity")
	default:
		at = path.Root("entity_name")
	}
	return at, "Correct the configuration; nothing was written."
}

// importRemedy shows how an import id was split. Names may contain "," and "=", so a mistyped id is a valid name.
func importRemedy(e kafkaapi.QuotaEntity) string {
	var parts []string
	for _, t := range kafkaapi.QuotaEntityTypes() {
		if name := *e.Part(t); name != "" {
			parts = append(parts, fmt.Sprintf("%s %q", t, name))
		}
	}

	return fmt.Sprintf("The import names the %s. %s To create the quotas instead, remove the import.",
		strings.Join(parts, " with the "), importForms)
}
