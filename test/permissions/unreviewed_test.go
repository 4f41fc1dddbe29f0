// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// The plan user has seen that the reset deletes nothing yet. The apply user may not read the facts for that.
func TestApplyWarnsOfAFactThatItMayNotRead(t *testing.T) {
	h := newHarness(t)
	h.Provider["fail_on_risks"] = []string{"outage"}

	for missing, granted := range map[string][]string{
		"DESCRIBE on Topic":           {"ALTER_CONFIGS"},
		"DESCRIBE_CONFIGS on Cluster": {"ALTER_CONFIGS", "DESCRIBE"},
	} {
		topic := h.Cluster.UniqueTopic(t, 1, 1)
		h.applied(topicConfig, ofTopic(topic, configs{"retention.ms": "-1"}))
		h.Cluster.ProduceAged(t, topic, 0, 10, time.Hour)
		for _, operation := range granted {
			h.grant(onTopic(operation, topic))
		}

		h.Provider["accept_risks"] = []string{"overwrite:" + topic}
		diags := h.ApplyPlan(h.admin.Accepting("overwrite:"+topic).Plan(h.Resource(topicConfig), ofTopic(topic, configs{})))
		diags.NoErrors(t)
		diags.Expect(t, "Risk of a write was not checked", missing)
	}
}

// No apply judges this update, so its plan must not pass in silence.
func TestUnknownReplicationFactorOfAnUpdateGetsANote(t *testing.T) {
	h := acctest.NewHarness(t, own.Cluster(t))
	config := values{"topic": h.Cluster.UniqueTopic(t, 1, 2), "replication_factor": 2}
	r := h.Create(topicAssignment, config)

	h.Provider["fail_on_risks"] = []string{"outage"}
	h.Plan(r, config.With("replication_factor", acctest.Unknown)).Diagnostics.OneWarning(t).Expect(t, "keeps enough replicas")
}

func TestUnknownBrokersOfAnUpdateGetANote(t *testing.T) {
	h := acctest.NewHarness(t, own.Cluster(t))
	config := values{"topic": h.Cluster.AssignedTopic(t, []int32{1, 2})}
	r := h.Create(topicAssignment, config.With("replication_factor", 2))

	h.Provider["fail_on_risks"] = []string{"outage"}
	for attribute, value := range (values{"assignment": values{"0": acctest.Unknown}, "placement": values{"brokers": acctest.Unknown}}) {
		note := h.Plan(r, config.With(attribute, value)).Diagnostics.OneWarning(t)
		note.Expect(t, "during a copy", "inherit harmful configs", attribute+" is not known")
	}
}
