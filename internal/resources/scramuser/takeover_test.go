// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// storedAlice opens a state of alice's credential with more attributes. Other providers have the schema version 0.
func storedAlice(tf *acctest.Terraform, schemaVersion int, attributes string) *acctest.Resource {
	return tf.Upgrade(scramUser, schemaVersion, `{"id": "alice|`+sha512+`", "username": "alice",
		"scram_mechanism": "`+sha512+`", "scram_iterations": 4096, `+attributes+`}`)
}

func ofAlice(config values) values {
	return config.With("username", "alice").With("scram_mechanism", sha512)
}

func TestEmptyTextsOfAnotherProviderWriteNoPassword(t *testing.T) {
	const (
		noPassword = `"password": "", "password_wo_version": "1"`
		noVersion  = `"password": "canary-former", "password_wo_version": ""`
		neither    = `"password": "", "password_wo_version": ""`
	)
	writeOnly := values{"password_wo": "canary-next"}
	versioned := func(version string) values { return writeOnly.With("password_wo_version", version) }

	for name, tt := range map[string]struct {
		schemaVersion int
		state         string
		config        values
		action        acctest.Action
		writes        bool
	}{
		"a removed password":             {0, noPassword, versioned("1"), acctest.NoOp, false},
		"that an earlier build has kept": {1, noPassword, versioned("1"), acctest.Update, false},
		"a removed version":              {0, noVersion, values{"password": "canary-former"}, acctest.Update, false},
		"both removed":                   {0, neither, writeOnly, acctest.Update, false},
		"a declared empty version":       {0, neither, versioned(""), acctest.NoOp, false},
		"the next version":               {0, noPassword, versioned("2"), acctest.Update, true},
		"a version after an empty one":   {0, neither, versioned("1"), acctest.Update, true},
		"an empty version after none":    {0, `"password": null`, versioned(""), acctest.Update, true},
		"a version that is removed now":  {0, noPassword, writeOnly, acctest.Update, true},
		"the next password":              {0, noVersion, values{"password": "canary-next"}, acctest.Update, true},
	} {
		t.Run(name, func(t *testing.T) {
			cluster, tf := protectingAlice(t)
			listAllUsers(cluster)
			tf.Apply(tf.Resource(scramUser), ofAlice(values{"password": "canary-former"}))

			var wrote atomic.Bool
			cluster.ControlKey(int16(kmsg.AlterUserSCRAMCredentials), func(kmsg.Request) (kmsg.Response, error, bool) {
				wrote.Store(true)
				return nil, nil, false
			})

			tf = tf.Accepting("lockout:credential/alice")
			plan := tf.Plan(storedAlice(tf, tt.schemaVersion, tt.state), ofAlice(tt.config))
			tf.ApplyPlan(plan).NoErrors(t)
			if plan.Action != tt.action || wrote.Load() != tt.writes {
				t.Errorf("The plan is %v and writes: %t, want %v and %t", plan.Action, wrote.Load(), tt.action, tt.writes)
			}
			if !tt.writes {
				plan.Diagnostics.None(t)
			}
		})
	}
}
