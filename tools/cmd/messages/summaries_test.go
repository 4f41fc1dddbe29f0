// SPDX-License-Identifier: MPL-2.0

package main

import (
	"go/ast"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

const (
	troubleshooting = "templates/guides/troubleshooting.md"
	// checkedTable is the first column of the tables that list summaries.
	checkedTable = "| error or warning |"
	// connectSummary begins the summary of each error about the connection. The rest comes out of the
	// text of an error, where it follows the constant connectPrefix.
	connectSummary, connectPrefix = "Cannot connect to Kafka: ", "connectPrefix"
)

// summariesOf returns the summaries of all errors and warnings, with the first place of each.
func summariesOf(p *program) map[string]token.Position {
	found := map[string]token.Position{}
	for _, file := range p.syntax {
		ast.Inspect(file, func(node ast.Node) bool {
			prefix, summary := "", ast.Expr(nil)
			switch node := node.(type) {
			case *ast.CallExpr:
				name := ""
				switch function := node.Fun.(type) {
				case *ast.SelectorExpr:
					name = function.Sel.Name
				case *ast.Ident:
					name = function.Name
				}
				if index, ok := summaries[name]; ok && index < len(node.Args) {
					summary = node.Args[index]
				}
			case *ast.BinaryExpr:
				if first, ok := node.X.(*ast.Ident); ok && first.Name == connectPrefix {
					prefix, summary = connectSummary, node.Y
				}
			case *ast.CompositeLit:
				if fields := fieldsOf(node); fields["Detail"] != nil { // Terraform's own type
					summary = fields["Summary"]
				}
			}
			if summary == nil || isSummary(summary) {
				return true
			}
			for _, text := range p.texts(origin{expression: summary}, nil) {
				if at := p.files.Position(summary.Pos()); found[prefix+text].Line == 0 {
					found[prefix+text] = at
				}
			}
			return true
		})
	}
	return found
}

// fieldsOf returns the fields that a literal sets by name.
func fieldsOf(literal *ast.CompositeLit) map[string]ast.Expr {
	fields := map[string]ast.Expr{}
	for _, element := range literal.Elts {
		if field, ok := element.(*ast.KeyValueExpr); ok {
			if name, ok := field.Key.(*ast.Ident); ok {
				fields[name.Name] = field.Value
			}
		}
	}
	return fields
}

// isSummary reports whether an expression is the summary of another diagnostic: d.Summary().
func isSummary(expression ast.Expr) bool {
	call, ok := expression.(*ast.CallExpr)
	if !ok {
		return false
	}
	function, ok := call.Fun.(*ast.SelectorExpr)
	return ok && function.Sel.Name == "Summary"
}

var codeSpan = regexp.MustCompile("`([^`]+)`")

// documented returns the summaries that the page lists: the code in the first column of its tables.
func documented(page string) []string {
	var all []string
	inTable := false
	for line := range strings.Lines(page) {
		switch {
		case strings.HasPrefix(line, checkedTable):
			inTable = true
		case !strings.HasPrefix(line, "|"):
			inTable = false
		case inTable:
			first, _, _ := strings.Cut(line[1:], " | ")
			for _, span := range codeSpan.FindAllStringSubmatch(first, -1) {
				all = append(all, span[1])
			}
		}
	}
	return all
}

// covers reports whether an entry of the page stands for a summary. A gap in the entry stands for one in
// the summary and the words around it, so that "Cannot read …" covers the configs of every topic, but no
// text that is always the same. Some summaries end with a colon and the name of the topic.
func covers(entry, summary string) bool {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(entry), gap, ".*"+gap+".*")
	return regexp.MustCompile(`^` + pattern + `(: topic "…")?$`).MatchString(summary)
}

// The guide "Troubleshooting" explains every error and warning, and no others.
func TestTroubleshootingIsComplete(t *testing.T) {
	program, err := load()
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(root, troubleshooting))
	if err != nil {
		t.Fatal(err)
	}
	found, entries := summariesOf(program), documented(string(page))
	if len(found) < 100 {
		t.Errorf("only %d summaries found", len(found))
	}
	for _, summary := range slices.Sorted(maps.Keys(found)) {
		at := strings.TrimPrefix(found[summary].String(), root+"/")
		if strings.Trim(summary, gap+` "`) == "" {
			t.Errorf("%s: cannot find the text of this summary. Write it as a constant, or with fmt.Sprintf.", at)
		} else if !slices.ContainsFunc(entries, func(entry string) bool { return covers(entry, summary) }) {
			t.Errorf("%s: %s has no entry. Add a row to the table that fits:\n| `%s` | CAUSE AND SOLUTION |", at, troubleshooting, summary)
		}
	}
	for i, entry := range entries {
		if !slices.ContainsFunc(slices.Collect(maps.Keys(found)), func(summary string) bool { return covers(entry, summary) }) {
			t.Errorf("%s explains `%s`, which the provider does not report. Remove it.", troubleshooting, entry)
		}
		if slices.Contains(entries[:i], entry) {
			t.Errorf("%s has `%s` twice", troubleshooting, entry)
		}
	}
}

var errorCode = regexp.MustCompile("`([A-Z]+(?:_[A-Z]+)+)`")

// People search for Kafka's error codes, so the guide has their exact names.
func TestTroubleshootingHasKafkasCodes(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(root, troubleshooting))
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]bool{}
	for code := range int16(1000) {
		if e := kerr.TypedErrorForCode(code); e != nil {
			known[e.Message] = true
		}
	}
	_, table, found := strings.Cut(string(page), "\n| code |")
	table, _, _ = strings.Cut(table, "\n\n")
	if !found {
		t.Fatal("the page has no table of codes")
	}
	for _, code := range errorCode.FindAllStringSubmatch(table, -1) {
		if !known[code[1]] {
			t.Errorf("Kafka has no code %s", code[1])
		}
	}
}
