// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestPlanWarnsOfWhiteSpaceAroundAWrittenPassword(t *testing.T) {
	const noState, imported, stored, versioned = "none", "", `, "password": "canary-word\n"`, `, "password_wo_version": "1"`
	plain, writeOnly := values{"password": "canary-word\n"}, values{"password_wo": "canary-word\n"}

	for name, tt := range map[string]struct {
		state  string
		config values
		warns  bool
	}{
		"a line break":             {noState, plain, true},
		"a line break of Windows":  {noState, values{"password": "canary-word\r\n"}, true},
		"a leading space":          {noState, values{"password": " canary-word"}, true},
		"a no-break space":         {noState, values{"password": "canary-word\u00a0"}, true},
		"write-only":               {noState, writeOnly, true},
		"write-only with version":  {noState, writeOnly.With("password_wo_version", "1"), true},
		"an unknown user":          {noState, plain.With("username", acctest.Unknown), true},
		"the next password":        {stored, values{"password": "canary-next\t"}, true},
		"the next version":         {versioned, writeOnly.With("password_wo_version", "2"), true},
		"an unknown version":       {versioned, writeOnly.With("password_wo_version", acctest.Unknown), true},
		"other iterations":         {stored, plain.With("scram_iterations", 5000), true},
		"another mechanism":        {stored, plain.With("scram_mechanism", sha256), true},
		"a space within":           {noState, values{"password": "canary-two words"}, false},
		"an unknown password":      {noState, values{"password": acctest.Unknown}, false},
		"an unknown write-only":    {noState, values{"password_wo": acctest.Unknown}, false},
		"the trimmed password":     {stored, values{"password": "canary-word"}, false},
		"the same password":        {stored, plain, false},
		"a removed password":       {stored, nil, false},
		"the same version":         {versioned, writeOnly.With("password_wo_version", "1"), false},
		"no version, and no write": {imported, writeOnly, false},
	} {
		t.Run(name, func(t *testing.T) {
			tf := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
			r := tf.Resource(scramUser)
			if tt.state != noState {
				r = tf.Open(scramUser, `{"resources": [{"type": "`+scramUser+`", "instances": [{"attributes": {
					"username": "alice", "scram_mechanism": "`+sha512+`", "scram_iterations": 4096`+tt.state+`}}]}]}`)
			}
			config := values{"username": "alice", "scram_mechanism": sha512}
			maps.Copy(config, tt.config)

			said := tf.Walk().Plan(r, config).Diagnostics
			said.NoErrors(t)
			i := slices.IndexFunc(said, func(d acctest.Diagnostic) bool { return strings.Contains(d.Summary, "white space") })
			if (i >= 0) != tt.warns {
				t.Fatalf("The plan says:\n%s", said)
			}
			if !tt.warns {
				return
			}

			// With a path, Terraform would print the line of the attribute, which can have the password.
			_, isWriteOnly := config["password_wo"]
			if warning := said[i]; warning.Path != "" || !strings.Contains(warning.Detail, "trimspace()") ||
				strings.Contains(warning.Detail, "password_wo_version") != isWriteOnly {
				t.Errorf("The plan says:\n%s", warning)
			}
		})
	}
}

func TestPlanWarnsOfWhiteSpaceInATaintedCredential(t *testing.T) {
	tf := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
	r := tf.Open(scramUser, `{"resources": [{"type": "`+scramUser+`", "instances": [{"attributes": {
		"username": "alice", "scram_mechanism": "`+sha512+`", "scram_iterations": 4096, "password": "canary-word\n"}}]}]}`)
	config := values{"username": "alice", "scram_mechanism": sha512, "password": "canary-word\n"}

	tf.Walk().ReplaceTainted(r, config).Diagnostics.BesidesWarning(t, "white space", "trimspace()").None(t)
}
