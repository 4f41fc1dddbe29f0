// SPDX-License-Identifier: MPL-2.0

package shared

import (
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// Refreshed returns the state of a destroyed resource as its plan has refreshed it, and planned if that is not known.
// Terraform 1.5 and 1.11 give the destroy of a deleted block the state before the refresh. A change outside Terraform that
// the plan has judged would then look like a later one.
func Refreshed[Model any](
	ctx context.Context, run *runstate.Run, typeName string, state tfsdk.State, planned Model, keyOf func(Model) runstate.Key,
) Model {
	for _, stored := range slices.Backward(run.Command.PriorStates(typeName)) {
		raw, err := tfprotov6.RawState{JSON: stored}.Unmarshal(state.Raw.Type())
		if err != nil {
			continue
		}

		var refreshed Model
		if diags := (tfsdk.State{Schema: state.Schema, Raw: raw}).Get(ctx, &refreshed); !diags.HasError() && keyOf(refreshed) == keyOf(planned) {
			return refreshed
		}
	}
	return planned
}
