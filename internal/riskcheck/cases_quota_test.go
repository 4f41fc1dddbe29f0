// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"math"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func quotaCases() map[string]cases {
	return map[string]cases{"the values of quotas": quotaValueCases(), "the traffic under a quota": trafficCases()}
}

func hasQuota(user, key string, value float64) fact {
	return func(c *fakeCluster) { c.quotas[kafkaapi.QuotaEntity{User: user}] = kafkaapi.Quotas{key: value} }
}

func setQuota(user, key string, value float64) Quotas {
	return setQuotas(kafkaapi.QuotaEntity{User: user}, kafkaapi.Quotas{key: value})
}

func setQuotas(entity kafkaapi.QuotaEntity, quotas kafkaapi.Quotas) Quotas {
	return Quotas{Name: entity.String(), Declared: []EntityQuotas{{Entity: entity, Quotas: quotas}}}
}

func quotaValueCases() cases {
	const everyUser, rate, mutations = kafkaapi.QuotaDefault, risk.ProducerRate, risk.MutationRate
	slowClient := func(id string) Quotas {
		return setQuotas(kafkaapi.QuotaEntity{ClientID: id}, kafkaapi.Quotas{mutations: 0.001})
	}
	connections := func(address string, rate float64) Quotas {
		return setQuotas(kafkaapi.QuotaEntity{IP: address}, kafkaapi.Quotas{"connection_creation_rate": rate})
	}
	zooKeeper := func(c *fakeCluster) { c.configDialect.StoresZeroQuotas = true }
	oneAddress := kafkaapi.QuotaEntity{IP: "10.0.0.1"}
	onlyOneAddress := func(c *fakeCluster) {
		c.quotas[kafkaapi.QuotaEntity{IP: kafkaapi.QuotaDefault}] = kafkaapi.Quotas{"connection_creation_rate": 0}
		c.quotas[oneAddress] = kafkaapi.Quotas{"connection_creation_rate": 100}
	}
	blockUnknown := setQuotas(UnknownEntity(), kafkaapi.Quotas{"connection_creation_rate": 0})

	return cases{
		harm: scenarios{
			"a rate that brokers round to 0": {change: connections(kafkaapi.QuotaDefault, 1e-6), want: want{harm("lockout:quota/ip=<default>")}},
			"an address inherits 0":          {given: given{zooKeeper, onlyOneAddress}, change: setQuotas(oneAddress, nil), want: want{note("will block", "ip=10.0.0.1")}},
			"0 for an unknown address":       {given: given{zooKeeper}, change: blockUnknown, want: want{note("not known until the apply")}},
			"a default of 0 from before KRaft": {
				given:  given{hasQuota("app", rate, 1e6), hasQuota(everyUser, rate, 0)},
				change: setQuotas(kafkaapi.QuotaEntity{User: "app"}, nil), want: want{harm("outage:quota/user=app")},
			},
			"a first rate of 0":      {given: given{zooKeeper}, change: setQuota("app", rate, 0), want: want{harm("outage:quota/user=app")}},
			"no connections at all":  {given: given{zooKeeper}, change: connections(kafkaapi.QuotaDefault, 0), want: want{harm("lockout:quota/ip=<default>")}},
			"a rate below one batch": {change: setQuota("app", rate, 511), want: want{harm("outage:quota/user=app")}},
			"a removal uncovers a low default": {
				given:  given{hasQuota("app", rate, 1e6), hasQuota(everyUser, rate, 10)},
				change: setQuotas(kafkaapi.QuotaEntity{User: "app"}, nil), want: want{harm("outage:quota/user=app")},
			},
			"Terraform's own mutations":  {change: setQuota("terraform", mutations, 0.001), want: want{harm("lockout:quota/user=terraform")}},
			"the mutations of all users": {change: setQuota(everyUser, mutations, 0.001), want: want{harm("lockout:quota/user=<default>")}},
			"Terraform's client ID":      {change: slowClient("provider"), want: want{harm("lockout:quota/client-id=provider")}},
		},
		beside: scenarios{
			"KRaft rejects 0 for any address": {change: blockUnknown},
			"a fraction of a connection":      {change: connections(kafkaapi.QuotaDefault, 0.5)},
			"the default of 0 is removed":     {given: given{zooKeeper, onlyOneAddress}, change: setQuotas(kafkaapi.QuotaEntity{IP: kafkaapi.QuotaDefault}, nil)},
			"KRaft rejects 0":                 {change: setQuota("app", rate, 0)},
			"a removal without a default":     {given: given{zooKeeper, hasQuota("app", rate, 5)}, change: setQuotas(kafkaapi.QuotaEntity{User: "app"}, nil)},
			"one address is blocked":          {given: given{zooKeeper}, change: connections("10.0.0.1", 0)},
			"one connection each second":      {change: connections(kafkaapi.QuotaDefault, 1)},
			"unknown connections on KRaft":    {change: connections(kafkaapi.QuotaDefault, math.NaN())},
			"a rate of one batch":             {change: setQuota("app", rate, 512)},
			"a low rate rises":                {given: given{hasQuota("app", rate, 10)}, change: setQuota("app", rate, 20)},
			"the mutations of another user":   {change: setQuota("app", mutations, 0.001)},
			"another client ID":               {change: slowClient("other")},
			"Terraform has its own quota":     {given: given{hasQuota("terraform", mutations, 10)}, change: setQuota(everyUser, mutations, 0.001)},
		},
		unread: scenarios{
			"connections with ZooKeeper": {
				given: given{zooKeeper}, change: connections(kafkaapi.QuotaDefault, math.NaN()), want: want{unchecked("lockout:quota/ip=<default>").quiet()},
			},
			"quotas":    {given: given{denied(readQuotas)}, change: setQuota("app", rate, 1e6), want: want{unchecked("outage:quota/user=app", reasonFor(readQuotas))}},
			"the value": {change: setQuota("app", rate, math.NaN()), want: want{unchecked("outage:quota/user=app").quiet()}},
		},
	}
}

