// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"strings"
	"testing"
)

// With OpenTofu, an apply runs the checks of a plan, and stops for a missing ACL.
func TestPermissionsOfAnApplyIncludeThoseOfTheChecks(t *testing.T) {
	page := pageText(t, "templates/guides/permissions.md")
	section := func(heading string) string {
		_, text, _ := strings.Cut(page, "\n## "+heading+"\n")
		text, _, _ = strings.Cut(text, "\n## ")
		return text
	}

	if !strings.Contains(section("Apply"), "(#risk-checks)") {
		t.Error("The permissions of an apply do not refer to those of the checks")
	}
	for _, resource := range []string{"the cluster", "the topics", "all groups (`*`)", "all transactional IDs (`*`)"} {
		if !strings.Contains(section("Risk checks"), "| "+resource+" | `DESCRIBE`") {
			t.Errorf("The permissions of the checks lack DESCRIBE on %s", resource)
		}
	}
}
