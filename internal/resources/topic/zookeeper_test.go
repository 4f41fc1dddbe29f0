// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestZooKeeperWithABrokerThatIsAway(t *testing.T) {
	t.Parallel()
	cluster := testbed.Own(t, testbed.Options{Version: "3.9.2", Mode: testbed.ZooKeeper, Brokers: 2})
	h := acctest.NewHarness(t, cluster)
	declare := func(name string, partitions, replicas int) values {
		return values{"name": name, "partitions": partitions, "replication_factor": replicas, "deletion_protection": false}
	}
	impatient := declare("replaced", 1, 2).With("timeouts", values{"delete": "5s"})

	grown := h.Create(kafkaTopic, declare("grown", 1, 2))
	replaced := h.Create(kafkaTopic, impatient)
	waiting := h.Create(kafkaTopic, declare("waiting", 2, 2))
	h.Create(kafkaTopic, declare("tainted", 1, 2))

	beforeTheStop := h.Walk().Replace(replaced, impatient)
	cluster.TakeDown(t, 2)

	t.Run("only a new name that may be the former one waits", func(t *testing.T) {
		h := h.For(t)
		renamed := declare("renamed", 1, 1)
		if said := h.Plan(replaced, renamed).Diagnostics; strings.Contains(said.String(), "has to wait") {
			t.Errorf("The new topic does not need the former name:\n%s", said)
		}

		p := h.Plan(replaced, renamed.With("name", acctest.Unknown))
		p.Diagnostics.Warning(t, "Replacement").Expect(t, "has to wait")
		h.ApplyWalk().Destroy(p).One(t).Expect(t, "Nothing was deleted")
	})

	t.Run("a replacement deletes nothing, and a destroy does", func(t *testing.T) {
		h := h.For(t)
		h.Requests.Reset()
		h.ApplyPlan(beforeTheStop).One(t).Expect(t, `Cannot replace topic "replaced"`, "broker 2 is down", "KRaft", "Nothing was deleted")
		h.ExpectNoWrites()

		// Brokers may take longer than the short timeout to confirm the deletion.
		h.ApplyPlan(h.Plan(replaced, nil))
		if h.Requests.Count(kmsg.DeleteTopics.Int16()) == 0 {
			t.Errorf("The destroy has waited like the replacement before it:\n%s", h.Requests)
		}
	})

	t.Run("Terraform deletes no tainted topic", func(t *testing.T) {
		w := cli.New(t)
		w.Write("main.tf", cli.ProviderBlock(cluster.BootstrapServers())+`
resource "kafka_topic" "test" {
  name                = "tainted"
  deletion_protection = false
  timeouts { delete = "5s" }
}
`)
		w.Run("import", "kafka_topic.test", "tainted").Succeeds()
		w.Run("apply", "-auto-approve").Succeeds()
		w.Run("taint", "kafka_topic.test").Succeeds()
		w.Run("apply", "-auto-approve").Exits(1).Says("has to wait", "broker 2 is down", "Nothing was deleted")

		w.Run("untaint", "kafka_topic.test").Succeeds()
		w.Run("plan", "-detailed-exitcode").Succeeds()
	})

	for name, isReadOnly := range map[string]bool{"new replicas": false, "new replicas for a plan user": true} {
		t.Run(name, func(t *testing.T) {
			h := h.For(t)
			if isReadOnly {
				defer h.ImitatePlanUser(false)()
			}

			for r, config := range map[*acctest.Resource]values{grown: declare("grown", 2, 2), h.Resource(kafkaTopic): declare("new", 1, 2)} {
				said := h.Plan(r, config).Diagnostics
				said.Warning(t, "New replicas").Expect(t, "need running brokers", "With ZooKeeper")
				for _, wrong := range []string{"Plan again", "Correct the configuration", "out of sync until"} {
					if strings.Contains(said.String(), wrong) {
						t.Errorf("The plan says %q:\n%s", wrong, said)
					}
				}
			}
		})
	}

	t.Run("an apply creates no partition without a leader", func(t *testing.T) {
		h := h.For(t)
		h.Provider["plan_validation"] = "off"
		config := values{"name": "leaderless", "assignment": values{"0": []any{2}}, "timeouts": values{"create": "2s"}}

		h.Requests.Reset()
		h.ApplyPlan(h.Plan(h.Resource(kafkaTopic), config)).One(t).Expect(t, "All brokers of a new", "Partition 0", "nothing was written")
		h.ExpectNoWrites()
	})

	t.Run("a replacement waits for the broker", func(t *testing.T) {
		h := h.For(t)
		p := h.Plan(waiting, declare("waiting", 1, 1))
		p.Diagnostics.Warning(t, "Replacement").Expect(t, "has to wait", "broker 2 is down", "KRaft")

		launch := sync.OnceValue(func() error { return cluster.Launch(2) })
		defer h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
			if _, isCheck := q.Body.(*kmsg.MetadataRequest); isCheck && launch() != nil {
				t.Errorf("Start broker 2: %v", launch())
			}
			return testbed.Forward()
		})()
		h.ApplyPlan(p).NoErrors(t)
		waiting.ExpectState(t, "partitions", 1)
	})
}
