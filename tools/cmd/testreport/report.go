// SPDX-License-Identifier: MPL-2.0

package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
)

// maxLine is the number of characters after which a line is cut.
const maxLine = 500

// copyShortened copies lines, and cuts long ones, such as a list of 300 topics.
func copyShortened(out io.Writer, in io.Reader) error {
	lines := bufio.NewReader(in)
	for {
		line, err := lines.ReadString('\n')
		// The reason of a failure is often at the end.
		if text := []rune(line); len(text) > maxLine {
			line = string(text[:maxLine/2]) + " […] " + string(text[len(text)-maxLine/2:])
		}
		fmt.Fprint(out, line)

		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// problems says why the run as a whole failed, minimum aside; none if it did not.
func (t tally) problems(commandErr error) []string {
	var problems []string
	if failed := t.unit.failed + t.acceptance.failed; failed > 0 {
		problems = append(problems, fmt.Sprintf("%d tests failed", failed))
	}
	for _, name := range t.broken {
		problems = append(problems, "package "+name+" failed without a failed test")
	}
	if t.unit.ran()+t.acceptance.ran() == 0 {
		problems = append(problems, "no test ran")
	}
	if commandErr != nil {
		problems = append(problems, commandErr.Error())
	}
	return problems
}

// summarise prints the end of the report.
func (t tally) summarise(out io.Writer, wanted minimum, problems []string) {
	for _, reason := range slices.Sorted(maps.Keys(t.skipped)) {
		tests := slices.Min(t.skipped[reason])
		if more := len(t.skipped[reason]) - 1; more > 0 {
			tests += fmt.Sprintf(" and %d more", more)
		}
		fmt.Fprintf(out, "SKIPPED  %s: %s\n", tests, reason)
	}

	printCount(out, "unit tests", t.unit, wanted.Unit)
	printCount(out, "acceptance tests", t.acceptance, wanted.Acceptance)
	for _, problem := range problems {
		fmt.Fprintln(out, "FAILED:", problem)
	}
	both := t.unit.plus(t.acceptance)
	fmt.Fprintf(out, "%d passed, %d failed\n", both.passed, both.failed+len(t.broken))
}

func printCount(out io.Writer, kind string, c count, want *int) {
	fmt.Fprintf(out, "%s: %d ran, %d failed, %d skipped", kind, c.ran(), c.failed, c.skipped)
	if want != nil {
		fmt.Fprintf(out, " (at least %d must run)", *want)
	}
	fmt.Fprintln(out)
}
