// SPDX-License-Identifier: MPL-2.0

package main

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// opposites has the binary operators that get flipped. The only other flip drops a negation.
var opposites = map[token.Token]token.Token{
	token.EQL: token.NEQ, token.NEQ: token.EQL,
	token.LSS: token.GEQ, token.GEQ: token.LSS,
	token.GTR: token.LEQ, token.LEQ: token.GTR,
	token.LAND: token.LOR, token.LOR: token.LAND,
	token.ADD: token.SUB, token.SUB: token.ADD,
}

// flip turns one operator into its opposite.
type flip struct {
	node ast.Expr
	// position, change and expression are for the report.
	position, change, expression string
	// id has no line number, so that a sample stays almost the same when other code changes.
	id string
}

// flips returns all possible flips, by file. It leaves out constants, and sums of texts.
func (s *source) flips() []flip {
	var flips []flip
	for i, file := range s.files {
		seen := map[string]int{}
		add := func(node ast.Expr, operator token.Pos, change string) {
			name, at, text := s.listed.GoFiles[i], s.positions.Position(operator), types.ExprString(node)
			seen[text]++
			flips = append(flips, flip{
				node:       node,
				position:   fmt.Sprintf("%s:%d:%d", name, at.Line, at.Column),
				change:     change,
				expression: text,
				id:         fmt.Sprintln(name, text, seen[text]),
			})
		}

		for node := range ast.Preorder(file) {
			switch e := node.(type) {
			case *ast.UnaryExpr:
				if e.Op == token.NOT && s.canFlip(e) {
					add(e, e.OpPos, "! dropped")
				}
			case *ast.BinaryExpr:
				if opposite, has := opposites[e.Op]; has && s.canFlip(e) {
					add(e, e.OpPos, fmt.Sprintf("%s for %s", opposite, e.Op))
				}
			}
		}
	}
	return flips
}

func (s *source) canFlip(e ast.Expr) bool {
	result := s.info.Types[e]
	basic, isBasic := result.Type.Underlying().(*types.Basic)
	return result.Value == nil && isBasic && basic.Info()&(types.IsBoolean|types.IsInteger|types.IsFloat) != 0
}

// sample returns n of the flips in their order, or all for 0.
func sample(flips []flip, seed uint64, n int) []flip {
	if n == 0 || n >= len(flips) {
		return slices.Clone(flips)
	}

	rank := func(f flip) string { return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, seed, f.id))) }
	ranks := make([]string, len(flips))
	for i, f := range flips {
		ranks[i] = rank(f)
	}
	slices.Sort(ranks)
	return slices.DeleteFunc(slices.Clone(flips), func(f flip) bool { return rank(f) >= ranks[n] })
}

// buildIn rewrites the expression, so that it is flipped if flipVariable has the number. Operands are still evaluated
// once and in their order.
func (f flip) buildIn(number int) {
	// The printer writes any text in place of a name.
	isOn, isOff := ast.NewIdent(fmt.Sprintf("(mutationFlip == %d)", number)), ast.NewIdent(fmt.Sprintf("(mutationFlip != %d)", number))
	negatedIfOn := func(e ast.Expr) *ast.BinaryExpr {
		return &ast.BinaryExpr{X: &ast.ParenExpr{X: e}, Op: token.NEQ, Y: isOn}
	}

	switch e := f.node.(type) {
	case *ast.UnaryExpr:
		e.X = &ast.ParenExpr{X: negatedIfOn(e.X)}
	case *ast.BinaryExpr:
		switch original := *e; e.Op {
		case token.ADD, token.SUB:
			adds := map[token.Token]ast.Expr{token.ADD: isOff, token.SUB: isOn}[e.Op]
			// The node has to stay a binary expression.
			e.X, e.Y = &ast.CallExpr{Fun: ast.NewIdent("mutationSum"), Args: []ast.Expr{adds, e.X, e.Y}}, ast.NewIdent("0")
		case token.LAND, token.LOR: // a || b is !(!a && !b), and the other way round.
			*e = *negatedIfOn(&ast.BinaryExpr{X: negatedIfOn(e.X), Op: e.Op, Y: negatedIfOn(e.Y)})
		default:
			*e = *negatedIfOn(&original)
		}
	}
}
