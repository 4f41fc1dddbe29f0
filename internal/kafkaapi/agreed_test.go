// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"testing"
)

func TestMostCommon(t *testing.T) {
	first, other := new("first"), new("other")
	for name, c := range map[string]struct {
		answers     []*string
		want        *string
		isUnanimous bool
	}{
		"all have caught up": {[]*string{other, other, other}, other, true},
		"one lags":           {[]*string{first, other, other}, other, false},
		"another one lags":   {[]*string{other, first, first}, first, false},
		"a tie":              {[]*string{other, first}, first, false},
		"one is silent":      {[]*string{nil, other}, other, true},
		"all are silent":     {[]*string{nil, nil}, first, true},
	} {
		got, isUnanimous := mostCommon(*first, c.answers, func(a, b string) bool { return a == b })
		if got != *c.want || isUnanimous != c.isUnanimous {
			t.Errorf("%s: got %q, unanimous: %v", name, got, isUnanimous)
		}
	}
}
