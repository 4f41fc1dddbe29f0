// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"strings"
	"testing"
)

// expectNote fails the test unless there is one note with all of the texts.
func expectNote(t *testing.T, got []Finding, texts ...string) {
	t.Helper()
	if len(got) != 1 || !got[0].IsNote() {
		t.Fatalf("got %v, want one note", got)
	}
	for _, text := range texts {
		if !strings.Contains(got[0].Summary+"\n"+got[0].Detail, text) {
			t.Errorf("%v lacks %q", got[0], text)
		}
	}
}

func youngRecords(count int64) Records {
	return Records{Partitions: []Partition{{Replicas: []int32{1}, End: count, Bytes: -1}}}
}

func TestOtherWayOfDeletingHasANoteWithoutRecords(t *testing.T) {
	compacted := Values{cleanupPolicy: "compact", minCompactionLag: month}

	for name, c := range map[string]struct {
		own  Values
		edit Edit
		// says is empty if there is no finding.
		says string
	}{
		"compaction begins":       {nil, Edit{Set: Values{cleanupPolicy: "compact"}}, "without a key"},
		"compaction ends":         {compacted, Edit{Set: Values{cleanupPolicy: "delete"}}, "Compaction ends, and the retention"},
		"it ends by a reset":      {compacted, Edit{Reset: []string{cleanupPolicy}}, "compact -> delete"},
		"it ends beside deletion": {Values{cleanupPolicy: "compact,delete"}, Edit{Set: Values{cleanupPolicy: "delete"}}, "Compaction ends"},
		"all cleanup ends":        {compacted, Edit{Set: Values{cleanupPolicy: ""}}, "until a retention applies"},
		"deletion joins it":       {compacted, Edit{Set: Values{cleanupPolicy: "compact,delete"}}, "retention begins"},
		"joins without a limit":   {compacted, Edit{Set: Values{cleanupPolicy: "compact,delete", retentionMs: "-1"}}, "as soon as"},
		"minimum lag":             {compacted, Edit{Reset: []string{minCompactionLag}}, "30 days -> 0"},
		"tombstones":              {compacted, Edit{Set: Values{tombstoneRetention: "0"}}, "tombstones"},
		"inherited tombstones":    {compacted, Edit{Level: DefaultLevel, Set: Values{tombstoneRetention: "0"}}, "tombstones"},
		"longer tombstones":       {compacted, Edit{Set: Values{tombstoneRetention: month}}, ""},
		"not compacted":           {nil, Edit{Set: Values{tombstoneRetention: "0"}}, ""},
		"deletion ends":           {Values{cleanupPolicy: "compact,delete"}, Edit{Set: Values{cleanupPolicy: "compact"}}, ""},
		"another order":           {Values{cleanupPolicy: "compact,delete"}, Edit{Set: Values{cleanupPolicy: "delete,compact"}}, ""},
		"shorter retention":       {nil, Edit{Set: Values{retentionMs: day, retentionBytes: "1"}}, ""},
		"unknown policy":          {compacted, Edit{Set: Values{cleanupPolicy: Unknown}}, ""},
		"another broker":          {compacted, Edit{Level: BrokerLevel, Broker: 2, Set: Values{tombstoneRetention: "0"}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			brokers := map[int32]Layers{1: kafkaDefaults(), 2: kafkaDefaults()}
			got := Inheritance{Topic: "orders", Own: c.own, Brokers: brokers, Planned: c.edit}.Loss().Findings(youngRecords(0))
			if c.says == "" {
				expectLoss(t, got, "")
				return
			}
			expectNote(t, got, otherCleanup, `topic "orders"`, c.says)
		})
	}
}

