// SPDX-License-Identifier: MPL-2.0

package scramuser

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// importedKey is true in private state from an import until the first write. The state alone does not show an import,
// because that of a write-only password without a version looks the same.
const importedKey = "imported"

// plannedFromKey has the credential of the state in the private state of a plan. Terraform passes it to the second plan
// of a replacement, which has no state. It is never stored.
const plannedFromKey = "planned_from"

// replaced returns the former credential in the second plan of a replacement, and otherwise the zero value. In the
// first plan, it notes that credential.
func replaced(ctx context.Context, state model, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) kafkaapi.ScramCredential {
	former, diags := shared.ReadPrivate[kafkaapi.ScramCredential](ctx, req.Private, plannedFromKey)
	resp.Diagnostics.Append(diags...)
	resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, plannedFromKey, state.credential())...)
	return former
}

// checkCreate reports the create of a credential that Kafka has. That includes each replacement, because an apply cannot
// tell one that creates first from a takeover, and must not be the first to stop it.
func (r *Resource) checkCreate(ctx context.Context, config, plan model, former kafkaapi.ScramCredential) diag.Diagnostics {
	isReplacement := former.User != ""
	if isReplacement && plan.Username.IsUnknown() {
		plan.Username = types.StringValue(former.User)
	}
	if isReplacement && plan.Mechanism.IsUnknown() {
		plan.Mechanism = types.StringValue(string(former.Mechanism))
	}

	if isReplacement && plan.credential() == former {
		return r.Run.ReportInPlan(r.lockoutIfOwn(plan, r.overwrite(config, plan, replacesPassword(plan), fmt.Sprintf(
			"Terraform replaces the resource of %s. Clients can no longer log in if their password differs from the declared one. "+
				"Remove the cause of the replacement, such as -replace or replace_triggered_by. %s", former, howToRotate(config)))))
	}
	diags := r.checkTakeover(ctx, plan, r.lockoutIfOwn(plan, r.takeoverByCreate(config, plan)))
	if len(diags) > 0 {
		return diags
	}
	return r.checkOtherMechanism(ctx, plan, former)
}

// howToRotate returns the remedy for the attribute that has the password.
func howToRotate(config model) string {
	if config.PasswordWO.IsNull() {
		return "To rotate the password, change the attribute password, and keep it out of ignore_changes."
	}
	return "To rotate the password, set password_wo_version to a value that changes with each password, " +
		"because a new password_wo alone writes nothing. " + storeWithWrite
}

// storeWithWrite follows the advice to write a password. An ephemeral generator makes another one in each run.
const storeWithWrite = "Do that for only this instance. If each run generates another password, the same apply must store it."

// lockoutIfOwn returns the risk of a create as a lockout if Terraform logs in with the credential. Its password is unknown
// then. The apply knows it, and would stop for the lockout after a replacement or a taint has deleted the credential.
func (r *Resource) lockoutIfOwn(plan model, finding risk.Finding) risk.Finding {
	if !finding.IsNote() && r.Run.Kafka != nil && r.Run.Kafka.LogsInWith(plan.credential()) {
		finding.Risk = risk.Lockout
	}
	return finding
}

// checkUpdate reports an update that replaces a password which the user has not given up.
func (r *Resource) checkUpdate(ctx context.Context, config, plan, state model, private shared.PrivateReader) diag.Diagnostics {
	if plan.credential() != state.credential() {
		takeover := r.overwrite(config, plan, replacesPassword(plan), fmt.Sprintf(
			"Kafka already has %s, and the state of this instance has %s. Clients that use its present password can no longer log in. "+
				"%s Otherwise, correct username or scram_mechanism. If an interrupted apply wrote this password, accept the risk.",
			plan.credential(), state.credential(), risk.ShiftedCredentials))
		if r.Run.Command.MayBeApply() { // the other instances of a shifted list would go on, and leave a credential twice in the state
			takeover = takeover.WithoutRisk()
		}
		return r.checkTakeover(ctx, plan, takeover)
	}

	isImported, diags := shared.ReadPrivate[bool](ctx, private, importedKey)
	isRewritten, more := shared.ReadPrivate[bool](ctx, private, rewrittenKey)
	diags.Append(more...)

	hasNoSign := state.Password.IsNull() && state.Version.IsNull()
	onlyIterations := !plan.Iterations.IsUnknown() && !differs(plan.Password, state.Password) && !differs(plan.Version, state.Version)
	switch {
	case hasNoSign && isImported && (r.Run.Kafka == nil || r.Run.ChecksRisks()):
		finding := r.firstPassword(config, plan)
		finding.Detail += " To keep the present password, " + declareNoPassword + " If an interrupted apply wrote this password, accept the risk."
		diags.Append(r.Run.Report(finding)...)
	case onlyIterations && (!config.PasswordWO.IsNull() || isRewritten):
		diags.Append(r.Run.ReportInPlan(r.otherIterations(config, plan, state))...)
	case hasNoSign:
		diags.Append(r.Run.Report(r.firstPassword(config, plan).WithoutRisk())...)
	}
	return diags
}

