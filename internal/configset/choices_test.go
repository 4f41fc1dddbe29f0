// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"strings"
	"testing"
)

func TestChoicesThatKafkaRejects(t *testing.T) {
	for config, isRejected := range map[string]bool{
		"log.cleanup.policy=compacted":          true,
		"log.cleanup.policy=Compact":            true,
		"log.cleanup.policy=[compact,delete]":   true,
		"compression.type=none":                 true,
		"log.message.timestamp.type=createtime": true,

		"log.cleanup.policy= delete , compact":     false,
		"log.cleanup.policy=":                      false,
		"log.cleanup.policy=${env:POLICY}":         false,
		"compression.type=zstd":                    false,
		"log.message.timestamp.type=LogAppendTime": false,
		"log.retention.ms=7":                       false,
	} {
		key, value, _ := strings.Cut(config, "=")
		for _, mayBeOld := range []bool{false, true} {
			if got := WrongChoice(key, value, mayBeOld); (got != "") != isRejected {
				t.Errorf("%s, old brokers %v: %q", config, mayBeOld, got)
			}
		}
	}
}

func TestOnlyOldBrokersIgnoreTheCaseOfACompression(t *testing.T) {
	if got := WrongChoice("compression.type", "GZIP", true); got != "" {
		t.Errorf("For old brokers: %q", got)
	}
	if got := WrongChoice("compression.type", "GZIP", false); !strings.Contains(got, "only these values: gzip") {
		t.Errorf("For new brokers: %q", got)
	}
}
