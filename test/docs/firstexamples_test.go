// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// People paste the first example of a page for a topic in use, so it must be complete and stop before a
// loss. It needs all risks, because the attribute replaces the KAFKA_FAIL_ON_RISKS of a pipeline.
func TestFirstExamplesAreCompleteAndFailOnAllRisks(t *testing.T) {
	source := regexp.MustCompile(`(?m)^ +source += "kafka-layout/kafka"$`)
	failOnRisks := regexp.MustCompile(`(?m)^ +fail_on_risks += \[.*?\]`)

	for _, page := range []string{"README.md", "docs/index.md", "docs/guides/get-started.md"} {
		t.Run(page, func(t *testing.T) {
			configurations, _ := codeOf(t, page)
			if len(configurations) == 0 {
				t.Fatal("the page has no example")
			}
			if !source.MatchString(configurations[0]) {
				t.Error("the first example does not name the source of the provider")
			}

			listed := failOnRisks.FindString(configurations[0])
			for _, name := range risk.Names() {
				// data_loss includes unread_data_loss.
				if name != risk.UnreadDataLoss && !strings.Contains(listed, strconv.Quote(string(name))) {
					t.Errorf("the first example does not list %s in fail_on_risks", name)
				}
			}
		})
	}
}
