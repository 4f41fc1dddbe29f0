// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"testing"
)

func TestSupportedBlocks(t *testing.T) {
	const (
		group   = "resource \"kafka_group_config\" \"a\" {\n  config = {\n  }\n}\n"
		topic   = "resource \"kafka_topic\" \"a\" {\n}\n"
		metrics = "resource \"kafka_client_metrics_config\" \"a\" {\n}\n"
	)
	for version, want := range map[string]string{"": group + topic + metrics, "3.7.2": topic + metrics, "3.9.2-zookeeper": topic} {
		t.Setenv(EnvVersion, version)
		if got := SupportedBlocks(group + topic + metrics); got != want {
			t.Errorf("Kafka %q keeps:\n%s", version, got)
		}
	}
}
