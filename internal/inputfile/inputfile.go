// SPDX-License-Identifier: MPL-2.0

// Package inputfile reads the files that users name, up to a stated size. A wrong path, such as that of a disk
// image, then gives an error before it takes all memory.
package inputfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Limit is the largest size of a kind of files, in bytes. The guide "Limits" lists them.
type Limit int64

const (
	// Credentials are certificates, keystores, tokens, and the files of Kerberos and AWS. The bundle of all public
	// CAs has about 200 KiB.
	Credentials Limit = 16 << 20
	// Terraform is the limit for states.
	Terraform Limit = 256 << 20
	// Configuration is the limit for files that are parsed as HCL, which takes about a hundred times their size in memory.
	Configuration Limit = 1 << 20
)

// TooLargeError means that a file exceeds its limit.
type TooLargeError struct {
	Path  string
	Limit Limit
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("the file %s is larger than the limit of %s", display.Name(e.Path), display.Bytes(int64(e.Limit)))
}

// Read returns the content of a file, which may be a pipe. Its errors are [*TooLargeError] and those of package os.
func (l Limit) Read(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()

	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() > int64(l) {
		return nil, &TooLargeError{Path: path, Limit: l}
	}

	content, err := io.ReadAll(io.LimitReader(file, int64(l)+1)) // A pipe has no size.
	if err != nil {
		return nil, err
	}
	if len(content) > int(l) {
		return nil, &TooLargeError{Path: path, Limit: l}
	}
	return content, nil
}

// Check returns a [*TooLargeError] or nil for a file that a library is going to read. It leaves other errors to
// that library, and does not read a pipe, whose content would be gone.
func (l Limit) Check(path string) error {
	if info, err := os.Stat(path); err != nil || info.Mode()&fs.ModeNamedPipe != 0 {
		return nil //nolint:nilerr // The library reports it, or does not need the file.
	}

	_, err := l.Read(path)
	if tooLarge, ok := errors.AsType[*TooLargeError](err); ok {
		return tooLarge
	}
	return nil
}
