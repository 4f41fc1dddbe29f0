// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// throttledHarness returns a harness whose provider throttles reassignments.
func throttledHarness(t *testing.T, c *testbed.Cluster) *acctest.Harness {
	t.Helper()
	h := acctest.NewHarness(t, c)
	h.Provider["reassignment"] = values{"throttle_bytes_per_second": 50_000_000}
	return h
}

// setsThrottle reports whether a request sets the rate of a throttle on a broker.
func setsThrottle(q testbed.Request) bool {
	body, ok := q.Body.(*kmsg.IncrementalAlterConfigsRequest)
	if !ok || !q.IsWrite() {
		return false
	}

	for _, resource := range body.Resources {
		for _, c := range resource.Configs {
			if c.Op == kmsg.IncrementalAlterConfigOpSet && (c.Name == leaderRate || c.Name == followerRate) {
				return true
			}
		}
	}
	return false
}

// removeAnnouncedRates follows the warning about rates that an apply could not remove, because their
// broker was down. Rates without this warning stay.
func (p *inProcess) removeAnnouncedRates() {
	p.t.Helper()
	said := p.warnings.String()
	p.warnings = nil

	for _, broker := range p.h.Cluster.Brokers() {
		if strings.Contains(said, fmt.Sprintf("rates of broker %d could not be removed", broker.ID)) {
			p.t.Logf("The apply asks to remove the rates of broker %d", broker.ID)
			p.h.ChangeConfigs(acctest.Broker(broker.ID), acctest.Change{leaderRate: nil, followerRate: nil})
		}
	}
}

// expectNoThrottle fails the test if a broker has the rate of a throttle. All reassignments of a
// cluster share the rates, so the caller must not run in parallel with other tests.
func expectNoThrottle(t *testing.T, c *testbed.Cluster) {
	t.Helper()
	h := acctest.NewHarness(t, c)
	for _, broker := range c.Brokers() {
		configs := h.Configs(acctest.Broker(broker.ID))
		if configs[leaderRate] != "" || configs[followerRate] != "" {
			t.Errorf("Broker %d still has a throttle: %v", broker.ID, configs)
		}
	}
}
