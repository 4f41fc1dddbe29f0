// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// The plan cannot tell the super user that writes here from the user with the ACL.
func TestQuotaBelowTheTrafficOfAWriter(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.grant(onTopic("WRITE", topic))
	mirror, _ := newUser(t)
	h.Cluster.Grant(t, mirror, onTopic("WRITE", topic))
	h.Cluster.Produce(t, topic, 1, 500_000)

	plan := func(rate int) acctest.Diagnostics {
		config := values{"entity": values{"user": h.user}, "config": values{"producer_byte_rate": rate}}
		return h.admin.Plan(h.admin.Resource("kafka_quota"), config).Diagnostics
	}
	plan(1000).OneWarning(t).Expect(t, "below the recent traffic", "unlimited -> 1000 B/s", topic)
	plan(10_000_000).None(t)
}
