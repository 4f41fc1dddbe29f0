// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// guideTopic is the topic of both pages.
const guideTopic = "orders"

// guidePassword is the value of the variable of both pages.
const guidePassword = acctest.SecretPrefix + "plugin"

// The guide "Get started" shows the output of Terraform.
func TestAccGuide_getStarted(t *testing.T) {
	configurations, outputs := codeOf(t, "templates/guides/get-started.md")
	if len(configurations) != 1 || len(outputs) != 3 {
		t.Fatalf("the guide has %d configurations and %d outputs; this test plays 1 and 3", len(configurations), len(outputs))
	}
	h, w := guideWorkspace(t)
	h.Cluster.CreateTopicOn(t, guideTopic, slices.Repeat([][]int32{{1}}, 3)...)

	w.Write("main.tf", configurations[0])
	expectExcerpt(t, w.Run("apply", "-auto-approve").Succeeds().Text(), "sensitive_config = (sensitive value)")
	expectExcerpt(t, w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges).Text(), outputs[0])

	h.ChangeConfigs(acctest.Topic(guideTopic), acctest.Change{"segment.bytes": "1048576"})
	expectExcerpt(t, w.Run("apply", "-auto-approve").Succeeds().Text(), outputs[1])

	w.Write("main.tf", strings.Replace(configurations[0], "2592000000", "sixty", 1))
	expectExcerpt(t, w.Run("plan").Exits(1).Text(), outputs[2])

	w.Write("main.tf", configurations[0])
	w.Run("destroy", "-auto-approve").Succeeds()
	h.ExpectConfigs(acctest.Topic(guideTopic), map[string]string{})
	h.ExpectConfigs(acctest.Broker(1), map[string]string{})
	h.Cluster.WaitTopic(t, guideTopic, 6)
}

// The README shows the plan of its example, for a topic with one replica and one config. The line of its error passes.
// TestAccDemo compares the second output.
func TestAccGuide_readme(t *testing.T) {
	configurations, outputs := codeOf(t, "README.md")
	if len(configurations) != 1 || len(outputs) != 2 {
		t.Fatalf("the README has %d configurations and %d outputs; the tests play 1 and 2", len(configurations), len(outputs))
	}
	h, w := guideWorkspace(t)
	h.Cluster.CreateTopicOn(t, guideTopic, []int32{1})
	h.ChangeConfigs(acctest.Topic(guideTopic), acctest.Change{"segment.bytes": "1048576"})
	h.Cluster.ProduceRecords(t, guideTopic, 1, testbed.Records{Count: 60, Bytes: 100_000})
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.cleaner.backoff.ms": "30000"})

	w.Write("main.tf", configurations[0])
	expectExcerpt(t, w.Run("apply", "-auto-approve").Exits(cli.Failed).Text(), outputs[0])
	h.ExpectConfigs(acctest.Topic(guideTopic), map[string]string{"segment.bytes": "1048576"})

	line := regexp.MustCompile(`"segment.bytes" = .*`).FindString(outputs[0])
	w.Write("main.tf", strings.Replace(configurations[0], `"2097152"`, `"2097152", `+line, 1))
	w.Run("apply", "-auto-approve").Succeeds()
	h.ExpectConfigs(acctest.Topic(guideTopic), map[string]string{"max.message.bytes": "2097152", "segment.bytes": "1048576"})
	h.ExpectConfigs(acctest.Broker(1), map[string]string{
		"log.cleaner.backoff.ms": "30000", "log.cleaner.threads": "2", "my.plugin.password": acctest.Hidden,
	})
}

// guideWorkspace returns a workspace that finds the brokers in its environment.
func guideWorkspace(t *testing.T) (*acctest.Harness, *cli.Workspace) {
	t.Helper()
	h := newCluster(t, guideTopic)

	w := cli.New(t)
	w.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(h.Requests.BootstrapServers(), ","))
	w.Setenv("TF_VAR_plugin_password", guidePassword)
	return h, w
}

var codeBlock = regexp.MustCompile("(?s)```(terraform|text)\n(.*?)```")

// codeOf returns the configurations and the outputs of Terraform that a page shows, in order.
func codeOf(t *testing.T, page string) (configurations, outputs []string) {
	t.Helper()
	for _, found := range codeBlock.FindAllStringSubmatch(pageText(t, page), -1) {
		if found[1] == "text" {
			outputs = append(outputs, found[2])
		} else {
			configurations = append(configurations, found[2])
		}
	}
	return configurations, outputs
}

// pageText reads a file of the repository.
func pageText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// omission is the line for text that an excerpt leaves out. Terraform prints warnings in any order,
// so each of them begins a new part.
var omission = regexp.MustCompile(`(?m)^\.\.\.$|^Warning:`)

// expectExcerpt fails the test unless the output has all parts of the excerpt, whatever its line breaks are.
func expectExcerpt(t *testing.T, output, excerpt string) {
	t.Helper()
	output = strings.Join(strings.Fields(output), " ")
	for _, part := range omission.Split(excerpt, -1) {
		if part = strings.Join(strings.Fields(part), " "); !strings.Contains(output, part) {
			t.Errorf("The page shows %q, but Terraform prints:\n%s", part, output)
		}
	}
}
