// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// restrictions imitate platforms on which clients do not assign replicas.
var restrictions = map[string]struct {
	imitate func(bench)
	moves   bool
}{
	"replicas are hidden": {imitate: func(b bench) {
		editResponses(b, func(r *kmsg.MetadataResponse) {
			for _, topic := range r.Topics {
				for i := range topic.Partitions {
					topic.Partitions[i].Replicas, topic.Partitions[i].ISR = nil, nil
				}
			}
		})
	}},
	"reassignments are only listed": {imitate: func(b bench) {
		editResponses(b, func(r *kmsg.ApiVersionsResponse) {
			r.ApiKeys = slices.DeleteFunc(r.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
				return k.ApiKey == kmsg.AlterPartitionAssignments.Int16()
			})
		})
	}},
	"reassignments are denied": {imitate: func(b bench) {
		editResponses(b, func(r *kmsg.ListPartitionReassignmentsResponse) { r.ErrorCode = kerr.ClusterAuthorizationFailed.Code })
	}},
	"replica lists are rejected": {moves: true, imitate: func(b bench) {
		b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
			if r, ok := q.Body.(*kmsg.CreatePartitionsRequest); ok && len(r.Topics[0].Assignment) > 0 {
				return testbed.Answer(testbed.Rejection(r, 1, kerr.InvalidRequest.Code, "no replica lists"))
			}
			return testbed.Forward()
		})
	}},
}

func TestClusterAssignsTheReplicas(t *testing.T) {
	for name, restriction := range restrictions {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			restriction.imitate(b)
			r := b.Resource(kafkaTopic)
			config := values{"name": b.topic, "partitions": 1, "replication_factor": 1, "deletion_protection": false}
			b.Apply(r, config).None(t)
			b.Empty(r, config)

			config = config.With("partitions", 3)
			b.Apply(r, config).Expect(t, "adds 2 partitions", "The cluster chooses")
			b.awaitPartitions(t, 3)
			b.Empty(r, config)
			if !restriction.moves {
				b.Plan(r, config.With("replication_factor", 2)).Diagnostics.One(t).Expect(t, b.topic, "cannot move replicas")
			}

			imported := b.Resource(kafkaTopic)
			b.Walk().Import(imported, b.topic).NoErrors(t)
			b.Empty(imported, values{"name": b.topic, "partitions": 3})
			b.Apply(imported, config)
			b.Empty(imported, config)

			assignment, more := b.Resource("kafka_topic_assignment"), values{"topic": b.topic, "partitions": 4}
			b.Apply(assignment, more)
			b.awaitPartitions(t, 4)
			b.Empty(assignment, more)

			b.Destroy(r)
			b.Walk().Refresh(assignment).None(t)
		})
	}
}

func TestOverriddenReplicationFactor(t *testing.T) {
	b := newBench(t)
	b.Provider["request_timeout"] = "2m" // after a timeout, a topic with another factor looks like that of another tool
	editResponses(b, func(r *kmsg.CreateTopicsResponse) { r.Topics[0].ReplicationFactor = 1 })
	editResponses(b, func(r *kmsg.MetadataResponse) {
		for _, topic := range r.Topics {
			for i, p := range topic.Partitions {
				topic.Partitions[i].Replicas = p.Replicas[:1]
			}
		}
	})
	r, config := b.Resource(kafkaTopic), values{"name": b.topic, "replication_factor": 3}
	b.Plan(r, config).Diagnostics.One(t).Expect(t, b.topic, "replication_factor = 1")

	b.Provider["plan_validation"] = "off"
	b.Apply(r, config).OneWarning(t).Expect(t, b.topic, "replication_factor = 1")
	b.Empty(r, config.With("replication_factor", 1))
}

func TestFixedReplicationFactorCannotBeChanged(t *testing.T) {
	b := newBench(t)
	b.Requests.Imitate(platformprofile.AutoMQ)
	config := values{"name": b.topic, "replication_factor": 1}
	r := b.Create(kafkaTopic, config)

	b.Plan(r, config.With("replication_factor", 3)).Diagnostics.One(t).Expect(t, b.topic, "replication_factor = 1")
}

func TestClusterWithoutRacksGetsNoWarningAboutThem(t *testing.T) {
	b := newBench(t)
	editResponses(b, func(r *kmsg.DescribeClusterResponse) {
		for i := range r.Brokers {
			r.Brokers[i].Rack = nil
		}
	})
	r := b.Create(kafkaTopic, values{"name": b.topic, "partitions": 1})
	b.Plan(r, values{"name": b.topic, "partitions": 2}).Diagnostics.OneWarning(t).Expect(t, "adds 1 partition")
}

func TestMorePartitionsThanAssignedNameTheRemedy(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 2, "assignment": values{"0": []any{1}}}
	b.Walk().Validate(kafkaTopic, config).One(t).Expect(t, "Remove assignment")
}

func TestAccTopic_generatedConfigHasNoAssignment(t *testing.T) {
	b, w := newBench(t), cli.New(t)
	w.NeedsTerraform(14, "terraform query")
	b.Cluster.CreateTopic(t, b.topic, 2, 1, nil)
	w.Write("main.tf", cli.ProviderBlock(b.Cluster.BootstrapServers()))
	w.Write("main.tfquery.hcl", `
list "kafka_topic" "test" {
  provider = kafka
  config { name_regex = "`+b.topic+`" }
}
`)
	w.Run("query", "-generate-config-out=generated.tf").Succeeds()

	text, err := os.ReadFile(w.Path("generated.tf"))
	generated := strings.Join(strings.Fields(string(text)), " ")
	if err != nil || strings.Contains(generated, "assignment = {") || !strings.Contains(generated, "partitions = 2") {
		t.Errorf("%v:\n%s", err, text)
	}
}
