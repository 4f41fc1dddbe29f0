// SPDX-License-Identifier: MPL-2.0

package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework-validators/int32validator"
	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/action/schema"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// UnregisterBroker is kafka_unregister_broker.
type UnregisterBroker struct{ base[unregisterBrokerConfig] }

var _ action.ActionWithModifyPlan = (*UnregisterBroker)(nil)

type unregisterBrokerConfig struct {
	// BrokerID is nil if the action has no config block. That must not stand for broker 0.
	BrokerID *int32 `tfsdk:"broker_id"`
}

const (
	unregisterBrokerFailure = "Cannot unregister the broker"
	brokerIDMissing         = "The action names no broker. Set broker_id in its config block."
)

// NewUnregisterBroker returns an unconfigured kafka_unregister_broker.
func NewUnregisterBroker() action.Action {
	return &UnregisterBroker{base[unregisterBrokerConfig]{
		typeName: "kafka_unregister_broker", failure: unregisterBrokerFailure, do: unregisterBroker,
		lacks:       func(_ context.Context, kafka *kafkaapi.Client) bool { return !kafka.Abilities().UnregistersBrokers },
		unsupported: unsupported("UnregisterBroker", "Kafka 3.3 or later with KRaft"),
	}}
}

// Schema returns the attributes.
func (*UnregisterBroker) Schema(_ context.Context, _ action.SchemaRequest, resp *action.SchemaResponse) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Removes a broker from a KRaft cluster. Fails unless the broker is down and has no replicas.",
		Attributes: map[string]schema.Attribute{
			"broker_id": schema.Int32Attribute{
				Required:            true,
				MarkdownDescription: "ID of the broker.",
				Validators:          []validator.Int32{int32validator.AtLeast(0)},
			},
		},
	}
}

// ModifyPlan only warns of a broker that runs or has replicas, because the same apply may empty and stop it.
func (u *UnregisterBroker) ModifyPlan(ctx context.Context, req action.ModifyPlanRequest, resp *action.ModifyPlanResponse) {
	config, ok := u.beginPlan(ctx, req, resp)
	if !ok {
		return
	}

	if config.BrokerID == nil {
		resp.Diagnostics.AddError(unregisterBrokerFailure, brokerIDMissing)
		return
	}
	resp.Diagnostics.Append(mayFail(explainNotRetired(ctx, u.run.Kafka, *config.BrokerID))...)
}

func unregisterBroker(ctx context.Context, run *runstate.Run, config unregisterBrokerConfig, p *progress) (diags diag.Diagnostics) {
	if config.BrokerID == nil {
		diags.AddError(unregisterBrokerFailure, brokerIDMissing)
		return diags
	}
	id := *config.BrokerID

	p.report("Checking that broker %d is down and has no replicas", id)
	if diags = explainNotRetired(ctx, run.Kafka, id); diags.HasError() {
		return diags
	}
	p.report("No live broker lists broker %d as running, or as a replica of a topic that the principal may describe", id)

	switch err := run.Kafka.UnregisterBroker(ctx, id); {
	case errors.Is(err, kafkaapi.ErrNotRegistered):
		diags.AddWarning(fmt.Sprintf("Broker %d is not registered", id),
			"Nothing was changed. If the broker was not unregistered earlier, check broker_id.")
	case err != nil:
		diags.AddError(unregisterBrokerFailure, fmt.Sprintf("Broker %d: %s", id, diagnostics.Explain(err, "")))
	default:
		p.report("Unregistered broker %d", id)
	}
	return diags
}

// inUseError says how a broker is still in use, and how to end that.
type inUseError string

func (e inUseError) Error() string { return string(e) }

// explainNotRetired returns the result of checkRetired as a diagnostic.
func explainNotRetired(ctx context.Context, kafka *kafkaapi.Client, id int32) (diags diag.Diagnostics) {
	err := checkRetired(ctx, kafka, id)
	if inUse, ok := errors.AsType[inUseError](err); ok {
		diags.AddError(unregisterBrokerFailure, fmt.Sprintf("Broker %d %s Nothing was changed.", id, inUse))
	} else if err != nil {
		diags.AddError(unregisterBrokerFailure, fmt.Sprintf(
			"The provider cannot prove that broker %d is down and has no replicas: %s Nothing was changed.",
			id, diagnostics.Explain(err, "")))
	}
	return diags
}

// checkRetired returns an error unless a broker is down and has no replicas. Kafka checks neither.
func checkRetired(ctx context.Context, kafka *kafkaapi.Client, id int32) error {
	s, err := overview.Read(ctx, kafka)
	if err != nil {
		return err
	}
	if err := checkUnused(kafkaapi.View{LiveBrokers: s.LiveBrokers(), Topics: s.Topics}, id); err != nil {
		return err
	}

	// A hidden topic may have replicas on the broker.
	for _, b := range s.LogDirs {
		if b.Err != nil {
			return b.Err
		}
	}
	if err := kafka.CheckDescribesAllTopics(ctx, s.UnlistedTopics()); err != nil {
		return err
	}

	if b, ok := withOwnAddress(s.Brokers, id); ok && kafka.Responds(ctx, b) {
		return inUseError(fmt.Sprintf("is fenced, but still running at %s. Stop it first.", b.Address))
	}

	// The snapshot may come from a broker that lags behind the controller.
	return kafka.CheckViews(ctx, func(v kafkaapi.View) error { return checkUnused(v, id) })
}

// withOwnAddress returns a registered broker, unless a live one has taken over its address.
func withOwnAddress(brokers []kafkaapi.Broker, id int32) (kafkaapi.Broker, bool) {
	for _, b := range brokers {
		if b.ID == id {
			isSuccessor := func(other kafkaapi.Broker) bool { return !other.Fenced && other.Address == b.Address }
			return b, !slices.ContainsFunc(brokers, isSuccessor)
		}
	}
	return kafkaapi.Broker{}, false
}

// checkUnused returns an inUseError if the view has the broker as live or as a replica.
func checkUnused(v kafkaapi.View, id int32) error {
	var partitions []string
	for _, t := range v.Topics {
		for _, p := range t.Partitions {
			if slices.Contains(p.Replicas, id) {
				partitions = append(partitions, fmt.Sprintf("%s-%d", t.Name, p.Partition))
			}
		}
	}
	replicas := display.Count(len(partitions), "replica") + ": " + display.Names(partitions)

	switch running := slices.Contains(v.LiveBrokers, id); {
	case running && len(partitions) > 0:
		return inUseError("is running and has " + replicas + ". Move its replicas to other brokers, then stop it.")
	case running:
		return inUseError("is running. Stop it first. Kafka notices a killed broker only after broker.session.timeout.ms.")
	case len(partitions) > 0:
		return inUseError("has " + replicas + ". Move its replicas to other brokers first.")
	}
	return nil
}
