// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// An element of an existing resource is unknown at plan and null at apply. Terraform rejects the
// apply if the element vanishes from the plan.
func TestAccTopicConfig_unknownElementBecomesNull(t *testing.T) {
	cluster := testbed.Shared(t)
	w, topics := cli.New(t), map[string]string{}
	for _, attribute := range []string{"config", "sensitive_config", "sensitive_config_wo"} {
		topics[attribute] = cluster.UniqueTopic(t, 1, 1)
	}
	w.Write("provider.tf", cli.ProviderBlock(cluster.BootstrapServers()))
	declare := func(element string) {
		main := `resource "terraform_data" "new" {}` + "\n"
		if element == "" {
			main = ""
		}
		for attribute, more := range map[string]string{"config": "", "sensitive_config": "", "sensitive_config_wo": "sensitive_config_wo_version = 1"} {
			main += fmt.Sprintf("resource \"kafka_topic_config\" %q {\n  topic = %q\n  %s = {\n    \"segment.ms\" = \"3600000\"\n    %s\n  }\n  %s\n}\n",
				attribute, topics[attribute], attribute, element, more)
		}
		w.Write("main.tf", main)
	}
	declare("")
	w.Run("apply", "-auto-approve").Succeeds()
	declare(`"retention.ms" = terraform_data.new.id == "" ? "3600000" : null`)
	w.Run("apply", "-auto-approve").Succeeds()
	w.Run("plan", "-detailed-exitcode").Succeeds()
}
