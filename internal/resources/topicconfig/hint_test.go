// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import "testing"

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
