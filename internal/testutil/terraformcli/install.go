// SPDX-License-Identifier: MPL-2.0

package terraformcli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"
)

// installer can install one CLI.
type installer struct {
	// name is the command's name, version the pinned version.
	name, version string
	// install writes the executable, named like the command, into an empty directory.
	install func(ctx context.Context, dir string) error
	// notice tells users why the installation takes long.
	notice string
}

// installed returns the CLI that an earlier call installed, or installs the first of names that can
// be had.
func installed(ctx context.Context, names []string, progress func(string)) (CLI, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return CLI{}, err
	}
	var installers []installer
	for _, name := range names {
		i := terraformInstaller()
		if name == OpenTofu {
			if i, err = openTofuInstaller(ctx); err != nil {
				return CLI{}, err
			}
		}
		installers = append(installers, i)
	}
	return firstOf(ctx, filepath.Join(cache, "terraform-provider-kafka"), installers, progress)
}

// firstOf returns the first CLI that is in the directory, or else the first that can be installed
// into it.
func firstOf(ctx context.Context, dir string, installers []installer, progress func(string)) (CLI, error) {
	for _, i := range installers {
		if cli, err := inspect(ctx, i.path(dir), oldestSearched); err == nil {
			return cli, nil
		}
	}
	unlock, err := lock(ctx, dir, progress)
	if err != nil {
		return CLI{}, err
	}
	defer unlock()
	var problems string
	for _, i := range installers {
		cli, err := i.installOnce(ctx, dir, progress)
		if err == nil || ctx.Err() != nil {
			return cli, err
		}
		progress(fmt.Sprintf("%s %s could not be installed: %s", i.name, i.version, firstLine(err)))
		problems += fmt.Sprintf("%s: %s; ", i.name, firstLine(rootCause(err)))
	}
	return CLI{}, fmt.Errorf("no Terraform (%s): install Terraform or OpenTofu 1.11 or later, or set %s", problems[:len(problems)-2], PathVariable)
}

func (i installer) path(dir string) string { return filepath.Join(dir, i.name+"-"+i.version, i.name) }

// installOnce installs the CLI unless another process did so while this one waited for the lock.
// The directory gets its final name last, so that an interrupted installation is never taken for a
// complete one.
func (i installer) installOnce(ctx context.Context, dir string, progress func(string)) (CLI, error) {
	final := i.path(dir)
	if cli, err := inspect(ctx, final, oldestSearched); err == nil {
		return cli, nil
	}
	progress(i.notice)
	unfinished := filepath.Join(dir, "unfinished")
	defer func() { _ = os.RemoveAll(unfinished) }()
	if err := errors.Join(os.RemoveAll(unfinished), os.RemoveAll(filepath.Dir(final)), os.MkdirAll(unfinished, 0o755)); err != nil {
		return CLI{}, err
	}
	if err := i.install(ctx, unfinished); err != nil {
		return CLI{}, err
	}
	if err := os.Rename(unfinished, filepath.Dir(final)); err != nil {
		return CLI{}, err
	}
	return inspect(ctx, final, oldestSearched)
}

// lock waits until no other process installs into the directory. The lock ends with the process at
// the latest.
func lock(ctx context.Context, dir string, progress func(string)) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}

	file := flock.New(filepath.Join(dir, "lock"))
	locked, err := file.TryLock()
	if err == nil && !locked {
		progress("Another process is installing it. Waiting for that.")
		_, err = file.TryLockContext(ctx, 100*time.Millisecond)
	}
	if err != nil {
		return nil, err
	}
	return func() { _ = file.Unlock() }, nil
}
