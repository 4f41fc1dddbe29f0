// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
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

func TestInstallerChecksVersions(t *testing.T) {
	for _, tt := range []struct {
		program, output string
		recent          bool
	}{
		{"java", `openjdk version "25" 2025-09-16`, true},
		{"java", `openjdk version "21.0.8" 2025-07-15`, false},
		{"java", `java version "1.8.0_461"`, false},
		{"mvn", "Apache Maven 3.10.0 (4234abdc)", true},
		{"mvn", "Apache Maven 4.0.0-rc-5", true},
		{"mvn", "Apache Maven 3.9.16", false},
		{"mvn", "The JAVA_HOME environment variable is not defined correctly", false},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, tt.program), []byte("#!/bin/sh\necho '"+tt.output+"'\n"), 0o755); err != nil {
			t.Fatal(err)
		}

		cmd := exec.CommandContext(t.Context(), "../../tools/install-missing.sh", "--check", tt.program)
		cmd.Env = append(os.Environ(), "JAVA_HOME=", "PATH="+dir+":"+os.Getenv("PATH"))
		if output, err := cmd.CombinedOutput(); (err == nil) != tt.recent || len(output) > 0 {
			t.Errorf("%s: got error %v, want success %t\n%s", tt.output, err, tt.recent, output)
		}
	}
}
