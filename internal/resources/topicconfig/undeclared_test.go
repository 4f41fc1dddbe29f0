// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestUpdateListsItsResetsOnlyAfterAnImport(t *testing.T) {
	own, fewer := configs{"flush.ms": "1000", "compression.type": "lz4"}, configs{"compression.type": "zstd"}

	for resource, config := range map[string]values{typeName: declare(orders, fewer), wholeTopic: ofWholeTopic(fewer)} {
		t.Run(resource, func(t *testing.T) {
			tf := startFake(t, own).tf
			r := tf.Resource(resource)
			tf.Walk().Import(r, orders).None(t)
			tf.Empty(r, config.With("config", own))

			for _, resets := range []values{config, config.With("config", values{"compression.type": acctest.Unknown})} {
				got := tf.Plan(r, resets).Diagnostics.OneWarning(t)
				got.Expect(t, `Undeclared configs of topic "orders" will be reset`, "flush.ms")
				if got.Contains("1000") || got.Contains("compression.type") || got.Contains("read back") {
					t.Errorf("The warning is %s", got)
				}
			}

			tf.Plan(r, config.With("unmanaged_keys", []string{"flush.*"})).Diagnostics.OneWarning(t).
				Expect(t, "flush.ms", "keep their values", "unless the plan replaces the topic itself")
			tf.Plan(r, config.With("unmanaged_keys", acctest.Unknown)).Diagnostics.None(t)

			tf.Apply(r, config.With("config", configs{"flush.ms": "2000", "compression.type": "lz4"})).None(t)
			tf.Plan(r, config).Diagnostics.None(t)
		})
	}
}

func TestResetNamesTheVariableThatWouldHavePreventedIt(t *testing.T) {
	const ignored = "KAFKA_UNMANAGED_KEYS is ignored"
	own, fewer := configs{"flush.ms": "1000", "compression.type": "lz4"}, configs{"compression.type": "lz4"}

	for name, tt := range map[string]struct {
		variable  string
		attribute []string
		names     bool
	}{
		"a hidden name":           {"flush.ms", []string{"confluent.*"}, true},
		"an empty attribute":      {"a, flush.*", []string{}, true},
		"a malformed entry":       {"[,flush.m?", []string{}, true},
		"an entry for no reset":   {"compression.type", []string{}, false},
		"no variable":             {"", []string{"confluent.*"}, false},
		"the variable has effect": {"segment.ms", nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("KAFKA_UNMANAGED_KEYS", tt.variable)
			tf := startFake(t, own).tf
			if tt.attribute != nil {
				tf.Provider["unmanaged_keys"] = tt.attribute
			}
			imported := tf.Resource(typeName)
			tf.Walk().Import(imported, orders).None(t)

			for _, got := range []acctest.Diagnostic{
				tf.Plan(tf.Resource(typeName), declare(orders, fewer)).Diagnostics.Stop(t, overwriteOfOrders),
				tf.Plan(imported, declare(orders, fewer)).Diagnostics.OneWarning(t),
			} {
				got.Expect(t, `Undeclared configs of topic "orders" will be reset`, "flush.ms")
				if got.Contains(ignored) != tt.names {
					t.Errorf("The message is %s", got)
				}
			}
		})
	}
}
