// SPDX-License-Identifier: MPL-2.0

package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const root = "../../.."

// allPages returns the text of all pages below a directory.
func allPages(t *testing.T, dir string) string {
	t.Helper()
	var all strings.Builder
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join(dir, page))
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	return all.String()
}

func TestMakeBenchRewritesEveryFigure(t *testing.T) {
	text, names := allPages(t, root), append(namesOf(full()), headlineName)

	for _, name := range names {
		if n := len(marked(name).FindAllString(text, -1)); n != 1 {
			t.Errorf("The pages have %d places for <!-- bench: %s --> and <!-- end -->, want one.", n, name)
		}
	}
	if n := strings.Count(text, "<!-- bench: "); n != len(names) {
		t.Errorf("The pages have %d markers, but make bench writes %v.", n, names)
	}
}

// unmeasured returns the figures of a table, with 1 s for the first, 2 s for the second, and so on.
func unmeasured(t *testing.T, name string) (figures []figure, format func([]figure) string) {
	t.Helper()
	tables, err := presetTables("full", name)
	if err != nil {
		t.Fatal(err)
	}
	courses, err := coursesOf(tables[0].series, "")
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range courses {
		for _, command := range c.series.commands {
			ours := sample{Seconds: float64(len(figures) + 1), Provider: providers{MiB: 50}}
			figures = append(figures, figure{course: c, command: command, ours: ours, baseline: sample{Seconds: 4}})
		}
	}
	return figures, tables[0].format
}

func TestComparisons(t *testing.T) {
	for name, want := range map[string]string{
		guideTableName: "| 1000 topic configs | apply, all changed | 1 | 5.0 s | 50 MiB | 4.0 s | 1.25 |\n",
		"moves":        "with the module | apply, all created | 1 | 4.0 s | 50 MiB | 1.33 | 1.00 |\n",
	} {
		figures, format := unmeasured(t, name)
		if got := format(figures); !strings.Contains(got, want) {
			t.Errorf("Want %q in:\n%s", want, got)
		}
	}
}

func TestHeadlineQuotesThePlanAndTheApply(t *testing.T) {
	figures, _ := unmeasured(t, guideTableName)
	if plan := figures[len(figures)-2]; plan.command != planUnchanged || plan.course.subject.name != topicsByCount {
		t.Errorf("The headline would quote %s", plan.cells())
	}

	for _, want := range []string{"1,000 topics", machine(), "without changes takes 4.0 s", "takes 5.0 s, and 4.0 s with"} {
		if got := headline(figures); !strings.Contains(got, want) {
			t.Errorf("Want %q in:\n%s", want, got)
		}
	}
}

func TestWritePartKeepsAllOtherText(t *testing.T) {
	dir := t.TempDir()
	for _, page := range pages {
		file := filepath.Join(dir, page)
		text, err := os.ReadFile(filepath.Join(root, page))
		if err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, text, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	before := allPages(t, dir)

	if err := writePart(dir, "moves", "$1 new\n"); err != nil {
		t.Fatal(err)
	}
	want := strings.Replace(before, marked("moves").FindString(before), "<!-- bench: moves -->\n\n$1 new\n<!-- end -->", 1)
	if got := allPages(t, dir); got != want {
		t.Errorf("The pages are now:\n%s", got)
	}

	if err := writePart(dir, "nowhere", "lost\n"); err == nil {
		t.Error("A table without markers was accepted.")
	}
}

func TestOnlySelectsTables(t *testing.T) {
	o, err := parse([]string{"-preset", "full", "-only", "topics,planner"})
	if got, want := namesOf(o.tables), []string{"planner", "topics"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}

	for _, args := range [][]string{{"-preset", "full", "-only", "typo"}, {"-preset", "quick", "-write"}, {"-write"}} {
		if _, err := parse(args); err == nil {
			t.Errorf("%v was accepted", args)
		}
	}
}
