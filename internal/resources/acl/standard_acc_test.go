// SPDX-License-Identifier: MPL-2.0

package acl_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The test begins with the example of the documentation, for a user of its own.
func TestAccACL_standard(t *testing.T) {
	const address = kafkaACL + ".billing_topic"
	h := acctest.NewHarness(t, testbed.Shared(t))

	example := func(file string) string {
		return strings.ReplaceAll(testcase.Example(t, kafkaACL, file), "User:billing", "User:"+t.Name())
	}
	created := testcase.ProviderBlock(h.Cluster.BootstrapServers()) + example("resource-01-consumer.tf")
	updated := strings.ReplaceAll(created, `"orders"`, `"payments"`)
	has := func(topic string) resource.TestCheckFunc {
		return testcase.Check(func() {
			expect(t, h, "ALLOW READ GROUP billing LITERAL *", "ALLOW READ TOPIC "+topic+" LITERAL *")
		})
	}

	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             testcase.Check(func() { expect(t, h) }),
		Steps: []resource.TestStep{
			{
				Config:           created,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has("orders"),
			},
			testcase.ImportBlock(address, created+example("import-by-string-id.tf")),
			{
				Config:           updated,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has("payments"),
			},
			{
				PreConfig:        func() { h.Cluster.Revoke(t, t.Name(), `READ on Topic "payments"`) },
				Config:           updated,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has("payments"),
			},
			{
				ResourceName:      address,
				ImportState:       true,
				ImportStateVerify: true,
			},
		},
	})
}
