// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// page has the links and the anchors of a Markdown file.
type page struct {
	links   []string
	anchors anchors
}

// htmlAnchor matches the anchors that tfplugindocs writes for nested attributes.
var htmlAnchor = regexp.MustCompile(`<a id="([^"]+)">`)

func parse(source []byte) *page {
	p := &page{anchors: anchors{}}
	for _, found := range htmlAnchor.FindAllSubmatch(source, -1) {
		p.anchors.Put(found[1])
	}
	markdown := goldmark.New(goldmark.WithParserOptions(parser.WithAutoHeadingID()))
	document := markdown.Parser().Parse(text.NewReader(source), parser.WithContext(parser.NewContext(parser.WithIDs(p.anchors))))
	// The function below returns no error.
	_ = ast.Walk(document, func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if entering {
			switch node := node.(type) {
			case *ast.Link:
				p.links = append(p.links, string(node.Destination))
			case *ast.Image:
				p.links = append(p.links, string(node.Destination))
			}
		}
		return ast.WalkContinue, nil
	})
	return p
}

// anchors are the anchors of a page. As parser.IDs, they name headings like GitHub and the Registry
// do: "Import `kafka_topic`" becomes import-kafka_topic, and the next such heading
// import-kafka_topic-1.
type anchors map[string]bool

// Generate returns the anchor of a heading.
func (a anchors) Generate(heading []byte, _ ast.NodeKind) []byte {
	name := strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.IsLetter(r), unicode.IsDigit(r):
			return unicode.ToLower(r)
		default:
			return -1
		}
	}, strings.TrimSpace(string(heading)))
	unique := name
	for i := 1; a[unique]; i++ {
		unique = fmt.Sprintf("%s-%d", name, i)
	}
	a[unique] = true
	return []byte(unique)
}

// Put adds an anchor.
func (a anchors) Put(anchor []byte) { a[string(anchor)] = true }
