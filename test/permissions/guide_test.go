// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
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

// command is a command line of kafka-acls.sh in the guide.
type command struct{ args []string }

// documented returns the commands of the guide, keyed by heading and resource.
func documented(t testing.TB) map[string]map[string][]command {
	t.Helper()
	content, err := os.ReadFile(guide)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]map[string][]command{}
	text := strings.ReplaceAll(string(content), "\\\n", " ")
	var heading, resource string
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "## "):
			heading = strings.TrimPrefix(line, "## ")
			all[heading] = map[string][]command{}
		case strings.HasPrefix(line, "# kafka_"):
			resource = strings.TrimPrefix(line, "# ")
		case strings.HasPrefix(line, "kafka-acls.sh "):
			all[heading][resource] = append(all[heading][resource], command{strings.Fields(line)[1:]})
		}
	}
	return all
}

// camel finds word boundaries in an operation, such as DescribeConfigs.
var camel = regexp.MustCompile(`([a-z])([A-Z])`)

// acls returns the ACLs that a command grants, for the topic of the test instead of the one in the
// guide. The group of the test has the same name.
func (c command) acls(t testing.TB, topic string) []string {
	t.Helper()
	var operations, acls []string
	on := ""
	for i, arg := range c.args {
		switch arg {
		case "--operation":
			operations = append(operations, strings.ToUpper(camel.ReplaceAllString(c.args[i+1], "${1}_${2}")))
		case "--topic":
			on = fmt.Sprintf("Topic %q", topic)
		case "--group":
			on = fmt.Sprintf("Group %q", topic)
		case "--cluster":
			on = "Cluster"
		}
	}
	for _, operation := range operations {
		acls = append(acls, operation+" on "+on)
	}
	if len(acls) == 0 || on == "" {
		t.Fatalf("It grants nothing: %v", c.args)
	}
	return acls
}

// set returns the ACLs that the guide grants for a resource.
func set(t testing.TB, heading, resource, topic string) []string {
	t.Helper()
	var acls []string
	for _, c := range documented(t)[heading][resource] {
		acls = append(acls, c.acls(t, topic)...)
	}
	if len(acls) == 0 {
		t.Fatalf("The guide has no commands for %s under %q", resource, heading)
	}
	return acls
}

// kafka-acls.sh accepts the commands of the guide. The commands for assignments have all options
// that the others have.
func TestGuideCommands(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	for _, c := range documented(t)[apply][topicAssignment] {
		args := slices.Clone(c.args)
		for i := 1; i < len(args); i++ {
			switch args[i-1] {
			case "--bootstrap-server":
				args[i] = h.Cluster.BootstrapServers()[0]
			case "--command-config":
				args[i] = os.DevNull // the plaintext listener needs no login
			case "--allow-principal":
				args[i] = "User:" + h.user
			case "--topic":
				args[i] = topic
			}
		}
		if _, err := h.Cluster.RunTool(t.Context(), "org.apache.kafka.tools.AclCommand", args...); err != nil {
			t.Fatal(err)
		}
		h.Cluster.Revoke(t, h.user, c.acls(t, topic)...) // fails unless each was granted
	}
}
