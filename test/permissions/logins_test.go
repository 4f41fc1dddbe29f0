// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestLoginsWithoutACLsOnATopicThatEveryoneMayWrite(t *testing.T) {
	h, topic, name := newHarness(t), own.Cluster(t).UniqueTopic(t, 1, 1), testbed.UniqueName(t)
	idle, producer := name+"-idle", name+"-producer"
	first := h.applied("kafka_user_scram_credential", credentialOf(idle))
	second := h.applied("kafka_user_scram_credential", credentialOf(producer))
	h.appliedForNow(allowing("*", "Write", "Topic", topic))
	h.becomePlanUser()

	h.Plan(second, nil).Diagnostics.None(t)
	if err := produce(t.Context(), clientOf(t, producer), topic); err != nil {
		t.Fatal(err)
	}

	planning := h.Walk()
	planning.Plan(first, nil).Diagnostics.OneWarning(t).Expect(t, idle, topic, "An Allow for User:*")
	stops := planning.Plan(second, nil).Diagnostics.Errors()
	stops.Expect(t, "Risk: outage:credential/"+idle)
	stops.Expect(t, "Risk: outage:credential/"+producer)

	h.admin.Destroy(second)
	h.expectError(kerr.SaslAuthenticationFailed, func(ctx context.Context) error { return clientOf(t, producer).Ping(ctx) })
}
