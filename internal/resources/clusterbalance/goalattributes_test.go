// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// notOfTheGoal are the attributes that do not decide whether a refresh finds work.
var notOfTheGoal = []string{attrOnInterruption, attrTrigger, attrBalanced, "timeouts"}

// If hasGoalOf or isKnown lacks an attribute of the schema, a change of that attribute plans no moves.
func TestEachAttributeBelongsToTheGoalOrIsListed(t *testing.T) {
	var described resource.SchemaResponse
	(&Resource{}).Schema(t.Context(), resource.SchemaRequest{}, &described)
	object := described.Schema.Type().TerraformType(t.Context()).(tftypes.Object)

	// modelWith returns a model in which one attribute is unknown, and the others are null.
	modelWith := func(unknown string) (m model) {
		attributes := map[string]tftypes.Value{}
		for name, ofType := range object.AttributeTypes {
			attributes[name] = tftypes.NewValue(ofType, nil)
			if name == unknown {
				attributes[name] = tftypes.NewValue(ofType, tftypes.UnknownValue)
			}
		}

		plan := tfsdk.Plan{Schema: described.Schema, Raw: tftypes.NewValue(object, attributes)}
		if diags := plan.Get(t.Context(), &m); diags.HasError() {
			t.Fatal(diags)
		}
		return m
	}

	for name := range object.AttributeTypes {
		changed, isGoal := modelWith(name), !slices.Contains(notOfTheGoal, name)
		if changed.hasGoalOf(modelWith("")) == isGoal {
			t.Errorf("hasGoalOf and notOfTheGoal disagree about %s. Add it to exactly one of them.", name)
		}
		if changed.isKnown(t.Context()) == isGoal {
			t.Errorf("isKnown and notOfTheGoal disagree about %s. Add it to exactly one of them.", name)
		}
	}
}
