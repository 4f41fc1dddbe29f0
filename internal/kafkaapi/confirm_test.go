// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"fmt"
	"maps"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

func TestOnlyADenialDiscardsEarlierReads(t *testing.T) {
	type read struct {
		shows bool
		err   error
	}
	shown, missing, denied := read{shows: true}, read{}, read{err: fmt.Errorf("listing ACLs: %w", ErrNotAuthorized)}

	for name, c := range map[string]struct {
		reads []read
		// want has no entry for a write whose response stands.
		want map[int]bool
	}{
		"denied after an early read": {reads: []read{missing, denied}},
		"missing after a denial":     {reads: []read{missing, denied, missing}, want: map[int]bool{0: false}},
		"shown before a denial":      {reads: []read{shown, denied, missing}, want: map[int]bool{0: true}},
		"a deadline":                 {reads: []read{missing, {err: context.DeadlineExceeded}}, want: map[int]bool{0: false}},
		"a broker that is down":      {reads: []read{missing, {err: ErrBrokerUnavailable}}, want: map[int]bool{0: false}},
	} {
		confirming := confirmation[string]{writes: []string{"write"}, shown: map[int]bool{}}
		for _, r := range c.reads {
			confirming.read = func(context.Context, transport.Target, []string) (func(string) bool, error) {
				return func(string) bool { return r.shows }, r.err
			}
			_, _ = confirming.check(t.Context(), transport.ToBroker(1), []int{0})
		}

		if !maps.Equal(confirming.shown, c.want) {
			t.Errorf("%s: the reads have the result %v", name, confirming.shown)
		}
	}
}
