// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"cmp"
	"testing"
)

func TestSelectedKafka(t *testing.T) {
	for _, c := range []struct {
		selection  string
		has, lacks Feature
	}{
		{"", TieredDisablement, ZeroQuotas},
		{"3.7.2", ClientMetrics, TieredDisablement},
		{"3.9.2-zookeeper", ZeroQuotas, ClientMetrics},
	} {
		t.Setenv(EnvVersion, c.selection)

		o, err := ProductionOptions.orSelected().withDefaults()
		if err != nil || o.selection() != cmp.Or(c.selection, DefaultVersion) {
			t.Errorf("%q selects %q: %v", c.selection, o.selection(), err)
		}
		if pinned := (Options{Version: "4.0.0"}).orSelected().selection(); pinned != "4.0.0" {
			t.Errorf("%q changes a test's own version to %q", c.selection, pinned)
		}
		if !Has(c.has) || Has(c.lacks) {
			t.Errorf("%q must have %s and lack %s", c.selection, c.has, c.lacks)
		}
	}
}
