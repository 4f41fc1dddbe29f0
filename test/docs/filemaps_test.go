// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// mapRow matches a line of a table or a list that names a file.
	mapRow = regexp.MustCompile(`(?m)^(\t|  - ).*\w\.go\b`)
	// fileName matches the name of a file, with its folder if it belongs to another package.
	fileName = regexp.MustCompile(`[\w/]+\.go\b`)
)

// The comment of a large package has a map of its files, by which contributors find their way.
func TestMapsHaveTheFilesOfTheirPackages(t *testing.T) {
	repository := os.DirFS(root)
	maps := fileMaps(t, repository)
	if maps["internal/risk/doc.go"] == "" {
		t.Fatal("The test does not recognize the map of internal/risk")
	}

	for file, comment := range maps {
		folder, named := path.Dir(file), fileName.FindAllString(comment, -1)
		for _, name := range filesToMap(t, repository, file) {
			if !slices.Contains(named, name) {
				t.Errorf("The map in %s lacks %s. Add a line that says what the file does.", file, name)
			}
		}
		for _, name := range named {
			if _, err := fs.Stat(repository, path.Join(folder, name)); err != nil {
				t.Errorf("The map in %s has %s, which does not exist. Correct or remove it.", file, name)
			}
		}
	}
}

// fileMaps returns the package comments that have a map, by the path of their file.
func fileMaps(t *testing.T, repository fs.FS) map[string]string {
	t.Helper()
	comments := map[string]string{}

	for _, folder := range []string{"internal", "test", "tools"} {
		err := fs.WalkDir(repository, folder, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || path.Ext(file) != ".go" {
				return err
			}

			parsed, err := parser.ParseFile(token.NewFileSet(), path.Join(root, file), nil, parser.PackageClauseOnly|parser.ParseComments)
			if err == nil && mapRow.MatchString(parsed.Doc.Text()) {
				comments[file] = parsed.Doc.Text()
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return comments
}

// filesToMap returns the names of the other files beside a map. Tests count only if the package has nothing else.
func filesToMap(t *testing.T, repository fs.FS, mapFile string) []string {
	t.Helper()
	files, err := fs.Glob(repository, path.Join(path.Dir(mapFile), "*.go"))
	if err != nil {
		t.Fatal(err)
	}

	var code, tests []string
	for _, file := range files {
		switch {
		case file == mapFile:
		case strings.HasSuffix(file, "_test.go"):
			tests = append(tests, path.Base(file))
		default:
			code = append(code, path.Base(file))
		}
	}

	if len(code) == 0 {
		return tests
	}
	return code
}
