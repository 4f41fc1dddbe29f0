// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const (
	noLimit   = "retention.ms=-1"
	fortnight = "retention.ms=1209600000"
)

// resetCases have records that are too young for Kafka's 7 days.
func resetCases() cases {
	orders := func(configs string) given { return given{topic("orders", configs, records(10, day))} }
	reset := func(keys string) Change { return setTopic("orders", keys) }
	stops := func(texts ...string) want {
		return want{harm("overwrite:orders", append(texts, `topic "orders"`, "If the present value must stay", `on_destroy = "keep"`)...)}
	}
	reported := setTopic("orders", "retention.ms")
	reported.Reported = []string{"retention.ms"}

	return cases{
		harm: scenarios{
			"a reset of the retention": {given: orders(noLimit), change: reset("retention.ms"), want: stops("unlimited -> 7 days")},
			"a reset of the size limit": {
				given: orders("retention.bytes=-1").and(defaultHas("log.retention.bytes=1000000")), change: reset("retention.bytes"), want: stops("retention.bytes"),
			},
			"a reset of compaction": {given: orders("cleanup.policy=compact"), change: reset("cleanup.policy"), want: stops("even the newest record of a key")},
			"a reset at one broker": {
				given: orders(fortnight).and(defaultHas("log.retention.ms=-1"), brokerHas(2, "log.retention.ms=604800000")), change: reset("retention.ms"), want: stops("broker 2"),
			},
			"a reset of old records is a loss": {
				given: given{topic("orders", noLimit, records(10, 8*day))}, change: reset("retention.ms"), want: want{harm("data_loss:orders")},
			},
		},
		beside: scenarios{
			"the user writes the shorter retention": {given: orders(noLimit), change: reset("retention.ms=604800000")},
			"the inherited value keeps as much":     {given: orders(fortnight).and(defaultHas("log." + fortnight)), change: reset("retention.ms")},
			"the policy stays compact":              {given: orders(noLimit + " cleanup.policy=compact"), change: reset("retention.ms")},
			"a reset without records":               {given: given{topic("orders", noLimit)}, change: reset("retention.ms")},
			"the resource reports the reset":        {given: orders(noLimit), change: reported},
			"a reset beside a written retention":    {given: orders(noLimit + " retention.bytes=5000000"), change: reset(fortnight + " retention.bytes")},
			"a reset that makes a written policy less harmful": {
				given:  orders("cleanup.policy=compact retention.ms=259200000"),
				change: reset("cleanup.policy=delete retention.ms"), want: want{note("in another way")},
			},
		},
		unread: scenarios{
			"the offsets of a reset": {
				given: orders(noLimit).and(denied(readOffsets)), change: reset("retention.ms"), want: want{unchecked("unread_data_loss:orders")},
			},
		},
	}
}

func TestResetOfADefaultHasOneRiskThatNamesItsTopics(t *testing.T) {
	topics := given{
		topic("audit", "", records(1, day)), topic("orders", "", records(1, day)), topic("old", "", records(1, 8*day)),
		topic("empty", ""), topic("own", fortnight, records(1, day)),
	}

	for id, c := range map[string]struct {
		has    fact
		change Change
	}{
		"overwrite:broker/default": {defaultHas("log." + noLimit), setDefault("log.retention.ms")},
		"overwrite:broker/2":       {brokerHas(2, "log."+noLimit), setBroker(2, "log.retention.ms")},
	} {
		cluster := topics.and(c.has).cluster()
		want{
			harm("data_loss:old"), harm(id, `the topics "audit", "orders" when`),
		}.check(t, Check(t.Context(), cluster.facts(), cluster.planned(c.change)))
	}
}

func TestWriteOverAnOutsideValueOnBrokers(t *testing.T) {
	const key, week = "log.retention.ms", "604800000"
	topics := given{topic("orders", "", records(1, day)), topic("own", fortnight, records(1, day))}

	for id, c := range map[string]struct {
		has   func(string) fact
		write func(string) *BrokerConfigs
	}{
		"overwrite:broker/default": {defaultHas, setDefault},
		"overwrite:broker/2":       {func(v string) fact { return brokerHas(2, v) }, func(v string) *BrokerConfigs { return setBroker(2, v) }},
	} {
		judge := func(has fact, last *string) []risk.Finding {
			cluster, change := topics.and(has).cluster(), c.write(key+"="+week)
			change.Last = map[string]*string{key: last}
			return Check(t.Context(), cluster.facts(), cluster.planned(change))
		}

		stops := want{harm(id, "set outside Terraform", `"log.retention.ms" = "-1"`, `records of topic "orders" when`)}
		stops.check(t, judge(c.has("log."+noLimit), new(week)))
		stops.check(t, judge(c.has("log."+noLimit), nil))
		want{}.check(t, judge(c.has("log."+noLimit), new("-1")))
		want{}.check(t, judge(brokerHas(1, "log."+noLimit), nil)) // the write does not replace that one
	}
}

// The second plan of a replacement has no state, and must not take the verdict of the first from a later resource.
func TestReplacedResourceAddsUpLikeItsUpdate(t *testing.T) {
	cluster := given{topic("orders", noLimit, records(1, day)), defaultHas("log.cleanup.policy=compact")}.cluster()
	first := setTopic("orders", fortnight)
	first.Last = map[string]*string{"retention.ms": nil}

	facts := cluster.facts()
	want{}.check(t, Check(t.Context(), facts, cluster.planned(first)))
	want{}.check(t, Check(t.Context(), facts, cluster.planned(setTopic("orders", fortnight))))
	want{harm("overwrite:orders")}.check(t, Check(t.Context(), facts, cluster.planned(setDefault("log.cleanup.policy=delete"))))
}

func TestResetHasTheSameIDsInEachOrder(t *testing.T) {
	for name, c := range map[string]struct {
		own, reset, lower string
		want              []string
	}{
		"only both shorten the retention": {fortnight, "retention.ms", "log.retention.ms=1036800000", []string{"overwrite:orders"}},
		"only both delete records now": {
			"cleanup.policy=compact", "cleanup.policy", "log.retention.ms=86400000", []string{"data_loss:orders", "overwrite:orders"},
		},
	} {
		for _, isReversed := range []bool{false, true} {
			cluster := given{topic("orders", c.own, records(1, 10*day)), defaultHas("log.retention.ms=2592000000")}.cluster()
			changes := []Change{setTopic("orders", c.reset), setDefault(c.lower)}
			if isReversed {
				slices.Reverse(changes)
			}

			var ids []string
			facts := cluster.facts()
			for _, change := range changes {
				for _, f := range slices.DeleteFunc(Check(t.Context(), facts, cluster.planned(change)), risk.Finding.IsNote) {
					ids = append(ids, f.ID())
				}
			}
			if slices.Sort(ids); !slices.Equal(ids, c.want) {
				t.Errorf("%s, reversed: %t: got %q, want %q", name, isReversed, ids, c.want)
			}
		}
	}
}
