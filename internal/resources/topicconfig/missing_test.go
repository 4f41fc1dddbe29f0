// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// expectFolded fails the test unless the only diagnostic is a warning with exactly this summary, by which Terraform folds.
func expectFolded(t *testing.T, diags acctest.Diagnostics, summary string, texts ...string) {
	t.Helper()
	got := diags.OneWarning(t)
	got.Expect(t, texts...)
	if got.Summary != summary || got.Contains("Risk:") {
		t.Errorf("The warning is %s", got)
	}
}

func expectMissing(t *testing.T, diags acctest.Diagnostics, topic string) {
	t.Helper()
	expectFolded(t, diags, "Topic does not exist", `"`+topic+`"`, "apply fails unless", "depends_on")
}

func TestPlanNamesAMissingTopic(t *testing.T) {
	const replicas, absent = "kafka_topic_assignment", "new.orders"
	unmanaged := values{"unmanaged_keys": []string{"*"}}

	for name, tt := range map[string]struct {
		resource string
		config   values
	}{
		"configs":           {typeName, unmanaged.With("config", configs{"flush.ms": "1"})},
		"no configs":        {typeName, unmanaged},
		"an unknown value":  {typeName, unmanaged.With("config", values{"flush.ms": acctest.Unknown})},
		"unknown patterns":  {typeName, values{"unmanaged_keys": acctest.Unknown}},
		"replicas":          {replicas, values{"replication_factor": 3}},
		"an unknown factor": {replicas, values{"partitions": 1, "replication_factor": acctest.Unknown}},
		"an unknown list":   {replicas, values{"assignment": values{"0": acctest.Unknown}}},
	} {
		t.Run(name, func(t *testing.T) {
			tf := startFake(t, nil).tf
			r, config := tf.Resource(tt.resource), tt.config.With("topic", absent)
			planAfter := func(created string) acctest.Diagnostics {
				w := tf.Walk()
				w.Plan(tf.Resource(wholeTopic), values{"name": created}).Diagnostics.NoErrors(t)
				return w.Plan(r, config).Diagnostics
			}

			expectMissing(t, tf.Plan(r, config).Diagnostics, absent)
			expectMissing(t, planAfter("new_orders"), absent)
			planAfter(absent).None(t)
			tf.ApplyWalk().Plan(r, config).Diagnostics.None(t)

			for _, quiet := range []values{config.With("topic", orders), config.With("topic", acctest.Unknown)} {
				for _, got := range tf.Plan(r, quiet).Diagnostics {
					if got.Contains("does not exist") {
						t.Errorf("%v has %s", quiet, got)
					}
				}
			}

			t.Log("The topic of an existing resource changes.")
			tf.Walk().Import(r, orders).None(t)
			expectMissing(t, tf.Plan(r, config).Diagnostics, absent)
		})
	}
}
