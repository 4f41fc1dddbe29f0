// SPDX-License-Identifier: MPL-2.0

package groupconfig_test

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
func TestAccGroupConfig_standard(t *testing.T) {
	const address = typeName + ".billing"
	h := newHarness(t)
	group := acctest.Group(testbed.UniqueName(t))

	example := func(file string) string {
		return strings.ReplaceAll(testcase.Example(t, typeName, file), `= "billing"`, fmt.Sprintf("= %q", group.Name))
	}
	created := testcase.ProviderBlock(h.Cluster.BootstrapServers()) + example("resource-01-basic.tf")
	updated := strings.ReplaceAll(created, "60000", "50000")
	has := func(want configs) resource.TestCheckFunc {
		return testcase.Check(func() { h.ExpectConfigs(group, want) })
	}

	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             has(configs{}),
		Steps: []resource.TestStep{
			{
				Config:           created,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(configs{session: "60000"}),
			},
			testcase.ImportBlock(address, created+example("import-by-string-id.tf")),
			{
				Config:           updated,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(configs{session: "50000"}),
			},
			{
				PreConfig:        func() { h.ChangeConfigs(group, acctest.Change{session: "55000", heartbeat: "6000"}) },
				Config:           updated,
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(configs{session: "50000"}),
			},
			{
				ResourceName:                         address,
				ImportState:                          true,
				ImportStateId:                        group.Name,
				ImportStateVerify:                    true,
				ImportStateVerifyIdentifierAttribute: "group",
			},
		},
	})
}
