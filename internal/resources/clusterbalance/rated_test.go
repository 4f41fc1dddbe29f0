// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestRatedCopiesNeedTheirChecks(t *testing.T) {
	isRated := func(c *busyCluster, a *applying) bool {
		plain := decided(t, c.read(a.goal), a.goal)
		return a.withTraffic(t.Context(), plain) != plain
	}

	c := growing()
	if !isRated(c, c.applying(defaults())) {
		t.Error("Rates are not used without a risk")
	}
	if isRated(c, withoutChecks(t, c.applying(defaults()))) {
		t.Error("Rates are used although their risks were not checked")
	}

	for _, topic := range c.topics {
		topic.configsErr = kafkaapi.ErrNotAuthorized
	}
	if isRated(c, c.applying(defaults())) {
		t.Error("Rates change topics whose configs are unknown")
	}
}
