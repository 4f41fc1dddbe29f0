// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// classArchive returns the path of an archive of the classes that a broker loads. A JVM that uses it
// (class data sharing) starts a broker with 40 % less CPU time. The first call creates the archive
// from a broker that starts and stops once. A new one is created for another Java or class path.
func classArchive(ctx context.Context, run runtime) (string, error) {
	cache, err := cacheDir()
	if err != nil {
		return "", err
	}
	java, err := filepath.EvalSymlinks(run.java)
	if err != nil {
		return "", err
	}
	program, err := os.Stat(java)
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(fmt.Append(nil, java, program.ModTime(), run.classPath))
	kept := filepath.Join(cache, fmt.Sprintf("classes-%x.jsa", sum[:8]))
	unlock, err := lockFile(kept + ".lock")
	if err != nil {
		return "", err
	}
	defer unlock()
	if _, err := os.Stat(kept); err == nil {
		return kept, nil
	}
	created := kept + ".new"
	_ = os.Remove(created) // of an interrupted call
	if err := createClassArchive(ctx, run, created); err != nil {
		return "", err
	}
	return kept, os.Rename(created, kept)
}

// createClassArchive runs one broker, whose JVM writes the archive when it exits.
func createClassArchive(ctx context.Context, run runtime, path string) error {
	o, err := Options{Brokers: 1}.withDefaults()
	if err != nil {
		return err
	}
	run.serverFlags = []string{"-XX:ArchiveClassesAtExit=" + path}
	c, err := startOnce(ctx, o, run)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	broker := c.nodes[0]
	if err := broker.end(syscall.SIGTERM); err != nil {
		return err
	}
	return broker.wait(ctx)
}
