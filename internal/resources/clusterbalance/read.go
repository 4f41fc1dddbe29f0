// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const keyMinInSync = "min.insync.replicas"

// reading has the responses of the brokers.
type reading struct {
	overview.Snapshot
	// hidden are the topics that brokers store and the principal may not describe.
	hidden []string
	// configs has the throttled replicas, min.insync.replicas and the tiered limit of the topics that may change, and of
	// those with a replica on a demoted broker, by name.
	configs map[string]kafkaapi.EntityConfigs

	awaited kafkaapi.Awaited
	// elects: the cluster elects leaders on request.
	elects bool
	// overestimates: a new leader can overestimate a tiered log.
	overestimates bool
}

// errCannotMove means that the cluster cannot move replicas, or does not show them.
var errCannotMove = errors.New("it does not list, show or reassign replicas as Kafka does since version 2.4")

// readCluster reads all brokers and topics.
func readCluster(ctx context.Context, kafka Kafka, g goal, e earlier) (*cluster, error) {
	snapshot, err := overview.Read(ctx, kafka)
	if err != nil {
		return nil, err
	}
	return readRest(ctx, kafka, snapshot, g, e)
}

// readRest adds to a snapshot the facts that depend on the goal. It fails unless the snapshot has the reassignments in
// progress, and the sizes on at least one broker.
func readRest(ctx context.Context, kafka Kafka, snapshot overview.Snapshot, g goal, e earlier) (*cluster, error) {
	abilities := kafka.Abilities()
	if !abilities.Reassigns || errors.Is(snapshot.MovingErr, kafkaapi.ErrUnsupported) ||
		slices.ContainsFunc(snapshot.Topics, kafkaapi.TopicDescription.HidesReplicas) {
		return nil, errCannotMove
	}
	if snapshot.MovingErr != nil {
		return nil, fmt.Errorf("the reassignments in progress are unknown: %w", snapshot.MovingErr)
	}
	if err := sizesError(snapshot.LogDirs); err != nil {
		return nil, fmt.Errorf("the sizes of the replicas are unknown: %w", err)
	}

	snapshot.LogDirs = kafka.WithConfiguredCordons(ctx, snapshot.LogDirs)
	r := reading{Snapshot: snapshot, awaited: kafka.Awaited(), elects: abilities.ElectsLeaders, overestimates: kafka.OverestimatesTieredLogs()}
	r.hidden = readHidden(ctx, kafka, snapshot)
	// The throttles come last. If a reassignment ends in between, they do not look as if they had been forgotten.
	r.configs = readConfigs(ctx, kafka, snapshot.Topics, g)

	c := newCluster(r, g.keep)
	c.demotion, c.isFirst = e.demotion, e.creates
	e.recognize(ctx, kafka, c)
	return c, ctx.Err()
}

// sizesError returns the error of a broker if none has described its log directories.
func sizesError(responses []kafkaapi.BrokerLogDirs) error {
	if len(responses) == 0 || slices.ContainsFunc(responses, func(b kafkaapi.BrokerLogDirs) bool { return b.Err == nil }) {
		return nil
	}
	return responses[0].Err
}

// readHidden tells the topics that the principal may not describe from those that were just created or deleted.
func readHidden(ctx context.Context, kafka Kafka, snapshot overview.Snapshot) (hidden []string) {
	for _, described := range kafka.DescribeTopics(ctx, snapshot.UnlistedTopics()) {
		if errors.Is(described.Err, kafkaapi.ErrNotAuthorized) {
			hidden = append(hidden, described.Name)
		}
	}
	return hidden
}

func readConfigs(ctx context.Context, kafka Kafka, topics []kafkaapi.TopicDescription, g goal) map[string]kafkaapi.EntityConfigs {
	isOnDemoted := func(p kafkaapi.PartitionDescription) bool { return placement.HasAny(p.Replicas, g.Demoted) }

	var entities []kafkaapi.Entity
	for _, t := range topics {
		if !g.keep.Match(t.Name) || slices.ContainsFunc(t.Partitions, isOnDemoted) {
			entities = append(entities, kafkaapi.Topic(t.Name))
		}
	}

	options := kafkaapi.DescribeConfigsOptions{Keys: append(kafkaapi.ThrottledReplicasKeys(), keyMinInSync)}
	if kafka.OverestimatesTieredLogs() {
		options.Keys = append(options.Keys, risk.TieredLimitKeys()...)
	}

	configs := make(map[string]kafkaapi.EntityConfigs, len(entities))
	for _, described := range kafka.DescribeConfigs(ctx, entities, options) {
		configs[described.Entity.Name] = described
	}
	return configs
}

// readFailure returns the error of a read as a diagnostic.
func readFailure(err error) diag.Diagnostic {
	if errors.Is(err, errCannotMove) {
		return diag.NewErrorDiagnostic("This cluster cannot move replicas", fmt.Sprintf(
			"The provider cannot balance it, because %v. Remove %s, and use the tools of your platform.", err, typeName))
	}
	return diag.NewErrorDiagnostic("Cannot read the balance of the cluster", explain(err))
}

// explain returns the reason of an error and its remedy, as sentences.
func explain(err error) string { return display.Capitalize(diagnostics.Explain(err, "")) }
