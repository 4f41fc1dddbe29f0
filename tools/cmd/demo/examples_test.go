// SPDX-License-Identifier: MPL-2.0

package main

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// root is the root of the repository.
const root = "../../.."

var (
	terraformBlock = regexp.MustCompile("(?s)```(?:terraform|hcl)\n(.*?)```")
	// A value of these configs that suits one cluster deletes data, rejects producers or
	// disconnects clients on another one.
	riskyConfig = regexp.MustCompile(`"(log\.)?(cleanup\.policy|retention\.bytes|retention\.(hours|minutes)|min\.insync\.replicas|max\.connections.*?)"\s*=`)
	retention   = regexp.MustCompile(`"retention\.ms"\s*=\s*"?(\d+)`)
	// Any retention of a broker can be shorter than the present one, and reaches topics that the example does not name.
	brokerRetention = regexp.MustCompile(`"log\.(local\.)?retention\.\w+"\s*=.*`)
	// This value deletes nothing. It is safe if a local limit protects the disks.
	noSizeLimit = regexp.MustCompile(`"retention\.bytes"\s*=\s*"-1"`)
)

// defaultRetention is Kafka's default of retention.ms, in milliseconds.
const defaultRetention = 7 * 24 * 60 * 60 * 1000

// risk returns the first config in a Terraform configuration that may do harm on a cluster that the
// author does not know.
func risk(configuration string) string {
	if strings.Contains(configuration, `"local.retention.bytes"`) {
		configuration = noSizeLimit.ReplaceAllString(configuration, "")
	}

	if found := cmp.Or(brokerRetention.FindString(configuration), riskyConfig.FindString(configuration)); found != "" {
		return found
	}
	for _, found := range retention.FindAllStringSubmatch(configuration, -1) {
		if ms, err := strconv.Atoi(found[1]); err != nil || ms < defaultRetention {
			return found[0]
		}
	}
	return ""
}

// People copy examples. None of them may set one of the configs that most often delete data or lock
// clients out.
func TestExamplesAreSafeToCopy(t *testing.T) {
	checked := 0
	check := func(path, configuration string) {
		checked++
		if found := risk(configuration); found != "" {
			t.Errorf("%s: an example sets %s", path, found)
		}
	}
	for _, dir := range []string{"README.md", "templates", "examples"} {
		err := filepath.WalkDir(filepath.Join(root, dir), func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			content, err := os.ReadFile(path)
			if filepath.Ext(path) == ".tf" {
				check(path, string(content))
			}
			for _, block := range terraformBlock.FindAllStringSubmatch(string(content), -1) {
				check(path, block[1])
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if checked < 40 {
		t.Errorf("only %d examples found", checked)
	}
}

// People copy these examples to a cluster in use, where the full set would reset the retention of brokers.
func TestExamplesForARunningClusterKeepOtherBrokerConfigs(t *testing.T) {
	resource := regexp.MustCompile(`(?s)resource "kafka_broker_config".*?\n}`)
	keepsOthers := regexp.MustCompile(`(?m)^ +unmanaged_keys += \["\*"\]`)

	for _, path := range []string{
		"README.md", "examples/provider/provider.tf", "templates/guides/get-started.md", "templates/guides/retire-a-broker.md",
	} {
		content, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		if !keepsOthers.Match(resource.Find(content)) {
			t.Errorf("%s resets the other configs of brokers", path)
		}
	}
}

func TestRiskIsFound(t *testing.T) {
	for configuration, want := range map[string]string{
		`"cleanup.policy"      = "compact"`: "cleanup.policy",
		`"log.retention.ms" = "259200000"`:  "259200000",
		`"log.retention.ms" = "1209600000"`: "log.retention.ms",
		`"log.retention.ms" = var.ms`:       "log.retention.ms",
		`"retention.ms" = "259200000"`:      "259200000",
		`"log.cleaner.threads" = "2"`:       "",
		`"max.connections" = "2000"`:        "max.connections",
		`"retention.ms" = "604800000"`:      "",
		`"max.message.bytes" = "2097152"`:   "",
		`"retention.bytes" = "-1"`:          "retention.bytes",

		`"retention.bytes" = "-1", "local.retention.bytes" = "1000"`:   "",
		`"retention.bytes" = "2000", "local.retention.bytes" = "1000"`: "retention.bytes",
	} {
		if got := risk(configuration); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("risk(%s) = %q, want %q", configuration, got, want)
		}
	}
}
