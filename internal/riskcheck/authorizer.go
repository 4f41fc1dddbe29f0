// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// listedACLs has the ACLs of the cluster, or why they could not be listed.
type listedACLs struct {
	authorizer risk.Authorizer
	err        error
}

// ACLs returns the ACLs of the cluster, without the facts about resources that have none. It shares its request with
// the refresh. reason says why they could not be listed, and apply is false if ACLs decide nothing in this cluster.
func (f *Facts) ACLs(ctx context.Context) (facts risk.ACLFacts, reason risk.Reason, apply bool) {
	listed := f.listedACLs(ctx)
	if errors.Is(listed.err, kafkaapi.ErrNoAuthorizer) || errors.Is(listed.err, kafkaapi.ErrUnsupported) {
		return risk.ACLFacts{}, risk.Reason{}, false
	}
	return risk.ACLFacts{Authorizer: listed.authorizer}, notRead(listed.err), true
}

func (f *Facts) listedACLs(ctx context.Context) listedACLs {
	return f.acls.Value(func() listedACLs {
		listed, err := f.kafka.AllACLs(ctx)
		if err != nil {
			return listedACLs{err: err}
		}

		acls := make([]risk.ACL, 0, len(listed))
		for _, acl := range listed {
			acls = append(acls, risk.ACL(acl))
		}

		authorizer := risk.NewAuthorizer(acls, f.Self(ctx))
		authorizer.Dialect = risk.Dialect(f.kafka.ACLDialect())
		return listedACLs{authorizer: authorizer}
	})
}

// ACLsWithDefault is ACLs with the facts about resources that have none. Call it after ACLs has succeeded.
func (f *Facts) ACLsWithDefault(ctx context.Context) risk.ACLFacts {
	return f.aclDefault.Value(func() risk.ACLFacts {
		facts := f.aclsWithUnprotected(ctx)
		if facts.Unprotected == risk.Open || facts.Unprotected == risk.MaybeOpen {
			facts.Existing = f.resourceNames(ctx)
		}
		return facts
	})
}

// aclsWithUnprotected is ACLsWithDefault without the names of topics and groups.
func (f *Facts) aclsWithUnprotected(ctx context.Context) risk.ACLFacts {
	return f.aclUnprotected.Value(func() risk.ACLFacts {
		authorizer := f.listedACLs(ctx).authorizer
		unprotected, err := readUnprotected(ctx, f.kafka, authorizer)
		if err != nil {
			return risk.ACLFacts{Authorizer: authorizer, Unprotected: risk.Unreadable, Reason: notRead(err)}
		}
		return risk.ACLFacts{Authorizer: authorizer, Unprotected: unprotected, Policy: f.settings.Policy, InApply: f.settings.IsApply}
	})
}

// resourceNames leaves out a type that it cannot list. The rules then assume that each such resource is in use.
func (f *Facts) resourceNames(ctx context.Context) map[string][]string {
	existing := map[string][]string{}
	if topics := f.topicNames(ctx); !topics.notRead.IsSet() {
		existing["Topic"] = topics.names
	}

	if names, reason := f.groupNames(ctx); !reason.IsSet() {
		existing["Group"] = names
	}
	return existing
}

func (f *Facts) groupNames(ctx context.Context) (names []string, reason risk.Reason) {
	groups, reason := f.Groups(ctx)
	for _, group := range groups {
		names = append(names, group.Name)
	}
	return names, reason
}

// hasUsers reports whether a first ACL closes a topic that has had records, or a group or a transactional ID that
// exists. reason says why there may be one although it has found none.
func (f *Facts) hasUsers(ctx context.Context, facts risk.ACLFacts, acl risk.ACL) (found bool, reason risk.Reason) {
	switch acl.ResourceType {
	case "Topic":
		topics := f.topicNames(ctx)
		used, reason := f.withPastRecords(ctx, facts.ClosedBy(acl, topics.names))
		return len(used) > 0, cmp.Or(topics.notRead, reason)
	case "Group":
		names, reason := f.groupNames(ctx)
		return len(facts.ClosedBy(acl, names)) > 0, reason
	case "TransactionalID":
		listed := f.listedTransactions(ctx)
		ids := slices.Concat(slices.Collect(maps.Values(listed.byCoordinator))...)
		return len(facts.ClosedBy(acl, ids)) > 0, notRead(listed.err)
	default:
		return false, risk.Reason{}
	}
}

const (
	allowEveryone = "allow.everyone.if.no.acl.found"
	superUsers    = "super.users"
)

// readUnprotected finds out allow.everyone.if.no.acl.found. Brokers list it if it is set, but hide its value. For all
// but super users, the response about a topic without ACLs shows the value.
func readUnprotected(ctx context.Context, kafka cluster, authorizer risk.Authorizer) (risk.Unprotected, error) {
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
