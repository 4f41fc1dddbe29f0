// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

func TestAdviceFitsTheStall(t *testing.T) {
	for ending, c := range map[string]struct{ isStarved bool }{
		"add it to brokers_to_empty.": {},
		"the reason.":                 {isStarved: true},
	} {
		o := outcome{
			Throttle: throttle.Rates{1: {7, 7}, 3: {7, 7}},
			err:      &reassign.StalledError{Reasons: map[int32]string{0: "the reason"}, IsStarved: c.isStarved},
		}
		if got := o.problems(); len(got) != 1 || !strings.HasSuffix(got[0], ending) {
			t.Errorf("%q, want the ending %q", got, ending)
		}
	}
}

func TestStarvedFirstApplyNamesTheBrokersOfAllTopics(t *testing.T) {
	starved := func(broker int32, creates bool) outcome {
		return outcome{
			Throttle: throttle.Rates{broker: {1, 1}},
			job:      reassign.Job{Creates: creates},
			err:      &reassign.StalledError{IsStarved: true},
		}
	}

	if got := (outcomes{starved(2, true), starved(1, true)}).rateAdvice(); !strings.Contains(got, "brokers [1, 2]") {
		t.Errorf("The first apply advises %q", got)
	}
	if got := (outcomes{starved(1, false)}).rateAdvice(); got != "" {
		t.Errorf("A later apply advises %q", got)
	}
}
