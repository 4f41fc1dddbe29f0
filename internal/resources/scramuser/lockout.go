// SPDX-License-Identifier: MPL-2.0

package scramuser

import (
	"cmp"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// checkLockout reports a plan that deletes or changes the credential with which Terraform logs in. In a destroy,
// config and plan are zero values.
func (r *Resource) checkLockout(config, plan, state model) diag.Diagnostics {
	if !r.Run.ChecksRisks() || !changes(config, plan, state) {
		return nil
	}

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

	return r.Run.Report(risk.OwnCredential(own.User, string(own.Mechanism), change)...)
}
