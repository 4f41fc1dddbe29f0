// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// pages are the files with figures, relative to the root of the repository.
var pages = []string{"README.md", "templates/guides/performance.md", "tools/cmd/bench/README.md"}

const (
	// guideTableName is the table for users. The README quotes it at the marker headlineName.
	guideTableName = "topics"
	headlineName   = "headline"
)

// marked matches the part of a page that has the figures of a name.
func marked(name string) *regexp.Regexp {
	return regexp.MustCompile(`(?s)<!-- bench: ` + regexp.QuoteMeta(name) + ` -->\n.*?<!-- end -->`)
}

// writePart replaces the text between the markers of a name, in the page that has them.
func writePart(root, name, text string) error {
	for _, page := range pages {
		file := filepath.Join(root, page)
		old, err := os.ReadFile(file)
		if err != nil {
			return err
		}

		if marked(name).Match(old) {
			part := fmt.Sprintf("<!-- bench: %s -->\n\n%s<!-- end -->", name, text)
			return os.WriteFile(file, marked(name).ReplaceAllLiteral(old, []byte(part)), 0o600)
		}
	}
	return fmt.Errorf("no page has the markers <!-- bench: %s --> and <!-- end -->", name)
}

// headline returns the sentences of the README. The table for users ends with their two figures.
func headline(figures []figure) string {
	plan, apply := figures[len(figures)-2], figures[len(figures)-1]
	return fmt.Sprintf("With the configs of %s and %d ms of latency, on `%s`, a plan without changes takes %.1f s.\n"+
		"An apply that changes all of them takes %.1f s, and %.1f s with an empty provider that has the same resources and sends nothing to Kafka.\n\n",
		display.Count(plan.course.size, "topic"), plan.course.latency.Milliseconds(), machine(),
		plan.ours.Seconds, apply.ours.Seconds, apply.baseline.Seconds)
}
