// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
)

func TestWhichCountsAValidationLacks(t *testing.T) {
	list := types.ListValueMust(types.Int32Type, []attr.Value{types.Int32Value(1)})
	lists := types.MapValueMust(list.Type(t.Context()), map[string]attr.Value{"0": list})
	noLists, unknownLists := types.MapNull(list.Type(t.Context())), types.MapUnknown(list.Type(t.Context()))
	unknown := types.Int32Unknown()

	for name, tt := range map[string]struct {
		assignment         types.Map
		partitions, factor types.Int32
		want               [2]bool
	}{
		"defaults":                  {assignment: noLists},
		"lists":                     {assignment: lists},
		"unknown partitions":        {assignment: noLists, partitions: unknown, want: [2]bool{true, false}},
		"unknown factor":            {assignment: noLists, factor: unknown, want: [2]bool{false, true}},
		"unknown lists":             {assignment: unknownLists, factor: types.Int32Value(-1), want: [2]bool{true, true}},
		"unknown lists, a factor":   {assignment: unknownLists, factor: types.Int32Value(2), want: [2]bool{true, false}},
		"lists, unknown partitions": {assignment: lists, partitions: unknown, want: [2]bool{true, true}},
	} {
		declared := declaredTopic{Replicas: assignment.Fields{
			Assignment: tt.assignment, Partitions: tt.partitions, ReplicationFactor: tt.factor, SkipChecks: types.SetNull(types.StringType),
		}}
		if got := [2]bool{declared.lacks(t.Context(), tt.partitions), declared.lacks(t.Context(), tt.factor)}; got != tt.want {
			t.Errorf("%s: lacks the partitions and the factor: %v, want %v", name, got, tt.want)
		}
	}
}
