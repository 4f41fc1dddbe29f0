// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The test sets password, because password_wo needs Terraform 1.11.
func TestAccUserScramCredential_standard(t *testing.T) {
	const address = scramUser + ".test"
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := testbed.UniqueName(t)

	config := func(iterations int) string {
		return testcase.ProviderBlock(h.Cluster.BootstrapServers()) + fmt.Sprintf(`
resource "kafka_user_scram_credential" "test" {
  username         = %q
  scram_mechanism  = "SCRAM-SHA-512"
  scram_iterations = %d
  password         = "canary-password"
}
`, user, iterations)
	}
	has := func(want stored) resource.TestCheckFunc {
		return testcase.Check(func() { expect(h, user, want) })
	}

	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             has(stored{}),
		Steps: []resource.TestStep{
			{
				Config:           config(4096),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(stored{sha512: 4096}),
			},
			{
				Config:           config(8192),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(stored{sha512: 8192}),
			},
			{
				PreConfig: func() {
					change(h, t, []kadm.DeleteSCRAM{{User: user, Mechanism: kadm.ScramSha512}}, nil)
					expect(h, user, stored{})
				},
				Config:           config(8192),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(stored{sha512: 8192}),
			},
			{
				ResourceName:            address,
				ImportState:             true,
				ImportStateVerify:       true,
				ImportStateVerifyIgnore: []string{"password"}, // Kafka does not return it
			},
		},
	})
}
