// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// topicRules has the checks that only topics need.
type topicRules struct{ Defaults }

// TopicRules returns the rules for the configs of topics.
func TopicRules(run *runstate.Run) Rules { return topicRules{Defaults{Run: run}} }

// Unmanaged returns the throttles of reassignments.
func (topicRules) Unmanaged(context.Context, kafkaapi.Entity) (configset.Unmanaged, error) {
	return configset.Unmanaged{Keys: kafkaapi.ThrottledReplicasKeys()}, nil
}

// Inspect reports the risks of a change.
func (r topicRules) Inspect(ctx context.Context, planned Planned) diag.Diagnostics {
	return r.Run.CheckRisks(ctx, topicChange(ctx, planned))
}

// Risks returns the change that Inspect checks.
func (topicRules) Risks(ctx context.Context, planned Planned) []riskcheck.Change {
	return []riskcheck.Change{topicChange(ctx, planned)}
}

func topicChange(ctx context.Context, planned Planned) riskcheck.Change {
	return &riskcheck.TopicConfigs{Configs: planned.Risks(ctx), Replicas: planned.Replicas, Present: planned.Present}
}
