// SPDX-License-Identifier: MPL-2.0

package terraformcli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Root returns the directory of the module that the working directory belongs to.
func Root(ctx context.Context) (string, error) {
	file, err := output(goCommand(ctx, "", "env", "GOMOD"))
	if err != nil {
		return "", err
	}
	return filepath.Dir(file), nil
}

// goCommand returns a go command that runs in a directory. An interrupt lets it clean up.
func goCommand(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

// output runs a command and returns its output. The error of a failed command has its messages.
func output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.Output()

	var exit *exec.ExitError
	if errors.As(err, &exit) && len(exit.Stderr) > 0 {
		return "", errors.New(strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", cmd, err)
	}
	return strings.TrimSpace(string(out)), nil
}
