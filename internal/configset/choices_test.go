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
		"compression.type=ZSTD":                    false,
		"log.message.timestamp.type=LogAppendTime": false,
		"log.retention.ms=7":                       false,
	} {
		key, value, _ := strings.Cut(config, "=")
		if got := WrongChoice(key, value); (got != "") != isRejected {
			t.Errorf("%s: %q", config, got)
		}
	}
}
