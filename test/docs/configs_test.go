// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

var defaultRow = regexp.MustCompile("(?m)^\\| `([a-z.]+)` \\|.*?\\| `([^`]+)` \\|")

// The table "Common topic configs" has Kafka's defaults.
func TestTopicConfigDefaults(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(root, "templates/guides/how-configs-are-managed.md.tmpl"))
	if err != nil {
		t.Fatal(err)
	}
	cluster := own.Cluster(t)
	described, err := cluster.Admin(t).DescribeTopicConfigs(t.Context(), cluster.UniqueTopic(t, 1, 1))
	if err != nil {
		t.Fatal(err)
	}
	defaults := map[string]string{}
	for _, config := range described[0].Configs {
		defaults[config.Key] = config.MaybeValue() // brokers have the defaults of retention.ms and segment.ms in hours
		for _, synonym := range config.Synonyms {
			if synonym.Source == kmsg.ConfigSourceDefaultConfig {
				defaults[config.Key] = *synonym.Value
			}
		}
	}
	rows := defaultRow.FindAllStringSubmatch(string(page), -1)
	if len(rows) < 12 {
		t.Errorf("only %d configs found", len(rows))
	}
	for _, row := range rows {
		if defaults[row[1]] != row[2] {
			t.Errorf("the page says that the default of %s is %s, and Kafka says %q", row[1], row[2], defaults[row[1]])
		}
	}
}
