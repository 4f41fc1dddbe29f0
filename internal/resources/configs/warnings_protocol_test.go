// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"context"
	"encoding/base64"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const presentFlush, declaredFlush = "73019", "84020"

// flushIn returns a kafka_topic_config that declares flush.ms in one of its maps.
func flushIn(attribute string, value any) acctest.Values {
	config := acctest.Values{"topic": "orders", attribute: acctest.Values{"flush.ms": value}}
	if attribute == "sensitive_config_wo" {
		config["sensitive_config_wo_version"] = 1
	}
	return config
}

// appliedToFake applies a kafka_topic_config to a fake broker, which only stores the values.
func appliedToFake(t *testing.T, config acctest.Values) (*acctest.Terraform, *acctest.Resource) {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	t.Cleanup(cluster.Close)

	tf := acctest.New(t, acctest.Values{"bootstrap_servers": cluster.ListenAddrs(), "plan_validation": "off"})
	r := tf.Resource("kafka_topic_config")
	tf.Apply(r, config).None(t)
	return tf, r
}

func TestFirstPlanListsThePresentValuesThatItOverwrites(t *testing.T) {
	tf, inState := appliedToFake(t, flushIn("config", presentFlush))
	changed := flushIn("config", declaredFlush)

	for name, tt := range map[string]struct {
		config     acctest.Values
		showsValue bool
	}{
		"plain":      {config: changed, showsValue: true},
		"unknown":    {config: flushIn("config", acctest.Unknown)},
		"sensitive":  {config: flushIn("sensitive_config", declaredFlush)},
		"write-only": {config: flushIn("sensitive_config_wo", declaredFlush)},
	} {
		d := tf.Plan(tf.Resource(inState.Type), tt.config).Diagnostics.OneWarning(t)
		d.Expect(t, `Configs of topic "orders" will be overwritten`, "flush.ms", "declare it for only this instance")
		if d.Contains("unmanaged_keys") || d.Contains("sensitive_config_wo_version") != (name == "write-only") {
			t.Errorf("%s has the wrong advice: %s", name, d)
		}
		if d.Contains(presentFlush) != tt.showsValue || d.Contains("may be the same") == tt.showsValue ||
			d.Contains(declaredFlush) || d.Contains("reset") {
			t.Errorf("%s: %s", name, d)
		}
	}

	for _, quiet := range []acctest.Values{
		flushIn("config", " "+presentFlush),
		flushIn("sensitive_config", presentFlush),
		changed.With("unmanaged_keys", acctest.Unknown),
	} {
		tf.Plan(tf.Resource(inState.Type), quiet).Diagnostics.None(t)
	}

	// The diff of a tainted resource may hide the value, and its apply has no refresh.
	w := tf.Walk()
	w.Refresh(inState).None(t)
	tainted := w.Plan(tf.Resource(inState.Type), changed)
	tainted.Diagnostics.None(t)
	tf.ApplyPlan(tainted).None(t)
}

func TestUnknownValueMayOverwriteAnEmptyOne(t *testing.T) {
	config := acctest.Values{"topic": "orders", "config": acctest.Values{"cleanup.policy": "delete"}}
	tf, r := appliedToFake(t, config)
	tf.Apply(r, config.With("config", acctest.Values{"cleanup.policy": ""})).OneWarning(t).Expect(t, "Cleanup policy is empty")

	p := tf.Plan(tf.Resource(r.Type), config.With("config", acctest.Values{"cleanup.policy": acctest.Unknown}))
	p.Diagnostics.Warning(t, "Configs of topic").Expect(t, "overwritten", "cleanup.policy (its value may be the same)")
}

func TestApplyStopsForASecretThatTurnsOutToBeNull(t *testing.T) {
	tf, r := appliedToFake(t, flushIn("sensitive_config", presentFlush))

	p := tf.Plan(r, flushIn("sensitive_config", acctest.Unknown))
	p.Diagnostics.None(t)
	said := tf.ApplyWalk().Apply(p, flushIn("sensitive_config", nil))
	said.Stop(t, "overwrite:orders").Expect(t, "will be reset", "flush.ms", "cannot be read back", "Their values are null", "Nothing was written")
	tf.Empty(r, flushIn("sensitive_config", presentFlush))
}

