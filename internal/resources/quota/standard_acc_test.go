// SPDX-License-Identifier: MPL-2.0

package quota_test

import (
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// An update and the repair of drift remove the quotas that are not declared.
func TestAccQuota_standard(t *testing.T) {
	const address = kafkaQuota + ".test"
	h := acctest.NewHarness(t, testbed.Shared(t))
	entity := values{"user": testbed.UniqueName(t), "client_id": "export"}

	config := func(quota string, rate int) string {
		return testcase.ProviderBlock(h.Cluster.BootstrapServers()) + fmt.Sprintf(`
resource "kafka_quota" "test" {
  entity = { user = %q, client_id = %q }
  config = { %q = %d }
}
`, entity["user"], entity["client_id"], quota, rate)
	}
	has := func(want quotas) resource.TestCheckFunc {
		return testcase.Check(func() { expect(t, h, entity, want) })
	}

	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             has(quotas{}),
		Steps: []resource.TestStep{
			{
				Config:           config("producer_byte_rate", 1000000),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(quotas{"producer_byte_rate": 1000000}),
			},
			{
				Config:           config("consumer_byte_rate", 2000000),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(quotas{"consumer_byte_rate": 2000000}),
			},
			{
				PreConfig:        func() { set(t, h, entity, quotas{"consumer_byte_rate": 5, "request_percentage": 50}) },
				Config:           config("consumer_byte_rate", 2000000),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(quotas{"consumer_byte_rate": 2000000}),
			},
			{
				ResourceName:      address,
				ImportState:       true,
				ImportStateVerify: true,
			},
		},
	})
}
