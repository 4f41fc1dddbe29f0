// SPDX-License-Identifier: MPL-2.0

// Command testreport runs gotestsum, or a command that ends in it, and counts the tests that ran.
// gotestsum prints the failures and the time of each package.
//
//	testreport [-events FILE] [-minimum FILE -require unit,acceptance] -- command args...
//
// It fails if a test fails, if the command fails, or if fewer tests ran than the minimum file says.
// A skipped test has not run: a suite that skips everything would otherwise look like one that
// passes. Its last line is "N passed, N failed".
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"
)

// stopGrace is how long the command may take to stop its brokers after a signal before it is killed.
const stopGrace = 30 * time.Second

func main() {
	minimumFile := flag.String("minimum", "", "JSON file with the least number of unit and acceptance tests that must run")
	require := flag.String("require", "", "kinds whose minimum is checked: unit, acceptance or both, separated by a comma")
	eventsFile := flag.String("events", "bin/test-events.json", "file that keeps the whole output of go test -json")
	flag.Parse()

	wanted, err := readMinimum(*minimumFile, *require)
	if err == nil && flag.NArg() == 0 {
		err = errors.New("no command to run after --")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	ok := run(ctx, flag.Args(), *eventsFile, wanted, os.Stdout)
	stop()
	if !ok {
		os.Exit(1)
	}
}

// run executes the command, reports on its output and returns whether all tests passed.
func run(ctx context.Context, command []string, eventsFile string, wanted minimum, out io.Writer) bool {
	all, err := collect(ctx, command, eventsFile, out)
	t := all.tally()

	problems := append(t.problems(err), wanted.missing(t.counts)...)
	t.summarise(out, wanted, problems)
	return len(problems) == 0
}

// collect executes the command and returns the results of its tests, even if it fails. The file of
// events gets its name last, because two commands may run at once.
func collect(ctx context.Context, command []string, eventsFile string, out io.Writer) (results, error) {
	events, err := os.CreateTemp(filepath.Dir(eventsFile), filepath.Base(eventsFile)+".")
	if err != nil {
		return nil, err
	}

	commandErr := execute(ctx, command, events.Name(), out)
	if commandErr != nil {
		commandErr = fmt.Errorf("%w (the whole output is in %s)", commandErr, eventsFile)
	}

	all, err := readResults(events)
	return all, errors.Join(commandErr, err, events.Close(), os.Rename(events.Name(), eventsFile))
}

// execute runs the command. A signal is passed on, so that brokers which the command started are
// stopped, and the finished tests are still counted.
func execute(ctx context.Context, command []string, eventsFile string, out io.Writer) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = append(os.Environ(), "GOTESTSUM_JSONFILE="+eventsFile)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = stopGrace
	cmd.Stderr = os.Stderr
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	readErr := copyShortened(out, stdout)
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("%s: %w", command[0], err)
	}
	return readErr
}
