// SPDX-License-Identifier: MPL-2.0

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// outcome completes "the tests".
type outcome string

const (
	passed outcome = "pass"
	// failed includes a test that exceeds its limit of processor time or memory, as in an endless loop.
	failed outcome = "fail"
	// timedOut does not count as caught, because a busy machine can be the cause.
	timedOut outcome = "time out"
)

// limits are those of one run of a test binary.
type limits struct{ processor, clock time.Duration }

// maxMemoryKiB keeps a loop that allocates from taking the memory of the machine.
const maxMemoryKiB = 4 << 20

// suite is the test binary of one package, with all flips built in.
type suite struct {
	binary, directory string
	seed              uint64
	limits            limits
	// stages has the arguments of the runs that together have all tests. The fast tests come first.
	stages []string
}

// buildSuite builds the tests of a package, and runs them without a flip to learn their cost.
func buildSuite(ctx context.Context, name, overlay string, seed uint64) (suite, error) {
	listed, err := goCommand(ctx, "list", "-f", "{{.Dir}}", name)
	if err != nil {
		return suite{}, err
	}

	s := suite{directory: strings.TrimSpace(string(listed)), seed: seed, limits: limits{processor: time.Hour, clock: time.Hour}}
	s.binary = filepath.Join(filepath.Dir(overlay), filepath.Base(s.directory)+".test")
	if _, err := goCommand(ctx, "test", "-c", "-vet=off", "-ldflags=-w", "-overlay", overlay, "-o", s.binary, name); err != nil {
		return suite{}, err
	}

	var output bytes.Buffer
	command, began := s.command(ctx, 0, "-test.v"), time.Now()
	command.Stdout, command.Stderr = &output, &output
	if err := command.Run(); err != nil {
		return suite{}, fmt.Errorf("the tests of %s fail without a flip: %w\n%s", name, err, &output)
	}

	clock, processor := time.Since(began), command.ProcessState.UserTime()+command.ProcessState.SystemTime()
	s.limits = limits{processor: 5*processor + 5*time.Second, clock: 10*clock + 2*time.Minute}
	s.stages = stagesOf(output.String(), clock/50)
	return s, nil
}

var passedTest = regexp.MustCompile(`(?m)^--- PASS: (\w+) \((.*)\)$`)

// stagesOf returns the arguments that select the fast tests of a verbose output, and then the others.
func stagesOf(output string, fast time.Duration) []string {
	var slow []string
	for _, test := range passedTest.FindAllStringSubmatch(output, -1) {
		if took, _ := time.ParseDuration(test[2]); took > fast {
			slow = append(slow, test[1])
		}
	}

	pattern := "^(" + strings.Join(slow, "|") + ")$"
	return []string{"-test.skip=" + pattern, "-test.run=" + pattern}
}

// command returns a run of the tests with the flip of a number, or with none for 0.
func (s suite) command(ctx context.Context, number int, argument string) *exec.Cmd {
	// macOS rejects the limit on memory.
	script := fmt.Sprintf("ulimit -d %d 2> /dev/null\nulimit -t %.0f\nexec \"$@\"", maxMemoryKiB, s.limits.processor.Seconds())
	command := exec.CommandContext(ctx, "sh", "-c", script, "sh", s.binary, "-test.short", "-test.failfast", argument)
	command.Dir = s.directory
	command.Env = append(os.Environ(), fmt.Sprintf("%s=%d", flipVariable, number),
		fmt.Sprintf("RAPID_SEED=%d", s.seed), "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=0s")
	return command
}

// run returns the outcome of one stage with the flip of a number.
func (s suite) run(ctx context.Context, number int, stage string) (outcome, error) {
	limited, cancel := context.WithTimeout(ctx, s.limits.clock)
	defer cancel()

	err := s.command(limited, number, stage).Run()
	switch _, hasRun := errors.AsType[*exec.ExitError](err); {
	case err == nil:
		return passed, nil
	case ctx.Err() != nil:
		return "", ctx.Err()
	case limited.Err() != nil:
		return timedOut, nil
	case hasRun:
		return failed, nil
	default:
		return "", err
	}
}

// judge runs tests with the flip of a number until one does not pass.
func judge(ctx context.Context, suites []suite, number int) (outcome, error) {
	for _, s := range suites {
		for _, stage := range s.stages {
			if result, err := s.run(ctx, number, stage); result != passed {
				return result, err
			}
		}
	}
	return passed, nil
}
