// SPDX-License-Identifier: MPL-2.0

// Package acl is the resource kafka_acl: one access control entry.
//
//	resource.go         the schema, the plan, and the requests
//	rules.go            which ACLs Kafka rejects, and which have no effect
//	datasource_acls.go  the data source kafka_acls
//	list.go             the list resource
package acl

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

var (
	_ resource.ResourceWithConfigure      = (*Resource)(nil)
	_ resource.ResourceWithIdentity       = (*Resource)(nil)
	_ resource.ResourceWithImportState    = (*Resource)(nil)
	_ resource.ResourceWithModifyPlan     = (*Resource)(nil)
	_ resource.ResourceWithUpgradeState   = (*Resource)(nil)
	_ resource.ResourceWithValidateConfig = (*Resource)(nil)
)

// Resource is kafka_acl.
type Resource struct{ shared.Object[model] }

// New returns an unconfigured resource.
func New() resource.Resource {
	r := &Resource{shared.Object[model]{TypeName: "kafka_acl", Kind: kind{}, Needs: needs, Remedy: remedy, IfDuplicate: keyByGrant}}
	r.Recheck = r.recheck
	return r
}

const needs = "Prefixed ACLs need Kafka 2.0 or later. If the platform has no Kafka ACLs, grant access with its own tool."

// keyByGrant is for duplicates that no single block declares, so that the user has none to remove.
const keyByGrant = "If a module or a list produces equal ACLs, as for a user who is both reader and writer, " +
	"replace its resources with one that is keyed by the grant:\n\n" +
	`  for_each = { for g in distinct(local.grants) : join("|", values(g)) => g }` + "\n\n" +
	"Each grant is an object with only the values of its ACL, such as principal, operation and topic. " +
	"Before you apply, run terraform state rm ADDRESS for each former resource that is in the state, or the apply can delete their ACLs. " +
	"The plan then only adds resources, and Kafka keeps the ACLs that exist."

// fields are the attributes that identify an ACL.
type fields struct {
	Principal    types.String `tfsdk:"acl_principal"`
	Host         types.String `tfsdk:"acl_host"`
	Operation    types.String `tfsdk:"acl_operation"`
	Permission   types.String `tfsdk:"acl_permission_type"`
	ResourceType types.String `tfsdk:"resource_type"`
	ResourceName types.String `tfsdk:"resource_name"`
	Pattern      types.String `tfsdk:"resource_pattern_type_filter"`
}

type model struct {
	ID types.String `tfsdk:"id"`
	fields
	Timeouts timeouts.Value `tfsdk:"timeouts"`
}

func (f fields) acl() kafkaapi.ACL {
	return kafkaapi.ACL{
		Principal: f.Principal.ValueString(), Host: f.Host.ValueString(), Operation: f.Operation.ValueString(), Permission: f.Permission.ValueString(),
		ResourceType: f.ResourceType.ValueString(), ResourceName: f.ResourceName.ValueString(), Pattern: f.Pattern.ValueString(),
	}
}

// id returns the fields, separated by "|". It is unknown while one of them is.
func (f fields) id(ctx context.Context) types.String {
	if shared.Known(ctx, f.Principal, f.Host, f.Operation, f.Permission, f.ResourceType, f.ResourceName, f.Pattern) {
		return types.StringValue(f.acl().String())
	}
	return types.StringUnknown()
}

// Schema returns the attributes. They have the names, types and spelling of Mongey/kafka and
// armitageee/kafka, so that the provider can read their state.
func (r *Resource) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = schema.Schema{
		Version: 1,
		MarkdownDescription: "Manages one access control entry (ACL), which allows or denies a user an operation on a topic, a group or another resource. " +
			"The provider does not change any other ACL.",
		Attributes: map[string]schema.Attribute{
			"id": schema.StringAttribute{
				Computed:            true,
				MarkdownDescription: "All seven attributes, separated by `|`. This is also the import id.",
			},
			"acl_principal": schema.StringAttribute{
				Required: true, Validators: []validator.String{shared.Rule(checkPrincipal)},
				MarkdownDescription: "User that the ACL is for, with its type, such as `User:alice`. Kafka compares the name exactly; only `User:*` is a wildcard.",
			},
			"acl_host": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString("*"), Validators: []validator.String{shared.Rule(checkHost)},
				MarkdownDescription: "IP address that the user connects from, or `*` for every address. Kafka 4.4 and later also accept ranges such as `10.0.0.0/8`. Default: `*`.",
			},
			"acl_operation": schema.StringAttribute{
				Required: true, Validators: []validator.String{shared.OneOf(kafkaapi.ACLOperations()...)},
				MarkdownDescription: "Operation that is allowed or denied: " + codeList(kafkaapi.ACLOperations()) + ".",
			},
			"acl_permission_type": schema.StringAttribute{
				Required: true, Validators: []validator.String{shared.OneOf(kafkaapi.ACLPermissions()...)},
				MarkdownDescription: "`Allow` or `Deny`. An ACL that denies wins over one that allows.",
			},
			"resource_type": schema.StringAttribute{
				Required: true, Validators: []validator.String{shared.OneOf(kafkaapi.ACLResourceTypes()...)},
				MarkdownDescription: "Type of the resource: " + codeList(kafkaapi.ACLResourceTypes()) + ".",
			},
			"resource_name": schema.StringAttribute{
				Required: true,
				MarkdownDescription: "Name of the resource, or its beginning if `resource_pattern_type_filter` is `Prefixed`. `*` matches every resource of the type. " +
					"The name of a `Cluster` is always `kafka-cluster`.",
			},
			"resource_pattern_type_filter": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString("Literal"),
				Validators:          []validator.String{shared.OneOf(kafkaapi.ACLPatterns()...)},
				MarkdownDescription: "`Literal` if `resource_name` is the full name, `Prefixed` if it is the beginning of the names. Default: `Literal`.",
			},
		},
		Blocks: shared.TimeoutsBlock(ctx, "the ACL", false),
	}
}

