// SPDX-License-Identifier: MPL-2.0

package platforms_test

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
)

// The proxy also imitates the ACLs of a plan user.
func TestStandInNeverExists(t *testing.T) {
	mayIgnoreValidateOnly := []string{platformprofile.MSKServerless.Name, platformprofile.WarpStream.Name}

	for _, platform := range platformprofile.All {
		t.Run(platform.Name, func(t *testing.T) {
			h := newHarness(t, platform)
			existing, valid := h.Cluster.UniqueTopic(t, 1, 1), configs{"compression.type": "zstd"}
			h.ImitatePlanUser(true)

			h.Plan(h.Resource("kafka_topic"), h.declare(valid)).Diagnostics.NoErrors(t)
			if cannot := limitsOf[platform.Name].config; cannot != (failure{}) {
				h.Plan(h.Resource("kafka_topic_config"), values{"topic": existing, "config": valid}).Diagnostics.Errors().Expect(t, cannot.plan)
				h.ExpectNoStandIn()
				return
			}
			for _, topic := range []string{existing, h.topic} {
				h.Plan(h.Resource("kafka_topic_config"), values{"topic": topic, "config": valid}).Diagnostics.NoErrors(t)
			}

			invalid := values{"topic": existing, "config": configs{"compression.type": "zip"}}
			said := h.Plan(h.Resource("kafka_topic_config"), invalid).Diagnostics
			if slices.Contains(mayIgnoreValidateOnly, platform.Name) {
				said.OneWarning(t).Expect(t, "did not validate", "validate_only")
				if h.StandIns() > 0 {
					t.Errorf("The platform might have created the stand-in:\n%s", h.Requests)
				}
			} else {
				said.One(t).Expect(t, "Kafka rejected", existing, "zip")
			}
			h.ExpectNoStandIn()
		})
	}
}

func TestPlanUserLearnsThatACountIsOverridden(t *testing.T) {
	h := newHarness(t, platformprofile.AutoMQ)
	r := h.Create("kafka_topic", h.declare(configs{}))
	h.ImitatePlanUser(true)

	wider := h.declare(configs{}).With("replication_factor", 3)
	h.Plan(r, wider).Diagnostics.One(t).Expect(t, "the cluster uses 1")
	h.Plan(h.Resource("kafka_topic"), wider.With("name", h.topic+"-new")).Diagnostics.One(t).Expect(t, "the cluster uses 1")
}

// Redpanda accepts configs that it does not describe.
func TestPlanUserMayDeclareAConfigThatThePlatformDrops(t *testing.T) {
	h := newHarness(t, platformprofile.Redpanda)
	config := values{"topic": h.Cluster.UniqueTopic(t, 1, 1), "config": configs{"segment.jitter.ms": "1000"}}
	h.ImitatePlanUser(false)

	said := h.Plan(h.Resource("kafka_topic_config"), config).Diagnostics
	said.NoErrors(t)
	said.Warning(t, "Kafka may reject").Expect(t, "segment.jitter.ms")
}
