// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

func TestAdviceFitsTheStall(t *testing.T) {
	for ending, c := range map[string]struct{ isStarved, creates bool }{
		"add it to brokers_to_empty.": {},
		"the reason.":                 {isStarved: true},
		"of brokers [1, 3] to the same value, with kafka-configs.sh.": {isStarved: true, creates: true},
	} {
		o := outcome{
			Outcome: reassign.Outcome{Throttle: throttle.Rates{1: {7, 7}, 3: {7, 7}}},
			job:     reassign.Job{Creates: c.creates},
			err:     &reassign.StalledError{Reasons: map[int32]string{0: "the reason"}, IsStarved: c.isStarved},
		}
		if got := o.problems(); len(got) != 1 || !strings.HasSuffix(got[0], ending) {
			t.Errorf("%q, want the ending %q", got, ending)
		}
	}
}