func codeList(names []string) string { return "`" + strings.Join(names, "`, `") + "`" }

// UpgradeState reads states of schema version 0, which do not have a pattern.
func (r *Resource) UpgradeState(ctx context.Context) map[int64]resource.StateUpgrader {
	return shared.UpgradeState(ctx, r, func(state *model) {
		if state.Pattern.IsNull() {
			state.Pattern = types.StringValue("Literal")
		}
		state.ID = state.id(ctx)
	})
}

// IdentitySchema has the same seven fields.
func (r *Resource) IdentitySchema(_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse) {
	resp.IdentitySchema = shared.Identity(map[string]string{
		"acl_principal": "User with its type, such as User:alice.", "acl_host": "IP address, or * for every address.", "acl_operation": "Operation, such as Read.",
		"acl_permission_type": "Allow or Deny.", "resource_type": "Type of the resource, such as Topic.", "resource_name": "Name of the resource, or its beginning.",
		"resource_pattern_type_filter": "Literal or Prefixed.",
	})
}

// importID finds the parts also if a name contains "|": only one part is Allow or Deny.
var importID = regexp.MustCompile(`(?s)^(?P<acl_principal>.*)\|(?P<acl_host>[^|]*)\|(?P<acl_operation>[^|]*)\|(?P<acl_permission_type>(?i:Allow|Deny))` +
	`\|(?P<resource_type>[^|]*)\|(?P<resource_name>.*)\|(?P<resource_pattern_type_filter>[^|]*)$`)

// ImportState takes the id or the identity.
func (r *Resource) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	shared.ImportByParts(ctx, importID, "The import id of kafka_acl has seven parts: "+
		`"acl_principal|acl_host|acl_operation|acl_permission_type|resource_type|resource_name|resource_pattern_type_filter", for example `+
		`"User:alice|*|Read|Allow|Topic|orders|Literal".`, req, resp)
}

// ModifyPlan plans the id, rejects an ACL that another resource declares, and reports risks.
func (r *Resource) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	_, plan, state, ok := r.Planned(ctx, req, resp)
	if req.Plan.Raw.IsNull() && !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(r.checkRisks(ctx, state.acl(), kafkaapi.ACL{})...)
	}
	if !ok {
		return
	}

	plan.ID = plan.id(ctx)
	r.ClaimAndSetPlan(ctx, plan.ID, plan, state, req, resp)
	if resp.Diagnostics.HasError() {
		return
	}
	if creates := req.State.Raw.IsNull(); creates && !plan.ID.IsUnknown() && r.Run.Kafka != nil && r.Run.Once("ACLs can be read") {
		resp.Diagnostics.Append(r.Validate(plan, func() error { // fails if the brokers have no authorizer
			return r.Run.Kafka.CanReadACL(ctx, plan.acl())
		})...)
	}
	if plan.acl() != state.acl() && r.Run.Kafka != nil && !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(r.Validate(plan, func() error { return r.Run.Kafka.CheckACLNames(ctx, plan.acl()) })...)
		if err := r.Run.Kafka.CheckACLPath(ctx, plan.acl()); errors.Is(err, kafkaapi.ErrACLPath) && !r.Run.Command.IsApplying() {
			resp.Diagnostics.AddAttributeWarning(path.Root("resource_name"), "Kafka may reject the name in an ACL",
				display.Capitalize(diagnostics.Explain(err, otherName)))
		}
	}
	host := plan.Host.ValueString()
	if !plan.Host.Equal(state.Host) && r.ignoresRange(ctx, host) {
		resp.Diagnostics.Append(rangeHasNoEffect(host))
	}

	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(r.checkRisks(ctx, state.acl(), plan.acl())...)
		resp.Diagnostics.Append(r.checkDeny(ctx, plan, state, shared.IsReplacement(ctx, req))...)
	}
}

