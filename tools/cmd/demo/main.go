// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
)

const (
	exitFailed      = 1
	exitInterrupted = 130
)

func main() {
	record := flag.Bool("record", false, "write the steps to "+recordingFile)
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var transcript strings.Builder
	code := run(ctx, io.MultiWriter(os.Stdout, &transcript), *record || isTerminal(os.Stdout))
	stop()
	if *record && code == 0 {
		if err := os.WriteFile(recordingFile, []byte(recording(transcript.String())), 0o644); err != nil { //nolint:gosec // part of the repository
			fmt.Fprintln(os.Stderr, err)
			code = exitFailed
		}
	}
	os.Exit(code)
}

func isTerminal(file *os.File) bool {
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// run runs the demo, stops the brokers and returns the exit code.
func run(ctx context.Context, out io.Writer, color bool) int {
	work, err := os.MkdirTemp("", "kafka-demo-")
	if err != nil {
		fmt.Fprintln(out, err)
		return exitFailed
	}
	defer func() { _ = os.RemoveAll(work) }()

	d := &demo{out: out, work: work, bin: filepath.Join(work, "bin"), example: exampleDir, prefix: "demo.", color: color}
	defer func() { _ = d.stop() }()
	played := play(ctx, out, append(d.setUp(), d.story()...))
	played = append(played, d.tearDown())
	summarise(out, played)
	switch {
	case ctx.Err() != nil:
		return exitInterrupted
	case !allPassed(played):
		return exitFailed
	default:
		return 0
	}
}
