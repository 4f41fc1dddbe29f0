// SPDX-License-Identifier: MPL-2.0

// Command messages extracts the text of messages from Go files, so that a prose linter can check
// it: Vale reads Go comments, but not strings.
//
//	messages -out DIRECTORY [FILE...]
//
// For each file it writes FILE.md, with every text on the line that it has in the Go file.
// FILE.summaries.md has the summaries of diagnostics.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	out := flag.String("out", "", "directory to write to")
	flag.Parse()
	if *out == "" {
		fmt.Fprintln(os.Stderr, "usage: messages -out DIRECTORY [FILE...]")
		os.Exit(2)
	}
	for _, path := range flag.Args() {
		if err := write(*out, path); err != nil {
			fmt.Fprintln(os.Stderr, "messages:", err)
			os.Exit(1)
		}
	}
}

// write extracts the messages of one file. Tests have no messages for users.
func write(out, path string) error {
	if strings.HasSuffix(path, "_test.go") {
		return nil
	}
	source, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	messages, headings, err := extract(path, source)
	if err != nil {
		return err
	}
	target := filepath.Join(out, path)
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(target+".md", []byte(messages), 0o644); err != nil {
		return err
	}
	return os.WriteFile(target+".summaries.md", []byte(headings), 0o644)
}