func TestApplyStopsForASecretThatIsEmptyOnlyThen(t *testing.T) {
	const writeOnly, version = "sensitive_config_wo", "sensitive_config_wo_version"
	config := flushIn(writeOnly, nil).With(writeOnly, acctest.Values{"cleanup.policy": "delete"})
	empty := config.With(writeOnly, acctest.Values{"cleanup.policy": ""})
	tf, r := appliedToFake(t, config)

	p := tf.Plan(r, config.With(version, 2))
	p.Diagnostics.None(t)
	tf.ApplyWalk().Apply(p, empty.With(version, 2)).Stop(t, "overwrite:orders").Expect(t, "will be empty", "cleanup.policy", "CI job")

	// With ignore_changes, the plan that the apply repeats does not get the value either.
	p = tf.Plan(r, config.With(version, 3))
	p.ApplyConfig = empty.With(version, 3)
	tf.ApplyPlan(p).Stop(t, "overwrite:orders").Expect(t, "will be empty", "cleanup.policy")
}

// afterIgnoreChanges accepts a version without its map, because Terraform validates before it applies ignore_changes.
type afterIgnoreChanges struct{ acctest.Server }

func (afterIgnoreChanges) ValidateResourceConfig(
	context.Context, *tfprotov6.ValidateResourceConfigRequest,
) (*tfprotov6.ValidateResourceConfigResponse, error) {
	return &tfprotov6.ValidateResourceConfigResponse{}, nil
}

func TestApplyNamesAnImportedSecretThatAnIgnoredMapOverwrites(t *testing.T) {
	tf, _ := appliedToFake(t, flushIn("config", presentFlush))
	tf.NewServer = func() acctest.Server { return afterIgnoreChanges{provider.NewServer("test")().(acctest.Server)} }

	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	imported := tf.Open("kafka_topic_config", `{"resources": [{"type": "kafka_topic_config", "instances": [{
		"attributes": {"topic": "orders", "sensitive_keys": ["flush.ms"]},
		"private": "`+encode(`{"entityconfig": "`+encode(`{"unapplied": true}`)+`"}`)+`"}]}]}`)

	apply := func(version int) acctest.Diagnostics {
		file := flushIn("sensitive_config_wo", declaredFlush).With("sensitive_config_wo_version", version)
		p := tf.Plan(imported, file.With("sensitive_config_wo", nil))
		p.Diagnostics.None(t)
		p.ApplyConfig = file
		return tf.ApplyPlan(p)
	}
	apply(1).OneWarning(t).Expect(t, "will be overwritten in this apply", "flush.ms", "also change sensitive_config_wo_version")
	apply(2).None(t)
}

func TestDestroyNamesASecretUnlessItStays(t *testing.T) {
	config := flushIn("sensitive_config", presentFlush)
	tf, r := appliedToFake(t, config)
	tf.Plan(r, nil).Diagnostics.OneWarning(t).Expect(t, "will be reset", "flush.ms", "cannot be read back",
		"do not apply this plan: run terraform state rm ADDRESS for only this instance")

	w := tf.Walk()
	w.Plan(tf.Resource(r.Type), config).Diagnostics.None(t)
	w.Plan(r, nil).Diagnostics.OneWarning(t).Expect(t, "move to another resource", "creates another. Topic ")

	tf.Apply(r, config.With("on_destroy", "keep")).None(t)
	tf.Destroy(r).None(t)
}

func TestListedValuesAreWrittenAsInHCL(t *testing.T) {
	const value, inHCL = `app-${env}-%{x}`, `"app-$${env}-%%{x}"`
	tf, inState := appliedToFake(t, flushIn("config", value))

	reset := tf.Plan(tf.Resource(inState.Type), acctest.Values{"topic": "orders", "config": acctest.Values{}})
	reset.Diagnostics.Stop(t, "overwrite:orders").Expect(t, "will be reset", `"flush.ms" = `+inHCL)

	overwrite := tf.Plan(tf.Resource(inState.Type), flushIn("config", declaredFlush))
	overwrite.Diagnostics.OneWarning(t).Expect(t, "will be overwritten", "flush.ms (now "+inHCL+")")
}
