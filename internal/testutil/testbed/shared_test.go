// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"strings"
	"testing"
)

// skipPanics keeps an expected skip out of the list of skipped tests.
type skipPanics struct{ testing.TB }

func (skipPanics) Skip(...any) { panic("skipped") }

func TestWayNoneStartsNoJava(t *testing.T) {
	t.Setenv(EnvWay, "none")
	for name, cluster := range map[string]func(testing.TB) *Cluster{
		"shared":  Shared,
		"own":     func(t testing.TB) *Cluster { return Own(t, Options{}) },
		"package": new(PackageCluster).Cluster,
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if got := recover(); got != "skipped" {
					t.Errorf("got %v, want a skip", got)
				}
			}()
			cluster(skipPanics{t})
		})
	}

	if _, err := ToolCommand(t.Context(), "kafka.Kafka"); err == nil || !strings.Contains(err.Error(), "testbed.NeedsJava") {
		t.Errorf("got %v, want an error that names testbed.NeedsJava", err)
	}
}
