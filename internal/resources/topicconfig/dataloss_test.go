// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// produceOld writes records that Kafka's default retention deletes, and new ones that keep their segment.
func (b bench) produceOld() { b.cluster.ProduceAged(b.t, b.topic, 0, 200, 240*time.Hour, 0) }

// A change, reset or destroy after which brokers may delete data stops with the values
// before and after.
func TestChangeThatMayDeleteDataStops(t *testing.T) {
	const day, hour = "86400000", "3600000"
	for name, c := range map[string]struct {
		before, after any // after is nil for a destroy
		lines         []string
	}{
		"retention lowered":         {configs{"retention.ms": day}, configs{"retention.ms": hour}, []string{"retention.ms: 1 day -> 1 hour"}},
		"retention by size":         {configs{"retention.bytes": "-1"}, configs{"retention.bytes": "1000"}, []string{"retention.bytes: unlimited -> 1000 B"}},
		"unlimited to limited":      {configs{"retention.ms": "-1"}, configs{"retention.ms": day}, []string{"retention.ms: unlimited -> 1 day"}},
		"reset to a lower one":      {configs{"retention.ms": "-1"}, configs{}, []string{"retention.ms: unlimited -> "}},
		"compaction to deletion":    {configs{"cleanup.policy": "compact"}, configs{"cleanup.policy": "delete"}, []string{"cleanup.policy: compact -> delete"}},
		"deletion added":            {configs{"cleanup.policy": "compact"}, configs{"cleanup.policy": "compact,delete"}, []string{"cleanup.policy: compact -> compact,delete"}},
		"compaction reset":          {configs{"cleanup.policy": "compact"}, configs{}, []string{"cleanup.policy: compact -> delete"}},
		"destroy of compaction":     {configs{"cleanup.policy": "compact"}, nil, []string{"cleanup.policy: compact -> delete"}},
		"destroy of retention":      {configs{"retention.ms": "-1"}, nil, []string{"retention.ms: unlimited -> "}},
		"both":                      {configs{"cleanup.policy": "compact", "retention.ms": day}, configs{"retention.ms": hour}, []string{"cleanup.policy: compact -> delete", "retention.ms: 1 day -> 1 hour"}},
		"raised":                    {configs{"retention.ms": hour}, configs{"retention.ms": day}, nil},
		"compacted only":            {configs{"cleanup.policy": "compact", "retention.ms": day}, configs{"cleanup.policy": "compact", "retention.ms": hour}, nil},
		"limited to unlimited":      {configs{"retention.ms": hour}, configs{"retention.ms": "-1"}, nil},
		"deletion to compaction":    {configs{"cleanup.policy": "delete"}, configs{"cleanup.policy": "compact"}, []string{"cleanup.policy: delete -> compact. Kafka deletes all but the newest record of each key"}},
		"compaction added":          {configs{}, configs{"cleanup.policy": "compact,delete"}, []string{"cleanup.policy: delete -> compact,delete. Kafka deletes all but"}},
		"another config":            {configs{"retention.ms": hour, "flush.ms": "1"}, configs{"retention.ms": hour, "flush.ms": "2"}, nil},
		"another spelling":          {configs{"retention.ms": hour}, configs{"retention.ms": "0" + hour}, nil},
		"list with blanks":          {configs{"cleanup.policy": "compact"}, configs{"cleanup.policy": " compact , delete "}, []string{"cleanup.policy: compact -> "}},
		"with a rejected config":    {configs{"retention.ms": day, "flush.ms": "1"}, configs{"retention.ms": hour, "flush.ms": "x"}, []string{"retention.ms: 1 day -> 1 hour"}},
		"destroy raises retention":  {configs{"retention.ms": hour}, nil, nil},
		"destroy of another config": {configs{"flush.ms": "1"}, nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			b.tf.Apply(b.resource, b.declare(c.before))
			b.produceOld()
			var config values
			if c.after != nil {
				config = b.declare(c.after)
			}
			said := b.tf.Plan(b.resource, config).Diagnostics
			if c.lines == nil {
				said.None(t)
				return
			}
			said.Warnings().None(t)
			got := slices.DeleteFunc(said, func(d acctest.Diagnostic) bool { return d.Path == `config["flush.ms"]` }).Stop(t, "data_loss:"+b.topic)
			for _, line := range c.lines {
				if !strings.Contains(got.Detail, line) {
					t.Errorf("%q is not in %q", line, got.Detail)
				}
			}
			if n := strings.Count(got.Detail, " -> "); n != len(c.lines) {
				t.Errorf("%d differences in %q, want %d", n, got.Detail, len(c.lines))
			}
		})
	}
}

// A create can lower retention by setting declared configs and by resetting undeclared ones.
func TestCreateThatMayDeleteDataStops(t *testing.T) {
	b := newBench(t, configs{"cleanup.policy": "compact", "retention.ms": "-1"})
	b.produceOld()
	config, loss, overwrite := b.declare(configs{"retention.ms": "1000"}), "data_loss:"+b.topic, "overwrite:"+b.topic

	b.tf.Accepting(overwrite).Plan(b.resource, config).Diagnostics.Stop(t, loss).
		Expect(t, "cleanup.policy: compact -> delete", "retention.ms: unlimited -> 1 second")
	b.tf.Accepting(loss).Plan(b.resource, config).Diagnostics.Stop(t, overwrite).Expect(t, "Undeclared configs")
}

// The error shows no value of a config that is, or was, in a sensitive map.
func TestDataLossErrorShowsNoSensitiveValue(t *testing.T) {
	const before, after = "8641234567", "3612345"
	for name, maps := range map[string][2]values{
		"sensitive":             {{"sensitive_config": configs{"retention.ms": before}}, {"sensitive_config": configs{"retention.ms": after}}},
		"write-only":            {{"sensitive_config_wo": configs{"retention.ms": before}, "sensitive_config_wo_version": 1}, {"sensitive_config_wo": configs{"retention.ms": after}, "sensitive_config_wo_version": 2}},
		"sensitive before":      {{"sensitive_config": configs{"retention.ms": before}}, {"config": configs{"retention.ms": after}}},
		"sensitive, then reset": {{"sensitive_config": configs{"retention.ms": "-1", "retention.bytes": before}}, {"sensitive_config": configs{"retention.bytes": after}}},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			b.tf.Apply(b.resource, maps[0].With("topic", b.topic))
			b.produceOld()
			p := b.tf.Plan(b.resource, maps[1].With("topic", b.topic))
			p.Diagnostics.Stop(t, "data_loss:"+b.topic)
			text := p.Diagnostics.String()
			if strings.Contains(text, before) || name != "sensitive before" && strings.Contains(text, after) {
				t.Errorf("%s", text)
			}
		})
	}
}

// A value of min.insync.replicas above the smallest number of replicas causes a warning.
func TestMinInsyncReplicasAboveReplicaCountGetsAWarning(t *testing.T) {
	b := newBench(t, nil) // two replicas
	got := b.tf.Plan(b.resource, b.declare(configs{"min.insync.replicas": "3"})).Diagnostics.OneWarning(t)
	got.Expect(t, "need every replica in sync", b.topic, "is above its replica count", "partition 0 has 2 replicas")
	b.tf.Plan(b.resource, b.declare(configs{"min.insync.replicas": "2"})).Diagnostics.OneWarning(t).Expect(t, "equals the replica count")
	planned(t, b.tf.Plan(b.resource, b.declare(configs{"min.insync.replicas": "1"})), acctest.Create, configs{"min.insync.replicas": "1"})
}
