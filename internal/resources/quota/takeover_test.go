// SPDX-License-Identifier: MPL-2.0

package quota_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const takeoverOfAlice = "overwrite:quota/user=alice"

func ofAlice(config any) values { return values{"entity": values{"user": "alice"}, "config": config} }

// withTwoRates returns a cluster on which a resource has given alice two rates, and a configuration with only one of them.
func withTwoRates(t *testing.T) (_ *acctest.Terraform, owner *acctest.Resource, oneRate values) {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)

	tf := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs()})
	owner = tf.Resource(kafkaQuota)
	tf.Apply(owner, ofAlice(values{"producer_byte_rate": 50000000, "consumer_byte_rate": 70000000})).None(t)
	return tf, owner, ofAlice(values{"producer_byte_rate": 50000000})
}

func TestTakeoverThatRemovesAQuotaStops(t *testing.T) {
	tf, _, oneRate := withTwoRates(t)
	ofBob := tf.Resource(kafkaQuota)
	tf.Apply(ofBob, oneRate.With("entity", values{"user": "bob"})).None(t)

	for name, p := range map[string]*acctest.Plan{
		"a create":        tf.Plan(tf.Resource(kafkaQuota), oneRate),
		"the other form":  tf.Plan(tf.Resource(kafkaQuota), ofType("user", "alice", values{"producer_byte_rate": 50000000})),
		"another entity":  tf.Plan(ofBob, oneRate),
		"a null element":  tf.Plan(tf.Resource(kafkaQuota), ofAlice(values{"producer_byte_rate": 50000000, "consumer_byte_rate": nil})),
		"an unknown rate": tf.Plan(tf.Resource(kafkaQuota), ofAlice(values{"producer_byte_rate": acctest.Unknown})),
	} {
		t.Run(name, func(t *testing.T) {
			stop := p.Diagnostics.Stop(t, takeoverOfAlice)
			if stop.Expect(t, "\n  consumer_byte_rate = 70000000\n", "for only this instance"); stop.Contains("producer_byte_rate") {
				t.Errorf("The error names a declared quota: %s", stop)
			}
		})
	}

	t.Log("Only the plan needs the entry.")
	r := tf.Resource(kafkaQuota)
	p := tf.Accepting(takeoverOfAlice).Plan(r, oneRate)
	p.Diagnostics.OneWarning(t).Expect(t, "Accepted by accept_risks: "+takeoverOfAlice)
	tf.ApplyWalk().Apply(p, nil).NoErrors(t)
	tf.Empty(r, oneRate)
}

func TestTakeoverWarnsWithTheRateThatItReplaces(t *testing.T) {
	tf, _, _ := withTwoRates(t)
	plan := func(producer any) acctest.Diagnostics {
		return tf.Plan(tf.Resource(kafkaQuota), ofAlice(values{"producer_byte_rate": producer, "consumer_byte_rate": 70000000})).Diagnostics
	}

	plan(50000000).None(t)
	plan(acctest.Unknown).NoErrors(t)
	warning := plan(90000000).OneWarning(t)
	if warning.Expect(t, "user=alice", "producer_byte_rate = 50000000"); warning.Contains("consumer_byte_rate") {
		t.Errorf("The warning names a rate that stays: %s", warning)
	}
}

func TestRemovedLineIsNoTakeover(t *testing.T) {
	tf, owner, oneRate := withTwoRates(t)
	tf.Plan(owner, oneRate).Diagnostics.None(t)
	tf.Plan(owner, ofType("user", "alice", values{"producer_byte_rate": 90000000})).Diagnostics.None(t)

	imported := tf.Resource(kafkaQuota)
	tf.Walk().Import(imported, "user=alice").None(t)
	tf.Plan(imported, oneRate).Diagnostics.None(t)

	t.Log("The apply creates first, as with create_before_destroy.")
	replacement := tf.Walk().Replace(owner, oneRate)
	replacement.Diagnostics.None(t)
	w := tf.ApplyWalk()
	w.Make(replacement, nil).NoErrors(t)
	w.Destroy(replacement).NoErrors(t)
	tf.Empty(owner, oneRate)
}

func TestTakeoverThatThePlanCannotSeeOnlyWarnsInTheApply(t *testing.T) {
	for _, attribute := range []string{"entity", "config"} {
		tf, _, oneRate := withTwoRates(t)
		p := tf.Plan(tf.Resource(kafkaQuota), oneRate.With(attribute, acctest.Unknown))
		p.Diagnostics.NoErrors(t)
		tf.ApplyWalk().Apply(p, oneRate).BesidesWarning(t, "consumer_byte_rate = 70000000").NoErrors(t)
	}
}
