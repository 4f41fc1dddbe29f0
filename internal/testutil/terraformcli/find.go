// SPDX-License-Identifier: MPL-2.0

// Package terraformcli finds a Terraform or OpenTofu CLI for tests, the demo and benchmarks, and
// installs one where there is none. It also builds the provider and points the CLI at it.
package terraformcli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/go-version"
)

// PathVariable names the CLI to use. terraform-plugin-testing reads it as well.
const PathVariable = "TF_ACC_TERRAFORM_PATH"

// Names of the commands.
const (
	Terraform = "terraform"
	OpenTofu  = "tofu"
)

const (
	// oldestSupported is the minimum for a CLI that PathVariable names.
	oldestSupported = "1.5"
	// oldestSearched is the minimum for all others. The whole test suite needs write-only attributes.
	oldestSearched = "1.11"
)

// CLI is an installed command.
type CLI struct {
	// Path is absolute.
	Path string
	// Name is [Terraform] or [OpenTofu].
	Name string
	// Version is the first line of its version command, such as "Terraform v1.11.4".
	Version string
}

// Find returns the first of these: the command that [PathVariable] names, terraform or tofu on the
// PATH, the one that an earlier call installed, Terraform from HashiCorp's release site, and
// OpenTofu built from source. A name, [Terraform] or [OpenTofu], restricts the search to that CLI,
// and the variable is then ignored. progress receives a line before everything that takes long.
func Find(ctx context.Context, name string, progress func(string)) (CLI, error) {
	if path := os.Getenv(PathVariable); path != "" && name == "" {
		cli, err := inspect(ctx, path, oldestSupported)
		if err != nil {
			return CLI{}, fmt.Errorf("%s: %w", PathVariable, err)
		}
		return cli, nil
	}
	names := []string{Terraform, OpenTofu}
	if name != "" {
		if !slices.Contains(names, name) {
			return CLI{}, fmt.Errorf("no CLI %q, only %s and %s", name, Terraform, OpenTofu)
		}
		names = []string{name}
	}
	for _, name := range names {
		cli, err := inspect(ctx, name, oldestSearched)
		if err == nil {
			return cli, nil
		}
		if !errors.Is(err, exec.ErrNotFound) {
			progress(fmt.Sprintf("Not used: %v.", err))
		}
	}
	return installed(ctx, names, progress)
}

// versionLine matches the first line of the version command.
var versionLine = regexp.MustCompile(`(?m)^(Terraform|OpenTofu) v(\S+)$`)

// inspect looks a command up and returns an error unless it is a CLI that is recent enough.
func inspect(ctx context.Context, command, minimum string) (CLI, error) {
	path, err := exec.LookPath(command)
	if err != nil {
		return CLI{}, fmt.Errorf("%s is not an executable: %w", command, rootCause(err))
	}
	if path, err = filepath.Abs(path); err != nil {
		return CLI{}, err
	}
	cmd := exec.CommandContext(ctx, path, "version")
	cmd.Env = append(os.Environ(), "CHECKPOINT_DISABLE=1")
	out, err := cmd.Output()
	if err != nil {
		return CLI{}, fmt.Errorf("%s version: %w", path, err)
	}
	line := versionLine.FindStringSubmatch(string(out))
	if line == nil {
		return CLI{}, fmt.Errorf("%s is neither Terraform nor OpenTofu", path)
	}
	found, err := version.NewVersion(line[2])
	if err != nil {
		return CLI{}, fmt.Errorf("%s version: %w", path, err)
	}
	if found.Core().LessThan(version.Must(version.NewVersion(minimum))) {
		return CLI{}, fmt.Errorf("%s is %s, and %s or later is needed", path, line[0], minimum)
	}
	return CLI{Path: path, Name: map[string]string{"Terraform": Terraform, "OpenTofu": OpenTofu}[line[1]], Version: line[0]}, nil
}

// Environment returns the variables, as NAME=value, with which terraform-plugin-testing uses the
// CLI. OpenTofu looks for providers at another host, and accepts the default namespace of the tests
// at no host.
func (c CLI) Environment() []string {
	variables := []string{PathVariable + "=" + c.Path}
	if c.Name == OpenTofu {
		variables = append(variables, "TF_ACC_PROVIDER_HOST=registry.opentofu.org", "TF_ACC_PROVIDER_NAMESPACE=hashicorp")
	}
	return variables
}

// rootCause returns the innermost error, whose message is one line.
func rootCause(err error) error {
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			return err
		}
		err = inner
	}
}

// firstLine returns the first line of an error's message.
func firstLine(err error) string {
	line, _, _ := strings.Cut(strings.TrimSpace(err.Error()), "\n")
	return line
}
