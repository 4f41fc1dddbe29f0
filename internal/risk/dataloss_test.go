// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
)

// kafkaDefaults returns the layers of a broker without dynamic configs.
func kafkaDefaults() Layers {
	return Layers{StaticLevel: {
		cleanupPolicy: "delete", retentionMs: "604800000", retentionBytes: "-1", minCompactionLag: "0", MinInSync: "1",
		maxCompactionLag: "9223372036854775807", tombstoneRetention: "86400000", uncleanElection: "false",
	}}
}

// lossOf returns the loss of a topic that has Kafka's defaults and its own values.
func lossOf(own, set Values) Loss {
	return Inheritance{Topic: "orders", Own: own, Brokers: map[int32]Layers{1: kafkaDefaults()}, Planned: Edit{Set: set}}.Loss()
}

func TestUnreadRecordsMessage(t *testing.T) {
	got := lossOf(nil, Values{retentionMs: "86400000"}).Findings(Records{
		Partitions: []Partition{{Start: 100, Kept: 1_204_411, End: 2_408_722, Bytes: 6_871_947_674}},
		Groups: []Group{
			{Name: "audit", Committed: map[int32]int64{0: 1_204_411}},
			{Name: "billing", Members: 2, Committed: map[int32]int64{0: 1_156_201}},
		},
	})

	want := Harm(UnreadDataLoss, "orders", `Unread records of topic "orders" will be deleted`,
		"retention.ms: 7 days -> 1 day. Kafka deletes up to 1,204,311 records (about 3.2 GiB).\n"+
			`Group "billing" (2 members) has not read 48,210 of them.`)
	if !slices.Equal(got, []Finding{want}) {
		t.Errorf("got %v", got)
	}
}

func TestCountOfSeveralCausesHasALineOfItsOwn(t *testing.T) {
	got := lossOf(nil, Values{retentionMs: "86400000", retentionBytes: "5000"}).Findings(Records{
		Partitions: []Partition{{Kept: 3, End: 10, Bytes: 1000}},
	})

	if !strings.Contains(fmt.Sprint(got), "\nKafka deletes up to 3 records") {
		t.Errorf("got %v", got)
	}
}

// The resource that takes a value over can be planned later, so the note cannot know of it.
func TestNoteAboutReturningConfigsSaysWhenItDoesNotApply(t *testing.T) {
	got := fmt.Sprint(returningNote(Edit{Level: BrokerLevel}, []string{"log.retention.ms: 7 days -> 1 day"}))

	if !strings.Contains(got, "Ignore this note if another resource") {
		t.Error(got)
	}
}

// A kafka_topic_config in the same plan does not lift the stop.
func TestAdviceForACopyBelowTheMinimumNamesAnApplyOfItsOwn(t *testing.T) {
	got := fmt.Sprint(Copy(ReplicaCount{Topic: "orders", Replicas: 1, InSync: 1}, 2))

	if !strings.Contains(got, "min.insync.replicas = 1 in an apply of its own") {
		t.Error(got)
	}
}

