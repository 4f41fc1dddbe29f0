// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// People paste the first example of a page, so it must be complete.
func TestFirstExamplesAreComplete(t *testing.T) {
	source := regexp.MustCompile(`(?m)^ +source += "kafka-layout/kafka"$`)

	for _, page := range []string{"README.md", "docs/index.md", "docs/guides/get-started.md"} {
		t.Run(page, func(t *testing.T) {
			configurations, _ := codeOf(t, page)
			if len(configurations) == 0 {
				t.Fatal("the page has no example")
			}
			if !source.MatchString(configurations[0]) {
				t.Error("the first example does not name the source of the provider")
			}
			if strings.Contains(configurations[0], "accept_risks") {
				t.Error("the first example accepts a risk, so it may not stop before a loss")
			}
		})
	}
}

// The attribute fail_on_risks would replace the KAFKA_FAIL_ON_RISKS of a pipeline, and *:* turns off every stop.
func TestExamplesKeepTheDefaultStops(t *testing.T) {
	for _, all := range blocks(t) {
		for _, b := range all {
			if strings.Contains(b.text, "fail_on_risks") || strings.Contains(b.text, "*:*") {
				t.Errorf("%s sets fail_on_risks, or accepts *:*", b)
			}
		}
	}
}

// No configuration or script in examples has a setting about risks. The pipelines have theirs in YAML.
func TestExampleFilesKeepTheDefaultStops(t *testing.T) {
	setting := regexp.MustCompile(`(?i)(fail_on|accept)_risks *=`)

	err := fs.WalkDir(os.DirFS(root), "examples", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if text := pageText(t, path); setting.MatchString(text) || strings.Contains(text, "*:*") {
			t.Errorf("%s sets fail_on_risks, or accepts a risk", path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
