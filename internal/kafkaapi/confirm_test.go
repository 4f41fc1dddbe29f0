// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"fmt"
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
		reads            []read
		fails, isPending bool
	}{
		"denied after an early read": {reads: []read{missing, denied}, isPending: true},
		"missing after a denial":     {reads: []read{missing, denied, missing}, fails: true, isPending: true},
		"shown before a denial":      {reads: []read{shown, denied, missing}},
		"a deadline":                 {reads: []read{missing, {err: context.DeadlineExceeded}}, fails: true, isPending: true},
		"a broker that is down":      {reads: []read{missing, {err: ErrBrokerUnavailable}}, fails: true, isPending: true},
	} {
		confirming := confirmation[string]{writes: []string{"write"}, shown: map[int]bool{}}
		for _, r := range c.reads {
			confirming.read = func(context.Context, transport.Target, []string) (func(string) bool, error) {
				return func(string) bool { return r.shows }, r.err
			}
			_, _ = confirming.check(t.Context(), transport.ToBroker(1), []int{0})
		}

		isShown, wasRead := confirming.shown[0]
		if fails := wasRead && !isShown; fails != c.fails || !isShown != c.isPending {
			t.Errorf("%s: the reads have the result %v", name, confirming.shown)
		}
	}
}
