// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	noLongerDeclared = "are no longer declared, and stay in effect"
	purgeValue       = "120000"
)

// purged declares a purge and a second config of the topic orders. reverted is the same block without config.
var (
	reverted = acctest.Values{"name": "orders", "partitions": 1, "replication_factor": 1}
	purged   = reverted.With("config", acctest.Values{"retention.ms": purgeValue, "compression.type": "zstd"})
)

// applyToFake applies the block of a topic to a fake broker, which only stores the values.
func applyToFake(t *testing.T, config acctest.Values) (*acctest.Terraform, *acctest.Resource) {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)

	tf := acctest.New(t, acctest.Values{"bootstrap_servers": cluster.ListenAddrs(), "plan_validation": "off"})
	r := tf.Resource(kafkaTopic)
	tf.Apply(r, config)
	return tf, r
}

// setOutside makes these the only configs of the topic orders, with a resource of another state.
func setOutside(tf *acctest.Terraform, config acctest.Values) {
	tf.Accepting("overwrite:orders").Apply(tf.Resource("kafka_topic_config"), acctest.Values{"topic": "orders", "config": config})
}

// expectFormerConfigs fails the test unless the only message lists these names. Without names, there must be none.
// It must be a stop if the purge is among them, and otherwise a note.
func expectFormerConfigs(t *testing.T, diags acctest.Diagnostics, names string) {
	t.Helper()
	if names == "" {
		diags.None(t)
		return
	}

	if len(diags) != 1 {
		t.Fatalf("Not one message:\n%s", diags)
	}
	got := diags[0]
	if strings.Contains(names, "retention.ms") {
		diags.Stop(t, "unread_data_loss:orders")
	} else if !got.Warning || got.Contains("Risk:") {
		t.Errorf("It is no note: %s", got)
	}

	got.Expect(t, "that it declared before: "+names+".", "unmanaged_keys for only this instance", "config = {} for only this instance")
	if got.Summary != `Configs of topic "orders" `+noLongerDeclared || got.Contains(purgeValue) {
		t.Errorf("The message is %s", got)
	}
}

func TestEveryPlanNamesTheConfigsThatAreNoLongerDeclared(t *testing.T) {
	for name, first := range map[string]acctest.Values{"declared by the create": purged, "declared by an update": reverted} {
		t.Run(name, func(t *testing.T) {
			tf, r := applyToFake(t, first)
			tf.Apply(r, purged)
			expectFormerConfigs(t, tf.Plan(r, reverted).Diagnostics, "compression.type, retention.ms")

			accepting := tf.Accepting("unread_data_loss:orders")
			plan := accepting.Plan(r, reverted)
			plan.Expect(t, acctest.NoOp, "config", purged["config"])
			plan.Diagnostics.OneWarning(t).Expect(t, noLongerDeclared, "Accepted by accept_risks:")

			updated := reverted.With("deletion_protection", false)
			accepting.Apply(r, updated)
			expectFormerConfigs(t, tf.Plan(r, updated).Diagnostics, "compression.type, retention.ms")
			expectFormerConfigs(t, tf.Walk().Plan(r, updated).Diagnostics, "compression.type, retention.ms") // -refresh=false
		})
	}
}

func TestOnlyAPurgeThatIsNoLongerDeclaredStopsThePlan(t *testing.T) {
	for name, tt := range map[string]struct {
		config acctest.Values
		stops  bool
	}{
		"an hour":             {acctest.Values{"retention.ms": "3600000"}, true},
		"1 MiB":               {acctest.Values{"retention.bytes": "1048576"}, true},
		"both policies":       {acctest.Values{"retention.ms": purgeValue, "cleanup.policy": "compact,delete"}, true},
		"more than an hour":   {acctest.Values{"retention.ms": "3600001"}, false},
		"more than 1 MiB":     {acctest.Values{"retention.bytes": "1048577"}, false},
		"no limit":            {acctest.Values{"retention.ms": "-1", "retention.bytes": "-1"}, false},
		"only compacted":      {acctest.Values{"retention.ms": purgeValue, "cleanup.policy": "compact"}, false},
		"not about retention": {acctest.Values{"flush.ms": "1000"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			tf, r := applyToFake(t, reverted.With("config", tt.config))

			if said := tf.Plan(r, reverted).Diagnostics; tt.stops {
				said.Stop(t, "unread_data_loss:orders").Expect(t, noLongerDeclared, "goes on to delete records")
			} else {
				said.OneWarning(t).Expect(t, noLongerDeclared)
			}
		})
	}
}

func TestOnlyDeclaredConfigsThatAreStillSetAreNamed(t *testing.T) {
	tf, r := applyToFake(t, purged)

	setOutside(tf, acctest.Values{"retention.ms": "180000", "max.message.bytes": "2000000"})
	expectFormerConfigs(t, tf.Plan(r, reverted).Diagnostics, "retention.ms")

	setOutside(tf, acctest.Values{"max.message.bytes": "2000000"})
	expectFormerConfigs(t, tf.Plan(r, reverted).Diagnostics, "")
}

func TestEmptyConfigEndsTheWarningAboutFormerConfigs(t *testing.T) {
	tf, r := applyToFake(t, purged)
	tf.Apply(r, reverted.With("config", acctest.Values{}))

	setOutside(tf, acctest.Values{"retention.ms": purgeValue})
	tf.Empty(r, reverted)
}

