// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
)

// One update changes partitions, replicas and configs. Drift is a changed config, then a deleted topic.
func TestAccTopic_standard(t *testing.T) {
	const address = kafkaTopic + ".test"
	b := newBench(t)
	topic := acctest.Topic(b.topic)

	config := func(partitions, replicas int, retention string) string {
		return testcase.ProviderBlock(b.Cluster.BootstrapServers()) + fmt.Sprintf(`
resource "kafka_topic" "test" {
  name                = %q
  partitions          = %d
  replication_factor  = %d
  config              = { "retention.ms" = %q }
  deletion_protection = false
}
`, b.topic, partitions, replicas, retention)
	}
	has := func(partitions, replicas int, retention string) resource.TestCheckFunc {
		return testcase.Check(func() {
			b.expectSize(t, partitions, replicas)
			b.ExpectConfigs(topic, map[string]string{"retention.ms": retention})
		})
	}

	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             testcase.Check(func() { b.expectSize(t, 0, 0) }),
		Steps: []resource.TestStep{
			{
				Config:           config(2, 1, "3600000"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(2, 1, "3600000"),
			},
			{
				Config:           config(3, 2, "7200000"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(3, 2, "7200000"),
			},
			{
				PreConfig:        func() { b.ChangeConfigs(topic, acctest.Change{"retention.ms": nil, "flush.ms": "9000"}) },
				Config:           config(3, 2, "7200000"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(3, 2, "7200000"),
			},
			{
				PreConfig:        func() { b.Cluster.DeleteTopic(t, b.topic) },
				Config:           config(3, 2, "7200000"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(3, 2, "7200000"),
			},
			{
				ResourceName:            address,
				ImportState:             true,
				ImportStateVerify:       true,
				ImportStateVerifyIgnore: []string{"deletion_protection"}, // an imported topic is protected
			},
		},
	})
}
