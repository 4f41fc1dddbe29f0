// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestVariablesOfMakeReachItsCommands(t *testing.T) {
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip("did not run: make is not installed")
	}

	for arguments, want := range map[string]string{
		"lint-go PKG=./internal/risk":        "golangci-lint run ./internal/risk\n",
		"test-quick RUN=^TestA$|^TestB$":     "-run '^TestA$|^TestB$'",
		"testacc RUN=^TestAccA$/b$":          "-run '^TestAccA$/b$'",
		"test-mutation MATCH=^acls.go:1$|^b": "-match '^acls.go:1$|^b'",
	} {
		cmd := exec.CommandContext(t.Context(), "make", append([]string{"--dry-run", "--directory=../.."}, strings.Fields(arguments)...)...)
		cmd.Env = append(os.Environ(), "MAKEFLAGS=") // It has the variables of the make that runs this test.
		if output, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(output), want) {
			t.Errorf("make %s lacks %q: %v\n%s", arguments, want, err, output)
		}
	}
}
