// SPDX-License-Identifier: MPL-2.0

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"
)

// minWords is the number of words from which a string is taken for a message.
const minWords = 3

// summaries has the functions that create a diagnostic, with the index of the summary in their
// arguments.
var summaries = map[string]int{
	"AddError": 0, "AddWarning": 0, "AddAttributeError": 1, "AddAttributeWarning": 1,
	"NewErrorDiagnostic": 0, "NewWarningDiagnostic": 0, "NewAttributeErrorDiagnostic": 1, "NewAttributeWarningDiagnostic": 1,
}

// extract returns the messages in a Go file as Markdown, each on its own line of the source. The
// second text has the summaries of diagnostics as headings.
func extract(name string, source []byte) (messages, headings string, err error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
	if err != nil {
		return "", "", err
	}
	lines := make([]string, files.File(file.Pos()).LineCount()+1)
	titles := make([]string, len(lines))
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.ImportSpec:
			return false
		case *ast.Field:
			node.Tag = nil
		case *ast.CallExpr:
			if summary := summaryOf(node); summary != "" {
				titles[files.Position(node.Pos()).Line] = "# " + summary
			}
		case *ast.BinaryExpr:
			if node.Op != token.ADD || len(literals(node)) == 0 {
				return true
			}
			if message(node) {
				place(lines, files, node)
			}
			return false
		case *ast.BasicLit:
			if message(node) {
				place(lines, files, node)
			}
		}
		return true
	})
	return strings.Join(lines[1:], "\n"), strings.Join(titles[1:], "\n"), nil
}

// summaryOf returns the summary of a diagnostic, or "" if the call creates none.
func summaryOf(call *ast.CallExpr) string {
	function, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	index, ok := summaries[function.Sel.Name]
	if !ok || index >= len(call.Args) {
		return ""
	}
	var parts []string
	for _, literal := range literals(call.Args[index]) {
		parts = append(parts, text(literal))
	}
	return strings.Join(parts, "")
}

// literals returns the strings of an expression in their order.
func literals(expression ast.Node) []*ast.BasicLit {
	var found []*ast.BasicLit
	ast.Inspect(expression, func(node ast.Node) bool {
		if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			found = append(found, literal)
		}
		return true
	})
	return found
}

func text(literal *ast.BasicLit) string {
	value, err := strconv.Unquote(literal.Value)
	if err != nil {
		return ""
	}
	return value
}

// message reports whether the strings of an expression, taken together, are a text for people.
func message(expression ast.Node) bool {
	words := 0
	for _, literal := range literals(expression) {
		words += len(strings.Fields(text(literal)))
	}
	return words >= minWords
}

// place puts the strings of one message on their lines. It ends the message with a full stop, so
// that a linter does not take two messages for one sentence.
func place(lines []string, files *token.FileSet, expression ast.Node) {
	line := 0
	for _, literal := range literals(expression) {
		at := files.Position(literal.Pos()).Line
		if at == line {
			lines[at] += "x" // a value between two strings
		}
		for i, part := range strings.Split(text(literal), "\n") {
			line = at
			if literal.Value[0] == '`' {
				line += i
			}
			lines[line] = strings.TrimLeft(lines[line]+part+" ", " \t")
		}
		lines[line] = strings.TrimSuffix(lines[line], " ")
	}
	lines[line] = strings.TrimRight(lines[line], " .") + ". "
}
