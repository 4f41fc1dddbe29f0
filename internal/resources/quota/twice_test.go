// SPDX-License-Identifier: MPL-2.0

package quota_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// After an apply with -target, or one that failed halfway, two resources have the quotas of one user in
// state. The next apply changes one of them, and the other one still declares the quotas.
func TestQuotasThatAreTwiceInStateAreKept(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := func(i int) values { return values{"user": t.Name() + string(rune('a'+i))} }
	config := func(i int) values { return declare(user(i), values{"producer_byte_rate": 4000000}) }
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		all := []*acctest.Resource{h.Resource(kafkaQuota), h.Resource(kafkaQuota)}
		h.Apply(all[0], config(0))
		h.Apply(all[1], config(1))
		h.Apply(all[0], config(1))
		h.ExpectTwiceInState(all, []values{config(1), config(2)})
		all[1] = h.Resource(kafkaQuota) // terraform state rm

		h.ApplyTogether(all, []values{config(1), config(2)}, order, []int{order[1], order[0]})
		for i, want := range []quotas{{}, {"producer_byte_rate": 4000000}, {"producer_byte_rate": 4000000}} {
			expect(t, h, user(i), want)
		}
		for i, r := range all {
			h.Empty(r, config(i+1))
			h.Destroy(r)
		}
	}
}
