// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"bytes"
	"context"
	"crypto"
	"crypto/pbkdf2"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	scramUser = "kafka_user_scram_credential"

	sha256, sha512 = "SCRAM-SHA-256", "SCRAM-SHA-512"
)

type values = acctest.Values

// credential is a configuration for a user of the test's own.
func credential(user string, changes values) values {
	config := values{"username": user, "scram_mechanism": sha512, "password_wo": "canary-password", "password_wo_version": "1"}
	maps.Copy(config, changes)
	return config
}

// stored has the iterations of each mechanism.
type stored map[string]int32

// expect fails the test unless every broker lists exactly these credentials of a user.
func expect(h *acctest.Harness, user string, want stored) {
	h.WaitFor("the credentials of "+user, func(ctx context.Context) error {
		for _, b := range h.Cluster.Brokers() {
			request := kmsg.NewPtrDescribeUserSCRAMCredentialsRequest()
			request.Users = []kmsg.DescribeUserSCRAMCredentialsRequestUser{{Name: user}}
			response, err := request.RequestWith(ctx, h.Client.Broker(b.ID))
			if err != nil {
				return err
			}
			got := stored{}
			for _, info := range response.Results[0].CredentialInfos {
				got[map[int8]string{1: sha256, 2: sha512}[info.Mechanism]] = info.Iterations
			}
			if !maps.Equal(got, want) {
				return fmt.Errorf("broker %d lists %v, want %v", b.ID, got, want)
			}
		}
		return nil
	})
}

// change changes credentials outside Terraform.
func change(h *acctest.Harness, t testing.TB, deletions []kadm.DeleteSCRAM, upserts []kadm.UpsertSCRAM) {
	t.Helper()
	altered, err := kadm.NewClient(h.Client).AlterUserSCRAMs(t.Context(), deletions, upserts)
	if err = errors.Join(err, altered.Error()); err != nil {
		t.Fatal(err)
	}
}

// The password may be a variable that is only set when the password changes.
func TestNewVersionNeedsThePassword(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := credential(testbed.UniqueName(t), nil)
	r := h.Create(scramUser, config)
	config["password_wo"] = nil
	h.Empty(r, config)
	config["password_wo_version"] = "2"
	h.Plan(r, config).Diagnostics.One(t).Expect(t, "No password for the SCRAM credential")
}

// With ignore_changes = [password], other iterations keep the password that is in state. A password_wo that
// replaces it is written.
func TestIgnoredPasswordIsNotWritten(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	former := values{"username": testbed.UniqueName(t), "scram_mechanism": sha256, "password": "canary-former"}
	r := h.Create(scramUser, former)
	for iterations, want := range map[int]values{8192: {"password": "canary-next"}, 9000: {"password": nil, "password_wo": "canary-third"}} {
		h.Requests.Reset()
		planned := former.With("scram_iterations", iterations)
		plan := h.Plan(r, planned)
		plan.ApplyConfig = maps.Clone(planned)
		maps.Copy(plan.ApplyConfig, want)
		h.ApplyPlan(plan).None(t)
		expected := "canary-former"
		if next, ok := want["password_wo"].(string); ok {
			expected = next
		}
		written := h.Requests.Writes()[0].Body.(*kmsg.AlterUserSCRAMCredentialsRequest).Upsertions[0]
		if salted, err := pbkdf2.Key(crypto.SHA256.New, expected, written.Salt, iterations, 32); err != nil || !bytes.Equal(written.SaltedPassword, salted) {
			t.Errorf("With the configuration %v, another password was written (%v)", want, err)
		}
	}
}

