// SPDX-License-Identifier: MPL-2.0

package scramuser

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// checkRisks reports a plan that deletes a credential or writes its password. In a destroy, config and plan are zero values.
func (r *Resource) checkRisks(ctx context.Context, config, plan, state model, private shared.PrivateReader) diag.Diagnostics {
	if !r.Run.ChecksRisks() || !changes(config, plan, state) {
		return nil
	}

	isRewritten, diags := shared.ReadPrivate[bool](ctx, private, rewrittenKey)
	change := riskcheck.Credentials{Own: r.ownChange(config, plan, state)}
	if former := state.credential(); former.User != "" && !r.Run.Kafka.LogsInWith(former) {
		change.Other = formerChange(config, plan, state, isRewritten)
	}

	planned := plan.credential()
	if planned != state.credential() && planned.User != "" && planned.Mechanism != "" && !r.Run.Kafka.LogsInWith(planned) {
		change.Overwritten = r.overwritten(ctx, planned)
	}

	// An unknown name may stay the same, and after a refresh, checkUpdate stops for one that Kafka has.
	isTakeover := change.Overwritten.Change == risk.OtherPassword && change.Overwritten.Err == nil
	if planned != state.credential() && !plan.id().IsUnknown() && !isTakeover {
		change.Deleted, change.MustGoOn = state.credential(), planned.User != "" && r.Run.Command.MayBeApply()
	}
	return append(diags, r.Run.CheckRisks(ctx, change)...)
}

// recheck judges the password of a credential that the resource begins to declare. In an update, only that of Terraform
// or of a protected principal is a risk.
func (r *Resource) recheck(ctx context.Context, config, plan, former model) (result shared.Rechecked[model]) {
	planned := plan.credential()
	if planned.User == "" || planned == former.credential() {
		return result
	}

	var change riskcheck.Credentials
	switch {
	case r.Run.Kafka.LogsInWith(planned):
		change.Own = r.ownChange(config, plan, model{})
	case slices.Contains(r.Run.ProtectedPrincipals, "User:"+planned.User):
		change.Overwritten = r.overwritten(ctx, planned)
	}
	result.Diagnostics = r.Run.RecheckRisks(ctx, runstate.Write{Kind: runstate.Takeover, Changes: []riskcheck.Change{change}})
	if former.Username.IsNull() && !result.Diagnostics.HasError() {
		result.Diagnostics.Append(r.recheckCreate(ctx, config, plan)...)
	}
	return result
}

// ownChange returns the change of the credential with which Terraform logs in.
func (r *Resource) ownChange(config, plan, state model) riskcheck.Credential {
	kafka, own, change := r.Run.Kafka, plan.credential(), risk.KeepsPassword
	switch isOwn := kafka.LogsInWith(own); {
	case !isOwn && kafka.LogsInWith(state.credential()):
		own, change = state.credential(), risk.DeletesCredential
	case !isOwn || !hasPassword(config):
	case config.PasswordWO.IsUnknown() || plan.Password.IsUnknown():
		change = risk.UnknownPassword
	case !kafka.HasPassword(cmp.Or(config.PasswordWO.ValueString(), plan.Password.ValueString())):
		change = risk.OtherPassword
	}
	return riskcheck.Credential{User: own.User, Mechanism: string(own.Mechanism), Change: change}
}

// formerChange returns the change of the credential in the state. Kafka needs the password for every write, also if only
// the iterations or the version change.
func formerChange(config, plan, state model, isRewritten bool) riskcheck.Credential {
	former, change := state.credential(), risk.OtherPassword
	switch {
	case plan.credential() != former:
		change = risk.DeletesCredential
	case !hasPassword(config): // the plan fails for that
		change = risk.KeepsPassword
	case config.PasswordWO.IsNull() && plan.Password.Equal(state.Password) && !isRewritten:
		change = risk.RewritesPassword
	}
	return riskcheck.Credential{User: former.User, Mechanism: string(former.Mechanism), Change: change}
}

// overwritten returns the change of a credential that the resource begins to declare, if Kafka may have it already.
func (r *Resource) overwritten(ctx context.Context, planned kafkaapi.ScramCredential) riskcheck.Credential {
	found := riskcheck.Credential{User: planned.User, Mechanism: string(planned.Mechanism)}
	iterations, err := r.Run.Kafka.ScramIterations(ctx, planned)
	if iterations > 0 || err != nil && !errors.Is(err, kafkaapi.ErrUnsupported) {
		found.Change, found.Err = risk.OtherPassword, err
	}
	return found
}

// rewrittenKey is true in private state from the refresh that has found other iterations until the next write. Another
// tool has then written the credential, and with it a password.
const rewrittenKey = "rewritten"

// Read refreshes the state, and notes a write outside Terraform.
func (r *Resource) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	var was, is model
	resp.Diagnostics.Append(req.State.Get(ctx, &was)...)
	if r.Object.Read(ctx, req, resp); resp.Diagnostics.HasError() || resp.State.Raw.IsNull() {
		return
	}

	resp.Diagnostics.Append(resp.State.Get(ctx, &is)...)
	if !was.Password.IsNull() && !was.Iterations.Equal(is.Iterations) {
		resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, rewrittenKey, true)...)
	}
}

// Update writes the credential. An update that writes nothing leaves the password of another tool in Kafka.
func (r *Resource) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	var config, plan, state model
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	resp.Diagnostics.Append(resp.Private.SetKey(ctx, plannedFromKey, nil)...)

	if r.Object.Update(ctx, req, resp); !resp.Diagnostics.HasError() && changes(config, plan, state) {
		resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, rewrittenKey, false)...)
		resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, importedKey, false)...)
	}
}
