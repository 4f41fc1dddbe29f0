// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"regexp"
	"strings"
	"testing"
)

// With OpenTofu, an apply runs the checks of a plan, and fail_on_risks stops it for a missing ACL.
func TestPermissionsOfAnApplyIncludeThoseOfTheChecks(t *testing.T) {
	_, section, _ := strings.Cut(pageText(t, "templates/guides/permissions.md"), "\n## Apply\n")
	section, _, _ = strings.Cut(section, "\n## ")
	_, section, _ = strings.Cut(section, "fail_on_risks")

	row := regexp.MustCompile("(?m)^\\| ((?:The|All) [\\w ]+?)(?: \\(`\\*`\\))? \\| (`[A-Z_]+`(?:, `[A-Z_]+`)*)")
	rows := row.FindAllStringSubmatch(pageText(t, "templates/guides/risks.md"), -1)
	if len(rows) < 4 {
		t.Fatalf("The ACLs of the checks are %q", rows)
	}

	for _, found := range rows {
		grant := strings.ReplaceAll(found[2], ",", " and") + " on " + found[1]
		if !strings.Contains(strings.ToLower(section), strings.ToLower(grant)) {
			t.Errorf("The permissions of an apply lack %s", grant)
		}
	}
}
