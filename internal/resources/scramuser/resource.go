// SPDX-License-Identifier: MPL-2.0

// Package scramuser is the resource kafka_user_scram_credential: a user's password for SCRAM.
package scramuser

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework-validators/int64validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/int64default"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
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

// Resource is kafka_user_scram_credential.
type Resource struct{ shared.Object[model] }

// New returns an unconfigured resource.
func New() resource.Resource {
	r := &Resource{shared.Object[model]{TypeName: "kafka_user_scram_credential", Kind: kind{}, Needs: needs}}
	r.Recheck, r.IfRenamed = r.recheck, risk.MoveGenerator
	return r
}

const needs = "This cluster does not manage SCRAM credentials through the Kafka API. Apache Kafka does since 2.7, and with KRaft since 3.5. " +
	"On other platforms, use their own tool."

type identity struct {
	Username  types.String `tfsdk:"username"`
	Mechanism types.String `tfsdk:"scram_mechanism"`
}

type model struct {
	ID types.String `tfsdk:"id"`
	identity
	Iterations types.Int64  `tfsdk:"scram_iterations"`
	Password   types.String `tfsdk:"password"`
	// PasswordWO is null except in the configuration.
	PasswordWO types.String   `tfsdk:"password_wo"`
	Version    types.String   `tfsdk:"password_wo_version"`
	Timeouts   timeouts.Value `tfsdk:"timeouts"`
}

func (i identity) credential() kafkaapi.ScramCredential {
	return kafkaapi.ScramCredential{User: i.Username.ValueString(), Mechanism: kafkaapi.Mechanism(i.Mechanism.ValueString())}
}

// id returns both fields, separated by "|". It is unknown while one of them is.
func (i identity) id() types.String {
	if i.Username.IsUnknown() || i.Mechanism.IsUnknown() {
		return types.StringUnknown()
	}
	return types.StringValue(i.Username.ValueString() + "|" + i.Mechanism.ValueString())
}

// asciiName warns of a user name outside ASCII. Kafka stores its credential, but brokers parse only
// ASCII names in the first message of a SCRAM login, so the login fails with every client.
var asciiName shared.Rule = func(at path.Path, user string) diag.Diagnostic {
	if !strings.ContainsFunc(user, func(r rune) bool { return r > unicode.MaxASCII }) {
		return nil
	}
	return diag.NewAttributeWarningDiagnostic(at, "User name has characters outside ASCII", fmt.Sprintf(
		`Kafka stores a credential for %q, but clients cannot log in with that name, because brokers reject it during the login. `+
			`The error can look like a wrong password ("invalid credentials"). Choose a name with only ASCII characters.`, user))
}

// Schema returns the attributes. They have the names and types of Mongey/kafka and armitageee/kafka,
// whose state has schema version 0.
func (r *Resource) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	notBlank := stringvalidator.RegexMatches(regexp.MustCompile(`\S`), "must not be blank")
	resp.Schema = schema.Schema{
		Version: 1,
		MarkdownDescription: "Manages the credential with which a user logs in to Kafka with SCRAM. A user can have one for each mechanism. " +
			"The provider does not change any other credential. Requires Kafka 2.7 or later, and in KRaft mode Kafka 3.5 or later.",
		Attributes: map[string]schema.Attribute{
			"id": schema.StringAttribute{Computed: true, MarkdownDescription: "`username` and `scram_mechanism`, separated by `|`. This is also the import id."},
			"username": schema.StringAttribute{
				Required: true, Validators: []validator.String{stringvalidator.LengthAtLeast(1), shared.UserName, asciiName},
				MarkdownDescription: "Name of the user, such as `alice`. Do not add `User:`.",
			},
			"scram_mechanism": schema.StringAttribute{
				Required: true, Validators: []validator.String{shared.OneOf(string(kafkaapi.MechanismScramSHA256), string(kafkaapi.MechanismScramSHA512))},
				MarkdownDescription: "`SCRAM-SHA-256` or `SCRAM-SHA-512`.",
			},
			"scram_iterations": schema.Int64Attribute{
				Optional: true, Computed: true, Default: int64default.StaticInt64(4096), Validators: []validator.Int64{int64validator.Between(4096, 16384)},
				MarkdownDescription: "Number of iterations of the hash, 4096 to 16384. Default: `4096`.",
			},
			"password": schema.StringAttribute{
				Optional: true, Sensitive: true, Validators: []validator.String{notBlank, stringvalidator.ConflictsWith(path.MatchRoot("password_wo"))},
				MarkdownDescription: "Password, which the state and a saved plan have in clear text. To avoid that, set `password_wo` instead.",
			},
			"password_wo": schema.StringAttribute{
				Optional: true, Sensitive: true, WriteOnly: true, Validators: []validator.String{notBlank},
				MarkdownDescription: "Password, which is not in the state. To keep it out of a saved plan, take it from an ephemeral variable or resource. " +
					"To write a new one, also change `password_wo_version`.",
			},
			"password_wo_version": schema.StringAttribute{
				Optional:            true,
				MarkdownDescription: "Version of the password, any text. Change it to write the password again.",
			},
		},
		Blocks: shared.TimeoutsBlock(ctx, "the credential", false),
	}
}

// UpgradeState removes the password from the id, where Mongey/kafka leaves it after an import. That provider
// also stores a removed password as "". An empty version stays, because a configuration can declare it.
func (r *Resource) UpgradeState(ctx context.Context) map[int64]resource.StateUpgrader {
	return shared.UpgradeState(ctx, r, func(state *model) {
		state.ID, state.Password = state.id(), shared.TextOrNull(state.Password.ValueString())
	})
}

