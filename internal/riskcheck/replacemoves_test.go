// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// replace returns the findings that rule out an alternative whose only change is its moves, unless it names others.
func (a applying) replace(other Alternative) []risk.Finding {
	if other.Changes == nil {
		other.Changes = []Change{other.Moves}
	}
	findings, err := a.ReplaceMoves(a.t.Context(), other)
	if err != nil {
		a.t.Fatal(err)
	}
	return findings
}

func TestFindingsThatRuleOutAnAlternative(t *testing.T) {
	short := given{ordersOn23(""), brokerHas(1, oneDay)}
	young := topic("orders", "", records(20, time.Hour).on(2, 3))
	compacts := given{topic("orders", "", fakePartition{}.on(2, 3)), brokerHas(1, "log.cleanup.policy=compact")}

	for name, tt := range map[string]struct {
		given       given
		allowsNotes bool
		want        want
	}{
		"equal brokers":         {given: given{ordersOn23("")}},
		"a risk":                {short, true, want{harm("data_loss:orders")}},
		"an accepted risk":      {short.and(accept("*:*")), true, want{harm("data_loss:orders")}},
		"a check without facts": {given{ordersOn23(""), down(1)}, true, want{note("Plan passes without")}},
		"a note":                {compacts, false, want{note("in another way")}},
		"an allowed note":       {compacts, true, nil},
		"a later loss":          {short.and(young), false, want{note("deletes records earlier", `"orders"`, "7 days -> 1 day", "broker 1")}},
		"an allowed later loss": {short.and(young), true, nil},
		"a longer retention":    {given: given{young, brokerHas(1, oneMonth)}},
	} {
		t.Run(name, func(t *testing.T) {
			tt.want.check(t, applyTo(t, tt.given).replace(Alternative{Moves: away(1, 2), AllowsNotes: tt.allowsNotes}))
		})
	}
}

func TestOnlyTheChosenMovesCountForLaterWrites(t *testing.T) {
	// A reset of the topic's retention deletes records only after a move to broker 1.
	g := given{topic("orders", "retention.ms=604800000", records(20, 3*day).on(2)), brokerHas(1, oneDay)}
	harmful, harmless := func() *Moves { return move([]int32{2}, 1) }, func() *Moves { return move([]int32{2}, 3) }
	loss := want{harm("data_loss:orders", "broker 1")}

	for name, tt := range map[string]struct {
		other Alternative
		want  want
	}{
		"in place of harmless ones": {Alternative{Former: harmless(), Moves: harmful()}, loss},
		"in place of harmful ones":  {Alternative{Former: harmful(), Moves: harmless()}, nil},
		"none in their place":       {Alternative{Former: harmful(), Changes: []Change{}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			a := applyTo(t, g).moved(tt.other.Former)
			want{}.check(t, a.replace(tt.other))
			tt.want.check(t, a.judgeTopic("orders", "retention.ms"))
		})
	}
}

func TestRejectedAlternativeLeavesNoTrace(t *testing.T) {
	a := applyTo(t, given{ordersOn23(""), brokerHas(1, oneDay)})
	former, moves := away(3, 2), away(1, 2)
	a.moved(former)

	want{harm("data_loss:orders")}.check(t, a.replace(Alternative{Former: former, Moves: moves, Changes: []Change{moves, copyOf(2)}}))
	if begun := a.writes.all.moves["orders"]; len(begun) != 1 || begun[0].To != 3 {
		t.Errorf("The record has the moves %v", begun)
	}
	if copies := a.Start.changes.ofTopics["orders"].replicas; len(copies) > 0 {
		t.Errorf("The record has the copies %v", copies)
	}
}

func TestChosenAlternativeRecordsItsCopies(t *testing.T) {
	a, moves := applyTo(t, given{ordersOn23("")}), away(1, 2)

	want{}.check(t, a.replace(Alternative{Moves: moves, Changes: []Change{moves, copyOf(2)}}))
	if copies := a.Start.changes.ofTopics["orders"].replicas; len(copies) != 1 {
		t.Errorf("The record has the copies %v", copies)
	}
}

// A check that ends early can lack a finding.
func TestAlternativeNeedsAllItsChecks(t *testing.T) {
	a, moves := applyTo(t, given{ordersOn23("")}), away(1, 2)
	ctx, cancel := context.WithCancel(t.Context())

	_, err := a.ReplaceMoves(ctx, Alternative{Moves: moves, Changes: []Change{moves, ending(cancel)}})
	if !errors.Is(err, context.Canceled) || len(a.writes.all.moves) > 0 {
		t.Errorf("The error is %v, and the record has %v", err, a.writes.all.moves)
	}
}

// ending is a change whose check ends the context.
type ending func()

func (end ending) record(*Facts) { end() }

func TestIsLimited(t *testing.T) {
	unlimited := given{ordersOn23(tieredOn)}
	for name, tt := range map[string]struct {
		given given
		want  bool
	}{
		"its own limit":         {given{ordersOn23(tieredLimited)}, true},
		"the cluster default":   {unlimited.and(defaultHas(brokerLimit)), true},
		"one broker":            {unlimited.and(brokerHas(3, brokerLimit)), true},
		"few rights":            {unlimited.and(brokerHas(3, brokerLimit), denied(readBrokerConfigs)), true},
		"a silent broker":       {unlimited.and(down(3)), false},
		"it has the default":    {unlimited.and(down(3), defaultHas(brokerLimit)), true},
		"no limit":              {unlimited, false},
		"a limit without tiers": {given{ordersOn23("retention.bytes=5"), down(3)}, false},
	} {
		a := applyTo(t, tt.given)
		options := kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: risk.TieredLimitKeys()}
		described := a.cluster.DescribeConfigs(t.Context(), []kafkaapi.Entity{kafkaapi.Topic("orders")}, options)[0]
		if a.Separate().IsLimited(t.Context(), described, []int32{1, 2, 3}) != tt.want {
			t.Errorf("%s: want %t", name, tt.want)
		}
	}
}
