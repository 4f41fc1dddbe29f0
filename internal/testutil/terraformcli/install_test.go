// SPDX-License-Identifier: MPL-2.0

package terraformcli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

func silent(string) {}

// works installs a CLI and counts how often it does so.
func works(t *testing.T, name string, count *atomic.Int32) installer {
	return installer{name: name, version: "1.12.6", install: func(_ context.Context, dir string) error {
		count.Add(1)
		write(t, dir, name, "OpenTofu v1.12.6")
		return nil
	}}
}

func TestInstallationThatFailsHalfWayIsRepeated(t *testing.T) {
	dir := t.TempDir()
	var count atomic.Int32
	tofu := works(t, OpenTofu, &count)
	broken := tofu
	broken.install = func(_ context.Context, dir string) error {
		write(t, dir, OpenTofu, "OpenTofu v1.12.6")
		return errors.New("connection reset")
	}
	if cli, err := firstOf(t.Context(), dir, []installer{broken}, silent); err == nil || !strings.Contains(err.Error(), "connection reset") {
		t.Fatalf("got %+v, %v", cli, err)
	}
	// A process that was killed leaves its directory.
	if err := os.MkdirAll(filepath.Join(dir, "unfinished", OpenTofu), 0o755); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if cli, err := firstOf(t.Context(), dir, []installer{tofu}, silent); err != nil || cli.Path != tofu.path(dir) {
			t.Fatalf("got %+v, %v", cli, err)
		}
	}
	if count.Load() != 1 {
		t.Errorf("installed %d times, want once", count.Load())
	}
}

func TestTheNextIsInstalledIfTheFirstCannotBeHad(t *testing.T) {
	dir := t.TempDir()
	var count atomic.Int32
	unreachable := installer{name: Terraform, version: "1.14.0", install: func(context.Context, string) error { return errors.New("no such host") }}
	tofu := works(t, OpenTofu, &count)
	var told []string
	cli, err := firstOf(t.Context(), dir, []installer{unreachable, tofu}, func(line string) { told = append(told, line) })
	if err != nil || cli.Name != OpenTofu {
		t.Fatalf("got %+v, %v", cli, err)
	}
	if !strings.Contains(strings.Join(told, "\n"), "no such host") {
		t.Errorf("the reason is missing in %q", told)
	}
}

func TestProcessesThatInstallAtOnceDoSoOnce(t *testing.T) {
	dir := t.TempDir()
	var count atomic.Int32
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			if cli, err := firstOf(t.Context(), dir, []installer{works(t, OpenTofu, &count)}, silent); err != nil {
				t.Errorf("got %+v, %v", cli, err)
			}
		})
	}
	all.Wait()
	if count.Load() != 1 {
		t.Errorf("installed %d times, want once", count.Load())
	}
}

func TestInterruptEndsTheWaitForAnotherProcess(t *testing.T) {
	dir := t.TempDir()
	unlock, err := lock(t.Context(), dir, silent)
	if err != nil {
		t.Fatal(err)
	}
	defer unlock()
	ctx, cancel := context.WithCancel(t.Context())
	var count atomic.Int32
	cli, err := firstOf(ctx, dir, []installer{works(t, OpenTofu, &count)}, func(string) { cancel() }) // it says that it waits
	if !errors.Is(err, context.Canceled) || count.Load() != 0 {
		t.Errorf("got %+v, %v", cli, err)
	}
}
