// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"os"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// The example leaves out a topic that does not exist, and a deleted line resets nothing.
func TestAccTopicConfig_manyTopicsExample(t *testing.T) {
	t.Parallel()
	w, c := cli.New(t), startFake(t, nil)
	example, err := os.ReadFile("../../../examples/resources/kafka_topic_config/resource-02-many-topics.tf")
	if err != nil {
		t.Fatal(err)
	}
	w.Write("main.tf", cli.ProviderBlock(c.addresses)+string(example))

	w.Run("apply", "-auto-approve", `-var=topics={ orders = { "flush.ms" = "1000" }, absent = { "flush.ms" = "1000" } }`).
		Succeeds().Says("These topics do not exist, or Terraform may not describe them: absent", "1 added")
	w.Run("apply", "-auto-approve", "-var=topics={}").Succeeds().Says("1 destroyed")
	c.expectNames("flush.ms")
}