func TestWhichUnmanagedKeysEndTheWarningAboutFormerConfigs(t *testing.T) {
	const both = "compression.type, retention.ms"

	for name, tt := range map[string]struct {
		ofProvider []string
		block      acctest.Values
		names      string
	}{
		"both names":            {block: acctest.Values{"unmanaged_keys": []string{"compression.type", "retention.ms"}}},
		"an unknown list":       {block: acctest.Values{"unmanaged_keys": acctest.Unknown}},
		"one name":              {block: acctest.Values{"unmanaged_keys": []string{"compression.type"}}, names: "retention.ms"},
		"a pattern":             {block: acctest.Values{"unmanaged_keys": []string{"retention.*"}}, names: "compression.type"},
		"a name beside a star":  {block: acctest.Values{"unmanaged_keys": []string{"*", "retention.ms"}}, names: "compression.type"},
		"an unknown entry":      {block: acctest.Values{"unmanaged_keys": []any{acctest.Unknown, "retention.ms"}}, names: "compression.type"},
		"an empty list":         {block: acctest.Values{"unmanaged_keys": []string{}}, names: both},
		"a star":                {block: acctest.Values{"unmanaged_keys": []string{"*"}}, names: both},
		"names of the provider": {ofProvider: []string{"compression.type", "retention.ms"}, names: both},
		"star of the provider":  {ofProvider: []string{"*"}, names: both},
	} {
		t.Run(name, func(t *testing.T) {
			tf, r := applyToFake(t, purged)
			tf.Provider = tf.Provider.With("unmanaged_keys", tt.ofProvider)
			block := reverted.With("unmanaged_keys", tt.block["unmanaged_keys"])

			expectFormerConfigs(t, tf.Plan(r, block).Diagnostics, tt.names)
		})
	}
}

// A refresh hides the configs that unmanaged_keys of the state matches, but not the declared ones.
func TestAppliedStarKeepsTheWarningAboutFormerConfigs(t *testing.T) {
	tf, r := applyToFake(t, purged)
	block := reverted.With("unmanaged_keys", []string{"*"})
	tf.Accepting("unread_data_loss:orders").Apply(r, block)

	expectFormerConfigs(t, tf.Plan(r, block).Diagnostics, "compression.type, retention.ms")
}

func TestConfigsThatWereNeverDeclaredAreNotNamed(t *testing.T) {
	tf, created := applyToFake(t, reverted)
	imported := tf.Resource(kafkaTopic)
	takenOver := tf.Upgrade(kafkaTopic, 0, `{"id": "orders", "name": "orders", "partitions": 1, "replication_factor": 1, "config": {}}`)
	setOutside(tf, acctest.Values{"retention.ms": purgeValue})
	tf.Walk().Import(imported, "orders").None(t)

	for name, r := range map[string]*acctest.Resource{"created": created, "imported": imported, "taken over": takenOver} {
		t.Run(name, func(t *testing.T) {
			tf := tf.For(t)
			tf.Empty(r, reverted)
			r.ExpectState(t, "config", acctest.Values{"retention.ms": purgeValue})

			updated := reverted.With("deletion_protection", false)
			tf.Apply(r, updated).None(t)
			tf.Empty(r, updated)
		})
	}
}

func TestApplyDoesNotRepeatTheWarningAboutFormerConfigs(t *testing.T) {
	tf, r := applyToFake(t, purged)

	plan := tf.Accepting("unread_data_loss:orders").Plan(r, reverted.With("deletion_protection", false))
	plan.Diagnostics.OneWarning(t).Expect(t, noLongerDeclared)
	tf.ApplyPlan(plan).None(t)
}

// Each remedy of the error changes one instance of a for_each, and leaves the configs of the others.
func TestAccTopic_revertedPurge(t *testing.T) {
	h, w, prefix := acctest.NewHarness(t, testbed.Shared(t)), cli.New(t), testbed.UniqueName(t)
	const purge = `{ config = { "retention.ms" = "` + purgeValue + `" } }`
	isPurged := map[string]string{"retention.ms": purgeValue}
	errorOf := func(key string) string { return fmt.Sprintf("Configs of topic %q %s", prefix+key, noLongerDeclared) }
	declare := func(kept, reset string) {
		w.Write("main.tf", cli.ProviderBlock(h.Cluster.BootstrapServers())+fmt.Sprintf(`
resource "kafka_topic" "all" {
  for_each = { kept = %s, reset = %s, other = {} }

  name                = "%s${each.key}"
  partitions          = 1
  config              = try(each.value.config, null)
  unmanaged_keys      = try(each.value.unmanaged_keys, null)
  deletion_protection = false
}
`, kept, reset, prefix))
	}

	w.FailOnRisks()
	declare("{}", "{}")
	w.Run("apply", "-auto-approve").Succeeds()
	h.ChangeConfigs(acctest.Topic(prefix+"other"), acctest.Change{"retention.ms": "-1"})
	declare(purge, purge)
	w.Run("apply", "-auto-approve").Succeeds().SaysNot(noLongerDeclared)

	declare("{}", "{}")
	w.Run("apply", "-auto-approve").Exits(cli.Failed).Says(errorOf("kept"), errorOf("reset")).SaysNot(errorOf("other"))
	h.ExpectConfigs(acctest.Topic(prefix+"reset"), isPurged)

	const keep = `{ unmanaged_keys = ["retention.ms"] }`
	declare(keep, "{ config = {} }")
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 2 changed, 0 destroyed").SaysNot(noLongerDeclared)
	h.ExpectConfigs(acctest.Topic(prefix+"kept"), isPurged)
	h.ExpectConfigs(acctest.Topic(prefix+"reset"), nil)
	h.ExpectConfigs(acctest.Topic(prefix+"other"), map[string]string{"retention.ms": "-1"})

	declare(keep, "{}")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges).SaysNot(noLongerDeclared)
	w.Run("destroy", "-auto-approve").Succeeds()
}
