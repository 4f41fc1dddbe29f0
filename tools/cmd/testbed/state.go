// SPDX-License-Identifier: MPL-2.0

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/gofrs/flock"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// envStateDir is the directory for the state of the cluster of up. Default: a directory in the
// user's cache directory.
const envStateDir = "TESTBED_STATE_DIR"

// state describes the cluster that up started.
type state struct {
	Pid              int              `json:"pid"` // of the cluster process
	Version          string           `json:"version"`
	ClusterID        string           `json:"cluster_id"`
	BootstrapServers []string         `json:"bootstrap_servers"`
	Brokers          []testbed.Broker `json:"brokers"`
	Logs             map[int]string   `json:"logs"` // directories, keyed by broker ID
}

func (s state) export() string {
	return "export KAFKA_BOOTSTRAP_SERVERS=" + strings.Join(s.BootstrapServers, ",")
}

// stateDir creates the state directory and returns its path.
func stateDir() (string, error) {
	dir := os.Getenv(envStateDir)
	if dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return "", fmt.Errorf("no place for the state; set %s: %w", envStateDir, err)
		}
		dir = filepath.Join(cache, "terraform-provider-kafka", "testbed", "up")
	}
	return dir, os.MkdirAll(dir, 0o700)
}

// tryLock tries to take the lock that the cluster process holds while it runs. A process ID is not
// enough, because the system may have reused it.
func tryLock(dir string) (release func(), taken bool, err error) {
	file := flock.New(filepath.Join(dir, "lock"))
	taken, err = file.TryLock()
	return func() { _ = file.Unlock() }, taken, err
}

// readState returns the state of the running cluster. running is false if there is none.
func readState(dir string) (s state, running bool, err error) {
	release, free, err := tryLock(dir)
	if err != nil {
		return s, false, err
	}
	if free {
		release()
		return s, false, nil
	}
	content, err := os.ReadFile(filepath.Join(dir, "state.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return s, true, errors.New("the cluster is just starting or stopping")
	}
	if err != nil {
		return s, true, err
	}
	return s, true, json.Unmarshal(content, &s)
}

// writeState replaces the state file atomically.
func writeState(dir string, s state) error {
	content, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	temporary := filepath.Join(dir, "state.json.new")
	if err := os.WriteFile(temporary, content, 0o600); err != nil {
		return err
	}
	return os.Rename(temporary, filepath.Join(dir, "state.json"))
}
