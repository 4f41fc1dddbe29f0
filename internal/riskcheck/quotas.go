// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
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
		reason := ReasonOf(err, diagnostics.Explain(err, ""))
		return []risk.Finding{risk.NotChecked(risk.Outage, "quota/"+q.Name, "whether a change of quotas stops clients", reason)}
	}

	var findings []risk.Finding
	for _, declared := range q.Declared {
		change := effectOf(all, declared.Entity, declared.Quotas, f.Self(ctx))
		change.Dialect = f.ConfigDialect()
		findings = append(findings, change.Findings()...)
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
			writers = writersOf(ctx, f, all, declared.Entity)
		}
		findings = append(findings, change.TrafficFindings(writers)...)
	}
	return findings
}

// limitedWriters returns the Allows to write topics of the users that the ProducerRate of an entity may limit.
func limitedWriters(acls risk.ACLFacts, all allQuotas, e kafkaapi.QuotaEntity) map[string][]risk.ACL {
	isDefault, principal := e.User == kafkaapi.QuotaDefault, "User:"+e.User
	if isDefault {
		principal = "User:*"
	}

	byUser := map[string][]risk.ACL{}
	for _, acl := range acls.Allows(principal, "Topic", "Write") {
		user, isUser := strings.CutPrefix(acl.Principal, "User:")
		_, hasOwnRate := all[kafkaapi.QuotaEntity{User: user}][risk.ProducerRate]
		if isUser && (user == e.User || isDefault && !hasOwnRate) {
			byUser[user] = append(byUser[user], acl)
		}
	}
	return byUser
}

// writersOf returns the traffic of the topics that the users of an entity may write. Without an authorizer, nothing
// links a user to a topic.
func writersOf(ctx context.Context, f *Facts, all allQuotas, e kafkaapi.QuotaEntity) risk.Writers {
	acls, reason, _ := f.ACLs(ctx)
	writers := risk.Writers{Topics: map[string][]string{}, NotRead: reason}

	var topics []string
	for user, allows := range limitedWriters(acls, all, e) {
		var names []string
		names, writers.NotRead = f.AllTopics(ctx)
		for _, name := range names {
			if slices.ContainsFunc(allows, func(acl risk.ACL) bool { return acl.Covers(name) }) {
				writers.Topics[user], topics = append(writers.Topics[user], name), append(topics, name)
			}
		}
	}

	topics = slices.Compact(slices.Sorted(slices.Values(topics)))
	writers.Writes = sizedWrites(ctx, f, topics)

	recent := slices.DeleteFunc(topics, func(name string) bool { return !writers.Writes[name].Recent() })
	writers.Recompressed, reason = f.Recompressed(ctx, recent)
	writers.NotRead = cmp.Or(writers.NotRead, reason)
	return writers
}

// Recompressed returns those of the topics whose records brokers compress again, and why some may be missing.
func (f *Facts) Recompressed(ctx context.Context, topics []string) (found []string, reason risk.Reason) {
	options := kafkaapi.DescribeConfigsOptions{Keys: []string{risk.Compression}}
	return recompressedAmong(f.kafka.DescribeConfigs(ctx, topicEntities(topics), options))
}

func recompressedAmong(topics []kafkaapi.EntityConfigs) (found []string, reason risk.Reason) {
	for _, topic := range topics {
		switch codec, _ := kafkaapi.FindConfig(topic.Configs, risk.Compression); {
		case errors.Is(topic.Err, kafkaapi.ErrUnknownTopic):
		case topic.Err != nil:
			reason = cmp.Or(reason, notRead(topic.Err))
		case risk.Recompresses(codec.Value):
			found = append(found, topic.Entity.Name)
		}
	}
	return found, reason
}

// effectOf returns the quotas in effect for an entity before and after it gets the declared ones.
func effectOf(all allQuotas, e kafkaapi.QuotaEntity, declared kafkaapi.Quotas, self risk.Self) risk.QuotaChange {
	change := risk.QuotaChange{Entity: e.String(), Was: kafkaapi.Quotas{}, Will: kafkaapi.Quotas{}, Inherited: map[string]bool{}}
	for _, inherited := range slices.Backward(precedence(e)) {
		maps.Copy(change.Was, all[inherited])
		if inherited != e {
			maps.Copy(change.Will, all[inherited])
		}
	}
	for key := range change.Will {
		_, isDeclared := declared[key]
		change.Inherited[key] = !isDeclared
	}
	maps.Copy(change.Will, declared)
	change.OfAllAddresses, change.OfUnknownEntity = e.IP == kafkaapi.QuotaDefault, e == UnknownEntity()

	change.LimitsSelf = slices.ContainsFunc(self.Users(), func(name string) bool {
		order := precedence(kafkaapi.QuotaEntity{User: name, ClientID: self.ClientID})
		i := slices.Index(order, e)
		overrides := func(other kafkaapi.QuotaEntity) bool { _, has := all[other][risk.MutationRate]; return has }
		return name != "" && i >= 0 && !slices.ContainsFunc(order[:i], overrides)
	})
	return change
}

// precedence returns the entities whose quotas apply to a client or an address. The first one that has a quota wins (KIP-55).
func precedence(e kafkaapi.QuotaEntity) []kafkaapi.QuotaEntity {
	if e.IP != "" {
		return []kafkaapi.QuotaEntity{e, {IP: kafkaapi.QuotaDefault}}
	}

	levels := func(name string) []string {
		if name == "" {
			return []string{""}
		}
		return []string{name, kafkaapi.QuotaDefault, ""}
	}

	var order []kafkaapi.QuotaEntity
	for _, u := range levels(e.User) {
		for _, c := range levels(e.ClientID) {
			order = append(order, kafkaapi.QuotaEntity{User: u, ClientID: c})
		}
	}
	return order
}