func TestLifeCycle(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := testbed.UniqueName(t)
	config := credential(user, nil)
	r := h.Resource(scramUser)
	h.Apply(r, config)
	expect(h, user, stored{sha512: 4096})
	r.ExpectState(t, "id", user+"|"+sha512)
	h.Requests.Reset()
	h.Empty(r, config)

	// The provider does not see another password with the same version, and writes nothing.
	config["password_wo"] = "canary-other"
	h.Empty(r, config)
	config["timeouts"] = values{"create": "1m"}
	h.Apply(r, config)
	h.ExpectNoWrites()
	config["password_wo_version"] = "2025-07"
	h.Apply(r, config)
	if n := len(h.Requests.Writes()); n != 1 {
		t.Errorf("%d writes for a new version of the password, want 1:\n%s", n, h.Requests)
	}

	// Changed iterations and a missing credential are drift.
	change(h, t, nil, []kadm.UpsertSCRAM{{User: user, Mechanism: kadm.ScramSha512, Iterations: 8192, Password: "other"}})
	expect(h, user, stored{sha512: 8192})
	p := h.Accepting("overwrite:credential/"+user).Plan(r, config)
	p.Expect(t, acctest.Update, "scram_iterations", 4096)
	if p.Before["scram_iterations"] != int64(8192) {
		t.Errorf("The plan shows the iterations as %v, want 8192", p.Before["scram_iterations"])
	}
	h.ApplyPlan(p).None(t)
	expect(h, user, stored{sha512: 4096})
	change(h, t, []kadm.DeleteSCRAM{{User: user, Mechanism: kadm.ScramSha512}}, nil)
	expect(h, user, stored{})
	if p = h.Plan(r, config); p.Action != acctest.Create {
		t.Fatalf("A deleted credential is planned as %s, want a create", p.Action)
	}
	h.ApplyPlan(p).None(t)
	expect(h, user, stored{sha512: 4096})

	h.Destroy(r)
	expect(h, user, stored{})
}

// Kafka rejects a request with two credentials of one user, and stores neither. There are several
// users, so that credentials wait for each other and share requests.
func TestBothMechanismsOfAUserInOneApply(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	name := testbed.UniqueName(t)
	users := []string{name + "-1", name + "-2", name + "-3", name + "-4", name + "-5"}
	resources := map[string]*acctest.Resource{}
	apply := func(configure func(user, mechanism string) values) {
		t.Helper()
		planning, applying := h.Walk(), h.Walk()
		var all sync.WaitGroup
		for _, user := range users {
			for _, mechanism := range []string{sha256, sha512} {
				if resources[user+mechanism] == nil {
					resources[user+mechanism] = h.Resource(scramUser)
				}
				p := planning.Plan(resources[user+mechanism], configure(user, mechanism))
				all.Go(func() { applying.Apply(p, nil).None(t) })
			}
		}
		all.Wait()
	}
	for _, iterations := range []int{4096, 5000} {
		apply(func(user, mechanism string) values {
			return credential(user, values{"scram_mechanism": mechanism, "scram_iterations": iterations, "password_wo_version": fmt.Sprint(iterations)})
		})
		for _, user := range users {
			expect(h, user, stored{sha256: int32(iterations), sha512: int32(iterations)})
		}
	}
	apply(func(string, string) values { return nil })
	for _, user := range users {
		expect(h, user, stored{})
	}
}

func TestUserAlwaysHasACredential(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := testbed.UniqueName(t)
	r := h.Create(scramUser, credential(user, nil))
	for _, config := range []values{credential(user, values{"scram_mechanism": sha256}), credential(user+"-renamed", nil)} {
		h.Requests.Reset()
		p := h.Plan(r, config)
		p.Expect(t, acctest.Update, "id", config["username"].(string)+"|"+config["scram_mechanism"].(string))
		h.ApplyPlan(p).None(t)
		writes := h.Requests.Writes()
		if len(writes) != 2 {
			t.Fatalf("%d writes, want 2:\n%s", len(writes), h.Requests)
		}
		first, second := writes[0].Body.(*kmsg.AlterUserSCRAMCredentialsRequest), writes[1].Body.(*kmsg.AlterUserSCRAMCredentialsRequest)
		if len(first.Upsertions) != 1 || len(first.Deletions) != 0 || len(second.Upsertions) != 0 || len(second.Deletions) != 1 {
			t.Errorf("The provider did not write the new credential before it deleted the old one: %+v, %+v", first, second)
		}
		h.Empty(r, config)
	}
	expect(h, user, stored{})
	expect(h, user+"-renamed", stored{sha512: 4096})
	h.Destroy(r)
}

