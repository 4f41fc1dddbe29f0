// SPDX-License-Identifier: MPL-2.0

package scramuser

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// importedKey is true in private state from an import until the first write. The state alone does not show an import,
// because that of a write-only password without a version looks the same.
const importedKey = "imported"

// checkCreate returns an error if the cluster has no SCRAM credentials. It reports a risk if the credential to create
// exists and is not in the state, because its clients will no longer be able to log in.
//
// Only a plan can check that, because an apply does not read the state, and would stop a rename halfway. An update is
// not checked either: with count, it often takes over the credential of the next instance.
func (r *Resource) checkCreate(ctx context.Context, config, plan model) diag.Diagnostics {
	credential := plan.credential()
	if r.Run.Kafka == nil || r.Run.Command.IsApplying() || r.Run.Managed(credential).IsInState() {
		return nil
	}

	iterations, err := r.Run.Kafka.ScramIterations(ctx, credential)
	switch {
	case errors.Is(err, kafkaapi.ErrUnsupported):
		return diag.Diagnostics{r.Failed("write", plan, err)}
	case errors.Is(err, kafkaapi.ErrNotAuthorized), err == nil && iterations == 0:
		return nil // without permission to read, the plan does not know more
	case err != nil:
		return r.Validate(plan, func() error { return err })
	case r.Run.Managed(credential).IsInState(): // Terraform has begun to refresh the former resource of a rename
		return nil
	}

	return r.Run.Report(r.overwrite(config, plan, fmt.Sprintf("Apply replaces an existing password of %q", plan.id().ValueString()), fmt.Sprintf(
		"Kafka already has %s, and the plan has not found it in the Terraform state. Clients that use its present password can no longer log in. "+
			"To keep the password, declare neither password nor password_wo for this instance, and import the credential before you apply: its id is %s. "+
			"Do not declare password_wo_version for it either. If you renamed the resource, add a moved block instead. "+
			"If an interrupted apply wrote this password, accept the risk.",
		credential, diagnostics.QuoteHCL(plan.id().ValueString()))))
}

// checkFirstPassword reports an update that writes a password of which the state has no sign. That is a risk after an
// import, and otherwise a note.
func (r *Resource) checkFirstPassword(ctx context.Context, config, plan, state model, private shared.PrivateReader) diag.Diagnostics {
	if plan.credential() != state.credential() || !state.Password.IsNull() || !state.Version.IsNull() {
		return nil
	}

	replaces, writes := "replaces", "writes"
	if config.PasswordWO.IsUnknown() || plan.Password.IsUnknown() || plan.Version.IsUnknown() || plan.Iterations.IsUnknown() {
		replaces, writes = "may replace", "may write"
	}
	finding := r.overwrite(config, plan, fmt.Sprintf("Apply %s the existing password of %q", replaces, plan.id().ValueString()), fmt.Sprintf(
		"The apply %s the declared password to %s. Its state has neither password nor password_wo_version, "+
			"as after an import. Clients can no longer log in if their password differs from the declared one.", writes, plan.credential()))

	isImported, diags := shared.ReadPrivate[bool](ctx, private, importedKey)
	if isImported {
		finding.Detail += " To keep the present password, declare neither password, password_wo nor password_wo_version for this instance. " +
			"If an interrupted apply wrote this password, accept the risk."
	} else {
		finding = finding.WithoutRisk()
	}
	return append(diags, r.Run.Report(finding)...)
}

// overwrite returns the risk of a lost password. It is a note in an apply, and if the checks for a lockout know more: they
// have found that loss, or Terraform logs in with the declared password.
func (r *Resource) overwrite(config, plan model, summary, detail string) risk.Finding {
	credential := plan.credential()
	isJudged := slices.Contains(r.Run.ProtectedPrincipals, "User:"+credential.User)
	if r.Run.Kafka != nil && r.Run.Kafka.LogsInWith(credential) {
		isJudged = r.ownChange(config, plan, model{}).Change != risk.UnknownPassword
	}

	if r.Run.Kafka != nil && (isJudged || !r.Run.ChecksRisks()) {
		return risk.Note(summary, detail)
	}
	return risk.Harm(risk.Overwrite, "credential/"+credential.User, summary, detail)
}
