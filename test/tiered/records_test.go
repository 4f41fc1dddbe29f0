// SPDX-License-Identifier: MPL-2.0

package tiered_test

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

var riskLine = regexp.MustCompile(`Risk: (\w+):`)

// verdictOf returns the risks of a topic, and "note" for each other message that names it.
func verdictOf(said acctest.Diagnostics, topic string) string {
	var found []string
	for _, d := range said {
		switch risk := riskLine.FindStringSubmatch(d.Detail); {
		case !d.Contains(`"` + topic + `"`):
		case risk != nil:
			found = append(found, risk[1])
		default:
			found = append(found, "note")
		}
	}
	slices.Sort(found)
	return strings.Join(found, " ")
}

// Each topic has 8 MB, of which the first half is three days old. A group has read a quarter of the large records.
func TestPlainAndTieredTopicsHaveTheSameVerdicts(t *testing.T) {
	h := newHarness(t)
	topics := map[string][]topic{}
	for kind, r := range map[string]testbed.Records{"large": {Count: 20, Bytes: 200_000}, "small": {Count: 2000, Bytes: 2000}} {
		topics[kind] = []topic{h.create(kind+"-plain", plain), h.create(kind+"-tiered", tiered)}
		for _, of := range topics[kind] {
			h.Cluster.ProduceRecords(t, of.name, 1, testbed.Records{Count: r.Count, Bytes: r.Bytes, Age: 3 * day}, r)
		}
		h.Cluster.WaitLocalStart(t, int64(r.Count)*5/4, topics[kind][1].name)
	}
	for _, of := range topics["large"] {
		h.Cluster.Commit(t, of.name, of.name, 10)
	}

	for _, c := range []struct{ key, brokerKey, value, large, small string }{
		{"retention.ms", "log.retention.ms", "432000000", "", ""},
		{"retention.ms", "log.retention.ms", "86400000", "unread_data_loss", "data_loss"},
		{"retention.bytes", "log.retention.bytes", "900000000", "", ""},
		{"retention.bytes", "log.retention.bytes", "7000000", "data_loss", "data_loss"},
		{"retention.bytes", "log.retention.bytes", "4000000", "unread_data_loss", "data_loss"},
		{"max.message.bytes", "message.max.bytes", "500000", "", ""},
		{"max.message.bytes", "message.max.bytes", "250000", "", ""},
		{"max.message.bytes", "message.max.bytes", "102400", "outage", ""},
	} {
		ofDefault := h.Plan(h.Resource("kafka_broker_config"), values{"cluster_default": true, "config": configs{c.brokerKey: c.value}})
		for kind, want := range map[string]string{"large": c.large, "small": c.small} {
			for _, of := range topics[kind] {
				ofTopic := h.Plan(of.resource, of.with(configs{c.key: c.value}))
				for key, said := range map[string]acctest.Diagnostics{c.key: ofTopic.Diagnostics, c.brokerKey: ofDefault.Diagnostics} {
					if got := verdictOf(said, of.name); got != want {
						t.Errorf("%s = %s gives %q for %s, want %q:\n%s", key, c.value, got, of.name, want, said)
					}
				}
			}
		}
	}

	t.Log("Only a tiered topic stops for a limit just above its size, because that size is an estimate.")
	justAbove := configs{"retention.bytes": "9000000"}
	for _, of := range topics {
		h.Plan(of[0].resource, of[0].with(justAbove)).Diagnostics.None(t)
		h.Plan(of[1].resource, of[1].with(justAbove)).Diagnostics.One(t).Expect(t, "does not report their size", "Risk: unread_data_loss:"+of[1].name)
	}

	t.Log("The counts and sizes of lost records include tiered storage.")
	for _, of := range topics["small"] {
		h.Plan(of.resource, of.with(configs{"retention.ms": "86400000"})).Diagnostics.One(t).Expect(t, "2,000 records (about 3.8 MiB)")
		h.Plan(of.resource, nil).Diagnostics.One(t).Expect(t, "4,000 records (about 7.7 MiB)")
	}
}

func TestSizeLimitGetsANoteIfOffsetsHideTheRecords(t *testing.T) {
	h := newHarness(t)
	onlyRemote, compacted := h.create("remote", remote), h.create("compacted", configs{"cleanup.policy": "compact"})
	transactional := h.create("transactional", plain)

	h.Cluster.ProduceRecords(t, onlyRemote.name, 1, testbed.Records{Count: 1, Bytes: 200_000})
	h.Cluster.ProduceAged(t, compacted.name, 0, 1, 0)
	h.produceInTransactions(transactional.name, 3)
	h.Cluster.WaitLocalStart(t, 1, onlyRemote.name)

	for reason, of := range map[string]topic{"in tiered storage": onlyRemote, "Compaction": compacted, "marker of a transaction": transactional} {
		h.Plan(of.resource, of.with(configs{"max.message.bytes": "150000"})).Diagnostics.OneWarning(t).Expect(t, "may reject", reason)
	}
}

// produceInTransactions writes records of 200 kB, and waits for the marker after each.
func (h harness) produceInTransactions(topic string, count int64) {
	h.t.Helper()
	client, err := h.Cluster.NewClient(kgo.TransactionalID(topic), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		h.t.Fatal(err)
	}
	defer client.Close()

	for range count {
		err := errors.Join(client.BeginTransaction(),
			client.ProduceSync(h.t.Context(), &kgo.Record{Topic: topic, Value: make([]byte, 200_000)}).FirstErr(),
			client.EndTransaction(h.t.Context(), kgo.TryCommit))
		if err != nil {
			h.t.Fatal(err)
		}
	}

	admin := h.Cluster.Admin(h.t)
	h.WaitFor("the last marker", func(ctx context.Context) error {
		ends, err := admin.ListEndOffsets(ctx, topic)
		if end, _ := ends.Lookup(topic, 0); end.Offset != 2*count {
			return errors.Join(err, errors.New("it is missing"))
		}
		return nil
	})
}
