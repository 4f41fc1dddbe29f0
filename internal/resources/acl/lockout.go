// SPDX-License-Identifier: MPL-2.0

package acl

import (
	"cmp"
	"context"
	"errors"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// withDefault adds the facts about resources without ACLs.
func withDefault(ctx context.Context, run *runstate.Run, authorizer risk.Authorizer) risk.ACLFacts {
	unprotected, err := readUnprotected(ctx, run.Kafka, authorizer)
	if err != nil {
		return risk.ACLFacts{Authorizer: authorizer, Unprotected: risk.Unreadable, Reason: diagnostics.Explain(err, "")}
	}

	facts := risk.ACLFacts{Authorizer: authorizer, Unprotected: unprotected}
	if unprotected != risk.Closed {
		facts.Existing = listResources(ctx, run)
	}
	return facts
}

// listResources leaves out a type that it cannot list. The rules then assume that each such resource is in use.
func listResources(ctx context.Context, run *runstate.Run) map[string][]string {
	existing := map[string][]string{}
	if topics, err := run.Kafka.TopicNames(ctx); err == nil {
		existing["Topic"] = topics
	}

	if groups, reason := run.Groups(ctx); reason == "" {
		existing["Group"] = make([]string, len(groups))
		for i, group := range groups {
			existing["Group"][i] = group.Name
		}
	}
	return existing
}

const (
	allowEveryone = "allow.everyone.if.no.acl.found"
	superUsers    = "super.users"
)

// readUnprotected finds out allow.everyone.if.no.acl.found. Brokers list it if it is set, but hide its value. For all
// but super users, the response about a topic without ACLs shows the value.
func readUnprotected(ctx context.Context, kafka *kafkaapi.Client, authorizer risk.Authorizer) (risk.Unprotected, error) {
	cluster, err := kafka.Cluster(ctx)
	if err != nil || len(cluster.Brokers) == 0 {
		return risk.Unreadable, cmp.Or(err, kafkaapi.ErrBrokerUnavailable)
	}

	options := kafkaapi.DescribeConfigsOptions{Keys: []string{allowEveryone, superUsers}}
	broker := kafka.DescribeConfigs(ctx, []kafkaapi.Entity{kafkaapi.BrokerEntity(cluster.Brokers[0].ID)}, options)[0]
	setting, isSet := kafkaapi.FindConfig(broker.Configs, allowEveryone)
	switch {
	case configset.IsTrue(setting.Value):
		return risk.Open, nil
	case broker.Err == nil && (!isSet || setting.Value != ""):
		return risk.Closed, nil
	case authorizer.ProtectsTopic(kafkaapi.UnprotectedTopic):
		return risk.MaybeOpen, broker.Err
	}

	_, hasSuperUsers := kafkaapi.FindConfig(broker.Configs, superUsers)
	isOrdinaryUser := broker.Err == nil && !hasSuperUsers

	switch probed := kafka.DescribeTopics(ctx, []string{kafkaapi.UnprotectedTopic})[0].Err; {
	case errors.Is(probed, kafkaapi.ErrNotAuthorized):
		return risk.Closed, nil
	case errors.Is(probed, kafkaapi.ErrUnknownTopic) && isOrdinaryUser:
		return risk.Open, nil
	default:
		return risk.MaybeOpen, broker.Err
	}
}
