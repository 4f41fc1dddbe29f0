// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/largecluster"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The create balances, a new topic is drift, the updates demote and empty a broker, and the destroy moves nothing.
func TestAccClusterBalance_standard(t *testing.T) {
	const address = typeName + ".test"
	h := newHarness(t, testbed.Shared(t))

	// With less data, the brokers would be less than 1 MiB from their shares.
	addTopic := func(name string, replicas ...int32) { h.Cluster.Produce(t, h.topic(name, 6, replicas...), 6, 1<<20) }
	addTopic("a", 1, 2)

	config := func(attributes string) string {
		block := `resource "kafka_cluster_balance" "test" {` + "\n" + attributes + "\n}\n"
		return testcase.ProviderBlock(h.Requests.BootstrapServers()) + block
	}
	has := func(replicas, leaders counts) resource.TestCheckFunc {
		return resource.ComposeTestCheckFunc(
			resource.TestCheckResourceAttr(address, "balanced", "true"),
			testcase.Check(func() { h.expectSpread(replicas, leaders) }))
	}

	resource.ParallelTest(t, resource.TestCase{
		ProtoV6ProviderFactories: testcase.Factories,
		CheckDestroy:             testcase.Check(func() { h.expectSpread(counts{1: 12, 2: 12}, counts{1: 6, 2: 6}) }),
		Steps: []resource.TestStep{
			{
				Config:           config(""),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionCreate),
				Check:            has(counts{1: 4, 2: 4, 3: 4}, counts{1: 2, 2: 2, 3: 2}),
			},
			{
				PreConfig:        func() { addTopic("b", 3, 1) },
				Config:           config(""),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(counts{1: 8, 2: 8, 3: 8}, counts{1: 4, 2: 4, 3: 4}),
			},
			{
				Config:           config("demoted = [3]"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(counts{1: 8, 2: 8, 3: 8}, counts{1: 6, 2: 6}),
			},
			{
				Config:           config("brokers_to_empty = [3]\nmax_bytes = 500e9\ntolerance = 0.05\ncapacity = { 1 = 2e12, 2 = 2e12 }"),
				ConfigPlanChecks: testcase.Plans(address, plancheck.ResourceActionUpdate),
				Check:            has(counts{1: 12, 2: 12}, counts{1: 6, 2: 6}),
			},
		},
	})
}

// The brokers are simulated. Terraform prints for 80 columns if its output is no terminal.
func TestAccClusterBalance_planFitsAScreen(t *testing.T) {
	w := cli.New(t)
	fake, err := largecluster.Start(1700, 20_000)
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()

	w.Write("main.tf", cli.ProviderBlock(fake.ListenAddrs()[:3], "reassignment = { throttle_bytes_per_second = 52428800 }")+
		`resource "kafka_cluster_balance" "this" {}`)
	plan := w.Run("plan").Succeeds().Says("Balance of the cluster", "With the throttle of 50 MiB/s, this takes at least")

	// The text before is about the provider of the test.
	_, text, found := strings.Cut(plan.Stdout, "used the selected providers")
	lines := strings.Split(strings.TrimSpace(text), "\n")
	t.Log(text)
	if !found || len(lines) > 50 || strings.Count(text, "Warning:") != 1 {
		t.Errorf("The plan has %d lines, want at most 50 with one warning", len(lines))
	}
	for _, line := range lines {
		if len([]rune(line)) > 78 { // with colors, Terraform adds a bar and a space
			t.Errorf("This line is too long: %s", line)
		}
	}
}
