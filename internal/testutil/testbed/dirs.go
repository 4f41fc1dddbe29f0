// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gofrs/flock"
)

const (
	dirPrefix = "kafka-testbed-cluster-"
	ownerLock = "owner.lock"
	// keepLogs is the time for which the logs of a stopped cluster are kept.
	keepLogs = 24 * time.Hour
)

// newClusterDir creates and locks a directory for a cluster, and deletes the data of killed processes.
func newClusterDir() (dir string, release func(), err error) {
	sweep()
	if dir, err = os.MkdirTemp(clustersDir(), dirPrefix); err != nil {
		return "", nil, err
	}
	release, err = lockFile(filepath.Join(dir, ownerLock))
	return dir, release, err
}

// clustersDir returns the directory for clusters. It is the one for temporary files, unless no mount
// point leads there, as in a chroot. Java then cannot read the size of the file system, and Kafka
// reports its log directories as broken. In this case it is shared memory.
func clustersDir() string {
	const sharedMemory = "/dev/shm"
	mounts, err := os.ReadFile("/proc/self/mounts")
	if err == nil && !isMounted(os.TempDir(), string(mounts)) && isMounted(sharedMemory, string(mounts)) {
		return sharedMemory
	}
	return os.TempDir()
}

// isMounted reports whether a path is at or below one of the mount points.
func isMounted(path, mounts string) bool {
	for line := range strings.Lines(mounts) {
		if fields := strings.Fields(line); len(fields) > 1 {
			if below, err := filepath.Rel(fields[1], path); err == nil && filepath.IsLocal(below) {
				return true
			}
		}
	}
	return false
}

// sweep deletes the data of clusters whose process has ended, and their logs after keepLogs. It
// ignores errors, because another process may delete the same files.
func sweep() {
	locks, _ := filepath.Glob(filepath.Join(clustersDir(), dirPrefix+"*", ownerLock))
	for _, path := range locks {
		owner := flock.New(path)
		if ended, _ := owner.TryLock(); !ended {
			continue
		}
		dir := filepath.Dir(path)
		removeData(dir)
		if info, err := os.Stat(path); err == nil && time.Since(info.ModTime()) > keepLogs {
			_ = os.RemoveAll(dir)
		}
		_ = owner.Unlock()
	}
}

// removeData deletes the data of every node and keeps the logs.
func removeData(dir string) {
	dirs, _ := filepath.Glob(filepath.Join(dir, "node-*", "data"))
	for _, data := range dirs {
		_ = os.RemoveAll(data)
	}
}

// cacheDir returns the directory for resolved class paths and compiled classes.
func cacheDir() (string, error) {
	base, err := os.UserCacheDir()
	if err != nil {
		base = filepath.Join(os.TempDir(), fmt.Sprintf("kafka-testbed-cache-%d", os.Getuid()))
	}
	dir := filepath.Join(base, "terraform-provider-kafka", "testbed")
	return dir, os.MkdirAll(dir, 0o755)
}

// lockFile waits for the exclusive lock of a file and creates the file if it is missing. unlock or
// the end of the process releases the lock.
func lockFile(path string) (unlock func(), err error) {
	file := flock.New(path)
	if err := file.Lock(); err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return func() { _ = file.Unlock() }, nil
}
