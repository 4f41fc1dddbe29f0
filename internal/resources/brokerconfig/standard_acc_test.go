// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
)

// One resource manages a broker, another one the cluster default.
func TestAccBrokerConfig_standard(t *testing.T) {
	const address, ofCluster = typeName + ".broker", typeName + ".default"
	const delay = "log.segment.delete.delay.ms"
	h := newHarness(t)

	config := func(broker, cluster string) string {
		return testcase.ProviderBlock(h.Cluster.BootstrapServers()) + fmt.Sprintf(`
resource "kafka_broker_config" "broker" {
  broker_id = 1
  config    = { %q = %q }
}

resource "kafka_broker_config" "default" {
  cluster_default = true
  config          = { %q = %q }
}
`, delay, broker, delay, cluster)
	}
	has := func(broker, cluster configs) resource.TestCheckFunc {
		return testcase.Check(func() {
			h.ExpectConfigs(acctest.Broker(1), broker)
			h.ExpectConfigs(acctest.Broker(2), configs{})
			h.ExpectConfigs(acctest.ClusterDefault, cluster)
		})
	}

	resource.Test(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             has(configs{}, configs{}),
		Steps: []resource.TestStep{
			{
				Config:           config("61000", "62000"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(configs{delay: "61000"}, configs{delay: "62000"}),
			},
			{
				Config:           config("71000", "72000"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(configs{delay: "71000"}, configs{delay: "72000"}),
			},
			{
				PreConfig: func() {
					h.ChangeConfigs(acctest.Broker(1), acctest.Change{"max.connections": "5000"})
					h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{delay: nil})
				},
				Config:           config("71000", "72000"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(configs{delay: "71000"}, configs{delay: "72000"}),
			},
			{
				ResourceName:                         address,
				ImportState:                          true,
				ImportStateId:                        "1",
				ImportStateVerify:                    true,
				ImportStateVerifyIdentifierAttribute: "config." + delay, // both resources have it, and no id
			},
			{
				ResourceName:                         ofCluster,
				ImportState:                          true,
				ImportStateId:                        "default",
				ImportStateVerify:                    true,
				ImportStateVerifyIdentifierAttribute: "config." + delay,
			},
		},
	})
}
