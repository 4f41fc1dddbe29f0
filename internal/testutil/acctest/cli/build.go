// SPDX-License-Identifier: MPL-2.0

package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
)

const (
	module     = "github.com/kafka-layout/terraform-provider-kafka"
	binaryName = "terraform-provider-kafka"
)

// built is the path of the provider binary of this test process.
var built = sync.OnceValues(build)

// Provider returns the path of the provider binary. Each test process brings it up to date once.
func Provider(t testing.TB) string {
	t.Helper()
	path, err := built()
	if err != nil {
		t.Fatalf("Build the provider: %v", err)
	}
	return path
}

// build builds the provider in bin/, which make clean removes, because a test process cannot remove
// it after the last test. The provider uses the race detector if the tests do.
func build() (string, error) {
	ctx := context.Background()
	root, err := Root(ctx)
	if err != nil {
		return "", err
	}
	name, dir := binaryName, filepath.Join(root, "bin", "acctest")
	args := []string{"build", "-ldflags=-w"}
	if raceDetector {
		args, dir = append(args, "-race"), filepath.Join(root, "bin", "acctest-race")
	}
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	fresh, err := os.MkdirTemp(dir, "build-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(fresh) }()

	// Go does not link again if its output is up to date, and otherwise replaces the file.
	path := filepath.Join(dir, name)
	_ = os.Link(path, filepath.Join(fresh, name))
	if _, err := goCommand(ctx, append(args, "-o", filepath.Join(fresh, name), module)...); err != nil {
		return "", err
	}
	// Rename the finished file, because other test processes may use the name.
	return path, os.Rename(filepath.Join(fresh, name), path)
}

// Root returns the directory of the module that the working directory belongs to.
func Root(ctx context.Context) (string, error) {
	file, err := goCommand(ctx, "env", "GOMOD")
	if err != nil {
		return "", err
	}
	return filepath.Dir(strings.TrimSpace(file)), nil
}

func goCommand(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, stderr.String())
	}
	return stdout.String(), nil
}
