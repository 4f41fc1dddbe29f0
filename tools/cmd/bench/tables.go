// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// table has the measurements that are compared with each other, so they are always taken together.
type table struct {
	// name selects the table with -only, and marks its place in a page.
	name   string
	series []series
	format func([]figure) string
}

const columns = "resources | command | runs | time | memory"

// alone formats figures without a comparison.
func alone(figures []figure) string {
	var rows []string
	for _, f := range figures {
		rows = append(rows, f.cells())
	}
	return markdownTable(columns, rows)
}

// withFloor compares each figure with the provider that does nothing, if the subject has a floor.
func withFloor(figures []figure) string {
	var rows []string
	for _, f := range figures {
		comparison := " | "
		if f.baseline.Seconds > 0 {
			comparison = fmt.Sprintf("%.1f s | %.2f", f.baseline.Seconds, f.ours.Seconds/f.baseline.Seconds)
		}
		rows = append(rows, f.cells()+" | "+comparison)
	}
	return markdownTable(columns+" | floor | time / floor", rows)
}

// withOtherBuild compares each figure with another build of the provider.
func withOtherBuild(figures []figure) string {
	var rows []string
	for _, f := range figures {
		other := f.baseline
		rows = append(rows, fmt.Sprintf("%s | %.1f s | %.0f MiB | %.2f | %.2f",
			f.cells(), other.Seconds, other.Provider.MiB, f.ours.Seconds/other.Seconds, f.ours.Provider.MiB/other.Provider.MiB))
	}
	return markdownTable(columns+" | other time | other memory | time / other | memory / other", rows)
}

// inPairs compares every second figure with the one before it.
func inPairs(figures []figure) string {
	return withRowAbove(figures, func(row int) bool { return row%2 == 1 })
}

// inSteps compares each figure with the one before it.
func inSteps(figures []figure) string {
	return withRowAbove(figures, func(row int) bool { return row > 0 })
}

func withRowAbove(figures []figure, compares func(row int) bool) string {
	var rows []string
	for i, f := range figures {
		comparison := " | "
		if compares(i) {
			above := figures[i-1].ours
			comparison = fmt.Sprintf("%.2f | %.2f", f.ours.Seconds/above.Seconds, f.ours.Provider.MiB/above.Provider.MiB)
		}
		rows = append(rows, f.cells()+" | "+comparison)
	}
	return markdownTable(columns+" | time / row above | memory / row above", rows)
}

// cells returns the cells that all tables have.
func (f figure) cells() string {
	return fmt.Sprintf("%s | %s | %d | %.1f s | %.0f MiB",
		f.course.title(), f.command, f.course.series.runs, f.ours.Seconds, f.ours.Provider.MiB)
}

// title names the resources, and the conditions if they differ from those of the presets.
func (c course) title() string {
	text := fmt.Sprintf("%d %s", c.size, c.subject.name)
	if c.subject.fixed {
		text = c.subject.name
	}
	if c.latency != network || c.parallelism != defaultParallelism {
		text += fmt.Sprintf(", %s, -parallelism=%d", c.latency, c.parallelism)
	}
	return text
}

func markdownTable(header string, rows []string) string {
	rule := strings.Repeat("|---", strings.Count(header, "|")+1)
	return fmt.Sprintf("| %s |\n%s|\n| %s |\n\n", header, rule, strings.Join(rows, " |\n| "))
}

// conditions returns the sentence below a table.
func conditions() string {
	return fmt.Sprintf("Measured on %s with %s and Kafka %s, on `%s`.\n\n",
		time.Now().Format(time.DateOnly), version(), testbed.DefaultVersion, machine())
}

var processorName = regexp.MustCompile(`model name\s*: (.+)`)

func machine() string {
	text := fmt.Sprintf("%d cores, %s/%s", runtime.NumCPU(), runtime.GOOS, runtime.GOARCH)
	info, _ := os.ReadFile("/proc/cpuinfo") // only Linux has it
	if found := processorName.FindSubmatch(info); found != nil {
		text = string(found[1]) + ", " + text
	}
	return text
}

// version returns the first line of terraform version.
func version() string {
	text, err := exec.Command(terraformPath(), "version").Output()
	if err != nil {
		return "unknown CLI"
	}
	first, _, _ := strings.Cut(string(text), "\n")
	return first
}