// checkTakeover reports the finding if Kafka has the planned credential, which the state of this instance lacks. The
// states of other resources do not count, because Terraform refreshes them in any order. It returns an error if the
// cluster has no SCRAM credentials.
func (r *Resource) checkTakeover(ctx context.Context, plan model, takeover risk.Finding) diag.Diagnostics {
	if plan.id().IsUnknown() || !r.Run.ChecksRisks() {
		return nil
	}

	iterations, err := r.Run.Kafka.ScramIterations(ctx, plan.credential())
	switch {
	case errors.Is(err, kafkaapi.ErrUnsupported):
		return diag.Diagnostics{r.Failed("write", plan, err)}
	case errors.Is(err, kafkaapi.ErrNotAuthorized), err == nil && iterations == 0:
		return nil // without permission to read, the plan does not know more
	case err != nil:
		return r.Validate(plan, func() error { return err })
	}
	return r.Run.ReportInPlan(takeover)
}

// recheckCreate is checkTakeover for the apply of a create, whose plan may not have known the name or the credential.
// An update has no such check, for the reason in checkUpdate.
func (r *Resource) recheckCreate(ctx context.Context, config, plan model) diag.Diagnostics {
	if r.Run.HasDeleted(ctx, plan.credential()) {
		return nil
	}

	exists, err := r.Run.ApplyFacts().Recent().HasCredential(ctx, plan.credential())
	switch {
	case errors.Is(err, kafkaapi.ErrNotAuthorized), err == nil && !exists:
		return nil
	case err != nil:
		return diag.Diagnostics{r.Failed("write", plan, err, runstate.NothingWritten)}
	}
	return r.Run.RecheckRisks(ctx, runstate.Write{Kind: runstate.Takeover, Findings: []risk.Finding{r.takeoverByCreate(config, plan)}})
}

func replacesPassword(plan model) string {
	return fmt.Sprintf("Apply replaces an existing password of %q", plan.id().ValueString())
}

// takeoverByCreate returns the finding about a new resource whose credential exists. Terraform plans a tainted one in the same way.
func (r *Resource) takeoverByCreate(config, plan model) risk.Finding {
	return r.overwrite(config, plan, replacesPassword(plan), fmt.Sprintf(
		"Kafka already has %s, and this instance creates it. Clients that use its present password can no longer log in. "+
			"If you renamed the resource, add a moved block. %s Otherwise, to keep the password, %s "+
			"Then run terraform untaint ADDRESS if it is tainted, or else import it. Its id is %s. "+
			"If an interrupted apply wrote this password, accept the risk. Do the same if you have declared the present password.",
		plan.credential(), risk.ShiftedCredentials, declareNoPassword, diagnostics.QuoteHCL(plan.id().ValueString())))
}

// declareNoPassword completes "To keep the password,". A secret store would otherwise get one that Kafka lacks.
const declareNoPassword = "let no resource store a new one, and declare no password, password_wo or password_wo_version for this instance."

// firstPassword returns the finding about an update that writes a password of which the state has no sign.
func (r *Resource) firstPassword(config, plan model) risk.Finding {
	replaces, writes := "replaces", "writes"
	if config.PasswordWO.IsUnknown() || plan.Password.IsUnknown() || plan.Version.IsUnknown() || plan.Iterations.IsUnknown() {
		replaces, writes = "may replace", "may write"
	}
	return r.overwrite(config, plan, fmt.Sprintf("Apply %s the existing password of %q", replaces, plan.id().ValueString()), fmt.Sprintf(
		"The apply %s the declared password to %s. Its state has neither password nor password_wo_version, "+
			"as after an import. Clients can no longer log in if their password differs from the declared one.", writes, plan.credential()))
}

// otherIterations returns the finding about an update whose diff shows only the iterations, although Kafka may have
// another password than the declared one.
func (r *Resource) otherIterations(config, plan, state model) risk.Finding {
	reason, attribute := "The provider cannot compare password_wo with the present password.", "password_wo_version"
	if config.PasswordWO.IsNull() {
		reason, attribute = "Another tool has written the credential since Terraform did, and with it a password.", "password"
	}
	return r.overwrite(config, plan, fmt.Sprintf("Other iterations also write the password of %q", plan.id().ValueString()), fmt.Sprintf(
		"Only scram_iterations changes, but the apply also writes the declared password to %s. %s "+
			"Clients can no longer log in if their password differs from the declared one. "+
			"To keep the present password, let no resource store a new one, and set scram_iterations = %d for only this instance. "+
			"To rotate it, also change %s. %s",
		plan.credential(), reason, state.Iterations.ValueInt64(), attribute, storeWithWrite))
}

// overwrite returns the risk of a lost password. It is a note if the checks for a lockout know more: they have found
// that loss, or Terraform logs in with the declared password.
func (r *Resource) overwrite(config, plan model, summary, detail string) risk.Finding {
	credential := plan.credential()
	isJudged := slices.Contains(r.Run.ProtectedPrincipals, "User:"+credential.User)
	if r.Run.Kafka != nil && r.Run.Kafka.LogsInWith(credential) {
		isJudged = r.ownChange(config, plan, model{}).Change != risk.UnknownPassword
	}

	if r.Run.Kafka != nil && isJudged {
		return risk.Note(summary, detail)
	}
	return risk.Harm(risk.Overwrite, "credential/"+credential.User, summary, detail)
}
