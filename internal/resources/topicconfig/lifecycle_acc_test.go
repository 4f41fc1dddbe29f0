// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	testingstate "github.com/hashicorp/terraform-plugin-testing/terraform"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"
	"github.com/hashicorp/terraform-plugin-testing/tfversion"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const address = "kafka_topic_config.test"

// configuration returns one resource, at address, and a provider block with these brokers.
func configuration(brokers []string, topic string, config map[string]string, lines ...string) string {
	return testcase.ProviderBlock(brokers[:1]) + resourceBlock("test", topic, config, lines...)
}

// A create, updates in place, drift and an import keep the topic and its records. Changing only the
// timeouts sends nothing.
func TestAccTopicConfig_standard(t *testing.T) {
	cluster := testbed.Shared(t)
	admin := cluster.Admin(t)
	topic := cluster.UniqueTopic(t, 1, 3)
	produce(t, cluster, topic)
	original := identityOf(t, cluster, topic)
	recorder := testbed.Record(t, cluster)
	brokers := recorder.BootstrapServers()
	one, two := map[string]string{"retention.ms": "3600000"}, map[string]string{"retention.ms": "7200000", "segment.ms": "86400000"}
	ends := func(with map[string]string) resource.TestCheckFunc {
		return func(*testingstate.State) error {
			expectConfigs(t, admin, topic, with)
			if now := identityOf(t, cluster, topic); now != original {
				return fmt.Errorf("the topic was %v and is %v", original, now)
			}
			return nil
		}
	}
	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		Steps: []resource.TestStep{
			{
				Config:           configuration(brokers, topic, one),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				ConfigStateChecks: []statecheck.StateCheck{
					statecheck.ExpectKnownValue(address, tfjsonpath.New("config"), knownvalue.MapExact(map[string]knownvalue.Check{"retention.ms": knownvalue.StringExact("3600000")})),
					statecheck.ExpectKnownValue(address, tfjsonpath.New("on_destroy"), knownvalue.StringExact("reset")),
					statecheck.ExpectKnownValue(address, tfjsonpath.New("sensitive_keys"), knownvalue.SetSizeExact(0)),
				},
				Check: ends(one),
			},
			{
				Config:           configuration(brokers, topic, two),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            ends(two),
			},
			{
				PreConfig:        recorder.Reset,
				Config:           configuration(brokers, topic, two, "timeouts {\n    update = \"2m\"\n  }"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check: func(state *testingstate.State) error {
					expectTraffic(t, recorder, 0, 0)
					return ends(two)(state)
				},
			},
			{
				PreConfig: func() {
					setConfigs(t, cluster, topic, map[string]string{"max.message.bytes": "2097152", "retention.ms": "1800000"})
				},
				Config:           configuration(brokers, topic, two),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            ends(two),
			},
			{
				ResourceName:                         address,
				ImportState:                          true,
				ImportStateId:                        topic,
				ImportStateVerify:                    true,
				ImportStateVerifyIdentifierAttribute: "topic",
				ImportStateVerifyIgnore:              []string{"timeouts"},
			},
		},
		CheckDestroy: ends(map[string]string{}),
	})
}

// A topic that was deleted outside Terraform is planned as a create, and its destroy succeeds.
func TestAccTopicConfig_disappears(t *testing.T) {
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		Steps: []resource.TestStep{{
			Config: configuration(cluster.BootstrapServers(), topic, map[string]string{"retention.ms": "3600000"}),
			Check: func(*testingstate.State) error {
				cluster.DeleteTopic(t, topic)
				return nil
			},
			ExpectNonEmptyPlan: true,
			ConfigPlanChecks: resource.ConfigPlanChecks{PostApplyPostRefresh: []plancheck.PlanCheck{
				plancheck.ExpectResourceAction(address, plancheck.ResourceActionCreate),
			}},
		}},
	})
}

// State has the identity, and the topic can be imported by it. Terraform has identities since
// version 1.12.
func TestAccTopicConfig_identity(t *testing.T) {
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	config := configuration(cluster.BootstrapServers(), topic, map[string]string{"retention.ms": "3600000"})
	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		TerraformVersionChecks:   []tfversion.TerraformVersionCheck{tfversion.SkipBelow(tfversion.Version1_12_0)},
		Steps: []resource.TestStep{
			{
				Config: config,
				ConfigStateChecks: []statecheck.StateCheck{
					statecheck.ExpectIdentity(address, map[string]knownvalue.Check{"topic": knownvalue.StringExact(topic)}),
				},
			},
			{
				ResourceName:    address,
				ImportState:     true,
				ImportStateKind: resource.ImportBlockWithResourceIdentity,
			},
		},
	})
}

// produce writes one record to a topic.
func produce(t *testing.T, cluster *testbed.Cluster, topic string) {
	t.Helper()
	if err := cluster.Client(t).ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: []byte("kept")}).FirstErr(); err != nil {
		t.Fatalf("Write a record to topic %q: %v", topic, err)
	}
}

// topicIdentity distinguishes a topic from a later one of the same name.
type topicIdentity struct {
	id         string
	start, end int64 // of the records of partition 0
}

func identityOf(t *testing.T, cluster *testbed.Cluster, topic string) topicIdentity {
	t.Helper()
	admin, ctx := cluster.Admin(t), context.Background()
	details, err := admin.ListTopics(ctx, topic)
	if err != nil {
		t.Fatal(err)
	}
	start, err := admin.ListStartOffsets(ctx, topic)
	if err != nil {
		t.Fatal(err)
	}
	end, err := admin.ListEndOffsets(ctx, topic)
	if err != nil {
		t.Fatal(err)
	}
	first, _ := start.Lookup(topic, 0)
	last, _ := end.Lookup(topic, 0)
	return topicIdentity{id: details[topic].ID.String(), start: first.Offset, end: last.Offset}
}
