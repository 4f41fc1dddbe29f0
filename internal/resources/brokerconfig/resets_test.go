// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"cmp"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// newResetHarness returns a harness that sees only the topics whose names begin with prefix.
func newResetHarness(t *testing.T) (h harness, prefix string) {
	h, prefix = newHarness(t), testbed.UniqueName(t)+"."
	h.Requests.Imitate(testbed.OnlyTopics(prefix))
	h.Provider["plan_validation"] = "off" // saves requests: the risk does not depend on them
	return h, prefix
}

// youngTopic creates a topic on all brokers, with a record that no retention of these tests deletes.
func (h harness) youngTopic(name string, own configs) string {
	h.Cluster.CreateTopic(h.t, name, 1, 3, own)
	h.Cluster.ProduceAged(h.t, name, 0, 1, 0)
	return name
}

func TestResetThatShortensARetentionStops(t *testing.T) {
	month := configs{"log.retention.ms": oneMonth}
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		t.Run(entity.String(), func(t *testing.T) {
			h, prefix := newResetHarness(t)
			r, none, risk := h.Create(typeName, declare(entity, month)), declare(entity, configs{}), "overwrite:"+objectOf(entity)

			t.Log("Topics without records, with compaction, or with their own retention lose nothing.")
			h.Cluster.CreateTopic(t, prefix+"empty", 1, 3, nil)
			h.youngTopic(prefix+"compacted", configs{"cleanup.policy": "compact"})
			h.youngTopic(prefix+"own", configs{"retention.ms": oneMonth})
			h.Plan(r, none).Diagnostics.NoErrors(t)

			first, second := h.youngTopic(prefix+"first", nil), h.youngTopic(prefix+"second", nil)
			imported := h.Resource(typeName)
			h.Walk().Import(imported, cmp.Or(entity.Name, "default")).None(t)
			for _, p := range []*acctest.Plan{h.Plan(r, none), h.Plan(r, nil), h.Plan(imported, none)} {
				p.Diagnostics.Stop(t, risk).Expect(t, "30 days -> 7 days", first, second, `on_destroy = "keep"`)
			}

			t.Log("An unknown value can turn out to be null.")
			unknown := h.Accepting("data_loss:"+first, "data_loss:"+second)
			saved := unknown.Plan(r, declare(entity, values{"log.retention.ms": acctest.Unknown}))
			unknown.ApplyWalk().Apply(saved, declare(entity, values{"log.retention.ms": nil})).Stop(t, risk).Expect(t, nothingWritten)

			t.Log("The user can write the shorter value, or keep the present one.")
			h.Plan(r, declare(entity, configs{"log.retention.ms": oneWeek})).Diagnostics.NoErrors(t)
			h.Apply(imported, declare(entity, month).With("on_destroy", "keep"))
			h.Destroy(imported).None(t)
			h.ExpectConfigs(entity, month)

			h.Accepting(risk).Apply(r, none).Expect(t, "Accepted by accept_risks:")
			h.ExpectConfigs(entity, configs{})

			t.Log("The reset of drift stops the plan, and the apply of a plan that has seen another value.")
			h.ChangeConfigs(entity, acctest.Change{"log.retention.ms": oneDay})
			update, destroy := h.Plan(r.Copy(), none), h.Plan(r.Copy(), nil)
			append(update.Diagnostics, destroy.Diagnostics...).NoErrors(t)

			h.ChangeConfigs(entity, acctest.Change{"log.retention.ms": oneMonth})
			h.Requests.Reset()
			h.Plan(r, none).Diagnostics.Stop(t, risk)
			h.ApplyPlan(update).Stop(t, risk).Expect(t, nothingWritten)
			h.ApplyPlan(destroy).Stop(t, risk).Expect(t, nothingWritten)
			h.ExpectNoWrites()
		})
	}
}

func TestResetOfABrokerPassesAfterTheDefaultIsRaised(t *testing.T) {
	for key, c := range map[string]struct{ inherited, own string }{
		"log.retention.ms":    {oneDay, oneMonth},
		"log.retention.bytes": {"1073741824", "-1"},
		"log.cleanup.policy":  {"delete", "compact"},
	} {
		t.Run(key, func(t *testing.T) {
			h, prefix := newResetHarness(t)
			all, one := h.Create(typeName, ofDefault(configs{key: c.inherited})), h.Create(typeName, ofBroker(1, configs{key: c.own}))
			topic := prefix + "orders"
			h.Cluster.CreateTopicOn(t, topic, []int32{1})
			h.Cluster.ProduceAged(t, topic, 0, 1, 0)
			h.Plan(one, nil).Diagnostics.Stop(t, "overwrite:broker/1").Expect(t, key, topic, "raise the inherited value in an earlier apply")

			h.Apply(all, ofDefault(configs{key: c.own}))
			h.Destroy(one)
			h.ExpectConfigs(acctest.Broker(1), configs{})
		})
	}
}
