// SPDX-License-Identifier: MPL-2.0

package inputfile

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

const limit Limit = 3 << 20

func regularFile(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func pipe(t *testing.T, content []byte) string {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("did not run: Windows has no /dev/fd")
	}
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = reader.Close() })

	go func() {
		_, _ = writer.Write(content) // It fails if the reader stops at the limit.
		_ = writer.Close()
	}()
	return fmt.Sprint("/dev/fd/", reader.Fd())
}

func TestFilesAreReadUpToTheLimit(t *testing.T) {
	for kind, create := range map[string]func(*testing.T, []byte) string{"file": regularFile, "pipe": pipe} {
		for _, size := range []Limit{0, 1, limit / 2, limit, limit + 1, 3 * limit} {
			t.Run(fmt.Sprint(kind, " of ", size), func(t *testing.T) {
				content := bytes.Repeat([]byte("abcdefg"), int(size)/7+1)[:size]
				path := create(t, content)

				checked := limit.Check(path)
				got, err := limit.Read(path)

				if (checked != nil) != (size > limit && kind == "file") {
					t.Errorf("Check returns %v", checked)
				}
				if size <= limit && (err != nil || !bytes.Equal(got, content)) {
					t.Errorf("Read returns %d bytes and %v", len(got), err)
				}
				if size > limit && (err == nil || !strings.Contains(err.Error(), path+" is larger than the limit of 3.0 MiB")) {
					t.Errorf("Read returns %v", err)
				}
			})
		}
	}
}

func TestCheckLeavesAMissingFileToItsReader(t *testing.T) {
	path := filepath.Join(t.TempDir(), "missing")
	if _, err := limit.Read(path); !errors.Is(err, os.ErrNotExist) || limit.Check(path) != nil {
		t.Errorf("Read returns %v, and Check %v", err, limit.Check(path))
	}
}
