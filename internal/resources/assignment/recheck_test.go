// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

func TestWarningOfARaisedMinimumNamesTheOutageOfACopy(t *testing.T) {
	for name, c := range map[string]struct {
		held, wanted []int32
		stops        bool
	}{
		"a copy with too few replicas": {[]int32{1, 2}, []int32{3}, true},
		"a copy with enough replicas":  {[]int32{1, 2, 3}, []int32{4}, false},
		"no copy":                      {[]int32{1, 2}, []int32{1}, false},
	} {
		change := comparison{held: placement.Assignment{c.held}, wanted: placement.Assignment{c.wanted}, presentMinInSync: 3}
		change.target = change.held

		var a applying
		a.warnOfRaisedMinimum(change)
		if len(a.diags) != 1 || strings.Contains(a.diags[0].Detail(), "rejects producers") != c.stops {
			t.Errorf("%s: got %v", name, a.diags)
		}
	}
}