func TestEveryDeclaredCredentialExistsAfterAnApply(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := testbed.UniqueName(t)
	h.Provider["accept_risks"] = []string{"overwrite:credential/" + user + "?"}
	h.Shift(scramUser, func(i int, _ bool) values { return credential(fmt.Sprint(user, i), nil) }, func(i int, exists bool) {
		want := stored{}
		if exists {
			want[sha512] = 4096
		}
		expect(h, fmt.Sprint(user, i), want)
	})
}

func TestTwoResourcesCannotDeclareOneCredential(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	w := h.Walk()
	w.Plan(h.Resource(scramUser), credential("alice", nil)).Diagnostics.None(t)
	w.Plan(h.Resource(scramUser), credential("alice", values{"scram_mechanism": sha256})).Diagnostics.None(t)
	w.Plan(h.Resource(scramUser), credential("alice", nil)).Diagnostics.One(t).Expect(t, `the SCRAM-SHA-512 credential of user "alice"`)
}

func TestImportedCredentialNeedsNoPassword(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := testbed.UniqueName(t) + "|a"
	original := h.Create(scramUser, credential(user, nil))
	known := values{"username": user, "scram_mechanism": sha512}
	for name, load := range map[string]func(*acctest.Resource) acctest.Diagnostics{
		"id":               func(r *acctest.Resource) acctest.Diagnostics { return h.Walk().Import(r, user+"|"+sha512) },
		"id with password": func(r *acctest.Resource) acctest.Diagnostics { return h.Walk().Import(r, user+"|"+sha512+"|canary|x") },
		"identity":         func(r *acctest.Resource) acctest.Diagnostics { return h.Walk().ImportIdentity(r, known) },
	} {
		t.Run(name, func(t *testing.T) {
			r := h.Resource(scramUser)
			load(r).None(t)
			r.ExpectState(t, "id", user+"|"+sha512)
			if strings.Contains(r.Raw(), "canary") {
				t.Errorf("The state has the password: %s", r.Raw())
			}
			h.Empty(r, known)
			h.Empty(r, known.With("password_wo", "canary-password"))
			h.ExpectNoWrites()
			h.Plan(r, known.With("scram_iterations", 5000)).Diagnostics.One(t).Expect(t, "Set password_wo or password", "set scram_iterations = 4096")
			accepting := h.Accepting("overwrite:credential/" + user)
			accepting.Plan(r, known.With("password", "canary-password")).Expect(t, acctest.Update, "scram_iterations", 4096)
			// With ignore_changes = [password], only the apply sees the password.
			version := known.With("password_wo_version", "2")
			plan := h.Plan(r, version)
			plan.ApplyConfig = version.With("password", "canary-password")
			h.ApplyPlan(plan).One(t).Expect(t, "Cannot write", "ignore_changes contains password")
			h.ExpectNoWrites()
		})
	}
	h.Walk().Import(h.Resource(scramUser), user).One(t).Expect(t, "alice|SCRAM-SHA-512")
	h.Walk().Import(h.Resource(scramUser), user+"|"+sha256).One(t).Expect(t, "Cannot import", user, sha256)
	h.Destroy(original)
}

// Mongey/kafka leaves the password of an import in the id. The first plan after the take-over is
// empty with and without a refresh.
func TestStateOfOtherProvidersIsRead(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := testbed.UniqueName(t)
	r := h.Create(scramUser, credential(user, nil))
	for name, c := range map[string]struct {
		fields string
		config values
	}{
		"password":            {`, "password": "canary-password"`, values{"username": user, "scram_mechanism": sha512, "password": "canary-password"}},
		"write-only password": {`, "password": null, "password_wo": null, "password_wo_version": "1"`, credential(user, nil)},
	} {
		for _, id := range []string{user + "|" + sha512, user + "|" + sha512 + "|canary-password"} {
			t.Run(name, func(t *testing.T) {
				taken := h.Upgrade(scramUser, 0, fmt.Sprintf(`{"id": %q, "username": %q, "scram_mechanism": %q, "scram_iterations": 4096%s}`, id, user, sha512, c.fields))
				taken.ExpectState(t, "id", user+"|"+sha512)
				p := h.Walk().Plan(taken, c.config)
				p.Diagnostics.None(t)
				if p.Action != acctest.NoOp {
					t.Errorf("A plan without a refresh is a %s from %v to %v", p.Action, p.Before, p.After)
				}
				h.Empty(taken, c.config)
			})
		}
	}
	h.ExpectNoWrites()
	h.Destroy(r)
}

