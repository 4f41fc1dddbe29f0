// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestHintsForWrongNames(t *testing.T) {
	b := newBench(t, nil)
	for key, hint := range map[string]string{
		"log.retention.ms":    `Did you mean "retention.ms"?`,
		"log.retention.bytes": `Did you mean "retention.bytes"?`,
		"log.retention.hours": `Did you mean "retention.ms"? Convert the value to milliseconds`,
		"message.max.bytes":   `Did you mean "max.message.bytes"?`,
		"retention.ms ":       `"retention.ms "`, //nolint:gocritic // the space is the mistake
		"retention.ms\u200b":  `"retention.ms\u200b"`,
	} {
		b.tf.Plan(b.resource, b.declare(configs{key: "604800000"})).Diagnostics.One(t).Expect(t, hint)
	}
}

// For a principal that may only read, the provider checks names and types itself.
func TestHintsForUnitsAndARemovedConfig(t *testing.T) {
	b := newBench(t, nil)
	h := acctest.NewHarness(t, b.cluster)
	plan := func(key, value string, hints ...string) {
		t.Helper()
		h.Plan(h.Resource(typeName), b.declare(configs{key: value})).Diagnostics.One(t).Expect(t, hints...)
	}

	for _, mayOnlyRead := range []bool{false, true} {
		if mayOnlyRead {
			h.ImitatePlanUser(false)
		}
		plan("retention.ms", "7d", `provider::kafka::milliseconds("7d")`)
		plan("retention.bytes", "10GB", `provider::kafka::bytes("10GB")`)
		if testbed.Has(testbed.StricterDefaults) { // Kafka 4.0 has also removed this config
			plan("message.timestamp.difference.max.ms", "86400000", `"message.timestamp.before.max.ms"`, `"message.timestamp.after.max.ms"`)
		}
	}
}
