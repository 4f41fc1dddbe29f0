// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"path/filepath"
	"testing"
)

// Releases returns the names of the folders in dir that have this file, see tools/record-state.sh. It fails the
// test if there is none.
func Releases(t testing.TB, dir, file string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "*", file))
	if err != nil || len(paths) == 0 {
		t.Fatalf("No release in %s has %s: %v", dir, file, err)
	}

	var names []string
	for _, path := range paths {
		names = append(names, filepath.Base(filepath.Dir(path)))
	}
	return names
}
