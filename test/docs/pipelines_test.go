// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// The names are those that Kafka's StreamsResetter takes for internal topics of an application.
func TestExamplesExcludeAllTopicsOfKafkaStreams(t *testing.T) {
	for _, page := range []string{"examples/ci/github-actions.yml", "examples/ci/gitlab-ci.yml", "docs/guides/import-existing-topics.md"} {
		options := regexp.MustCompile(`-exclude-regex '(.+?)'`).FindAllStringSubmatch(pageText(t, page), -1)

		for topic, want := range map[string]bool{
			"shop-counts-changelog":                                          true,
			"shop-by-user-repartition":                                       true,
			"shop-join-subscription-registration-topic":                      true,
			"shop-join-subscription-response-topic":                          true,
			"shop-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic": true,
			"shop-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic":     true,
			"shop-subscription-topic":                                        false,
			"changelog-of-prices":                                            false,
		} {
			matches := func(option []string) bool { return regexp.MustCompile(option[1]).MatchString(topic) }
			if got := slices.ContainsFunc(options, matches); got != want {
				t.Errorf("%s excludes %s: %t", page, topic, got)
			}
		}
	}
}

// The steps of the example run with the variables that Atlantis sets for a project with a workspace.
func TestAccAtlantisPlansItsWorkspace(t *testing.T) {
	w := cli.New(t)
	w.Write("main.tf", "output \"planned\" {\n  value = \"workspace ${terraform.workspace}\"\n}\n")
	w.Write("summary.sh", `shift; "$@"`) // Other tests run the real script, which needs jq.
	w.Setenv("ATLANTIS_TERRAFORM_VERSION", "")
	w.Setenv("PLANFILE", w.Path("planned.tfplan"))

	// The search for secrets expects only files with such a name.
	defer func() { _ = os.RemoveAll(w.Path("terraform.tfstate.d")) }()

	steps := regexp.MustCompile(`(?m)^ +- run: (.+)$`).FindAllStringSubmatch(pageText(t, "examples/ci/atlantis-repos.yaml"), -1)
	for _, workspace := range []string{"staging", "default"} {
		w.Setenv("WORKSPACE", workspace)

		var last *cli.Result
		for _, step := range steps {
			last = w.Shell(strings.ReplaceAll(step[1], "/etc/atlantis/", "")).Succeeds()
		}
		last.Says("workspace " + workspace)
	}
}