// ignoresRange reports whether a host is an address range, and the cluster never matches one.
func (r *Resource) ignoresRange(ctx context.Context, host string) bool {
	return strings.Contains(host, "/") && r.Run.Kafka != nil && r.Run.Kafka.IgnoresACLRanges(ctx)
}

// checkDeny reports a new Deny that can match nothing. Kafka tells whether it is new, because the states of other
// resources, as in a shifted list, are known only in some orders.
func (r *Resource) checkDeny(ctx context.Context, plan, state model, isReplacement bool) diag.Diagnostics {
	if plan.acl() == state.acl() || isReplacement { // the first plan of a replacement has judged it
		return nil
	}

	ignoresRange := r.ignoresRange(ctx, plan.Host.ValueString())
	why := whyNoMatch(plan.acl(), ignoresRange)
	if mayBeUnchanged := plan.ID.IsUnknown() && why == whyNoMatch(state.acl(), ignoresRange); why == "" || mayBeUnchanged {
		return nil
	}

	if r.Run.ChecksRisks() && !plan.ID.IsUnknown() {
		if exists, err := r.Run.Kafka.HasACL(ctx, plan.acl()); err == nil && exists {
			return nil
		}
	}
	return r.Run.ReportInPlan(risk.IneffectiveDeny(risk.ACL(plan.acl()), why))
}

// checkRisks reports the risks of a change from one ACL to another. Each may be the zero value.
func (r *Resource) checkRisks(ctx context.Context, before, after kafkaapi.ACL) diag.Diagnostics {
	if before == after {
		return nil
	}
	return r.Run.CheckRisks(ctx, &riskcheck.ACL{Before: before, After: after, IsInState: r.Run.Managed(key(after)).IsInState()})
}

// recheck judges a new ACL, which changes the access to resources that exist.
func (r *Resource) recheck(ctx context.Context, _, plan, former model) (result shared.Rechecked[model]) {
	r.Run.ApplyFacts().Start.ACLs(ctx) // before any write changes them

	added := plan.acl()
	isOfCreatedTopic := added.ResourceType == "Topic" && !risk.ACL(added).IsPattern() && r.Run.HasCreated(ctx, added.ResourceName)
	if former.acl() == (kafkaapi.ACL{}) && !isOfCreatedTopic {
		changes := []riskcheck.Change{&riskcheck.ACL{After: added}}
		result.Diagnostics = r.Run.RecheckRisks(ctx, runstate.Write{Kind: runstate.AccessTakeover, Changes: changes})
	}
	return result
}

// kind has the requests for ACLs.
type kind struct{}

// key identifies an ACL.
type key kafkaapi.ACL

func (k key) String() string { return fmt.Sprintf("the ACL %q", kafkaapi.ACL(k)) }

func (kind) Key(m model) runstate.Key { return key(m.acl()) }

func (kind) Identity(m model) any { return m.fields }

func (kind) Timeouts(m model) timeouts.Value { return m.Timeouts }

// Check applies the rules that join several attributes.
func (kind) Check(_ context.Context, config model) (diags diag.Diagnostics) {
	if !config.ResourceType.IsUnknown() && !config.ResourceName.IsUnknown() && !config.Pattern.IsUnknown() {
		diags.Append(checkResource(config.acl()))
	}
	diags.Append(checkOperation(config.acl()))
	return diags
}

func (kind) CanWrite(ctx context.Context, run *runstate.Run) error {
	return run.Kafka.CanWriteACLs(ctx)
}

func (kind) Read(ctx context.Context, run *runstate.Run, state model) (model, bool, error) {
	exists, err := run.Kafka.HasACL(ctx, state.acl())
	state.ID = state.id(ctx)
	return state, exists, err
}

func (kind) Write(ctx context.Context, run *runstate.Run, _, plan, former model) error {
	if plan.acl() == former.acl() {
		return nil // only the timeouts change
	}
	return run.Kafka.CreateACL(ctx, plan.acl())
}

func (kind) Remove(ctx context.Context, run *runstate.Run, state model) error {
	return run.Kafka.DeleteACL(ctx, state.acl())
}

// otherName is the remedy for kafkaapi.ErrACLPath.
const otherName = "Such a name needs KRaft. Use another name until the cluster has that."

func remedy(_ model, err error) (at path.Path, remedy string) {
	if errors.Is(err, shared.ErrMissing) {
		remedy = "All seven parts of the import id must be equal to those of the ACL, in the spelling of this provider, such as Read and not READ. " +
			"To create the ACL, remove the import. Otherwise correct the id. This command lists the ACLs:\n\n" +
			"  kafka-acls.sh --list --bootstrap-server HOST:PORT"
	}
	if _, isLater := errors.AsType[kafkaapi.LaterACLError](err); isLater {
		remedy = "Upgrade Kafka, or remove this ACL from the configuration."
	}
	if errors.Is(err, kafkaapi.ErrACLPath) {
		remedy = otherName
	}
	return path.Empty(), remedy
}
