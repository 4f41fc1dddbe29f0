// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const lowerMinimum = "min.insync.replicas=1"

func eligibleLeaders(c *fakeCluster) {
	c.features = map[string]int16{kafkaapi.FeatureEligibleLeaderReplicas: 1}
}

func leaderlessCases() map[string]cases {
	lost := fakePartition{}.on(2, 3)
	kafka3 := given{topic("orders", "min.insync.replicas=2", fakePartition{}, lost, lost), topic("served", ""), down(2), down(3)}
	offline, orders := kafka3.and(eligibleLeaders), want{harm("outage:orders")}
	created := func(c *fakeCluster) { c.settings.HasCreated = func(context.Context, string) bool { return true } }
	metadata := []request{readPartitions, readTopicNames}

	const goesAhead = "The write goes ahead"
	write := MinimumWrite{Entity: kafkaapi.Topic("orders")}

	drifted := setTopic("orders", lowerMinimum)
	drifted.Written = &Written{}

	many, firstFive := offline, want{}
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		many, firstFive = many.and(topic(name, "", lost)), append(firstFive, harm("outage:"+name, "unclean election").without("more"))
	}

	return map[string]cases{"min.insync.replicas while a partition has no leader": {
		harm: scenarios{
			"lowered": {
				given: offline, change: setTopic("orders", lowerMinimum), unsent: []request{readBrokerConfigs, readTopicNames},
				want: want{harm("outage:orders", "partition 1 on brokers [2, 3]", "1 more partition", "unclean election", "If a disk is lost")},
			},
			"reset":                   {given: offline, change: setTopic("orders", "min.insync.replicas"), want: orders},
			"beside an unknown value": {given: offline, change: setTopic("orders", lowerMinimum+" retention.ms=?"), want: orders},
			"the default":             {given: offline, change: setDefault(lowerMinimum), want: orders, unsent: []request{readSizes, readTopicConfigs}},
			"unread brokers":          {given: offline, change: unreadDefault(lowerMinimum), want: orders},
			"before a write":          {given: offline, change: MinimumWrite{Entity: kafkaapi.Topic("orders")}, want: orders},
			"six topics": {
				given: many, change: setDefault(lowerMinimum),
				want: slices.Concat(firstFive, want{harm("outage:orders", "more topics", `"orders"`, "partition 1").without("unclean election")}),
			},
		},
		beside: scenarios{
			"all have a leader":           {given: offline, change: setTopic("served", lowerMinimum)},
			"no eligible leader replicas": {given: kafka3, change: setTopic("orders", lowerMinimum), unsent: metadata},
			"another config":              {given: offline, change: setTopic("orders", "retention.ms=1"), unsent: metadata},
			"another default":             {given: offline, change: setDefault("log.retention.ms=1"), unsent: metadata},
			"an unknown value":            {given: offline, change: setTopic("orders", "min.insync.replicas=?"), unsent: metadata},
			"one broker":                  {given: offline, change: setBroker(1, lowerMinimum), unsent: metadata},
			"a MinimumWrite follows":      {given: offline, change: drifted, unsent: metadata},
			"a missing topic":             {given: offline, change: setTopic("new", lowerMinimum)},
			"a topic of the same apply":   {given: offline.and(created), change: MinimumWrite{Entity: kafkaapi.ClusterDefault()}},
		},
		unread: scenarios{
			"the topic":  {given: offline.and(denied(readPartitions)), change: setTopic("orders", lowerMinimum), want: want{passesWithout(readPartitions)}},
			"all topics": {given: offline.and(denied(readTopicNames)), change: setDefault(lowerMinimum), want: want{passesWithout(readTopicNames)}},
			"a plan that times out": {
				given:  offline.and(failing(readPartitions, context.DeadlineExceeded)),
				change: setTopic("orders", lowerMinimum), want: want{note("run it again").without(goesAhead)},
			},
			"a write that times out": {
				given:  offline.and(failing(readPartitions, context.DeadlineExceeded)),
				change: write, want: want{note("in time", goesAhead).without("again", "context")},
			},
			"an interrupted write": {
				given: offline.and(failing(readPartitions, context.Canceled)), change: write, want: want{note("interrupted").without(goesAhead)},
			},
			"a write without a broker": {
				given: offline.and(failing(readPartitions, kafkaapi.ErrBrokerUnavailable)), change: write, want: want{note(goesAhead).without("again")},
			},
			"a write without permission": {given: offline.and(denied(readPartitions)), change: write, want: want{note(reasonFor(readPartitions), goesAhead)}},
		},
	}}
}

func TestPartitionThatOnlyLooksOffline(t *testing.T) {
	for name, p := range map[string]kafkaapi.PartitionDescription{
		"the leader lacks the listener":       {Leader: -1, Replicas: []int32{1}, InSyncReplicas: []int32{1}},
		"the platform hides replicas":         {Leader: -1},
		"the platform hides replicas in sync": {Leader: 0, Replicas: []int32{0}},
	} {
		if found := withoutReplicaInSync([]kafkaapi.TopicDescription{{Partitions: []kafkaapi.PartitionDescription{p}}}); len(found) > 0 {
			t.Errorf("%s: %v", name, found)
		}
	}
}

func TestPlanSharesThePartitionsAndEachWriteReadsThem(t *testing.T) {
	cluster := given{topic("orders", "", fakePartition{}.on(1, 2, 3)), eligibleLeaders}.cluster()
	facts := (&ApplyFacts{Start: cluster.facts()}).Recent()
	write := MinimumWrite{Entity: kafkaapi.Topic("orders")}

	Check(t.Context(), cluster.facts(), setTopic("orders", "min.insync.replicas=2"))
	Check(t.Context(), facts, write)
	Check(t.Context(), facts, write)
	if n := cluster.count(readPartitions); n != 3 {
		t.Errorf("One plan and two writes have read the partitions %d times", n)
	}
}
