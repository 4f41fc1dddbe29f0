// SPDX-License-Identifier: MPL-2.0

package clientmetrics_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The test begins with the example of the documentation, under a name of its own.
func TestAccClientMetricsConfig_standard(t *testing.T) {
	const address = typeName + ".producers"
	h := newHarness(t)
	subscription := acctest.ClientMetrics(testbed.UniqueName(t))

	example := func(file string) string {
		return strings.ReplaceAll(testcase.Example(t, typeName, file), `= "producers"`, fmt.Sprintf("= %q", subscription.Name))
	}
	created := testcase.ProviderBlock(h.Cluster.BootstrapServers()) + example("resource-01-basic.tf")
	updated := strings.ReplaceAll(created, "60000", "90000")
	has := func(interval string) resource.TestCheckFunc {
		return testcase.Check(func() {
			h.ExpectConfigs(subscription, configs{
				"metrics":     "org.apache.kafka.producer.",
				"interval.ms": interval,
				"match":       "client_software_name=apache-kafka-java",
			})
		})
	}

	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             testcase.Check(func() { h.ExpectConfigs(subscription, configs{}) }),
		Steps: []resource.TestStep{
			{
				Config:           created,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has("60000"),
			},
			testcase.ImportBlock(address, created+example("import-by-string-id.tf")),
			{
				Config:           updated,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has("90000"),
			},
			{
				PreConfig:        func() { h.ChangeConfigs(subscription, acctest.Change{"interval.ms": nil}) },
				Config:           updated,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has("90000"),
			},
			{
				ResourceName:                         address,
				ImportState:                          true,
				ImportStateId:                        subscription.Name,
				ImportStateVerify:                    true,
				ImportStateVerifyIdentifierAttribute: "name",
			},
		},
	})
}
