// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const keptByReplacement = `Unmanaged configs of topic "orders" keep their values`

// importOrders returns a resource that has never declared the configs of the topic.
func (c *fakeCluster) importOrders() *acctest.Resource {
	c.t.Helper()
	r := c.tf.Resource(typeName)
	c.tf.Walk().Import(r, orders).None(c.t)
	return r
}

// expectNames fails the test unless exactly these configs are set on the topic.
func (c *fakeCluster) expectNames(want ...string) {
	c.t.Helper()
	own, _ := c.importOrders().State()["config"].(map[string]any)
	if got := slices.Sorted(maps.Keys(own)); !slices.Equal(got, want) {
		c.t.Errorf("The topic has %q, want %q", got, want)
	}
}

func leaving(patterns ...string) values {
	return declare(orders, configs{}).With("unmanaged_keys", patterns)
}

func TestReplacementKeepsTheConfigsThatAnUpdateKeeps(t *testing.T) {
	const flush, retention = "flush.ms", "retention.ms"
	own := configs{flush: "73019", retention: "-1"}

	for name, tt := range map[string]struct {
		// applied is the configuration of the last update, or nil after an import.
		applied, config values
		stay, named     []string
	}{
		"a name":                {config: leaving(retention), stay: []string{retention}, named: []string{retention}},
		"a star":                {config: leaving("*"), stay: []string{flush, retention}, named: []string{flush, retention}},
		"no entry":              {config: leaving()},
		"another entry":         {config: leaving("segment.*")},
		"a null value":          {config: leaving("ret*").With("config", values{retention: nil}), stay: []string{retention}, named: []string{retention}},
		"declared by the new":   {config: leaving("*").With("config", configs{flush: "1"}), stay: []string{flush, retention}, named: []string{retention}},
		"an applied entry":      {applied: leaving("*"), config: leaving(retention), stay: []string{retention}},
		"declared before":       {applied: leaving(retention).With("config", configs{flush: "1"}), config: leaving("*"), stay: []string{retention}},
		"a secret from earlier": {applied: leaving(retention).With("sensitive_config", configs{flush: "1"}), config: leaving("*"), stay: []string{retention}},
	} {
		for action, plan := range map[string]func(*acctest.Walk, *acctest.Resource, values) *acctest.Plan{
			"update": (*acctest.Walk).Plan, "replacement": (*acctest.Walk).Replace,
		} {
			t.Run(name+"/"+action, func(t *testing.T) {
				c := startFake(t, own)
				r := c.importOrders()
				if tt.applied != nil {
					c.tf.Apply(r, tt.applied)
					c.tf.Walk().Refresh(r).None(t)
				}

				c.tf = c.tf.Accepting(overwriteOfOrders)
				planned := plan(c.tf.Walk(), r, tt.config)
				planned.Diagnostics.NoErrors(t)
				said := c.tf.ApplyPlan(planned)
				said.NoErrors(t)
				if action == "update" { // Only the plan after its apply sees the configs of a removed entry.
					c.tf.Apply(r, tt.config)
					c.expectNames(tt.stay...)
					return
				}

				c.expectNames(tt.stay...)
				c.tf.Empty(r, tt.config)
				said = slices.DeleteFunc(said, func(d acctest.Diagnostic) bool { return d.Summary != keptByReplacement })
				if tt.named == nil {
					said.None(t)
				} else {
					said.OneWarning(t).Expect(t, ": "+strings.Join(tt.named, ", ")+".")
				}
				if strings.Contains(r.Private(), "successor") {
					t.Errorf("The private state is %s", r.Private())
				}
			})
		}
	}
}

func TestReplacementKeepsAConfigThatAnotherToolSetAfterTheLastApply(t *testing.T) {
	c := startFake(t, nil)
	r := c.tf.Resource(typeName)
	c.tf.Apply(r, declare(orders, configs{"flush.ms": "1"}))
	c.tf.Apply(c.tf.Resource(typeName), leaving("*").With("config", configs{"retention.ms": "-1"}))
	c.tf.Walk().Refresh(r).None(t)

	plan := c.tf.Accepting(overwriteOfOrders).Walk().Replace(r, leaving("*"))
	c.tf.ApplyPlan(plan).OneWarning(t).Expect(t, keptByReplacement, ": retention.ms.")
	c.expectNames("retention.ms")
}

func TestReplacementResetsTheConfigsOfAnotherTopic(t *testing.T) {
	c := startFake(t, configs{"retention.ms": "-1"})
	c.tf.Apply(c.tf.Resource(wholeTopic), values{"name": "other"})

	c.tf.ApplyPlan(c.tf.Walk().Replace(c.importOrders(), leaving("*").With("topic", "other"))).None(t)
	c.expectNames()
}

func TestDestroyAfterAFailedReplacementResetsAllConfigsOfTheState(t *testing.T) {
	for name, config := range map[string]values{
		"its destroy resets a config": leaving("retention.ms"),
		"only its create writes":      leaving("retention.ms").With("config", configs{"flush.ms": "2"}),
	} {
		t.Run(name, func(t *testing.T) {
			c := startFake(t, configs{"flush.ms": "1", "retention.ms": "-1"})
			r := c.importOrders()
			plan := c.tf.Accepting(overwriteOfOrders).Walk().Replace(r, config)
			plan.Diagnostics.NoErrors(t)

			c.refusal.Store(kerr.TopicAuthorizationFailed)
			said := c.tf.ApplyPlan(plan)
			said.One(t).Expect(t, "Cannot destroy", "ALTER_CONFIGS")
			if len(said) > 1 {
				t.Errorf("A failed destroy has warnings:\n%s", said)
			}
			if strings.Contains(r.Private(), "successor") {
				t.Errorf("The private state is %s", r.Private())
			}

			c.refusal.Store(nil)
			c.tf.Destroy(r).None(t)
			c.expectNames()
		})
	}
}

// A platform may reject the name of the config with which the destroy tries its rights.
func TestReplacementThatResetsNothingPassesAPolicy(t *testing.T) {
	c := startFake(t, configs{"retention.ms": "-1"})
	plan := c.tf.Walk().Replace(c.importOrders(), leaving("*"))

	c.refusal.Store(kerr.PolicyViolation)
	c.tf.ApplyPlan(plan).OneWarning(t).Expect(t, keptByReplacement, "unless the plan replaces the topic itself")
	c.expectWrites(0)
}
