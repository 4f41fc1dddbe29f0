// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestProtectedTaintedTopicNamesItsRisks(t *testing.T) {
	const risk = "Risk: unread_data_loss:orders"
	tf := acctest.New(t, values{"bootstrap_servers": loadedCluster(t, []string{"orders"}).ListenAddrs(), "plan_validation": "off"})
	config := values{"name": "orders"}
	stored := tf.Resource(kafkaTopic)
	tf.Walk().Import(stored, "orders").NoErrors(t)

	tainted := tf.Walk()
	tainted.Refresh(stored).NoErrors(t)
	said := tainted.Plan(tf.Resource(kafkaTopic), config.With("config", values{"max.message.bytes": "1"})).Diagnostics
	said.Errors().Expect(t, "already exists", "terraform untaint")
	said.Expect(t, risk, "If the resource is tainted")
	said.Expect(t, "Risk: outage:orders")

	// The destroy of a renamed resource names the risks itself.
	renamed := tf.Walk()
	renamed.Refresh(stored).NoErrors(t)
	renamed.Plan(stored, nil).Diagnostics.Expect(t, risk)

	for name, w := range map[string]*acctest.Walk{"renamed": renamed, "not in the state": tf.Walk()} {
		if said := w.Plan(tf.Resource(kafkaTopic), config).Diagnostics; strings.Contains(said.String(), risk) {
			t.Errorf("%s: the create deletes nothing, but says:\n%s", name, said)
		}
	}
}

// A second resource for a topic of the state looks like a tainted one until Terraform has planned the first.
func TestLossOfATopicThatIsDeclaredTwiceNamesThatCause(t *testing.T) {
	tf := acctest.New(t, values{"bootstrap_servers": loadedCluster(t, []string{"orders"}).ListenAddrs(), "plan_validation": "off"})
	config := values{"name": "orders"}
	stored := tf.Resource(kafkaTopic)
	tf.Walk().Import(stored, "orders").NoErrors(t)

	// Terraform can plan the new resource before it refreshes the other.
	tf.Walk().Plan(tf.Resource(kafkaTopic), config).Diagnostics.One(t).Expect(t, "already exists", "declared twice")

	for _, deletable := range []string{"other", "orders"} {
		tf.Provider["deletable_topics"] = []string{deletable}

		w := tf.Walk()
		w.Refresh(stored).NoErrors(t)
		said := w.Plan(tf.Resource(kafkaTopic), config).Diagnostics.Errors()
		said.Expect(t, "Risk: unread_data_loss:orders", "If the resource is tainted")
		for _, d := range said {
			d.Expect(t, "declared twice")
		}
		w.Plan(stored, config).Diagnostics.Expect(t, "Two resources own")

		w = tf.Walk()
		w.Refresh(stored).NoErrors(t)
		w.Plan(stored, config).Diagnostics.NoErrors(t)
		for _, d := range w.Plan(tf.Resource(kafkaTopic), config).Diagnostics.Errors() {
			d.Expect(t, "Two resources own")
		}
	}
}