func TestEndOfCompactionLosesState(t *testing.T) {
	state := StateByName("_schemas")
	findings := func(state State, set Values, count int64) []Finding {
		loss := lossOf(Values{cleanupPolicy: "compact"}, set)
		loss.State = state
		return loss.Findings(youngRecords(count))
	}
	ends := Values{cleanupPolicy: "delete"}

	got := findings(state, ends, 20)
	expectLoss(t, got, DataLoss, "a schema registry", "up to 20 records")
	if count := strings.Count(got[0].Detail, "compact -> delete"); count != 1 {
		t.Errorf("The change is named %d times: %s", count, got[0].Detail)
	}
	expectLoss(t, findings(StateByName("__consumer_offsets"), Values{cleanupPolicy: "compact,delete"}, 20), DataLoss, "Kafka's groups")
	expectLoss(t, findings(state, Values{cleanupPolicy: Unknown}, 20), DataLoss, "was not checked")

	expectNote(t, findings(state, ends, 0))
	expectNote(t, findings(state, Values{cleanupPolicy: "delete", retentionMs: "-1"}, 20))
	expectNote(t, findings(StateByName("schemas"), ends, 20))
	expectNote(t, findings(State{}, Values{cleanupPolicy: Unknown}, 20), Unknown)
	expectNote(t, findings(State{NotRead: Reason{Text: "no permission."}}, ends, 20), "did not check", "no permission.")
}

func TestLimitOnTheSizeLosesState(t *testing.T) {
	loss := lossOf(Values{cleanupPolicy: "compact", retentionMs: "-1", retentionBytes: "1000"}, Values{cleanupPolicy: "delete"})
	loss.State = StateByName("_schemas")
	expectLoss(t, loss.Findings(Records{Partitions: []Partition{{End: 1, Bytes: 10}}}), DataLoss, "a schema registry")
}

func TestDefaultHasOneNoteForAllTopics(t *testing.T) {
	edit := Edit{Level: DefaultLevel, Set: Values{retentionMs: day, tombstoneRetention: "0"}}
	inheritance := Inheritance{Brokers: map[int32]Layers{1: kafkaDefaults()}, Planned: edit}

	var ofTopics []Finding
	for topic, policy := range map[string]string{"prices": "compact", "users": "compact", "clicks": "delete"} {
		one := inheritance
		one.Topic, one.Own = topic, Values{cleanupPolicy: policy}
		ofTopics = append(ofTopics, one.Loss().Findings(youngRecords(0))...)
	}

	got := DefaultFindings("the cluster default", inheritance.DefaultLoss(), ofTopics)
	expectNote(t, got, "the cluster default", "tombstones", `"prices"`, `"users"`)
	if strings.Contains(got[0].Detail, "clicks") || strings.Contains(got[0].Detail, "log.retention.ms") {
		t.Errorf("The note names a shorter retention: %s", got[0].Detail)
	}

	harm := Harm(DataLoss, "clicks", "Lost", "")
	if got := DefaultFindings("the cluster default", inheritance.DefaultLoss(), append(ofTopics, harm)); len(got) != 2 {
		t.Errorf("Beside a risk: %v", got)
	}
	expectNote(t, DefaultFindings("the cluster default", inheritance.DefaultLoss(), nil), "tombstones")
}

func TestBrokersAreClientsOfTheMetadataOfTieredStorage(t *testing.T) {
	if WrittenByBrokers("__remote_log_metadata") {
		t.Error("The removal of the brokers' ACL on this topic would get no message")
	}
}

func TestPolicyInBracketsDoesNotEndCompaction(t *testing.T) {
	for _, policy := range []string{"[compact,delete]", " [compact]", `["compact", "delete"]`} {
		got := lossOf(Values{cleanupPolicy: "compact"}, Values{cleanupPolicy: policy}).Findings(youngRecords(20))
		expectNote(t, got, "Kafka rejects brackets in a list")
		if strings.Contains(got[0].Detail, "Compaction ends") {
			t.Errorf("%s: %s", policy, got[0].Detail)
		}
	}
}

// Brackets change only the message, which is the same with and without a retention.
func TestPolicyInBracketsStillAddsUpWithARetention(t *testing.T) {
	loss := Inheritance{
		Topic:   "_schemas",
		Own:     Values{cleanupPolicy: "compact"},
		Brokers: map[int32]Layers{1: kafkaDefaults().With(DefaultLevel, retentionMs, "-1")},
		Others:  []Edit{{Set: Values{cleanupPolicy: "[compact],delete"}}},
		Planned: Edit{Level: DefaultLevel, Set: Values{retentionMs: month}},
	}.Loss()
	loss.State = StateByName("_schemas")

	expectLoss(t, loss.Findings(youngRecords(20)), DataLoss, "a schema registry")
}
