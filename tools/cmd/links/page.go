// SPDX-License-Identifier: MPL-2.0

package main

import (
	"bytes"
	"regexp"
	"unicode"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/parser"
)

// page has the links and the anchors of a Markdown file.
type page struct {
	links   []string
	anchors map[string]bool
}

// htmlAnchor matches the anchors that tfplugindocs writes for nested attributes.
var htmlAnchor = regexp.MustCompile(`<a id="([^"]+)">`)

func parse(source []byte) *page {
	p := &page{anchors: map[string]bool{}}
	for _, found := range htmlAnchor.FindAllSubmatch(source, -1) {
		p.anchors[string(found[1])] = true
	}
	document := parser.New(parser.WithAutoHeadingID(), parser.WithIDGenerator(headingIDs{})).Parse(source)
	// The function below returns no error.
	_ = ast.Walk(document, func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if entering {
			switch node := node.(type) {
			case *ast.Heading:
				id, _ := node.Attribute("id")
				p.anchors[id.Str(source)] = true
			case *ast.Link:
				p.links = append(p.links, node.Destination.Value(source))
			case *ast.Image:
				p.links = append(p.links, node.Destination.Value(source))
			}
		}
		return ast.WalkContinue, nil
	})
	return p
}

// headingIDs names headings like GitHub and the Registry do: "Import `kafka_topic`" becomes
// import-kafka_topic. The parser makes the next such heading import-kafka_topic-1.
type headingIDs struct{}

// Generate returns the anchor of a heading.
func (headingIDs) Generate(heading []byte, _ ast.NodeKind) []byte {
	return bytes.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.IsLetter(r), unicode.IsDigit(r):
			return unicode.ToLower(r)
		default:
			return -1
		}
	}, bytes.TrimSpace(heading))
}
