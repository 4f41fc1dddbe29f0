// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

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

	tf.Plan(r, config).Diagnostics.Stop(t, overwritesAlice).Expect(t, "can no longer log in",
		"add a moved block", "Also move what generates the password. Otherwise, to keep the password, let no resource store a new one, "+
			"and declare no password, password_wo or password_wo_version for this instance. Then run terraform untaint ADDRESS if it is tainted",
		"alice|"+sha512, "If an interrupted apply wrote this password, accept the risk.")
	tf.Plan(r, config.With("scram_mechanism", sha256)).Diagnostics.None(t)

	tf.Accepting(overwritesAlice).Apply(r, config).Expect(t, "Accepted by accept_risks: "+overwritesAlice)
	tf.Empty(r, config)
}

var rotated = credential("alice", values{"password_wo": "canary-next", "password_wo_version": "2"})

// A moved block gives the state to the new address, so the provider sees the same as in a rotation.
func TestCredentialInTheStateMayGetAnotherPassword(t *testing.T) {
	tf, r := withAlice(t)
	tf.Apply(r.Copy(), rotated).None(t)

	tf.Apply(r, rotated).None(t)
	if private := r.Private(); strings.Contains(private, "planned_from") {
		t.Errorf("The state keeps a note of the plan: %s", private)
	}
}

func TestUpdateStopsBeforeItTakesOverACredential(t *testing.T) {
	for name, former := range map[string]values{
		"username":        credential("bob", nil),
		"scram_mechanism": credential("alice", values{"scram_mechanism": sha256}),
	} {
		t.Run(name, func(t *testing.T) {
			tf, _ := withAlice(t)
			r := tf.Resource(scramUser)
			tf.Apply(r, former).None(t)

			tf.Plan(r, credential("carol", nil)).Diagnostics.None(t)
			tf.Plan(r, rotated).Diagnostics.Stop(t, overwritesAlice).Expect(t, "use for_each with moved blocks", "move what generates the password")
			tf.Accepting(overwritesAlice).Apply(r, rotated).Expect(t, "Accepted by accept_risks: "+overwritesAlice)
			tf.Empty(r, rotated)
		})
	}
}

// A stop would leave the other instances of a shifted list to go on.
func TestApplyDoesNotStopAnUpdateWithAnUnknownName(t *testing.T) {
	tf, _ := withAlice(t)
	r := tf.Resource(scramUser)
	tf.Apply(r, credential("bob", nil))

	p := tf.Plan(r, rotated.With("username", acctest.Unknown))
	append(p.Diagnostics, tf.ApplyWalk().Apply(p, rotated)...).None(t)
}

// OpenTofu plans again before its first write, in a process that has refreshed nothing.
func TestUpdateToAnotherUserHasOnlyNotesWithoutARefresh(t *testing.T) {
	for user, words := range map[string]string{"bob": "Apply replaces an existing password", "carol": "will lose their login"} {
		tf, all := withProducers(t, "alice")
		created(tf, credential("bob", nil))
		p := tf.Plan(all[0], credential("", values{"username": acctest.Unknown}))
		p.Diagnostics.NoErrors(t)

		said := tf.Walk().Apply(p, credential(user, nil))
		said.NoErrors(t)
		if said.Expect(t, words); strings.Contains(said.String(), "Risk: ") {
			t.Errorf("A note has the line of a risk: %s", said)
		}
		tf.Empty(all[0], credential(user, nil))
	}

	t.Log("A deletion and a lockout stop without a refresh too.")
	tf, all := withProducers(t, "alice")
	tf.Walk().Plan(all[0], nil).Diagnostics.Stop(t, stopsOrders)
	tf.Provider["protected_principals"] = []string{"User:alice"}
	tf.Walk().Plan(all[0], credential("bob", nil)).Diagnostics.Stop(t, "lockout:credential/alice")
}

func TestPlanStopsEachReplacement(t *testing.T) {
	for name, planned := range map[string]values{
		"known":             rotated,
		"the same password": credential("alice", nil),
		"unknown name":      rotated.With("username", acctest.Unknown),
		"unknown mechanism": rotated.With("scram_mechanism", acctest.Unknown),
	} {
		t.Run(name, func(t *testing.T) {
			tf, r := withAlice(t)
			tf.Walk().Replace(r, planned).Diagnostics.Stop(t, overwritesAlice).Expect(t, "Remove the cause of the replacement")

			accepting, applied := tf.Accepting(overwritesAlice), planned.With("username", "alice").With("scram_mechanism", sha512)
			for _, start := range []func() *acctest.Walk{accepting.ApplyWalk, accepting.Walk} { // Terraform and OpenTofu
				start().Apply(accepting.Walk().Replace(r, planned), applied).NoErrors(t)

				p, createsFirst := accepting.Walk().Replace(r, planned), start()
				append(createsFirst.Make(p, applied), createsFirst.Destroy(p)...).NoErrors(t)
				tf.Empty(r, applied)
			}
		})
	}

	t.Run("a free name", func(t *testing.T) {
		tf, r := withAlice(t)
		p := tf.Walk().Replace(r, credential("bob", nil))
		append(p.Diagnostics, tf.ApplyPlan(p)...).None(t)
	})
}

