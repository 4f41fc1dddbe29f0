// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// plannedChange is a resource with its next configuration.
type plannedChange struct {
	resource *acctest.Resource
	config   values
}

func (h harness) planTogether(changes ...plannedChange) (said acctest.Diagnostics) {
	h.t.Helper()
	w := h.Walk()
	for _, c := range changes {
		said = append(said, w.Plan(c.resource, c.config).Diagnostics...)
	}
	said.NoErrors(h.t)
	return said
}

func TestPlanUserGetsOneWarningWithoutAdvice(t *testing.T) {
	h, name := newHarness(t), testbed.UniqueName(t)
	moved, grown := h.Cluster.UniqueTopic(t, 1, 1), h.Cluster.UniqueTopic(t, 1, 1)
	h.becomePlanUser()

	changes := []plannedChange{
		{h.Resource("kafka_quota"), values{"entity": values{"user": name}, "config": values{"producer_byte_rate": 5000000}}},
		{h.Resource("kafka_group_config"), values{"group": name, "config": configs{"consumer.session.timeout.ms": "50000"}}},
		{h.Resource(brokerConfig), values{"broker_id": 1, "config": configs{"log.cleaner.backoff.ms": "9000"}}},
		{h.applied(topicAssignment, withReplicas(moved, on(1))), withReplicas(moved, on(2))},
		{h.applied(topicAssignment, withReplicas(grown, on(1))), withReplicas(grown, on(1), on(2))},
	}
	for first := range changes {
		said := h.planTogether(append(changes[first:], changes[:first]...)...).String()
		if strings.Count(said, "the principal lacks") != 1 || strings.Contains(said, "Grant") || strings.Contains(said, "plan_validation") {
			t.Errorf("If change %d is planned first:\n%s", first, said)
		}
	}
}
