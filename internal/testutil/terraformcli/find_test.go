// SPDX-License-Identifier: MPL-2.0

package terraformcli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// write makes an executable in dir whose version command prints a line, and returns its path.
func write(t *testing.T, dir, name, versionLine string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte("#!/bin/sh\necho '"+versionLine+"'\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestFindTakesTheFirstThatIsRecentEnough(t *testing.T) {
	both, old, odd, named := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	terraform, tofu := write(t, both, Terraform, "Terraform v1.11.4"), write(t, both, OpenTofu, "OpenTofu v1.12.6")
	oldest := write(t, old, Terraform, "Terraform v1.5.7")
	afterOld := write(t, old, OpenTofu, "OpenTofu v1.11.0-beta1")
	write(t, odd, Terraform, "No version is set for command terraform")
	afterOdd := write(t, odd, OpenTofu, "OpenTofu v1.12.6")
	variable := write(t, named, "my-tofu", "OpenTofu v1.12.6")
	for name, c := range map[string]struct{ variable, cli, path, want string }{
		"Terraform before OpenTofu":                    {"", "", both, terraform},
		"OpenTofu on request":                          {"", OpenTofu, both, tofu},
		"an old version that the variable names":       {oldest, "", both, oldest},
		"the variable before the PATH":                 {variable, "", both, variable},
		"a request before the variable":                {variable, Terraform, both, terraform},
		"OpenTofu if Terraform is too old":             {"", "", old, afterOld},
		"OpenTofu if a version manager has no version": {"", "", odd, afterOdd},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(PathVariable, c.variable)
			t.Setenv("PATH", c.path)
			got, err := Find(t.Context(), c.cli, func(string) {})
			if err != nil || got.Path != c.want {
				t.Errorf("got %+v, %v; want %q", got, err, c.want)
			}
		})
	}
}

func TestFindRejectsAVariableThatIsWrong(t *testing.T) {
	dir := t.TempDir()
	for path, want := range map[string]string{
		"/nonexistent/terraform":                           "/nonexistent/terraform is not an executable",
		write(t, dir, "old", "Terraform v1.4.7"):           "is Terraform v1.4.7, and 1.5 or later is needed",
		write(t, dir, "other", "GNU bash, version 5.2.15"): "is neither Terraform nor OpenTofu",
	} {
		t.Setenv(PathVariable, path)
		if cli, err := Find(t.Context(), "", func(string) {}); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %+v, %v; want one line with %q", path, cli, err, want)
		}
	}
}

func TestEnvironmentOfOpenTofuNamesItsRegistry(t *testing.T) {
	if got := strings.Join(CLI{Path: "/bin/tofu", Name: OpenTofu}.Environment(), " "); !strings.Contains(got, "TF_ACC_PROVIDER_HOST=registry.opentofu.org") {
		t.Errorf("got %s", got)
	}
	if got := strings.Join(CLI{Path: "/bin/terraform", Name: Terraform}.Environment(), " "); got != "TF_ACC_TERRAFORM_PATH=/bin/terraform" {
		t.Errorf("got %s", got)
	}
}

func TestFindRejectsAnUnknownName(t *testing.T) {
	if cli, err := Find(t.Context(), "pulumi", func(string) {}); err == nil || !strings.Contains(err.Error(), `no CLI "pulumi"`) {
		t.Errorf("got %+v, %v", cli, err)
	}
}
