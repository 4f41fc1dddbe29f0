// SPDX-License-Identifier: MPL-2.0

package actions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework-validators/int32validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/mapvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/setvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/action/schema"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// SetLogLevel is kafka_set_log_level.
type SetLogLevel struct{ base[setLogLevelConfig] }

var _ action.ActionWithModifyPlan = (*SetLogLevel)(nil)

type setLogLevelConfig struct {
	BrokerIDs []int32 `tfsdk:"broker_ids"`
	// Levels has nil for a logger that inherits its level.
	Levels map[string]*string `tfsdk:"levels"`
}

const (
	attrBrokerIDs = "broker_ids"
	attrLevels    = "levels"

	setLogLevelFailure = "Cannot set log levels"
)

// NewSetLogLevel returns an unconfigured kafka_set_log_level.
func NewSetLogLevel() action.Action {
	return &SetLogLevel{base[setLogLevelConfig]{typeName: "kafka_set_log_level", failure: setLogLevelFailure, do: setLogLevels}}
}

// Schema returns the attributes.
func (*SetLogLevel) Schema(_ context.Context, _ action.SchemaRequest, resp *action.SchemaResponse) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Sets the levels of loggers on running brokers, like `kafka-configs.sh --entity-type broker-loggers`.",
		Attributes: map[string]schema.Attribute{
			attrBrokerIDs: schema.SetAttribute{
				ElementType: types.Int32Type, Optional: true, MarkdownDescription: "IDs of the brokers. Default: all live brokers.",
				Validators: []validator.Set{setvalidator.SizeAtLeast(1), setvalidator.NoNullValues(), setvalidator.ValueInt32sAre(int32validator.AtLeast(0))},
			},
			attrLevels: schema.MapAttribute{
				ElementType: types.StringType, Required: true,
				MarkdownDescription: "Levels by the name of the logger: `TRACE`, `DEBUG`, `INFO`, `WARN`, `ERROR` or `FATAL`. With `null`, the logger has the level of its parent again. " +
					"The name of the root logger is `root`.",
				Validators: []validator.Map{
					mapvalidator.SizeAtLeast(1),
					// The levels that Kafka accepts, in upper case only (LogLevelConfig).
					mapvalidator.ValueStringsAre(stringvalidator.OneOf("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL")),
				},
			},
		},
	}
}

// ModifyPlan lets the brokers validate the levels.
func (s *SetLogLevel) ModifyPlan(ctx context.Context, req action.ModifyPlanRequest, resp *action.ModifyPlanResponse) {
	if !s.canPlan(req) || s.run.PlanValidation == runstate.ValidationOff {
		return
	}
	var config setLogLevelConfig
	if resp.Diagnostics.Append(req.Config.Get(ctx, &config)...); resp.Diagnostics.HasError() {
		return
	}
	results, err := alterLevels(ctx, s.run.Kafka, config, true)
	if err != nil {
		resp.Diagnostics.AddError(setLogLevelFailure, diagnostics.Explain(err, ""))
		return
	}
	for i, r := range results {
		if diagnostics.IsNotValidated(r.Err) {
			resp.Diagnostics.Append(s.run.NotValidated("log levels", r.Entity, r.Err)...)
			results[i].Err = nil
		}
	}
	for _, rejected := range rejections(ctx, s.run.Kafka, config, results) {
		if s.run.PlanValidation == runstate.ValidationWarn {
			rejected = diag.NewWarningDiagnostic(rejected.Summary(), rejected.Detail())
		}
		resp.Diagnostics.Append(rejected)
	}
}

// setLogLevels sets the levels on all selected brokers.
func setLogLevels(ctx context.Context, run *runstate.Run, config setLogLevelConfig, p *progress) diag.Diagnostics {
	var diags diag.Diagnostics
	p.report("Setting %s", display.Count(len(config.Levels), "log level"))
	results, err := alterLevels(ctx, run.Kafka, config, false)
	if err != nil {
		diags.AddError(setLogLevelFailure, diagnostics.Explain(err, ""))
		return diags
	}
	var done []string
	for _, r := range results {
		if r.Err == nil {
			done = append(done, r.Entity.Name)
		}
	}
	p.report("Set %s on %d of %d brokers: %s", display.Count(len(config.Levels), "log level"), len(done), len(results), display.Names(done))
	return append(diags, rejections(ctx, run.Kafka, config, results)...)
}

// alterLevels sends the levels to each selected broker. The results are in order of the ids.
func alterLevels(ctx context.Context, kafka *kafkaapi.Client, config setLogLevelConfig, validateOnly bool) ([]kafkaapi.AlterResult, error) {
	brokers := slices.Clone(config.BrokerIDs)
	if config.BrokerIDs == nil {
		cluster, err := kafka.Cluster(ctx)
		if err != nil {
			return nil, err
		}
		brokers = cluster.BrokerIDs()
	}
	slices.Sort(brokers)
	levels := kafkaapi.Alteration{Set: map[string]string{}}
	for logger, level := range config.Levels {
		if level == nil {
			levels.Delete = append(levels.Delete, logger)
		} else {
			levels.Set[logger] = *level
		}
	}
	alterations := make([]kafkaapi.Alteration, 0, len(brokers))
	for _, id := range brokers {
		levels.Entity = kafkaapi.BrokerLoggers(id)
		alterations = append(alterations, levels)
	}
	return kafka.AlterConfigs(ctx, alterations, validateOnly), nil
}

// rejections returns an error for each reason that brokers gave, on the attribute that caused it.
func rejections(ctx context.Context, kafka *kafkaapi.Client, config setLogLevelConfig, results []kafkaapi.AlterResult) diag.Diagnostics {
	brokers := map[string][]string{}
	for _, r := range results {
		if r.Err != nil {
			brokers[r.Err.Error()] = append(brokers[r.Err.Error()], r.Entity.Name)
		}
	}
	var diags diag.Diagnostics
	for _, r := range results {
		if r.Err == nil || brokers[r.Err.Error()][0] != r.Entity.Name {
			continue // an earlier broker gave the same reason
		}
		summary := fmt.Sprintf("Cannot set log levels on brokers [%s]", display.Names(brokers[r.Err.Error()]))
		var rejected *kafkaapi.Error
		switch {
		case errors.As(r.Err, &rejected) && rejected.Key != "":
			known := kafkaapi.ConfigNames(kafka.DescribeConfigs(ctx, []kafkaapi.Entity{r.Entity}, kafkaapi.DescribeConfigsOptions{})[0].Configs)
			diags.AddAttributeError(diagnostics.KeyPath(attrLevels, rejected.Key, maps.Keys(config.Levels)), summary,
				diagnostics.Explain(r.Err, diagnostics.DidYouMean(rejected.Key, known)+"Correct the name or the level of the logger."))
		case errors.Is(r.Err, kafkaapi.ErrBrokerUnavailable) && config.BrokerIDs != nil:
			diags.AddAttributeError(path.Root(attrBrokerIDs), summary, diagnostics.Explain(r.Err, ""))
		default:
			diags.AddError(summary, diagnostics.Explain(r.Err, ""))
		}
	}
	return diags
}
