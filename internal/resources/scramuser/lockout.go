// SPDX-License-Identifier: MPL-2.0

package scramuser

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// checkRisks reports a plan that deletes a credential or changes its password. In a destroy, config and plan are zero values.
func (r *Resource) checkRisks(ctx context.Context, config, plan, state model) diag.Diagnostics {
	if !r.Run.ChecksRisks() || !changes(config, plan, state) {
		return nil
	}

	findings := r.checkOwn(config, plan, state)
	if former := state.credential(); former.User != "" && !r.Run.Kafka.LogsInWith(former) {
		findings = append(findings, r.checkOther(ctx, config, plan, state)...)
	}
	return r.Run.Report(findings...)
}

// checkOwn judges the credential with which Terraform logs in.
func (r *Resource) checkOwn(config, plan, state model) []risk.Finding {
	kafka, own, change := r.Run.Kafka, plan.credential(), risk.KeepsPassword
	switch isOwn := kafka.LogsInWith(own); {
	case !isOwn && kafka.LogsInWith(state.credential()):
		own, change = state.credential(), risk.DeletesCredential
	case !isOwn || !hasPassword(config):
		return nil
	case config.PasswordWO.IsUnknown() || plan.Password.IsUnknown():
		change = risk.UnknownPassword
	case !kafka.HasPassword(cmp.Or(config.PasswordWO.ValueString(), plan.Password.ValueString())):
		change = risk.OtherPassword
	}

	return risk.OwnCredential(own.User, string(own.Mechanism), change)
}

// checkOther judges the credential in the state if it belongs to a protected principal or to an application.
func (r *Resource) checkOther(ctx context.Context, config, plan, state model) []risk.Finding {
	former, change := state.credential(), risk.OtherPassword
	switch {
	case plan.credential() != former:
		change = risk.DeletesCredential
	case !hasNewPassword(config, plan, state):
		return nil
	}

	principal := "User:" + former.User
	switch protected := r.Run.ProtectedPrincipals; {
	case slices.Contains(protected, principal):
		return risk.ProtectedCredential(former.User, string(former.Mechanism), change)
	case slices.Contains(protected, ""):
		return []risk.Finding{risk.NotChecked(risk.Lockout, "credential/"+former.User,
			fmt.Sprintf("whether %q is protected", principal), "protected_principals is not known until the apply.")}
	case change == risk.DeletesCredential && r.Run.Managed(former).IsOwned():
		return nil // another resource takes it over
	default:
		return risk.UsedCredential(former.User, string(former.Mechanism), change, r.Run.Facts().TopicsInUse(ctx, principal))
	}
}

// hasNewPassword reports whether the apply may write another password than Kafka has. Only the state can show that it does not.
func hasNewPassword(config, plan, state model) bool {
	if !config.PasswordWO.IsNull() {
		return !plan.Version.Equal(state.Version)
	}
	return hasPassword(config) && !plan.Password.Equal(state.Password)
}
