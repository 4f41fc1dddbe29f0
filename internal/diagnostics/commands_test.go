// SPDX-License-Identifier: MPL-2.0

package diagnostics

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// A message has a command only if it can be pasted once its placeholders are filled, and if it harms nothing else.
func TestCommandsOfMessagesCanBePasted(t *testing.T) {
	faults := map[string]*regexp.Regexp{
		"can lose records":                      regexp.MustCompile(`terraform destroy -|--election-type unclean`),
		"removes the throttles of other tools":  regexp.MustCompile(`\.sh .*--cancel`),
		"has a comment, which zsh passes to it": regexp.MustCompile(`(?m)^ +(terraform|rm|cd) .* # `),
		"lacks its address":                     regexp.MustCompile(`(state rm|untaint|s_client)(\.| for| from| with)|-target\)`),
		"lacks its file":                        regexp.MustCompile(`(openssl (pk|x509)|keytool -)[^F]*$`),
		"is wrapped by Terraform":               regexp.MustCompile(`[a-z:] kafka-[a-z-]+\.sh --`),
	}
	// Descriptions in the schema name tools as code.
	code, tool := regexp.MustCompile("`[^`]*`"), regexp.MustCompile(`kafka-[a-z-]+\.sh --.*`)
	address := regexp.MustCompile(`--bootstrap-(server|controller) HOST:PORT`)
	// Whoever follows this sentence has already asked for a destroy.
	const repeatsDestroy = "Only if this error stops a destroy, run terraform destroy -refresh=false."

	tools := 0
	for file, texts := range textsOfProduct(t) {
		for _, text := range texts {
			text = code.ReplaceAllString(strings.TrimSuffix(text, repeatsDestroy), "")
			for fault, pattern := range faults {
				if pattern.MatchString(text) {
					t.Errorf("%s: a command %s: %s", file, fault, text)
				}
			}
			for _, command := range tool.FindAllString(text, -1) {
				if tools++; !address.MatchString(command) {
					t.Errorf("%s: a command lacks the brokers: %s", file, command)
				}
			}
		}
	}
	if tools == 0 {
		t.Error("The test has found no command")
	}
}

// textsOfProduct returns the string literals of the packages that write messages about a cluster, by file.
func textsOfProduct(t *testing.T) map[string][]string {
	t.Helper()
	texts := map[string][]string{}

	err := filepath.WalkDir("..", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "testutil", entry.Name() == "functions": // the errors of functions name the source of a file
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go"), strings.HasSuffix(path, "_test.go"):
			return nil
		}

		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				text, _ := strconv.Unquote(literal.Value) // the parser has checked it
				texts[path] = append(texts[path], text)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return texts
}
