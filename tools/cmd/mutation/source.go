// SPDX-License-Identifier: MPL-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/format"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// source is a package without its tests.
type source struct {
	listed    listedPackage
	positions *token.FileSet
	// files has the order of listed.GoFiles.
	files []*ast.File
	info  *types.Info
}

// listedPackage is a part of the output of go list.
type listedPackage struct {
	Name, Dir, ImportPath, Export string
	GoFiles                       []string
}

// goCommand returns the output of the go command.
func goCommand(ctx context.Context, arguments ...string) ([]byte, error) {
	output, err := exec.CommandContext(ctx, "go", arguments...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("go %s: %w\n%s", arguments[0], err, exit.Stderr)
	}
	return output, err
}

// load parses a package and finds the types of its expressions.
func load(ctx context.Context, name string) (*source, error) {
	output, err := goCommand(ctx, "list", "-deps", "-export", "-json=Name,Dir,ImportPath,Export,GoFiles", name)
	if err != nil {
		return nil, err
	}

	s := &source{positions: token.NewFileSet(), info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}}
	exports := map[string]string{}
	for list := json.NewDecoder(bytes.NewReader(output)); list.More(); { // The package itself is the last one.
		s.listed = listedPackage{}
		if err := list.Decode(&s.listed); err != nil {
			return nil, err
		}
		exports[s.listed.ImportPath] = s.listed.Export
	}

	for _, name := range s.listed.GoFiles {
		file, err := parser.ParseFile(s.positions, filepath.Join(s.listed.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		s.files = append(s.files, file)
	}

	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	checker := types.Config{Importer: importer.ForCompiler(s.positions, "gc", open)}
	_, err = checker.Check(s.listed.ImportPath, s.positions, s.files, s.info)
	return s, err
}

// flipVariable has the number of the flip that is in effect in a test binary. The numbers begin at 1.
const flipVariable = "MUTATION_FLIP"

// switches is the file that the rewritten expressions need.
const switches = `package %s

import ("os"; "strconv")

var mutationFlip, _ = strconv.Atoi(os.Getenv(%q))

func mutationSum[N ~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~float32 | ~float64](adds bool, a, b N) N {
	if adds {
		return a + b
	}
	return a - b
}
`

// writeOverlay builds all flips into the syntax trees, and returns the path of a file for go test -overlay. One
// binary then serves all flips.
func (s *source) writeOverlay(directory string, flips []flip) (path string, err error) {
	for i, f := range flips {
		f.buildIn(i + 1)
	}

	texts := map[string][]byte{"mutation_switches.go": fmt.Appendf(nil, switches, s.listed.Name, flipVariable)}
	for i, file := range s.files {
		var text bytes.Buffer
		if err := format.Node(&text, s.positions, file); err != nil {
			return "", err
		}
		texts[s.listed.GoFiles[i]] = text.Bytes()
	}

	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for name, text := range texts {
		overlay.Replace[filepath.Join(s.listed.Dir, name)] = filepath.Join(directory, name)
		if err := os.WriteFile(filepath.Join(directory, name), text, 0o600); err != nil {
			return "", err
		}
	}

	encoded, err := json.Marshal(overlay)
	if err != nil {
		return "", err
	}
	path = filepath.Join(directory, "overlay.json")
	return path, os.WriteFile(path, encoded, 0o600)
}
