// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
)

// maxPrinted is the maximum number of printed log lines.
const maxPrinted = 15

// CloseAndPrintErrors closes a cluster after failed tests. It keeps the logs for one day, prints their
// path, and prints the errors of servers that ended unexpectedly, because logs on a CI machine are
// hard to reach.
func (c *Cluster) CloseAndPrintErrors(out io.Writer) error {
	var ended []*node
	c.mu.Lock()
	for _, n := range c.nodes {
		if n.endedByItself() {
			ended = append(ended, n)
		}
	}
	c.mu.Unlock()
	dir, err := c.closeKeepingLogs()
	_, _ = fmt.Fprintln(out, "The servers' logs are in", dir)
	for _, n := range ended {
		_, _ = fmt.Fprintf(out, "Node %d ended unexpectedly. %s\n", n.id, errorsIn(n.logFile()))
	}
	return err
}

// errorsIn returns the relevant lines in the log of a server.
func errorsIn(log string) string {
	content, err := os.ReadFile(log)
	if err != nil {
		return fmt.Sprintf("Its log cannot be read: %v", err)
	}
	return fmt.Sprintf("Its log is %s and says\n%s", log, relevantLines(string(content), maxPrinted))
}

// relevantLines returns the lines that explain why a server ended: that its port was taken, the first error
// with its stack trace, or the last lines. Messages during the shutdown can hide the reason.
func relevantLines(log string, lines int) string {
	all := strings.Split(strings.TrimSpace(log), "\n")
	first := slices.IndexFunc(all, func(line string) bool { return strings.Contains(line, addressInUse) })
	if first < 0 {
		first = slices.IndexFunc(all, func(line string) bool {
			return strings.Contains(line, "] ERROR ") || strings.Contains(line, "] FATAL ")
		})
	}
	if first < 0 {
		return tail(log, lines)
	}
	return strings.Join(all[first:min(first+lines, len(all))], "\n")
}

// tail returns the last lines of a text.
func tail(text string, lines int) string {
	all := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
