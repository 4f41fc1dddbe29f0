// SPDX-License-Identifier: MPL-2.0

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// sample is a module whose packages end in each way a package of tests can end.
var sample = map[string]string{
	"go.mod": "module sample\n\ngo 1.26\n",
	"good/good_test.go": `package good
import "testing"
func TestUnit(t *testing.T) { t.Run("a", func(t *testing.T) {}); t.Run("b/c", func(t *testing.T) {}) }
func TestAccThing(t *testing.T) {}
func TestAccSkipped(t *testing.T) { t.Skip("needs TF_ACC") }
func TestAllSkipped(t *testing.T) { t.Run("x", func(t *testing.T) { t.SkipNow() }) }
`,
	"fails/fails_test.go": `package fails
import "testing"
func TestTable(t *testing.T) {
	t.Run("right", func(t *testing.T) {})
	t.Run("wrong", func(t *testing.T) { t.Error("got 1, want 2") })
}
func TestBesideSubtests(t *testing.T) { t.Run("fine", func(t *testing.T) {}); t.Error("left something behind") }
`,
	"panics/panics_test.go": `package panics
import "testing"
func TestWaits(t *testing.T) { t.Parallel(); select {} }
func TestPanics(t *testing.T) { t.Parallel(); panic("out of range") }
`,
	"exits/exits_test.go": `package exits
import ("fmt"; "os"; "testing")
func TestMain(m *testing.M) { m.Run(); fmt.Println("a goroutine leaked"); os.Exit(1) }
func TestFine(t *testing.T) {}
`,
	"broken/broken_test.go": "package broken\nimport \"testing\"\nfunc TestX(t *testing.T) { undefinedThing() }\n",
	"none/none.go":          "package none\n",
}

// report writes the sample, runs its packages and returns the report and whether it counts as a
// success.
func report(t *testing.T, wanted minimum, packages ...string) (string, bool) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range sample {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("GOWORK", "off")
	return reportOf(t, wanted, append([]string{"go", "-C", dir, "test", "-json", "-vet=off", "-count=1"}, packages...)...)
}

// reportOf returns the report of a command that prints events, with the pinned gotestsum.
func reportOf(t *testing.T, wanted minimum, command ...string) (string, bool) {
	t.Helper()
	gotestsum := []string{
		"go", "-C", "../../..", "tool", "-modfile=tools/gotestsum/go.mod", "gotestsum",
		"--format=pkgname", "--format-icons=text", "--no-color", "--raw-command", "--",
	}

	var out bytes.Buffer
	ok := run(t.Context(), slices.Concat(gotestsum, command), filepath.Join(t.TempDir(), "events.json"), wanted, &out)
	return out.String(), ok
}

func wants(t *testing.T, out string, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if !strings.Contains(out, line) {
			t.Errorf("the report lacks %q:\n%s", line, out)
		}
	}
}

func TestGoodRun(t *testing.T) {
	out, ok := report(t, minimum{Unit: new(2), Acceptance: new(1)}, "./good", "./none")
	if !ok {
		t.Errorf("a successful run was reported as failed:\n%s", out)
	}
	wants(t, out,
		"PASS  sample/good (",
		"SKIPPED  TestAccSkipped: needs TF_ACC\n",
		"SKIPPED  TestAllSkipped/x: ",
		"unit tests: 2 ran, 0 failed, 1 skipped (at least 2 must run)\n",
		"acceptance tests: 1 ran, 0 failed, 1 skipped (at least 1 must run)\n",
	)
	if !strings.HasSuffix(out, "\n3 passed, 0 failed\n") {
		t.Errorf("the last line is not the plain count:\n%s", out)
	}
}

func TestFewerThanTheMinimum(t *testing.T) {
	out, ok := report(t, minimum{Unit: new(3), Acceptance: new(2)}, "./good")
	if ok {
		t.Errorf("accepted:\n%s", out)
	}
	wants(t, out, "FAILED: only 2 unit tests ran, the minimum is 3\n", "FAILED: only 1 acceptance tests ran, the minimum is 2\n")
}

func TestFailures(t *testing.T) {
	for name, want := range map[string]struct {
		pkg   string
		lines []string
	}{
		"a subtest": {"./fails", []string{
			"=== FAIL: sample/fails TestTable/wrong", "fails_test.go:5: got 1, want 2",
			"=== FAIL: sample/fails TestBesideSubtests", "left something behind",
			"unit tests: 4 ran, 2 failed", "FAILED: 2 tests failed", "\n2 passed, 2 failed\n",
		}},
		"a panic": {"./panics", []string{
			"panic: out of range", "TestWaits (unknown)", "FAILED: 2 tests failed", "\n0 passed, 2 failed\n",
		}},
		"an exit": {"./exits", []string{
			"a goroutine leaked", "FAILED: package sample/exits failed without a failed test", "\n1 passed, 1 failed\n",
		}},
		"a compile error": {"./broken", []string{
			"undefined: undefinedThing", "FAILED: package sample/broken failed without a failed test", "FAILED: no test ran",
		}},
		"no tests": {"./none", []string{"FAILED: no test ran", "\n0 passed, 0 failed\n"}},
	} {
		t.Run(name, func(t *testing.T) {
			out, ok := report(t, minimum{}, want.pkg)
			if ok {
				t.Errorf("accepted:\n%s", out)
			}
			wants(t, out, want.lines...)
		})
	}
}

func TestForeignLinesAndEndlessPackage(t *testing.T) {
	const script = `echo brokers are up; echo '{"Action":"run","Package":"p","Test":"TestAccHalf"}' > "$GOTESTSUM_JSONFILE"`
	var out bytes.Buffer
	ok := run(t.Context(), []string{"sh", "-c", script}, filepath.Join(t.TempDir(), "events.json"), minimum{}, &out)
	if ok {
		t.Error("a run that was cut off was accepted")
	}
	wants(t, out.String(), "brokers are up\n", "acceptance tests: 1 ran, 1 failed", "\n0 passed, 1 failed\n")
}

func TestLongLinesAreCut(t *testing.T) {
	out, _ := reportOf(t, minimum{}, "printf", `{"Package":"p","Test":"TestMany",%s}\n`,
		`"Action":"run"`,
		`"Action":"output","Output":"No topics`+strings.Repeat(" orders", 300)+`: timeout\n"`,
		`"Action":"fail"`,
	)

	wants(t, out, "No topics orders", " […] ", "orders: timeout\n")
}

func TestReadMinimum(t *testing.T) {
	write := func(text string) string {
		path := filepath.Join(t.TempDir(), "minimum.json")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	good := write(`{"unit": 7, "acceptance": 3}`)
	m, err := readMinimum(good, "unit")
	if err != nil || m.Unit == nil || *m.Unit != 7 || m.Acceptance != nil {
		t.Errorf("unit only: %+v, %v", m, err)
	}
	if m, err := readMinimum("", ""); err != nil || m.Unit != nil {
		t.Errorf("nothing required: %+v, %v", m, err)
	}
	for name, c := range map[string]struct{ file, require string }{
		"no file":       {filepath.Join(t.TempDir(), "none.json"), "unit"},
		"a wrong kind":  {good, "units"},
		"half a file":   {write(`{"unit": 7}`), "unit"},
		"a typo inside": {write(`{"unit": 7, "acceptance": 3, "unti": 1}`), "unit"},
	} {
		if _, err := readMinimum(c.file, c.require); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
}