func trafficCases() cases {
	const everyUser, rate = kafkaapi.QuotaDefault, risk.ProducerRate
	traffic := records(1, 2*time.Minute).then(59, time.Minute).ofBytes(10_000) // 10,000 bytes per second
	orders := given{acls("Allow app Write Topic orders"), topic("orders", "", traffic)}
	below := want{note("Quota is below the recent traffic", `user "app" may write`)}

	return cases{
		harm: scenarios{
			"a rate below the traffic":    {given: orders, change: setQuota("app", rate, 9_999), want: below},
			"a default below the traffic": {given: orders, change: setQuota(everyUser, rate, 9_999), want: below},
			"brokers compress the records": {
				given: orders.and(topic("orders", "compression.type=zstd", traffic)), change: setQuota("app", rate, 1e6), want: want{note("compress the records")},
			},
			"a much lower rate without traffic": {given: given{hasQuota("app", rate, 1e6)}, change: setQuota("app", rate, 99_999), want: want{note("Much lower quota")}},
		},
		beside: scenarios{
			"a rate above the traffic":    {given: orders, change: setQuota("app", rate, 10_001)},
			"the traffic of another user": {given: orders, change: setQuota("other", rate, 9_999)},
			"an ACL for everyone":         {given: given{acls("Allow * Write Topic orders"), topic("orders", "", traffic)}, change: setQuota("app", rate, 9_999)},
			"the user has its own rate":   {given: orders.and(hasQuota("app", rate, 1e6)), change: setQuota(everyUser, rate, 9_999)},
			"an idle topic is compressed": {given: orders.and(topic("orders", "compression.type=zstd", records(1, day))), change: setQuota("app", rate, 1e6)},
			"a higher rate":               {given: orders.and(hasQuota("app", rate, 1000)), change: setQuota("app", rate, 2000), unsent: []request{readACLs}},
			"a client ID": {
				given: orders, change: setQuotas(kafkaapi.QuotaEntity{ClientID: "app"}, kafkaapi.Quotas{rate: 9_999}), unsent: []request{readACLs},
			},
		},
		unread: scenarios{
			"ACLs":    {given: orders.and(denied(readACLs)), change: setQuota("app", rate, 9_999), want: want{passesWithout(readACLs)}},
			"records": {given: orders.and(denied(readWrites)), change: setQuota("app", rate, 9_999), want: want{passesWithout(readWrites)}},
			"quotas, which the check of values reports": {given: orders.and(denied(readQuotas)), change: setQuota("app", rate, 9_999)},
		},
	}
}
