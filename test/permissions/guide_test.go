// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

const guide = "../../templates/guides/permissions.md"

// Headings of the guide, one for each set of ACLs.
const (
	planOnly  = "Plan only"
	apply     = "Apply"
	throttled = "Apply with a throttle"
)

var (
	// grantPattern matches a part of a table cell, such as "`ALTER` and `DELETE` on the topic".
	grantPattern     = regexp.MustCompile("((?:`[A-Z_]+`(?:, | and )?)+) on (?:the|all) (topic|group|cluster)")
	operationPattern = regexp.MustCompile(`[A-Z_]+`)
)

func readGuide(t testing.TB) string {
	t.Helper()
	content, err := os.ReadFile(guide)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// set returns the ACLs that the table under a heading lists for a resource.
func set(t testing.TB, heading, resource, topic string) []string {
	t.Helper()
	_, section, _ := strings.Cut(readGuide(t), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")

	var acls []string
	for line := range strings.Lines(section) {
		if subjects, cell, _ := strings.Cut(line, " | "); strings.Contains(subjects, "`"+resource+"`") {
			acls = append(acls, aclsIn(cell, topic)...)
		}
	}
	if len(acls) == 0 {
		t.Fatalf("The guide has no ACLs for %s under %q", resource, heading)
	}
	return acls
}

// aclsIn returns the ACLs that a text names, for the topic of the test. Its group has the same name.
func aclsIn(text, topic string) []string {
	objects := map[string]string{
		"topic":   fmt.Sprintf("Topic %q", topic),
		"group":   fmt.Sprintf("Group %q", topic),
		"cluster": "Cluster",
	}

	var acls []string
	for _, grant := range grantPattern.FindAllStringSubmatch(text, -1) {
		for _, operation := range operationPattern.FindAllString(grant[1], -1) {
			acls = append(acls, operation+" on "+objects[grant[2]])
		}
	}
	return acls
}

// kafka-acls.sh accepts the example of the guide, also in its form for the cluster.
func TestGuideCommands(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	_, example, _ := strings.Cut(readGuide(t), "\nkafka-acls.sh ")
	example, _, _ = strings.Cut(example, "```")

	for option, acls := range map[string][]string{
		"--topic " + topic: {onTopic("ALTER", topic), onTopic("DESCRIBE_CONFIGS", topic)},
		"--cluster":        {"ALTER on Cluster", "DESCRIBE_CONFIGS on Cluster"},
	} {
		args := strings.Fields(strings.NewReplacer(
			"\\\n", " ",
			"kafka-1:9092", h.Cluster.BootstrapServers()[0],
			"admin.properties", os.DevNull, // the plaintext listener needs no login
			"User:terraform", "User:"+h.user,
			"--topic orders", option,
		).Replace(example))
		if _, err := h.Cluster.RunTool(t.Context(), "org.apache.kafka.tools.AclCommand", args...); err != nil {
			t.Fatal(err)
		}
		h.Cluster.Revoke(t, h.user, acls...) // fails unless each was granted
	}
}
