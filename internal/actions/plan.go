// SPDX-License-Identifier: MPL-2.0

package actions

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
)

// beginPlan returns the configuration and connects. ok is false if the plan can say nothing more about the action.
// That includes the second plan in an apply, because the action itself makes the same checks.
func (b *base[Config]) beginPlan(ctx context.Context, req action.ModifyPlanRequest, resp *action.ModifyPlanResponse) (config Config, ok bool) {
	if !b.canPlan(req) || !b.run.Command.ExpectsPlan() {
		return config, false
	}

	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(b.checkCluster(ctx)...)
	return config, !resp.Diagnostics.HasError()
}

// canPlan reports whether a plan can check the action. Without a config block it must not, because Terraform 1.15
// crashes when it looks there for the place of a warning or an error.
func (b *base[Config]) canPlan(req action.ModifyPlanRequest) bool {
	return !req.Config.Raw.IsNull() && req.Config.Raw.IsFullyKnown() && b.run != nil && b.run.Kafka != nil
}

// checkCluster connects, and returns an error if that fails or the cluster lacks the request of the action.
func (b *base[Config]) checkCluster(ctx context.Context) (diags diag.Diagnostics) {
	if _, err := b.run.Kafka.Cluster(ctx); err != nil {
		diags.AddError(b.failure, diagnostics.Explain(err, ""))
	} else if b.lacks != nil && b.lacks(ctx, b.run.Kafka) {
		diags.AddError(b.failure, b.unsupported)
	}
	return diags
}

// unsupported returns the detail of an error about a request that the cluster lacks. needs is the Kafka that has it.
func unsupported(request, needs string) string {
	return fmt.Sprintf("The cluster does not support the request %s, which needs %s. Remove the action from the configuration.", request, needs)
}

// mayFail turns the errors that an action would have now into warnings of its plan. The same apply may
// create a missing topic, or run as another principal.
func mayFail(problems diag.Diagnostics) diag.Diagnostics {
	var warnings diag.Diagnostics
	for _, problem := range problems {
		warnings.AddWarning("The action may fail", problem.Detail()+" Ignore this warning if the apply corrects the cause before the action runs.")
	}
	return warnings
}