func TestManyCredentialsShareRequests(t *testing.T) {
	const many = 100
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := testbed.UniqueName(t)
	resources, configs := make([]*acctest.Resource, many), make([]values, many)
	side := func(do func(i int)) {
		var all sync.WaitGroup
		for i := range many {
			all.Go(func() { do(i) })
		}
		all.Wait()
	}
	planning, applying := h.Walk(), h.Walk()
	side(func(i int) {
		resources[i], configs[i] = h.Resource(scramUser), credential(fmt.Sprint(user, "-", i), nil)
		applying.Apply(planning.Plan(resources[i], configs[i]), nil).None(t)
	})
	if n := len(h.Requests.Writes()); n > many/2 {
		t.Errorf("%d writes for %d credentials", n, many)
	}
	h.Requests.Reset()
	w := h.Walk()
	side(func(i int) {
		w.Refresh(resources[i]).None(t)
		if p := w.Plan(resources[i], configs[i]); p.Action != acctest.NoOp {
			t.Errorf("An unchanged credential is planned as %s", p.Action)
		}
	})
	if n := h.Requests.Count(int16(kmsg.DescribeUserSCRAMCredentials)); n != 1 {
		t.Errorf("%d DescribeUserScramCredentials for %d credentials, want 1", n, many)
	}
	h.ExpectNoWrites()
	destroying := h.Walk()
	side(func(i int) { destroying.Apply(destroying.Plan(resources[i], nil), nil).None(t) })
	expect(h, user+"-99", stored{})
}

func TestValidation(t *testing.T) {
	w := acctest.New(t, values{}).Start()
	for name, c := range map[string]struct {
		change    values
		attribute string
	}{
		"too few iterations":   {values{"scram_iterations": 4095}, "scram_iterations"},
		"too many iterations":  {values{"scram_iterations": 16385}, "scram_iterations"},
		"name of other tools":  {values{"scram_mechanism": "scram-sha512"}, "scram_mechanism"},
		"empty user":           {values{"username": ""}, "username"},
		"blank password":       {values{"password_wo": " "}, "password_wo"},
		"both passwords":       {values{"password": "canary"}, "password"},
		"timeout":              {values{"timeouts": values{"create": "0s"}}, "timeouts.create"},
		"fewest iterations":    {values{"scram_iterations": 4096}, ""},
		"most iterations":      {values{"scram_iterations": 16384}, ""},
		"no password":          {values{"password_wo": nil}, ""},
		"known only at apply":  {values{"password_wo": acctest.Unknown, "password_wo_version": acctest.Unknown, "username": acctest.Unknown}, ""},
		"password not yet set": {values{"password_wo": nil, "password": acctest.Unknown}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			diags := w.Validate(scramUser, credential("alice", c.change))
			if c.attribute == "" {
				diags.None(t)
			} else if d := diags.One(t); d.Path != c.attribute || strings.Contains(d.String(), "canary") {
				t.Errorf("Want one error on %s without the password:\n%s", c.attribute, diags)
			}
		})
	}
}

// With the prefix of an ACL, Kafka would create a credential that alice cannot use.
func TestPrefixOfACLsIsAWarning(t *testing.T) {
	w := acctest.New(t, values{}).Start()
	w.Validate(scramUser, credential("User:alice", values{})).OneWarning(t).Expect(t, `"User:"`, "Remove the prefix")
}