// IdentitySchema has the user and the mechanism.
func (r *Resource) IdentitySchema(_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse) {
	resp.IdentitySchema = shared.Identity(map[string]string{"username": "Name of the user.", "scram_mechanism": "SCRAM-SHA-256 or SCRAM-SHA-512."})
}

// importID matches the import id. Other providers also accept a password as the third part.
var importID = regexp.MustCompile(`(?s)^(?P<username>.+?)\|(?P<scram_mechanism>SCRAM-SHA-256|SCRAM-SHA-512)(\|.*)?$`)

// ImportState takes the id or the identity.
func (r *Resource) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	shared.ImportByParts(ctx, importID, `The import id of kafka_user_scram_credential is "username|scram_mechanism", for example "alice|SCRAM-SHA-512".`, req, resp)
	resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, importedKey, true)...)
}

// ModifyPlan plans the id. It rejects a credential that another resource declares, and a write
// without a password.
func (r *Resource) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	config, plan, state, ok := r.Planned(ctx, req, resp)
	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(r.checkRisks(ctx, config, plan, state, req.Private)...)
	}
	if !ok {
		return
	}
	plan.ID = plan.id()
	r.ClaimAndSetPlan(ctx, plan.ID, plan, state, req, resp)
	former := replaced(ctx, state, req, resp)
	switch {
	case runstate.IsInvalid(resp.Diagnostics) || !changes(config, plan, state):
	case !hasPassword(config):
		detail := "Kafka does not return passwords, so the provider needs the password to create or change a credential. Set password_wo or password."
		if plan.credential() == state.credential() && !plan.Iterations.Equal(state.Iterations) {
			detail += fmt.Sprintf(" To keep the credential as it is, set scram_iterations = %d for only this instance.", state.Iterations.ValueInt64())
		}
		resp.Diagnostics.AddAttributeError(path.Root("password_wo"), "No password for the SCRAM credential", detail)
	default:
		resp.Diagnostics.Append(r.Run.WarnUnencrypted()...)
		resp.Diagnostics.Append(warnWhiteSpace(config, plan))
		if req.State.Raw.IsNull() {
			resp.Diagnostics.Append(r.checkCreate(ctx, config, plan, former)...)
		} else {
			resp.Diagnostics.Append(r.checkUpdate(ctx, config, plan, state, req.Private)...)
		}
	}
}

func hasPassword(config model) bool { return !config.Password.IsNull() || !config.PasswordWO.IsNull() }

// writtenPassword returns the password that a write sends, or "" if it is unknown or missing. With ignore_changes, the
// plan has the password in state, and the configuration may have another one.
func writtenPassword(config, plan model) string {
	return cmp.Or(config.PasswordWO.ValueString(), plan.Password.ValueString())
}

// warnWhiteSpace returns a warning if the password of a write begins or ends with white space, and otherwise nil. The
// warning has no path, because Terraform would print the line of that attribute, which can have the password.
func warnWhiteSpace(config, plan model) diag.Diagnostic {
	if password := writtenPassword(config, plan); password == strings.TrimSpace(password) {
		return nil
	}

	detail := "The apply writes the password with that white space, such as the line break at the end of a file. " +
		"Clients that leave it out cannot log in. To remove it, wrap the value in trimspace()."
	if !config.PasswordWO.IsNull() {
		detail += " If you have applied this password already, also set a new password_wo_version, because a new password_wo alone writes nothing."
	}
	return diag.NewWarningDiagnostic("SCRAM password begins or ends with white space", detail)
}

// changes reports whether the plan changes the credential in Kafka. A password that is removed from
// the configuration stays valid. After an import, the first version does not need a password.
func changes(config, plan, state model) bool {
	return plan.credential() != state.credential() || !plan.Iterations.Equal(state.Iterations) ||
		hasPassword(config) && differs(plan.Password, state.Password) ||
		(hasPassword(config) || !plan.Version.IsNull() && !state.Version.IsNull()) && differs(plan.Version, state.Version)
}

// differs reports whether a text changes. Other providers store "" for an attribute that was removed.
func differs(planned, stored types.String) bool {
	return !planned.Equal(stored) && (!planned.IsNull() || stored.ValueString() != "")
}

// kind has the rules of SCRAM credentials.
type kind struct{}

func (kind) Key(m model) runstate.Key { return m.credential() }

func (kind) Identity(m model) any { return m.identity }

func (kind) Timeouts(m model) timeouts.Value { return m.Timeouts }

func (kind) Check(context.Context, model) diag.Diagnostics { return nil }

func (kind) CanWrite(ctx context.Context, run *runstate.Run) error {
	return run.Kafka.CanWriteScram(ctx)
}

func (kind) Read(ctx context.Context, run *runstate.Run, state model) (model, bool, error) {
	iterations, err := run.Kafka.ScramIterations(ctx, state.credential())
	state.ID, state.Iterations = state.id(), types.Int64Value(int64(iterations))
	return state, iterations > 0, err
}

func (kind) Write(ctx context.Context, run *runstate.Run, config, plan, former model) error {
	if !changes(config, plan, former) {
		return nil
	}
	password := writtenPassword(config, plan)
	if password == "" {
		return errors.New("the plan has no password, because ignore_changes contains password; set password_wo instead")
	}
	return run.Kafka.SetScramCredential(ctx, plan.credential(), int32(plan.Iterations.ValueInt64()), password)
}

func (kind) Remove(ctx context.Context, run *runstate.Run, state model) error {
	return run.Kafka.DeleteScramCredential(ctx, state.credential())
}
