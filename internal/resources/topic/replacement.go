// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// reportReplacement warns of the configs and replicas that other resources have declared for the former topic.
func (r *Resource) reportReplacement(ctx context.Context, name string) diag.Diagnostics {
	return r.run.CheckRisks(ctx, &riskcheck.TopicReplacement{Topic: name})
}

// postponedKey has warnings in the private state of a planned replacement. Terraform drops those of the second plan of a
// replacement, and with -replace no other one shows it. It hands that private state to the destroy, which gives them.
const postponedKey = "postponed"

type warning struct {
	Summary string `json:"summary"`
	Detail  string `json:"detail"`
}

func postpone(ctx context.Context, to shared.PrivateWriter, diags diag.Diagnostics) diag.Diagnostics {
	var warnings []warning
	for _, d := range diags {
		warnings = append(warnings, warning{d.Summary(), d.Detail()})
	}
	return shared.WritePrivate(ctx, to, postponedKey, warnings)
}

func postponed(ctx context.Context, from shared.PrivateReader) diag.Diagnostics {
	warnings, diags := shared.ReadPrivate[[]warning](ctx, from, postponedKey)
	for _, w := range warnings {
		diags.AddWarning(w.Summary, w.Detail)
	}
	return diags
}
