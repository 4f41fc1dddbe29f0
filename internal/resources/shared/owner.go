// SPDX-License-Identifier: MPL-2.0

package shared

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"

	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const tokenKey = "claim"

// PlannedOwner returns the resource that a ModifyPlan call plans. Terraform plans a replacement
// twice, first with and then without the prior state, and hands private state from the first call
// to the second: a token in it tells that both plan one resource.
func PlannedOwner(ctx context.Context, typeName string, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) runstate.Owner {
	token, diags := ReadPrivate[string](ctx, req.Private, tokenKey)
	resp.Diagnostics.Append(diags...)
	if !req.State.Raw.IsNull() {
		token = runstate.PlanToken(ctx)
		resp.Diagnostics.Append(WritePrivate(ctx, resp.Private, tokenKey, token)...)
	}
	if token == "" {
		token = runstate.PlanToken(ctx)
	}
	return runstate.Owner{Type: typeName, Token: token}
}

// IsReplacement reports whether a ModifyPlan call is the second plan of a replacement. A tainted resource has only one
// plan, which looks like that of a create.
func IsReplacement(ctx context.Context, req resource.ModifyPlanRequest) bool {
	token, _ := ReadPrivate[string](ctx, req.Private, tokenKey) // PlannedOwner reports the error
	return req.State.Raw.IsNull() && token != ""
}

// ForgetOwner removes the token from the private state of an updated resource, which the state file
// would keep.
func ForgetOwner(ctx context.Context, private PrivateWriter) diag.Diagnostics {
	return private.SetKey(ctx, tokenKey, nil)
}
