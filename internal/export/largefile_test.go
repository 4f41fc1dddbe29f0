// SPDX-License-Identifier: MPL-2.0

package export

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// directoryWithLargeFile returns a directory whose main.tf begins with the text, and is too large to parse.
func directoryWithLargeFile(t *testing.T, text string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "main.tf"), []byte(text+strings.Repeat("#", 1<<20)), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// The command fails before it connects.
func TestExportFailsIfOnlyALargeFileMayConfigureTheProvider(t *testing.T) {
	t.Setenv("KAFKA_BOOTSTRAP_SERVERS", "")
	dir := directoryWithLargeFile(t, "provider /* production */ \"kafka\" {}\n")

	var stdout, stderr strings.Builder
	code := Run(t.Context(), "test", []string{"-dir", dir}, &stdout, &stderr)
	if code != Failed || !strings.Contains(stderr.String(), "main.tf is larger than the limit of 1.0 MiB") {
		t.Errorf("Exit code %d, output %q", code, &stderr)
	}
}

// An earlier export of many topics leaves such a directory.
func TestProviderBlockIsFoundBesideALargeFile(t *testing.T) {
	dir := directoryWithLargeFile(t, "# provider \"kafka\" {}\n")
	if err := providerBlock("", nil).write(dir); err != nil {
		t.Fatal(err)
	}
	if got, err := configuresProviders(dir); err != nil || got != providerFile {
		t.Errorf("configuresProviders = %q, %v", got, err)
	}
}
