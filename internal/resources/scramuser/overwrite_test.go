// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const overwritesAlice = "overwrite:credential/alice"

// withAlice returns a provider for a fake broker, and the resource that has created the credential of alice there.
func withAlice(t *testing.T) (*acctest.Terraform, *acctest.Resource) {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	listAllUsers(cluster)

	tf := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs()})
	r := tf.Resource(scramUser)
	tf.Apply(r, credential("alice", nil)).None(t)
	return tf, r
}

func importAlice(t *testing.T, tf *acctest.Terraform) *acctest.Resource {
	t.Helper()
	r := tf.Resource(scramUser)
	tf.Walk().Import(r, "alice|"+sha512).None(t)
	return r
}

func TestCreateStopsBeforeItReplacesAPassword(t *testing.T) {
	tf, _ := withAlice(t)
	r, config := tf.Resource(scramUser), credential("alice", values{"scram_iterations": 5000})

	tf.Plan(r, config).Diagnostics.Stop(t, overwritesAlice).Expect(t, "can no longer log in", "declare neither password nor password_wo",
		"password_wo_version", "alice|"+sha512, "If an interrupted apply wrote this password, accept the risk.")
	tf.Plan(r, config.With("scram_mechanism", sha256)).Diagnostics.None(t)

	tf.Accepting(overwritesAlice).Apply(r, config).Expect(t, "Accepted by accept_risks: "+overwritesAlice)
	tf.Empty(r, config)
}

func TestCredentialInTheStateMayGetAnotherPassword(t *testing.T) {
	rotated := credential("alice", values{"password_wo": "canary-next", "password_wo_version": "2"})

	t.Run("rotation", func(t *testing.T) {
		tf, r := withAlice(t)
		tf.Apply(r, rotated).None(t)
	})

	t.Run("rename", func(t *testing.T) {
		for _, order := range [][]int{{0, 1}, {1, 0}} {
			tf, former := withAlice(t)
			renamed, w := tf.Resource(scramUser), tf.Walk()
			append(w.Refresh(former), w.Plan(renamed, rotated).Diagnostics...).None(t)

			tf.ApplyTogether([]*acctest.Resource{former, renamed}, []values{nil, rotated}, []int{0, 1}, order)
			tf.Empty(renamed, rotated)
		}
	})

	t.Run("replacement", func(t *testing.T) {
		for _, refreshes := range []bool{true, false} {
			tf, r := withAlice(t)
			w := tf.Walk()
			if refreshes {
				w.Refresh(r).None(t)
			}
			p := w.Replace(r, rotated)
			append(p.Diagnostics, tf.ApplyPlan(p)...).NoErrors(t)
			tf.Empty(r, rotated)
		}
	})

	t.Run("create_before_destroy", func(t *testing.T) {
		tf, r := withAlice(t)
		p, w := tf.Walk().Replace(r, rotated), tf.ApplyWalk()
		append(w.Make(p, nil), w.Destroy(p)...).NoErrors(t)
		tf.Empty(r, rotated)
	})
}

func TestFirstPasswordOfAnImportedCredentialStops(t *testing.T) {
	tf, _ := withAlice(t)
	for _, config := range []values{
		{"password": "canary-next"},
		{"password": acctest.Unknown},
		{"password_wo": "canary-next", "password_wo_version": "1"},
		{"password_wo": "canary-next", "scram_iterations": 5000},
	} {
		tf.Plan(importAlice(t, tf), ofAlice(config)).Diagnostics.Stop(t, overwritesAlice).
			Expect(t, "declare neither password, password_wo nor password_wo_version", "interrupted apply")
	}

	t.Log("An import without a password passes, and so does an update that writes none.")
	r := importAlice(t, tf)
	tf.Empty(r, ofAlice(values{}))
	tf.Apply(r, ofAlice(values{"timeouts": values{"update": "1m"}})).None(t)

	first := ofAlice(values{"password_wo": "canary-next", "scram_iterations": 5000})
	tf.Plan(r, first).Diagnostics.Stop(t, overwritesAlice)
	tf.Accepting(overwritesAlice).Apply(r, first).Expect(t, "Accepted by accept_risks: "+overwritesAlice)

	t.Log("The next password is a rotation, although the state has no sign of the first one.")
	tf.Apply(r, first.With("password_wo_version", "1"))
}

func TestPasswordOfAProtectedPrincipalHasOneError(t *testing.T) {
	tf, _ := withAlice(t)
	tf.Provider["protected_principals"] = []string{"User:alice"}
	for _, r := range []*acctest.Resource{tf.Resource(scramUser), importAlice(t, tf)} {
		tf.Plan(r, credential("alice", nil)).Diagnostics.Stop(t, "lockout:credential/alice")
	}
}
