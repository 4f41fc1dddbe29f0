// SPDX-License-Identifier: MPL-2.0

package actions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/action/schema"
	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// ElectLeaders is kafka_elect_leaders.
type ElectLeaders struct{ base[electLeadersConfig] }

var _ action.ActionWithModifyPlan = (*ElectLeaders)(nil)

type electLeadersConfig struct {
	Topics []string `tfsdk:"topics"`
}

const electLeadersFailure = "Cannot elect preferred leaders"

// NewElectLeaders returns an unconfigured kafka_elect_leaders.
func NewElectLeaders() action.Action {
	return &ElectLeaders{base[electLeadersConfig]{
		typeName: "kafka_elect_leaders", failure: electLeadersFailure, do: electLeaders,
		lacks:       func(_ context.Context, kafka *kafkaapi.Client) bool { return !kafka.Abilities().ElectsLeaders },
		unsupported: unsupported("ElectLeaders", "Kafka 2.2 or later"),
	}}
}

// Schema returns the attributes. There is none for an unclean election: it loses records, and a
// trigger would repeat it in each apply.
func (*ElectLeaders) Schema(_ context.Context, _ action.SchemaRequest, resp *action.SchemaResponse) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Makes the preferred replica of each partition its leader, like `kafka-leader-election.sh --election-type preferred`.",
		Attributes: map[string]schema.Attribute{
			attrTopics: topicsAttribute("Names of the topics. Default: all topics that the principal may describe."),
		},
	}
}

// ModifyPlan checks that the cluster elects leaders, and that the named topics exist.
func (e *ElectLeaders) ModifyPlan(ctx context.Context, req action.ModifyPlanRequest, resp *action.ModifyPlanResponse) {
	config, ok := e.beginPlan(ctx, req, resp)
	if !ok {
		return
	}

	if len(config.Topics) > 0 {
		_, problems := describeTopics(ctx, e.run.Kafka, config.Topics, electLeadersFailure)
		resp.Diagnostics.Append(mayFail(problems)...)
	}
}

// electLeaders elects leaders and returns when all live brokers show them.
func electLeaders(ctx context.Context, run *runstate.Run, config electLeadersConfig, p *progress) diag.Diagnostics {
	topics, diags := describeTopics(ctx, run.Kafka, config.Topics, electLeadersFailure)
	if diags.HasError() {
		return diags
	}

	needed, preferred := neededElections(topics)
	if len(preferred) > 0 {
		p.report("Electing the preferred leaders of %s", display.Count(len(preferred), "partition"))
	}
	elections, err := run.Executor.Elect(ctx, needed, func(text string) { p.report("%s", text) })
	diags.Append(rejectedLeaders(elections.Rejected, preferred)...)
	elected := display.Count(elections.Count, "partition")
	if detail := diagnostics.ExplainElections(elections.Held, err); detail != "" {
		if elections.Count > 0 {
			detail += fmt.Sprintf(" Kafka has already elected the leaders of %s.", elected)
		}
		diags.AddError(electLeadersFailure, detail)
		return diags
	}

	if elections.Count > 0 {
		p.report("Waiting until all brokers show the leaders of %s", elected)
		run.Kafka.AwaitPreferredLeaders(ctx, elections.Elected)
	}
	p.report("Elected the preferred leaders of %s", elected)
	return diags
}

// partition is one partition of a topic.
type partition struct {
	topic  string
	number int32
}

// neededElections returns the partitions that their preferred leader does not lead, and that leader of each.
func neededElections(topics []kafkaapi.TopicDescription) (needed []reassign.Election, preferred map[partition]int32) {
	preferred = map[partition]int32{}
	for _, d := range topics {
		for _, p := range d.Partitions {
			if p.Leader != p.PreferredLeader() {
				needed = append(needed, reassign.Election{Topic: d.Name, PartitionDescription: p})
				preferred[partition{d.Name, p.Partition}] = p.PreferredLeader()
			}
		}
	}
	return needed, preferred
}

// rejectedLeaders returns a warning for each broker that cannot lead partitions, and an error for other rejections.
func rejectedLeaders(rejected []reassign.RejectedElection, preferred map[partition]int32) (diags diag.Diagnostics) {
	partitions := map[int32][]string{}
	for _, r := range rejected {
		if broker := preferred[partition{r.Topic, r.Partition}]; errors.Is(r.Err, kafkaapi.ErrPreferredLeaderNotAvailable) {
			partitions[broker] = append(partitions[broker], r.String())
		} else {
			diags.AddError(fmt.Sprintf("Cannot elect the leader of partition %s", r), diagnostics.Explain(r.Err, ""))
		}
	}

	for _, broker := range slices.Sorted(maps.Keys(partitions)) {
		diags.AddWarning(fmt.Sprintf("Broker %d cannot lead its partitions", broker),
			fmt.Sprintf("It is the preferred leader of %s: %s. But it is down, or its replicas are not in sync, for example during a reassignment. "+
				"Start the broker if it is down, and run the action again when its replicas are in sync.", display.Count(len(partitions[broker]), "partition"), display.Names(partitions[broker])))
	}
	return diags
}
