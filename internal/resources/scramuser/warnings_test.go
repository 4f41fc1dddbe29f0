// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"maps"
	"strconv"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestFirstPasswordOfAnImportedCredentialIsNamed(t *testing.T) {
	const imported, stored, versioned = "", `, "password": "canary-former"`, `, "password_wo_version": "1"`
	writeOnly := values{"password_wo": "canary-next", "password_wo_version": "2"}

	for name, tt := range map[string]struct {
		state  string
		config values
		warns  bool
	}{
		"a stored password":     {imported, values{"password": "canary-next"}, true},
		"an unknown password":   {imported, values{"password": acctest.Unknown}, true},
		"a write-only password": {imported, writeOnly, true},
		"other iterations":      {imported, writeOnly.With("scram_iterations", 5000), true},
		"no password":           {imported, nil, false},
		"no version":            {imported, values{"password_wo": "canary-next"}, false},
		"only a version":        {imported, values{"password_wo_version": "1"}, false},
		"another user":          {imported, writeOnly.With("username", "bob"), false},
		"an unknown user":       {imported, writeOnly.With("username", acctest.Unknown), false},
		"another mechanism":     {imported, writeOnly.With("scram_mechanism", sha256), false},
		"the next version":      {versioned, writeOnly, false},
		"the next password":     {stored, values{"password": "canary-next"}, false},
		"to write-only":         {stored, writeOnly, false},
		"from write-only":       {versioned, values{"password": "canary-next"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			tf := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
			r := tf.Open(scramUser, `{"resources": [{"type": "`+scramUser+`", "instances": [{"attributes": {
				"username": "alice", "scram_mechanism": "`+sha512+`", "scram_iterations": 4096`+tt.state+`}}]}]}`)
			config := values{"username": "alice", "scram_mechanism": sha512}
			maps.Copy(config, tt.config)

			said := tf.Walk().Plan(r, config).Diagnostics
			if tt.warns {
				said = said.BesidesWarning(t, `"alice"`, sha512, "can no longer log in", "differs")
			}
			said.None(t)
		})
	}
}

func TestCreateOfAnUnknownCredentialIsNotTakenForAnImport(t *testing.T) {
	tf := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
	config := credential("", values{"username": acctest.Unknown, "scram_mechanism": acctest.Unknown})
	tf.Plan(tf.Resource(scramUser), config).Diagnostics.None(t)
}

func TestFirstPasswordIsCertainOnlyWithKnownValues(t *testing.T) {
	writeOnly := values{"password_wo": "canary-next", "password_wo_version": "1"}
	may, does := []string{"may replace", "may write"}, []string{"Apply replaces", "apply writes"}

	for name, tt := range map[string]struct {
		config values
		says   []string
	}{
		"known values":                   {writeOnly, does},
		"an unknown password":            {values{"password": acctest.Unknown}, may},
		"an unknown write-only password": {writeOnly.With("password_wo", acctest.Unknown), may},
		"an unknown version":             {writeOnly.With("password_wo_version", acctest.Unknown), may},
		"unknown iterations":             {values{"password_wo": "canary-next", "scram_iterations": acctest.Unknown}, may},
	} {
		t.Run(name, func(t *testing.T) {
			tf := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
			tf.Walk().Plan(storedAlice(tf, 1, `"password": null`), ofAlice(tt.config)).Diagnostics.OneWarning(t).Expect(t, tt.says...)
		})
	}
}

func TestAdviceAboutIterationsIsForOneInstance(t *testing.T) {
	tf := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
	said := tf.Walk().Plan(storedAlice(tf, 1, `"password": null`), ofAlice(values{"scram_iterations": 8192})).Diagnostics
	said.One(t).Expect(t, "set scram_iterations = 4096 for only this instance.")
}

func TestUserNameOutsideASCIIIsAWarning(t *testing.T) {
	w := acctest.New(t, values{"bootstrap_servers": acctest.Unknown}).Walk()

	for _, user := range []string{"jürgen", "用户", "alice\u00a0"} {
		said := w.Validate(scramUser, credential(user, nil))
		said.OneWarning(t).Expect(t, "outside ASCII", strconv.Quote(user), "cannot log in", "only ASCII")
	}
	for _, user := range []any{"alice", "a b,c=d@e~", acctest.Unknown} {
		w.Validate(scramUser, credential("", values{"username": user})).None(t)
	}
}
