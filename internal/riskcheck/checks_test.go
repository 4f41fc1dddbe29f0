// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// source has the functions and methods of the package by name, and the lines of the list of checks.
type source struct {
	functions map[string][]*ast.FuncDecl
	lines     []ast.Expr
}

func parseSource(t *testing.T) source {
	t.Helper()
	s := source{functions: map[string][]*ast.FuncDecl{}}
	names, _ := filepath.Glob("*.go")

	for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.FuncDecl:
				s.functions[node.Name.Name] = append(s.functions[node.Name.Name], node)
			case *ast.ValueSpec:
				if node.Names[0].Name == "checks" {
					s.lines = node.Values[0].(*ast.CompositeLit).Elts
				}
			}
		}
	}
	return s
}

// addReaders adds the readers that a function calls, directly or through other functions of the package.
func (s source) addReaders(name string, readers, seen map[string]bool) {
	if seen[name] || token.IsExported(name) {
		return
	}
	seen[name] = true

	for _, function := range s.functions[name] {
		for node := range ast.Preorder(function.Body) {
			switch node := node.(type) {
			case *ast.SelectorExpr:
				if receiver, ok := node.X.(*ast.Ident); ok && receiver.Name == "f" && node.Sel.IsExported() {
					readers[node.Sel.Name] = true
				}
				s.addReaders(node.Sel.Name, readers, seen)
			case *ast.CallExpr:
				if called, ok := node.Fun.(*ast.Ident); ok {
					s.addReaders(called.Name, readers, seen)
				}
			}
		}
	}
}

func TestEachCheckNamesTheFactsThatItReads(t *testing.T) {
	s := parseSource(t)
	if len(s.lines) != len(checks) {
		t.Fatalf("The source has %d of %d checks", len(s.lines), len(checks))
	}

	for i, c := range checks {
		readers := map[string]bool{}
		judge := s.lines[i].(*ast.CompositeLit).Elts[1].(*ast.CallExpr).Args[0].(*ast.Ident)
		s.addReaders(judge.Name, readers, map[string]bool{})
		if got := slices.Sorted(maps.Keys(readers)); !slices.Equal(got, slices.Sorted(slices.Values(c.needs))) {
			t.Errorf("The check of %s reads %q, and names %q", c.name, got, c.needs)
		}
	}
}

func TestChecksThatPassWithoutTheirFactsHaveANote(t *testing.T) {
	unchecked := func(context.Context, *Facts, Change) []risk.Finding {
		return []risk.Finding{risk.NotChecked(risk.Outage, "orders", "this", "no permission.")}
	}

	for ifUnread, isNote := range map[unread]bool{fails: false, notes: true} {
		found := check{judge: unchecked, ifUnread: ifUnread}.run(t.Context(), nil, nil)
		if len(found) != 1 || found[0].IsNote() != isNote || !strings.Contains(found[0].Detail, "no permission.") {
			t.Errorf("%v, want a note: %t", found, isNote)
		}
	}
}
