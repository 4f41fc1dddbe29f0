// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"unicode"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
)

// byteOrderMark begins the text files of some Windows programs.
const byteOrderMark = "\ufeff"

// ExpandHome returns a path with the home directory in place of a leading ~.
func ExpandHome(path string) string {
	rest, ok := strings.CutPrefix(filepath.ToSlash(path), "~/")
	if home, err := os.UserHomeDir(); ok && err == nil {
		return filepath.Join(home, rest)
	}
	return path
}

// readFile returns the content of a file. Its error contains the path only if the file is too large. Any
// other path may be a secret that was set in place of a path.
func readFile(path string) ([]byte, error) {
	content, err := inputfile.Credentials.Read(ExpandHome(path))
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	return content, err
}

func isTooLarge(err error) bool {
	_, ok := errors.AsType[*inputfile.TooLargeError](err)
	return ok
}

// TokenFile is a file with one token that another program renews.
type TokenFile struct {
	path string
	last atomic.Pointer[string]
}

// OpenTokenFile returns an error unless the file has a token now.
func OpenTokenFile(path string) (*TokenFile, error) {
	f := &TokenFile{path: path}
	return f, f.reload()
}

// current returns the token in the file, or the former one while the file is being written.
func (f *TokenFile) current() string {
	_ = f.reload()
	return *f.last.Load()
}

func (f *TokenFile) reload() error {
	content, err := readFile(f.path)
	token := strings.TrimSpace(strings.TrimPrefix(string(content), byteOrderMark))
	switch {
	case isTooLarge(err):
		return err
	case err != nil:
		return fmt.Errorf("the file cannot be read: %w", err)
	case token == "":
		return errors.New("the file is empty")
	case strings.ContainsFunc(token, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }):
		return errors.New("the text in the file has white space or control characters. Write only the token to it, in UTF-8")
	}
	f.last.Store(&token)
	return nil
}
