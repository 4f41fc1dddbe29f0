// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const stopsOrders = "outage:orders"

// withProducers returns a provider for a fake broker whose topic orders has a new record, and the credentials of the
// only users that may write to it.
func withProducers(t *testing.T, users ...string) (*acctest.Terraform, []*acctest.Resource) {
	t.Helper()
	return producersOf(t, withRecord(t), users...)
}

// withRecord returns a fake broker whose topic orders has a new record.
func withRecord(t *testing.T) *kfake.Cluster {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	t.Cleanup(cluster.Close)
	listAllUsers(cluster)

	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return cluster
}

func producersOf(t *testing.T, cluster *kfake.Cluster, users ...string) (*acctest.Terraform, []*acctest.Resource) {
	t.Helper()
	tf := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs()})
	var credentials []*acctest.Resource
	for _, user := range users {
		credentials = append(credentials, created(tf, credential(user, nil)))
		tf.Apply(tf.Resource("kafka_acl"), values{
			"acl_principal": "User:" + user, "acl_operation": "Write", "acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": "orders",
		})
	}
	return tf, credentials
}

func created(tf *acctest.Terraform, config values) *acctest.Resource {
	r := tf.Resource(scramUser)
	tf.Apply(r, config)
	return r
}

func TestPlanStopsBeforeAProducerLosesItsOnlyLogin(t *testing.T) {
	for name, wanted := range map[string]values{
		"a deletion":        nil,
		"another user":      credential("bob", nil),
		"another mechanism": credential("alice", values{"scram_mechanism": sha256}),
	} {
		t.Run(name, func(t *testing.T) {
			tf, all := withProducers(t, "alice")
			tf.Plan(all[0], wanted).Diagnostics.Stop(t, stopsOrders).Expect(t, `every present credential of "User:alice"`)

			p := tf.Accepting(stopsOrders).Plan(all[0], wanted)
			p.Diagnostics.NoErrors(t)
			p.Diagnostics.Expect(t, "Accepted by accept_risks: "+stopsOrders)
			tf.ApplyPlan(p).None(t)
		})
	}
}

func TestLoginThatMayStayHasOnlyANote(t *testing.T) {
	const note = "Change of a credential may stop a running application"
	tf, all := withProducers(t, "alice")
	alice := all[0]
	created(tf, credential("bob", nil))

	for _, wanted := range []values{
		rotated, credential("", values{"username": acctest.Unknown}), credential("alice", values{"scram_mechanism": acctest.Unknown}),
	} {
		tf.Plan(alice, wanted).Diagnostics.OneWarning(t).Expect(t, note)
	}

	said := tf.Plan(alice, credential("bob", nil)).Diagnostics
	said.Stop(t, "overwrite:credential/bob")
	said.Expect(t, note)
	tf.Accepting("overwrite:credential/bob").Plan(alice, credential("bob", nil)).Diagnostics.NoErrors(t)
	tf.Accepting(overwritesAlice).Walk().Replace(alice, rotated).Diagnostics.NoErrors(t)

	created(tf, credential("alice", values{"scram_mechanism": sha256}))
	tf.Plan(alice, nil).Diagnostics.OneWarning(t).Expect(t, note)
}

func TestDeletedCredentialsOfOnePlanAddUp(t *testing.T) {
	t.Run("two users", func(t *testing.T) {
		tf, all := withProducers(t, "alice", "bob")
		inEveryOrder(t, tf, [2]*acctest.Resource(all), [2]values{nil, credential("bob", nil)})
		inEveryOrder(t, tf, [2]*acctest.Resource(all), [2]values{nil, nil}, stopsOrders)
	})

	t.Run("two mechanisms", func(t *testing.T) {
		tf, all := withProducers(t, "alice")
		weak := credential("alice", values{"scram_mechanism": sha256})
		both := [2]*acctest.Resource{all[0], created(tf, weak)}
		inEveryOrder(t, tf, both, [2]values{nil, weak})
		inEveryOrder(t, tf, both, [2]values{nil, nil}, stopsOrders)
	})

	t.Run("two users without ACLs, on a topic that everyone may write", func(t *testing.T) {
		tf, _ := withProducers(t)
		tf.Apply(tf.Resource("kafka_acl"), values{
			"acl_principal": "User:*", "acl_operation": "Write", "acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": "orders",
		})
		both := [2]*acctest.Resource{created(tf, credential("alice", nil)), created(tf, credential("bob", nil))}
		inEveryOrder(t, tf, both, [2]values{nil, credential("bob", nil)})
		inEveryOrder(t, tf, both, [2]values{nil, nil}, "outage:credential/alice", "outage:credential/bob")
		inEveryOrder(t, tf.Accepting("outage:credential/alice"), both, [2]values{nil, nil}, "outage:credential/bob")

		t.Log("Only the plan needs the entries.")
		planning, applying := tf.Accepting("outage:credential/*").Walk(), tf.Walk()
		for _, r := range both {
			applying.Apply(planning.Plan(r, nil), nil).None(t)
		}
	})

	t.Run("a rename without a moved block", func(t *testing.T) {
		tf, all := withProducers(t, "alice")
		inEveryOrder(t, tf, [2]*acctest.Resource{all[0], tf.Resource(scramUser)}, [2]values{nil, rotated}, stopsOrders, overwritesAlice)
	})
}
