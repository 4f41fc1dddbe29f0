// SPDX-License-Identifier: MPL-2.0

package scramuser

import (
	"cmp"
	"context"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// checkRisks reports a plan that deletes a credential or changes its password. In a destroy, config and plan are zero values.
func (r *Resource) checkRisks(ctx context.Context, config, plan, state model) diag.Diagnostics {
	if !r.Run.ChecksRisks() || !changes(config, plan, state) {
		return nil
	}

	change := riskcheck.Credentials{Own: r.ownChange(config, plan, state)}
	if former := state.credential(); former.User != "" && !r.Run.Kafka.LogsInWith(former) {
		change.Other = formerChange(config, plan, state)
	}
	return r.Run.CheckRisks(ctx, change)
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

// formerChange returns the change of the credential in the state.
func formerChange(config, plan, state model) riskcheck.Credential {
	former, change := state.credential(), risk.KeepsPassword
	switch {
	case plan.credential() != former:
		change = risk.DeletesCredential
	case hasNewPassword(config, plan, state):
		change = risk.OtherPassword
	}
	return riskcheck.Credential{User: former.User, Mechanism: string(former.Mechanism), Change: change}
}

// hasNewPassword reports whether the apply may write another password than Kafka has. Only the state can show that it does not.
func hasNewPassword(config, plan, state model) bool {
	if !config.PasswordWO.IsNull() {
		return !plan.Version.Equal(state.Version)
	}
	return hasPassword(config) && !plan.Password.Equal(state.Password)
}
