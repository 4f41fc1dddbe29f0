// SPDX-License-Identifier: MPL-2.0

package functions_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/function"

	"github.com/kafka-layout/terraform-provider-kafka/internal/functions"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// TestAccFunctions_examples applies the example of each function. The second plan is empty.
func TestAccFunctions_examples(t *testing.T) {
	cluster := testbed.Shared(t)
	for _, create := range functions.All() {
		var metadata function.MetadataResponse
		create().Metadata(t.Context(), function.MetadataRequest{}, &metadata)
		t.Run(metadata.Name, func(t *testing.T) {
			w := cli.New(t)
			w.FailOnRisks()
			example, err := os.ReadFile(filepath.Join("../../examples/functions", metadata.Name, "function.tf"))
			if err != nil {
				t.Fatal(err)
			}
			topic := testbed.UniqueName(t)
			text := strings.NewReplacer(`= "orders"`, `= "`+topic+`"`, `"kafka_topics" "all" {}`, `"kafka_topics" "all" { name_regex = "^`+topic+`$" }`).Replace(string(example))
			if strings.Contains(text, `resource "kafka_topic" "`) {
				t.Cleanup(func() { cluster.DeleteTopic(t, topic) })
			} else {
				cluster.CreateTopic(t, topic, 2, 1, nil)
			}
			w.Write("provider.tf", cli.ProviderBlock(cluster.BootstrapServers()))
			w.Write("function.tf", text)
			w.Write("reassignment.json", `{"version":1,"partitions":[{"topic":"`+topic+`","partition":0,"replicas":[1,2]},{"topic":"`+topic+`","partition":1,"replicas":[3,1]}]}`)
			w.Run("apply", "-auto-approve").Succeeds()
			w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
		})
	}
}