func TestReplacementNamesOnlyTheAttributeThatRotatesThePassword(t *testing.T) {
	tf, r := withAlice(t)
	tf.Walk().Replace(r, rotated.With("password_wo", acctest.Unknown)).Diagnostics.Stop(t, overwritesAlice).
		Expect(t, "set password_wo_version to a value that changes with each password", "a new password_wo alone writes nothing",
			"for only this instance", "the same apply must store it")

	said := tf.Walk().Replace(r, ofAlice(values{"password": acctest.Unknown})).Diagnostics.Stop(t, overwritesAlice)
	if said.Expect(t, "change the attribute password", "keep it out of ignore_changes"); said.Contains("password_wo") {
		t.Errorf("The resource has no password_wo, but the plan says: %s", said)
	}
}

func TestApplyStopsACreateThatFindsACredential(t *testing.T) {
	for name, planned := range map[string]values{"unknown name": rotated.With("username", acctest.Unknown), "saved plan": rotated} {
		t.Run(name, func(t *testing.T) {
			tf, other := withAlice(t)
			tf.Destroy(other)
			r := tf.Resource(scramUser)
			p := tf.Plan(r, planned)
			p.Diagnostics.None(t)

			present := credential("alice", values{"scram_iterations": 5000})
			tf.Apply(other, present)
			tf.ApplyWalk().Apply(p, rotated).Stop(t, overwritesAlice).Expect(t, "moved block", "import", "Nothing was written")
			tf.Empty(other, present)

			tf.Accepting(overwritesAlice).ApplyWalk().Apply(p, rotated).None(t)
			tf.Empty(r, rotated)
		})
	}
}

func TestApplyMayCreateACredentialThatItHasDeleted(t *testing.T) {
	tf, former := withAlice(t)
	first, renamed := tf.Resource(scramUser), tf.Resource(scramUser)
	planning, applying := tf.Walk(), tf.ApplyWalk()

	// The first create lists the credentials while alice still has hers.
	applying.Apply(planning.Plan(first, credential("bob", nil)), nil).None(t)
	applying.Apply(planning.Plan(former, nil), nil).None(t)
	applying.Apply(planning.Plan(renamed, rotated.With("username", acctest.Unknown)), rotated).None(t)
	tf.Empty(renamed, rotated)
}

func TestCreateFailsIfTheApplyCannotListCredentials(t *testing.T) {
	cluster, tf := protectingAlice(t)
	listAllUsers(cluster)
	p := tf.Plan(tf.Resource(scramUser), credential("bob", nil))

	cluster.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return &kmsg.DescribeUserSCRAMCredentialsResponse{Version: request.GetVersion(), ErrorCode: kerr.UnknownServerError.Code}, nil, true
	})
	tf.ApplyPlan(p).One(t).Expect(t, "Cannot write", "Nothing was written")
}

func TestCreatePassesIfTheApplyMayNotListCredentials(t *testing.T) {
	cluster, tf := protectingAlice(t)
	listAllUsers(cluster)
	r, config := tf.Resource(scramUser), credential("bob", nil)
	p := tf.Plan(r, config)

	var isDenied atomic.Bool
	isDenied.Store(true)
	cluster.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		denial := &kmsg.DescribeUserSCRAMCredentialsResponse{Version: request.GetVersion(), ErrorCode: kerr.ClusterAuthorizationFailed.Code}
		return denial, nil, isDenied.Load()
	})
	tf.ApplyPlan(p).None(t)

	isDenied.Store(false)
	tf.Empty(r, config)
}

// The orders in which Terraform can plan two resources. A digit is the refresh of a resource, and a letter its plan.
var withRefresh, withoutRefresh = []string{"0a1b", "01ab", "01ba", "10ab", "10ba", "1b0a"}, []string{"ab", "ba"}

// inEveryOrder plans two resources in each order, also without a refresh. It fails the test unless exactly these risks
// stop the plan.
func inEveryOrder(t *testing.T, tf *acctest.Terraform, both [2]*acctest.Resource, wanted [2]values, want ...string) {
	t.Helper()
	inOrders(t, tf, slices.Concat(withRefresh, withoutRefresh), both, wanted, want...)
}

func inOrders(t *testing.T, tf *acctest.Terraform, orders []string, both [2]*acctest.Resource, wanted [2]values, want ...string) {
	t.Helper()
	for _, order := range orders {
		var said acctest.Diagnostics
		w := tf.Walk()
		for _, step := range order {
			if step < 'a' {
				said = append(said, w.Refresh(both[step-'0'])...)
			} else {
				said = append(said, w.Plan(both[step-'a'], wanted[step-'a']).Diagnostics...)
			}
		}

		var got []string
		for _, stop := range said.Errors() {
			_, id, _ := strings.Cut(stop.Detail, "\nRisk: ")
			got = append(got, id)
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("In the order %s, the plan stops for %q, want %q:\n%s", order, got, want, said)
		}
	}
}