func TestRecordsThatEachRuleReaches(t *testing.T) {
	compacted := Values{cleanupPolicy: "compact", minCompactionLag: "5000"}
	tiered := Values{remoteStorage: "true"}
	guarded := Values{remoteStorage: "true", deletesRemote: "false"}
	records := Records{Partitions: []Partition{{Kept: 3, Local: 4, End: 10, Bytes: 1000}, {ID: 1, Kept: -1, End: 2, Bytes: 200}}}

	for name, c := range map[string]struct {
		own, set Values
		// says is empty if there is no finding.
		says string
	}{
		"age":                     {nil, Values{retentionMs: "1"}, "deletes up to 5 records"},
		"size":                    {nil, Values{retentionBytes: "200"}, "may be deleted retention.bytes: unlimited -> 200 B"},
		"age, and a large size":   {nil, Values{retentionMs: "1", retentionBytes: "1000"}, "deletes up to 5 records"},
		"size in tiered storage":  {tiered, Values{retentionBytes: "100000"}, ""},
		"local retention":         {tiered, Values{"local.retention.ms": "1"}, ""},
		"tiered storage ends":     {tiered, Values{remoteStorage: "false", deletesRemote: "True"}, "deletes up to 4 records"},
		"nothing guards the end":  {tiered, Values{remoteStorage: "false"}, "deletes up to 4 records"},
		"an unknown guard is set": {tiered, Values{remoteStorage: "false", deletesRemote: "false"}, "deletes up to 4 records"},
		"Kafka guards the end":    {guarded, Values{remoteStorage: "false"}, ""},
		"Amazon MSK deletes":      {guarded, Values{remoteStorage: "false", "remote.log.msk.disable.policy": "Delete"}, "deletes up to 4 records"},
		"tiering without policy":  {Values{cleanupPolicy: ""}, tiered, "deletes up to 5 records"},
		"tiered, and no policy":   {tiered, Values{cleanupPolicy: "", retentionMs: "1"}, "deletes up to 5 records"},
		"tiered gets a policy":    {Values{cleanupPolicy: "", remoteStorage: "true"}, Values{cleanupPolicy: "delete"}, ""},
		"tiering begins":          {nil, tiered, ""},
		"deletion begins":         {compacted, Values{cleanupPolicy: "delete"}, "deletes up to 5 records"},
		"deletion without limits": {compacted, Values{cleanupPolicy: "delete", retentionMs: "-1"}, "Compaction ends"},
		"no cleanup":              {nil, Values{cleanupPolicy: "", retentionMs: "1"}, ""},
		"minimum lag":             {compacted, Values{minCompactionLag: "1000"}, "deletes up to 5 records"},
		"maximum lag":             {compacted, Values{maxCompactionLag: "9000"}, ""},
		"tombstones":              {compacted, Values{tombstoneRetention: "1000"}, "deletes up to 5 records"},
		"no compaction":           {nil, Values{tombstoneRetention: "1000"}, ""},
		"unclean election":        {nil, Values{uncleanElection: "true"}, "Unclean elections can delete records"},
	} {
		got := lossOf(c.own, c.set).Findings(records)
		if (len(got) == 0) != (c.says == "") || !strings.Contains(fmt.Sprint(got), c.says) {
			t.Errorf("%s: got %v, want %q", name, got, c.says)
		}
	}
}

func TestStartOfCompactionIsALossWhateverTheLag(t *testing.T) {
	loss := lossOf(nil, Values{cleanupPolicy: "compact,delete", minCompactionLag: day})
	young := Records{Partitions: []Partition{{End: 5, Bytes: -1}}}

	expectLoss(t, loss.Findings(young), DataLoss, "up to 5 records", "without a key at once")
	expectNote(t, loss.Findings(Records{Partitions: []Partition{{Start: 5, End: 5}}}), "without a key")
	expectNote(t, lossOf(Values{cleanupPolicy: "compact", minCompactionLag: month}, Values{minCompactionLag: day}).Findings(young), "earlier")
}

func TestUncleanElectionOfAnOfflinePartition(t *testing.T) {
	loss := lossOf(nil, Values{uncleanElection: "true"})
	got := loss.Findings(Records{Partitions: []Partition{{Offline: true}}, NotRead: Reason{Text: "no leader"}})
	if len(got) != 1 || !strings.Contains(got[0].Summary, "will be deleted") {
		t.Errorf("got %v", got)
	}
}

func TestDefaultOfABrokerReachesOnlyItsReplicas(t *testing.T) {
	inheritance := Inheritance{
		Topic:   "orders",
		Own:     Values{cleanupPolicy: "delete"},
		Brokers: map[int32]Layers{2: {StaticLevel: {cleanupPolicy: "compact", retentionMs: "-1"}}},
		Planned: Edit{Level: BrokerLevel, Broker: 2, Set: Values{retentionMs: "1"}},
	}
	records := Records{Partitions: []Partition{{Replicas: []int32{1}, Kept: 4, End: 9}, {Replicas: []int32{1, 2}, Kept: 3, End: 9}}}

	got := inheritance.Loss().Findings(records)
	if !strings.Contains(fmt.Sprint(got), "(broker 2). Kafka deletes up to 3 records") {
		t.Fatalf("got %v", got)
	}
	if all := DefaultFindings("broker 2", Loss{}, slices.Repeat(got, 7)); len(all) != 7 || all[5].Summary == got[0].Summary {
		t.Errorf("got %v", all)
	}
}

