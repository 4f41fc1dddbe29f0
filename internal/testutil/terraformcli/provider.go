// SPDX-License-Identifier: MPL-2.0

package terraformcli

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// ProviderName is the name of the provider's executable.
const ProviderName = "terraform-provider-kafka"

// BuildProvider builds a main package as the provider in a directory, and returns the path of the
// executable. pkg is relative to [Root], and flags are those of go build.
//
// Processes that use the same directory take turns. The first one links, and the others find the
// executable up to date.
func BuildProvider(ctx context.Context, pkg, dir string, flags ...string) (string, error) {
	root, err := Root(ctx)
	if err != nil {
		return "", err
	}
	path, err := filepath.Abs(filepath.Join(dir, ProviderName))
	if err != nil {
		return "", err
	}

	unlock, err := lock(ctx, dir, func(string) {})
	if err != nil {
		return "", err
	}
	defer unlock()

	args := slices.Concat([]string{"build", "-buildvcs=false", "-ldflags=-s -w", "-o", path}, flags, []string{pkg})
	if _, err := output(goCommand(ctx, root, args...)); err != nil {
		return "", fmt.Errorf("build %s: %w", path, err)
	}
	return path, nil
}

// DevOverrides returns a CLI configuration with which Terraform runs the provider in a directory,
// without terraform init.
func DevOverrides(dir string) string {
	return fmt.Sprintf(`provider_installation {
  dev_overrides {
    "kafka-layout/kafka" = %q
  }
  direct {}
}
`, dir)
}

// CleanEnvironment returns an environment without the variables that configure Terraform or the
// provider.
func CleanEnvironment(environment []string) []string {
	return slices.DeleteFunc(slices.Clone(environment), func(variable string) bool {
		return strings.HasPrefix(variable, "TF_") || strings.HasPrefix(variable, "KAFKA_")
	})
}
