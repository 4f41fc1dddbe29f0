// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"testing"
	"time"
)

func TestRisksNameTheMissingPermission(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.Cluster.ProduceAged(t, topic, 0, 20, 72*time.Hour)
	h.Cluster.Commit(t, topic+"-billing", topic, 20)

	h.grant(onTopic("ALTER_CONFIGS", topic))
	lower := values{"topic": topic, "config": configs{"retention.ms": "86400000"}}
	h.Provider["accept_risks"] = []string{"data_loss:" + topic}
	for _, step := range []struct{ says, grant string }{
		{"Grant " + onTopic("DESCRIBE", topic), onTopic("DESCRIBE", topic)},
		{"lacks DESCRIBE on Cluster", "DESCRIBE on Cluster"},
		{"lacks DESCRIBE on Group", `DESCRIBE on Group "*"`},
	} {
		h.Plan(h.Resource(topicConfig), lower).Diagnostics.Stop(t, "unread_data_loss:"+topic).Expect(t, "did not check", step.says)
		h.grant(step.grant)
	}

	h.Plan(h.Resource(topicConfig), lower).Diagnostics.OneWarning(t).Expect(t, "up to 20 records", "Risk: data_loss:"+topic)
}

// Metadata leaves out a topic that the principal may not describe, and a default concerns it all the same.
func TestRisksOfADefaultIncludeHiddenTopics(t *testing.T) {
	h := newHarness(t)
	h.Cluster.ProduceAged(t, h.Cluster.UniqueTopic(t, 1, 1), 0, 1, 72*time.Hour)
	h.grant("DESCRIBE on Cluster", "DESCRIBE_CONFIGS on Cluster")

	lower := values{"cluster_default": true, "config": configs{"log.retention.ms": "86400000"}}
	h.Plan(h.Resource(brokerConfig), lower).Diagnostics.One(t).Expect(t, "DESCRIBE_CONFIGS on Topic", "unread_data_loss:broker/default")
}