func TestStatesOfOtherResourcesDoNotCount(t *testing.T) {
	tf, alice := withAlice(t)
	bob, created := tf.Resource(scramUser), tf.Resource(scramUser)
	tf.Apply(bob, credential("bob", nil))

	t.Log("A rename without a moved block, a list with a new first element, and one that loses its first.")
	inEveryOrder(t, tf, [2]*acctest.Resource{alice, created}, [2]values{nil, rotated}, overwritesAlice)
	inEveryOrder(t, tf, [2]*acctest.Resource{alice, created}, [2]values{credential("carol", nil), rotated}, overwritesAlice)
	inOrders(t, tf, withRefresh, [2]*acctest.Resource{bob, alice}, [2]values{rotated, nil}, overwritesAlice)
	inOrders(t, tf, withoutRefresh, [2]*acctest.Resource{bob, alice}, [2]values{rotated, nil})
}

func TestWarningOfARenameNamesTheGenerator(t *testing.T) {
	tf, alice := withAlice(t)
	w := tf.Accepting(overwritesAlice).Walk()
	w.Plan(alice, nil).Diagnostics.None(t)
	w.Plan(tf.Resource(scramUser), rotated).Diagnostics.Warning(t, "Apply may delete").Expect(t, "Also move what generates the password.")
}

func TestOtherIterationsAloneStopBesideAWriteOnlyPassword(t *testing.T) {
	tf, r := withAlice(t)
	stronger := credential("alice", values{"scram_iterations": 8192})
	tf.Plan(r, stronger).Diagnostics.Stop(t, overwritesAlice).Expect(t,
		"let no resource store a new one", "set scram_iterations = 4096", "also change password_wo_version", "the same apply must store it")

	for _, passes := range []values{
		stronger.With("password_wo_version", "2"),
		stronger.With("password_wo_version", acctest.Unknown),
		stronger.With("password_wo", nil).With("password", "canary-next"),
		stronger.With("scram_iterations", acctest.Unknown),
	} {
		tf.Plan(r, passes).Diagnostics.None(t)
	}

	t.Log("The apply does not stop for iterations that its plan did not know.")
	tf.ApplyWalk().Apply(tf.Plan(r, stronger.With("scram_iterations", acctest.Unknown)), stronger).None(t)

	tf.Accepting(overwritesAlice).Apply(r, credential("alice", nil)).Expect(t, "Accepted by accept_risks: "+overwritesAlice)
	tf.Empty(r, credential("alice", nil))
}

func TestOtherIterationsAloneStopAfterAWriteByAnotherTool(t *testing.T) {
	tf, r := withAlice(t)
	declared := ofAlice(values{"password": "canary-leaked", "scram_iterations": 8192})
	tf.Apply(r, declared.With("scram_iterations", 5000))
	tf.Apply(r, declared).None(t)

	tf.Accepting(overwritesAlice).Apply(tf.Resource(scramUser), rotated)
	for range 2 { // the second refresh finds no difference
		tf.Plan(r, declared).Diagnostics.Stop(t, overwritesAlice).Expect(t, "Another tool", "set scram_iterations = 4096", "also change password.")
	}
	tf.Empty(r, declared.With("scram_iterations", 4096))
	tf.Apply(r, declared.With("password", "canary-third")).None(t)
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
			Expect(t, "let no resource store a new one", "declare no password, password_wo or password_wo_version", "interrupted apply")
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

// With another entry, the apply would delete the credential, and then stop its create for the lockout.
func TestReplacementOfTheOwnCredentialWithAnUnknownPasswordIsALockout(t *testing.T) {
	const lockout, password = "lockout:credential/alice", "canary-present"
	cluster := kfake.MustCluster(kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser(sha512, "alice", password))
	t.Cleanup(cluster.Close)
	listAllUsers(cluster)
	tf := acctest.New(t, values{
		"bootstrap_servers": cluster.ListenAddrs(), "sasl": values{"mechanism": sha512, "username": "alice", "password": password},
	})

	r, unknown := importAlice(t, tf), credential("alice", values{"password_wo": acctest.Unknown, "password_wo_version": "2"})
	tf.Accepting(overwritesAlice).Walk().Replace(r, unknown).Diagnostics.Stop(t, lockout)
	tf.Accepting(overwritesAlice, lockout).Walk().Replace(r, unknown).Diagnostics.NoErrors(t)

	tf.Accepting(overwritesAlice).Walk().ReplaceTainted(r, unknown).Diagnostics.Stop(t, lockout)
	tf.Accepting(lockout).Walk().ReplaceTainted(r, unknown).Diagnostics.NoErrors(t)
}
