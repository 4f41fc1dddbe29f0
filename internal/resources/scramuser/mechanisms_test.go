// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/fakebroker"
)

// likeRedpanda returns a provider for a fake broker that lacks the requests by which the provider knows Apache Kafka.
// The provider logs in as alice, and bob exists too. Both have SCRAM-SHA-256.
func likeRedpanda(t *testing.T) (*acctest.Terraform, *acctest.Resource) {
	t.Helper()
	const password = "canary-present"
	cluster := kfake.MustCluster(kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser(sha256, "alice", password))
	t.Cleanup(cluster.Close)
	listAllUsers(cluster)
	fakebroker.Offer(cluster, kversion.V2_7_0(), fakebroker.Without(kmsg.LeaderAndISR, kmsg.ElectLeaders))

	tf := acctest.New(t, values{
		"bootstrap_servers": cluster.ListenAddrs(), "sasl": values{"mechanism": sha256, "username": "alice", "password": password},
	})
	return tf, created(tf, credential("bob", values{"scram_mechanism": sha256}))
}

func TestCreateOfASecondMechanismStopsOutsideApacheKafka(t *testing.T) {
	const overwritesBob = "overwrite:credential/bob"
	tf, _ := likeRedpanda(t)
	r, second := tf.Resource(scramUser), credential("bob", nil)

	tf.Plan(r, second).Diagnostics.Stop(t, overwritesBob).
		Expect(t, `scram_mechanism = "`+sha256+`"`, "import the credential", `"bob|`+sha256+`"`, "let no resource store a new one")
	tf.Plan(r, credential("alice", nil)).Diagnostics.Stop(t, "lockout:credential/alice")

	protecting := tf.For(t)
	protecting.Provider["protected_principals"] = []string{"User:bob"}
	protecting.Plan(r, second).Diagnostics.Stop(t, "lockout:credential/bob")

	t.Log("The remedy gives an empty plan.")
	imported := tf.Resource(scramUser)
	tf.Walk().Import(imported, "bob|"+sha256).None(t)
	tf.Empty(imported, values{"username": "bob", "scram_mechanism": sha256})

	t.Log("Only the plan needs the entry.")
	tf.ApplyPlan(tf.Accepting(overwritesBob).Plan(r, second)).NoErrors(t)
	tf.Empty(r, second)
}

func TestOtherMechanismPassesForAnUpdateAndANewUser(t *testing.T) {
	tf, bob := likeRedpanda(t)
	tf.Plan(bob, credential("bob", nil)).Diagnostics.NoErrors(t)
	tf.Walk().Replace(bob, credential("bob", nil)).Diagnostics.NoErrors(t)

	both := []values{credential("carol", nil), credential("carol", values{"scram_mechanism": sha256})}
	planning, applying := tf.Walk(), tf.Walk()
	plans := []*acctest.Plan{planning.Plan(tf.Resource(scramUser), both[0]), planning.Plan(tf.Resource(scramUser), both[1])}
	for _, p := range plans {
		append(p.Diagnostics, applying.Apply(p, nil)...).NoErrors(t)
	}
}
