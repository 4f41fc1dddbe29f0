// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import "testing"

func TestIsTopicName(t *testing.T) {
	for name, want := range map[string]bool{"orders": true, ".a": true, "...": true, "....": true, ".": false, "..": false, "": false, "a/b": false} {
		if got := IsTopicName(name); got != want {
			t.Errorf("IsTopicName(%q) = %t, want %t", name, got, want)
		}
	}
}
