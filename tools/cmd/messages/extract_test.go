// SPDX-License-Identifier: MPL-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const source = `package p

import "a package with four words"

type t struct {
	f string ` + "`json:\"a tag is no message\"`" + `
}

var short = "two words"

func f(name string) {
	diags.AddError("Topic does not exist", "Create the topic "+name+
		" first.")
	log("the first line\nthe second line", x == "a text to compare")
	print(` + "`raw text on\ntwo lines.`" + `)
}
`

func TestMessagesKeepTheirLines(t *testing.T) {
	got, headings, err := extract("p.go", []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	want := map[int]string{
		12: "Topic does not exist. Create the topic ",
		13: "first. ",
		14: "the first line the second line. a text to compare. ",
		15: "raw text on ",
		16: "two lines. ",
	}
	for i, line := range strings.Split(got, "\n") {
		if line != want[i+1] {
			t.Errorf("line %d: got %q, want %q", i+1, line, want[i+1])
		}
	}
	if want := strings.Repeat("\n", 11) + "# Topic does not exist"; strings.TrimRight(headings, "\n") != want {
		t.Errorf("summaries: got %q, want %q", headings, want)
	}
}

func TestTestsHaveNoMessages(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a.go", "a_test.go"} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := write(filepath.Join(dir, "out"), path); err != nil {
			t.Fatal(err)
		}
	}
	found, err := filepath.Glob(filepath.Join(dir, "out", dir, "*"))
	if err != nil || len(found) != 2 || filepath.Base(found[0]) != "a.go.md" || filepath.Base(found[1]) != "a.go.summaries.md" {
		t.Errorf("got %v, %v; want only the messages of a.go", found, err)
	}
}