// A password, its version and the user may come from resources that are still to be created.
func TestValuesThatAreKnownOnlyAtApply(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := testbed.UniqueName(t)
	for _, late := range [][]string{{"password_wo", "password_wo_version"}, {"username"}, {"scram_iterations"}} {
		config := credential(user, values{"scram_iterations": 5000})
		unknown := maps.Clone(config)
		for _, name := range late {
			unknown[name] = acctest.Unknown
		}
		r := h.Resource(scramUser)
		p := h.Plan(r, unknown)
		p.Diagnostics.None(t)
		h.Walk().Apply(p, config).None(t)
		expect(h, user, stored{sha512: 5000})
		h.Empty(r, config)
		h.Destroy(r)
	}
}

func TestCreateWithoutAPasswordFailsAtPlan(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	p := h.Plan(h.Resource(scramUser), values{"username": "alice", "scram_mechanism": sha512})
	if d := p.Diagnostics.One(t); d.Path != "password_wo" {
		t.Errorf("The error is on %q: %s", d.Path, d)
	}
}

// The salted password is enough to log in.
func TestUnencryptedPasswordsGetOneWarning(t *testing.T) {
	for server, warns := range map[string]bool{"192.0.2.1:9092": true, "kafka-1:9092": true, "127.0.0.1:9092": false, "[::1]:9092": false, "localhost:9092": false} {
		tf := acctest.New(t, values{"bootstrap_servers": []string{server}, "plan_validation": "off"})
		w, config := tf.ApplyWalk(), credential("", values{"username": acctest.Unknown}) // such a plan does not connect
		first, second := w.Plan(tf.Resource(scramUser), config), w.Plan(tf.Resource(scramUser), config)
		if warns {
			first.Diagnostics.OneWarning(t).Expect(t, "does not use TLS")
		} else {
			first.Diagnostics.None(t)
		}
		second.Diagnostics.None(t)
	}
}

// Platforms without these requests close the connection, so the provider must not send them. The plan is an
// error, because an apply would fail after other resources have been written.
func TestClusterWithoutTheRequestsIsNamed(t *testing.T) {
	old, err := kfake.NewCluster(kfake.MaxVersions(kversion.V2_6_0()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(old.Close)
	tf := acctest.New(t, values{"bootstrap_servers": old.ListenAddrs()})
	tf.Plan(tf.Resource(scramUser), credential("alice", nil)).Diagnostics.One(t).Expect(t, "alice", "does not manage SCRAM credentials through the Kafka API")
	unknown := credential("alice", values{"username": acctest.Unknown})
	tf.Plan(tf.Resource(scramUser), unknown).Diagnostics.One(t).Expect(t, "does not manage SCRAM credentials")
	tf.Provider["plan_validation"] = "off"
	p := tf.Plan(tf.Resource(scramUser), unknown)
	p.Diagnostics.None(t)
	tf.Walk().Apply(p, credential("alice", nil)).One(t).Expect(t, "alice", "does not manage SCRAM credentials through the Kafka API")
	tf.Walk().Import(tf.Resource(scramUser), "alice|"+sha512).One(t).Expect(t, "does not manage SCRAM credentials through the Kafka API")
}

// secretsOf returns the salts and salted passwords that were sent, in the forms that a log could have.
func secretsOf(t testing.TB, requests *testbed.Recorder) []string {
	t.Helper()
	var secrets []string
	for _, q := range requests.RequestsOf(int16(kmsg.AlterUserSCRAMCredentials)) {
		for _, upsert := range q.Body.(*kmsg.AlterUserSCRAMCredentialsRequest).Upsertions {
			for _, secret := range [][]byte{upsert.Salt, upsert.SaltedPassword} {
				secrets = append(secrets, string(secret), hex.EncodeToString(secret), fmt.Sprintf("%d", secret), fmt.Sprintf("%q", secret), base64Of(secret))
			}
		}
	}
	if len(secrets) == 0 || slices.Contains(secrets, "") || reflect.DeepEqual(secrets[0], secrets[1]) {
		t.Fatalf("No secrets were sent: %s", requests)
	}
	return secrets
}
