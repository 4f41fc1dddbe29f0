// SPDX-License-Identifier: MPL-2.0

//go:build unix

package cli

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

// ownGroup starts a command in a new process group, which includes its providers. Killing the
// command kills the whole group.
func ownGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}

// killProviders kills the providers that Terraform started, like the operating system does when it
// runs out of memory. It is no error if they have already ended.
func killProviders(cmd *exec.Cmd) error {
	children, err := exec.CommandContext(context.Background(), "pgrep", "-P", strconv.Itoa(cmd.Process.Pid), "-f", "terraform-provider-").Output()
	var exit *exec.ExitError
	if errors.As(err, &exit) && exit.ExitCode() == 1 {
		return nil // no process matches
	}
	if err != nil {
		return fmt.Errorf("find the providers with pgrep: %w", err)
	}
	for line := range strings.FieldsSeq(string(children)) {
		pid, convErr := strconv.Atoi(line)
		if convErr != nil {
			return convErr
		}
		if killErr := syscall.Kill(pid, syscall.SIGKILL); !errors.Is(killErr, syscall.ESRCH) {
			err = errors.Join(err, killErr)
		}
	}
	return err
}

func interruptGroup(cmd *exec.Cmd) error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) }
