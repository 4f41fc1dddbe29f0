// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// Risks returns the change as the risk checks need it.
func (p Planned) Risks(ctx context.Context) riskcheck.Configs {
	return riskcheck.Configs{
		Entity:    p.Entity,
		Change:    p.Change,
		Reported:  p.Reported,
		Last:      p.Last,
		IsTainted: p.IsTainted,
		Assumed:   p.Assumed,
		Written:   p.Written,
		Hidden:    p.Hidden,
		Secrets:   p.Secrets,
		Request:   runstate.PlanToken(ctx),
	}
}

// checkReplacedTopic warns if the plan replaces the topic whose configs a resource has in its state.
func (p *Part) checkReplacedTopic(ctx context.Context, entity kafkaapi.Entity, typeName string) diag.Diagnostics {
	if entity.Type != kafkaapi.EntityTopic {
		return nil
	}
	return p.Run.CheckRisks(ctx, &riskcheck.TopicPart{Topic: entity.Name, Resource: typeName, Manages: "configs"})
}

// NewTopic describes the configs of a topic that does not exist yet to the risk checks.
func (v Values) NewTopic(name string) riskcheck.NewTopic {
	return riskcheck.NewTopic{
		Name:      name,
		Declared:  declaredOrUnknown(v),
		IsUnknown: v.Config.IsUnknown(),
		Hidden:    hiddenKeys(v, Values{}),
	}
}

func declaredOrUnknown(config Values) risk.Values {
	values := risk.Values{}
	for _, declared := range []types.Map{config.Config, config.Sensitive, config.WriteOnly} {
		for key, element := range declared.Elements() {
			if text, _ := element.(types.String); text.IsUnknown() {
				values[key] = risk.Unknown
			} else if !text.IsNull() {
				values[key] = configset.Trim(text.ValueString())
			}
		}
	}
	return values
}
