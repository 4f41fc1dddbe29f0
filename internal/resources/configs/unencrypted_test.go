// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/proxies"
)

const unencrypted = "Passwords are sent without encryption"

// expose gives the broker a name that is not loopback. Only a proxy of the test resolves it.
func expose(t *testing.T, tf *acctest.Terraform) {
	t.Helper()
	proxy := proxies.HTTP(t, proxies.Options{Hosts: map[string]string{"kafka.invalid": "127.0.0.1"}})
	t.Setenv("ALL_PROXY", "http://"+proxy.Address())
	t.Setenv("NO_PROXY", "")
	t.Setenv("no_proxy", "")

	server := tf.Provider["bootstrap_servers"].([]string)[0]
	tf.Provider["bootstrap_servers"] = []string{strings.Replace(server, "127.0.0.1", "kafka.invalid", 1)}
}

func expectUnencrypted(t *testing.T, want int, plans ...*acctest.Plan) {
	t.Helper()
	got := 0
	for _, p := range plans {
		p.Diagnostics.NoErrors(t)
		for _, d := range p.Diagnostics {
			if d.Contains(unencrypted) {
				got++
			}
		}
	}
	if got != want {
		t.Errorf("%d warnings, want %d", got, want)
	}
}

func TestChangeThatSetsASecretWarnsWithoutTLS(t *testing.T) {
	const sensitive, writeOnly, version = "sensitive_config", "sensitive_config_wo", "sensitive_config_wo_version"
	plain, secret, versioned := flushIn("config", presentFlush), flushIn(sensitive, presentFlush), flushIn(writeOnly, presentFlush)
	broker := acctest.Values{"cluster_default": true, sensitive: acctest.Values{"my.password": "canary-broker"}}

	for name, c := range map[string]struct {
		before, after acctest.Values
		// creates is the type of a new resource, or empty for an update.
		creates  string
		warnings int
	}{
		"a create":                    {plain, flushIn(sensitive, declaredFlush), "kafka_topic_config", 1},
		"a write-only create":         {plain, flushIn(writeOnly, declaredFlush), "kafka_topic_config", 1},
		"an unknown topic":            {plain, secret.With("topic", acctest.Unknown), "kafka_topic_config", 1},
		"the cluster default":         {plain, broker, "kafka_broker_config", 1},
		"a plain create":              {plain, flushIn("config", declaredFlush), "kafka_topic_config", 0},
		"a new value":                 {secret, flushIn(sensitive, declaredFlush), "", 1},
		"an unknown value":            {secret, flushIn(sensitive, acctest.Unknown), "", 1},
		"an unknown map":              {secret, secret.With(sensitive, acctest.Unknown), "", 1},
		"a new version":               {versioned, versioned.With(version, 2), "", 1},
		"a version of an ignored map": {versioned, versioned.With(version, 2).With(writeOnly, nil), "", 1},
		"a version of an unknown map": {versioned, versioned.With(version, 2).With(writeOnly, acctest.Unknown), "", 1},
		"no change":                   {secret, secret, "", 0},
		"the same version":            {versioned, flushIn(writeOnly, acctest.Unknown), "", 0},
		"an ignored map":              {versioned, versioned.With(writeOnly, nil), "", 0},
		"another config":              {secret, secret.With("config", acctest.Values{"flush.messages": "5"}), "", 0},
		"a removed secret":            {secret, acctest.Values{"topic": "orders"}, "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			tf, r := appliedToFake(t, c.before)
			tf.NewServer = func() acctest.Server { return afterIgnoreChanges{provider.NewServer("test")().(acctest.Server)} }
			if c.creates != "" {
				r = tf.Resource(c.creates)
			}
			expectUnencrypted(t, 0, tf.Plan(r, c.after))

			expose(t, tf)
			expectUnencrypted(t, c.warnings, tf.Plan(r, c.after))
		})
	}
}

func TestSecretsOfARunShareOneWarning(t *testing.T) {
	secret := flushIn("sensitive_config", declaredFlush)
	tf, r := appliedToFake(t, flushIn("config", presentFlush))
	expose(t, tf)

	w := tf.Walk()
	expectUnencrypted(t, 1, w.Plan(r, secret), w.Plan(tf.Resource(r.Type), secret.With("topic", "payments")))
}

// Terraform drops the warnings of the second plan of a replacement.
func TestReplacementLeavesTheWarningToAnotherResource(t *testing.T) {
	secret := flushIn("sensitive_config_wo", presentFlush)
	tf, r := appliedToFake(t, secret)
	expose(t, tf)

	w := tf.Walk()
	w.Replace(r, secret.With("sensitive_config_wo", acctest.Values{"flush.ms": declaredFlush})).Diagnostics.NoErrors(t)
	expectUnencrypted(t, 1, w.Plan(tf.Resource(r.Type), secret.With("topic", "payments")))
}
