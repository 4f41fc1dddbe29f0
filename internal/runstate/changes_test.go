// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestRepeatedPlansDoNotAddUp(t *testing.T) {
	run := new(Run)
	id := &tfprotov6.ResourceIdentityData{IdentityData: &tfprotov6.DynamicValue{MsgPack: []byte("orders")}}
	reset := risk.Edit{Reset: []string{"retention.ms"}, Request: PlanToken(run.Command.SawPlan(t.Context(), "kafka_topic", id))}
	seenByDefault := func() int {
		return len(run.Facts().PlanBrokerEdit(risk.Edit{Level: risk.DefaultLevel}).Edits("orders"))
	}

	run.Facts().PlanTopicEdit("orders", reset)
	if earlier := run.Facts().PlanTopicEdit("orders", reset).Edits("orders"); len(earlier) != 0 {
		t.Errorf("The second plan of a replacement sees %v", earlier)
	}
	if n := seenByDefault(); n != 1 {
		t.Errorf("The default sees %d edits", n)
	}

	// With -minimal-refresh, Terraform discards the plan that came before the refresh.
	run.Command.SawRefresh("kafka_topic", id)
	if n := seenByDefault(); n != 0 {
		t.Errorf("The default sees %d edits of a discarded plan", n)
	}
}
