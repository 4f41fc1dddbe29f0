// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"sync"
	"testing"
)

// stage says how far a value has come.
type stage string

const (
	untried  stage = ""
	rejected stage = "rejected"
	accepted stage = "accepted"
	// runs says that a running broker works with the value, and harmless that it also does after a restart.
	runs     stage = "runs"
	harmless stage = "harmless"
	harmful  stage = "harmful"
)

type result struct {
	Stage stage  `json:"stage"`
	Harm  string `json:"harm,omitempty"`
}

// results has the result of each value. Its methods are safe for concurrent use.
type results struct {
	path    string // empty if they are not saved
	mu      sync.Mutex
	byValue map[string]result
}

func loadResults(t *testing.T, path string) *results {
	t.Helper()
	r := &results{path: path, byValue: map[string]result{}}

	content, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(content, &r.byValue)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("Read the results in %s: %v", path, err)
	}
	return r
}

func (r *results) of(v value) result {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byValue[v.String()]
}

// at returns those of the values that are at a stage.
func (r *results) at(wanted stage, values []value) (found []value) {
	for _, v := range values {
		if r.of(v).Stage == wanted {
			found = append(found, v)
		}
	}
	return found
}

func (r *results) record(outcome result, values ...value) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, v := range values {
		r.byValue[v.String()] = outcome
	}
	if r.path == "" {
		return nil
	}

	content, err := json.MarshalIndent(r.byValue, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(r.path, content, 0o600)
}