func TestPolicy(t *testing.T) {
	for _, c := range []struct {
		failOn Name
		accept string
		found  Name
		fails  bool
	}{
		{DataLoss, "", UnreadDataLoss, true},
		{UnreadDataLoss, "", DataLoss, true},
		{DataLoss, "data_loss:orders", UnreadDataLoss, true},
		{DataLoss, "unread_data_loss:orders", DataLoss, false},
		{Outage, "*:ord*", Outage, false},
		{Outage, "outage:order", Outage, true},
		{Outage, "", "", false},
	} {
		policy := Policy{FailOn: []Name{c.failOn}, Accept: []string{c.accept}}
		if got := policy.Fails(Finding{Risk: c.found, Object: "orders"}); got != c.fails {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// expectLoss fails the test unless there is one finding with this risk and all of the texts, or none
// for an empty risk.
func expectLoss(t *testing.T, got []Finding, want Name, texts ...string) {
	t.Helper()
	if want == "" && len(got) == 0 {
		return
	}
	if len(got) != 1 || got[0].Risk != want || want == "" {
		t.Errorf("got %v, want one finding with the risk %q", got, want)
		return
	}
	for _, text := range texts {
		if !strings.Contains(got[0].Summary+"\n"+got[0].Detail, text) {
			t.Errorf("%v lacks %q", got[0], text)
		}
	}
}

func TestSizeLimitCountsItsShare(t *testing.T) {
	loss := lossOf(nil, Values{retentionBytes: "8500000"})
	findings := func(committed int64) []Finding {
		return loss.Findings(Records{
			Partitions: []Partition{{Start: 50, End: 10_050, Bytes: 10_000_000}},
			Groups:     []Group{{Name: "billing", Committed: map[int32]int64{0: committed}}},
		})
	}

	expectLoss(t, findings(1550), DataLoss, `Records of topic "orders" may be deleted`, "Kafka deletes up to 1,500 records (about 1.4 MiB).")
	expectLoss(t, findings(1450), UnreadDataLoss, "may be deleted", "has not read 100 of them")
}

func TestOnlyTheCountOfASizeLimitIsAnEstimate(t *testing.T) {
	for name, c := range map[string]struct {
		set        Values
		committed  int64
		risk       Name
		isEstimate bool
	}{
		"read":                  {Values{retentionBytes: "500"}, 6, DataLoss, true},
		"unread":                {Values{retentionBytes: "500"}, 1, UnreadDataLoss, true},
		"unread within an hour": {Values{retentionBytes: "500", retentionMs: day}, 6, UnreadDataLoss, true},
		"age":                   {Values{retentionMs: day}, 10, DataLoss, false},
		"age, and a large size": {Values{retentionBytes: "1000", retentionMs: day}, 10, DataLoss, false},
	} {
		got := lossOf(nil, c.set).Findings(Records{
			Partitions: []Partition{{Kept: 3, KeptSoon: 8, End: 10, Bytes: 1000}},
			Groups:     []Group{{Name: "billing", Committed: map[int32]int64{0: c.committed}}},
		})

		expectLoss(t, got, c.risk)
		for _, text := range []string{"estimate", "a group that is behind"} {
			if strings.Contains(got[0].Detail, text) != c.isEstimate {
				t.Errorf("%s: %v", name, got)
			}
		}
	}
}

func TestSizesIncludeTieredStorage(t *testing.T) {
	const mebibyte = 1 << 20
	tiered := Values{remoteStorage: "true", maxMessageBytes: "1048576"}
	limit := func(bytes int64) Values { return Values{retentionBytes: fmt.Sprint(bytes)} }
	partly := Partition{Kept: 2000, Local: 5000, End: 6000, Bytes: 1000 << 10}
	wholly := Partition{Kept: 2000, Local: 6000, End: 6000}
	unknown := Partition{Kept: 2000, Local: -1, End: 6000, Bytes: 1000 << 10}
	ends := Values{remoteStorage: "false", deletesRemote: "true"}

	for name, c := range map[string]struct {
		partitions []Partition
		set        Values
		risk       Name
		says       string
	}{
		"age":                      {[]Partition{partly}, Values{retentionMs: "1"}, DataLoss, "2,000 records (about 2.0 MiB)."},
		"age, nothing local":       {[]Partition{wholly}, Values{retentionMs: "1"}, DataLoss, "2,000 records."},
		"age, local start unknown": {[]Partition{unknown}, Values{retentionMs: "1"}, DataLoss, "2,000 records."},
		"size of a neighbour":      {[]Partition{partly, wholly}, Values{retentionMs: "1"}, DataLoss, "4,000 records (about 3.9 MiB)."},
		"above the local size":     {[]Partition{partly}, limit(3000 << 10), DataLoss, "up to 3,000 records"},
		"far above":                {[]Partition{partly}, limit(100 << 30), "", ""},
		"above the largest size":   {[]Partition{wholly}, limit(6000 * mebibyte), "", ""},
		"below the largest size":   {[]Partition{wholly}, limit(1000 * mebibyte), DataLoss, "may be deleted"},
		"end":                      {[]Partition{partly}, ends, DataLoss, "up to 5,000 records (about 4.9 MiB)."},
		"end, local start unknown": {[]Partition{unknown}, ends, DataLoss, "may be deleted"},
		"end, all is local":        {[]Partition{{End: 6000, Bytes: 1}}, ends, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			var logs []history.Log
			for i, p := range c.partitions {
				c.partitions[i].ID = int32(i)
				logs = append(logs, history.Log{Partition: int32(i), Local: p.Local, End: p.End, Bytes: p.Bytes})
			}
			records := Records{Partitions: c.partitions}.WithTieredSizes(logs)
			expectLoss(t, lossOf(tiered, c.set).Findings(records), c.risk, c.says)
		})
	}
}

func TestSwitchesThatLoseNoRecords(t *testing.T) {
	for configs, was := range map[string]Values{
		uncleanElection + "=false":                          {uncleanElection: ""},
		uncleanElection + "=TRUE":                           {uncleanElection: "true"},
		deletesRemote + "=true":                             {remoteStorage: "true", deletesRemote: "false"},
		remoteStorage + "=false " + deletesRemote + "=true": {remoteStorage: "false", deletesRemote: "false"},
	} {
		if change, _ := setting(was, configs); len(change.Effects(DataLoss)) > 0 {
			t.Errorf("%s: %v", configs, change.Effects(DataLoss))
		}
	}
}

func TestLossesOnOlderClusters(t *testing.T) {
	records := Records{Partitions: []Partition{{Local: 4, End: 10, Bytes: 1000}}}
	findings := func(dialect ConfigDialect, set Values) []Finding {
		return Inheritance{
			Dialect: dialect, Own: Values{remoteStorage: "true", deletesRemote: "false"},
			Brokers: map[int32]Layers{1: kafkaDefaults()}, Planned: Edit{Set: set},
		}.Loss().Findings(records)
	}

	expectLoss(t, findings(ConfigDialect{HasZooKeeper: true}, Values{remoteStorage: "false"}), DataLoss, "up to 4 records")
	expectNote(t, findings(ConfigDialect{IgnoresUnclean: true}, Values{uncleanElection: "true"}), "no effect before Kafka 3.9")
}

func TestUnknownTieringDoesNotHideAShorterRetention(t *testing.T) {
	change := ConfigChange{
		Was:  Values{cleanupPolicy: "delete", retentionMs: "-1", remoteStorage: "false"},
		Will: Values{cleanupPolicy: "delete", retentionMs: "1000", remoteStorage: Unknown},
	}
	if effects := change.Effects(DataLoss); len(effects) != 1 || effects[0].Difference != "retention.ms: unlimited -> 1 second" {
		t.Errorf("The effects are %+v", effects)
	}
}

func TestCausesShareALineOnlyIfItShowsTheirConfigs(t *testing.T) {
	change := ConfigChange{
		Was:  Values{cleanupPolicy: "compact,delete", retentionMs: month, tombstoneRetention: month},
		Will: Values{cleanupPolicy: "compact,delete", retentionMs: day, tombstoneRetention: day},
	}
	var loss Loss
	for _, effect := range slices.Backward(change.Effects(DataLoss)) {
		loss.causes = append(loss.causes, cause{Effect: effect})
	}
	if got := loss.Causes(); !strings.Contains(got, "\nretention.ms: 30 days -> 1 day") {
		t.Errorf("The retention has no line: %s", got)
	}

	loss = lossOf(Values{cleanupPolicy: "compact"}, Values{cleanupPolicy: "delete", retentionMs: day})
	if got := loss.Causes(); strings.Contains(got, "\n") || !strings.Contains(got, "Compaction ends") {
		t.Errorf("The causes do not share a line: %s", got)
	}
}

// The plan of a config shows the values itself, unlike that of a move.
func TestUnreadGroupsDoNotRepeatAChangeOfConfigs(t *testing.T) {
	records := Records{Partitions: []Partition{{End: 1}}, GroupsNotRead: Reason{Text: "no permission."}}

	got := lossOf(nil, Values{retentionMs: day}).Findings(records)
	if len(got) != 1 || !strings.HasSuffix(got[0].Detail, "loses: no permission.") {
		t.Errorf("got %+v", got)
	}
}
