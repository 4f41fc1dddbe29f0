// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// run starts the shared cluster, runs a command with the environment variables of the cluster, and
// stops the cluster. It returns the exit code of the command, or 128 plus the signal number. After
// a failure, the logs are kept.
func run(ctx context.Context, o testbed.Options, args []string) (int, error) {
	// The terminal sends an interrupt to the command as well. This process waits for the command to
	// end.
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
	defer signal.Stop(signals)

	start, cancel := context.WithCancel(ctx)
	defer cancel()
	started := make(chan struct{})
	go func() {
		select {
		case <-signals:
			cancel()
		case <-started:
		}
	}()
	o.Policy, o.Authorizer = testbed.SharedOptions.Policy, o.Supports(testbed.ACLs)
	o.KeepsScram = testbed.SharedOptions.KeepsScram
	cluster, err := testbed.StartShared(start, o)
	close(started)
	if err != nil {
		return exitFailed, err
	}
	code, err := runCommand(args, append(os.Environ(), cluster.Environment()...), signals)
	if code == exitOK && err == nil {
		if err := cluster.Close(); err != nil {
			return exitFailed, err
		}
		return exitOK, nil
	}
	return code, errors.Join(err, cluster.CloseAndPrintErrors(os.Stderr))
}

// runCommand runs a command and forwards termination signals to it.
func runCommand(args, env []string, signals <-chan os.Signal) (int, error) {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = env, os.Stdin, os.Stdout, os.Stderr
	if err := cmd.Start(); err != nil {
		return exitFailed, err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case sig := <-signals:
			if sig == syscall.SIGTERM {
				_ = cmd.Process.Signal(sig)
			}
		case err := <-ended:
			return exitCode(err)
		}
	}
}

// exitCode returns the exit code of a command like $? of a shell.
func exitCode(err error) (int, error) {
	var exit *exec.ExitError
	switch {
	case err == nil:
		return exitOK, nil
	case !errors.As(err, &exit):
		return exitFailed, err
	}
	if status, ok := exit.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return 128 + int(status.Signal()), nil
	}
	return exit.ExitCode(), nil
}
