// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The create moves replicas, the update also adds a partition, and the destroy keeps the replicas.
func TestAccTopicAssignment_standard(t *testing.T) {
	const address = typeName + ".test"
	b := benchOn(t, testbed.Shared(t))
	topic := b.topic(lists{{1}, {2}})

	config := func(assignment string) string {
		return testcase.ProviderBlock(b.cluster.BootstrapServers()) + fmt.Sprintf(`
resource "kafka_topic_assignment" "test" {
  topic      = %q
  assignment = %s
}
`, topic, assignment)
	}
	has := func(want lists) resource.TestCheckFunc {
		return testcase.Check(func() {
			b.has(topic, want)
			b.led(topic)
		})
	}

	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             has(lists{{3, 1}, {2, 3}, {1, 2}}),
		Steps: []resource.TestStep{
			{
				Config:           config("{ 0 = [2, 1], 1 = [2, 3] }"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(lists{{2, 1}, {2, 3}}),
			},
			{
				Config:           config("{ 0 = [3, 1], 1 = [2, 3], 2 = [1, 2] }"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(lists{{3, 1}, {2, 3}, {1, 2}}),
			},
			{
				PreConfig: func() {
					b.reassign(topic, map[int32][]int32{0: {1, 2}})
					b.has(topic, lists{{1, 2}, {2, 3}, {1, 2}})
				},
				Config:           config("{ 0 = [3, 1], 1 = [2, 3], 2 = [1, 2] }"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(lists{{3, 1}, {2, 3}, {1, 2}}),
			},
			{
				ResourceName:                         address,
				ImportState:                          true,
				ImportStateId:                        topic,
				ImportStateVerify:                    true,
				ImportStateVerifyIdentifierAttribute: "topic",
			},
		},
	})
}
