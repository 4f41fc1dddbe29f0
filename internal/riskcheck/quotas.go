// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Quotas is the change of one kafka_quota.
type Quotas struct {
	alone
	// Name is that of the resource's entity.
	Name string
	// Declared has the entity that the resource gives up, without quotas, and the one that it declares.
	Declared []EntityQuotas
}

// EntityQuotas has the quotas that an entity gets, with NaN for unknown ones. For the others, it gets the defaults.
type EntityQuotas struct {
	Entity kafkaapi.QuotaEntity
	Quotas kafkaapi.Quotas
}

type allQuotas = map[kafkaapi.QuotaEntity]kafkaapi.Quotas

// Quotas returns all quotas of the cluster. It shares its request with the refresh.
func (f *Facts) Quotas(ctx context.Context) (allQuotas, error) {
	return f.quotas.Get(func() (allQuotas, error) { return f.kafka.AllQuotas(ctx) })
}

func lowQuotas(ctx context.Context, f *Facts, q Quotas) []risk.Finding {
	all, err := f.Quotas(ctx)
	if err != nil {
		reason := diagnostics.Explain(err, "")
		return []risk.Finding{risk.NotChecked(risk.Outage, "quota/"+q.Name, "whether a change of quotas stops clients", reason)}
	}

	var findings []risk.Finding
	for _, declared := range q.Declared {
		findings = append(findings, effectOf(all, declared.Entity, declared.Quotas, f.Self(ctx)).Findings()...)
	}
	return findings
}

func quotasBelowTraffic(ctx context.Context, f *Facts, q Quotas) []risk.Finding {
	all, err := f.Quotas(ctx)
	if err != nil {
		return nil // lowQuotas reports it
	}

	var findings []risk.Finding
	for _, declared := range q.Declared {
		change := effectOf(all, declared.Entity, declared.Quotas, risk.Self{})

		var writers risk.Writers
		if change.Lowers(risk.ProducerRate) && declared.Entity.User != "" {
			writers = writersOf(ctx, f, func(user string) bool { return limits(all, declared.Entity, user) })
		}
		findings = append(findings, change.TrafficFindings(writers)...)
	}
	return findings
}

// limits reports whether the ProducerRate of an entity with a user or the default user may apply to a user.
func limits(all allQuotas, e kafkaapi.QuotaEntity, user string) bool {
	hasOwnRate := all[kafkaapi.QuotaEntity{User: user}][risk.ProducerRate] > 0
	return e.User == user || e.User == kafkaapi.QuotaDefault && !hasOwnRate
}

// writersOf returns the traffic of the topics that some users may write.
func writersOf(ctx context.Context, f *Facts, isLimited func(user string) bool) risk.Writers {
	listed, err := f.kafka.AllACLs(ctx)
	if errors.Is(err, kafkaapi.ErrNoAuthorizer) || errors.Is(err, kafkaapi.ErrUnsupported) {
		return risk.Writers{} // nothing links a user to a topic
	}

	writers := risk.Writers{Topics: map[string][]string{}, NotRead: notRead(err)}
	var all []string
	for _, acl := range listed {
		user, isUser := strings.CutPrefix(acl.Principal, "User:")
		writes := acl.Permission == "Allow" && acl.ResourceType == "Topic" && (acl.Operation == "Write" || acl.Operation == "All")
		if !isUser || !writes || !isLimited(user) {
			continue
		}

		names, reason := f.AllTopics(ctx)
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !risk.ACL(acl).Covers(name) })
		writers.Topics[user] = slices.Compact(slices.Sorted(slices.Values(append(writers.Topics[user], names...))))
		writers.NotRead, all = reason, append(all, names...)
	}

	writers.Writes = sizedWrites(ctx, f, slices.Compact(slices.Sorted(slices.Values(all)))...)
	writers.Recompressed = f.Recompressed(ctx, slices.DeleteFunc(slices.Sorted(maps.Keys(writers.Writes)),
		func(topic string) bool { return !writers.Writes[topic].Recent() }))
	return writers
}

// Recompressed returns those of the topics whose records brokers compress again.
func (f *Facts) Recompressed(ctx context.Context, topics []string) []string {
	var found []string
	options := kafkaapi.DescribeConfigsOptions{Keys: []string{risk.Compression}}
	for _, topic := range f.kafka.DescribeConfigs(ctx, topicEntities(topics), options) {
		codec, _ := kafkaapi.FindConfig(topic.Configs, risk.Compression)
		if risk.Recompresses(codec.Value) {
			found = append(found, topic.Entity.Name)
		}
	}
	return found
}

// effectOf returns the quotas in effect for an entity before and after it gets the declared ones.
func effectOf(all allQuotas, e kafkaapi.QuotaEntity, declared kafkaapi.Quotas, self risk.Self) risk.QuotaChange {
	change := risk.QuotaChange{Entity: e.String(), Was: kafkaapi.Quotas{}, Will: kafkaapi.Quotas{}}
	for _, inherited := range slices.Backward(precedence(e.User, e.ClientID)) {
		maps.Copy(change.Was, all[inherited])
		if inherited != e {
			maps.Copy(change.Will, all[inherited])
		}
	}
	maps.Copy(change.Will, declared)

	change.LimitsSelf = slices.ContainsFunc(self.Users(), func(name string) bool {
		order := precedence(name, self.ClientID)
		i := slices.Index(order, e)
		overrides := func(other kafkaapi.QuotaEntity) bool { return all[other][risk.MutationRate] > 0 }
		return name != "" && i >= 0 && !slices.ContainsFunc(order[:i], overrides)
	})
	return change
}

// precedence returns the entities whose quotas apply to a client. The first one that has a quota wins (KIP-55).
func precedence(user, clientID string) []kafkaapi.QuotaEntity {
	levels := func(name string) []string {
		if name == "" {
			return []string{""}
		}
		return []string{name, kafkaapi.QuotaDefault, ""}
	}

	var order []kafkaapi.QuotaEntity
	for _, u := range levels(user) {
		for _, c := range levels(clientID) {
			order = append(order, kafkaapi.QuotaEntity{User: u, ClientID: c})
		}
	}
	return order
}
