// SPDX-License-Identifier: MPL-2.0

package main

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	module = "github.com/kafka-layout/terraform-provider-kafka"
	root   = "../../.."
	// gap stands for a part of a text that the code does not have, such as the name of a topic.
	gap = "…"
)

// origin is an expression that a variable, a field, a parameter or a result gets its value from.
type origin struct {
	expression ast.Expr
	// result selects one of several results of a call.
	result int
}

// program is the source of the provider. It finds the texts that a string expression can have.
type program struct {
	files    *token.FileSet
	syntax   []*ast.File
	packages map[string]*types.Package
	info     types.Info
	// origins has the values of variables, fields, parameters and results.
	origins map[types.Object][]origin
	// methods has all methods by name, because a call through an interface can reach each of them.
	methods map[string][]*types.Func
}

// load reads main.go and every package that it imports from this module. Packages of other modules
// stay empty: the type checker reports errors about them, and still finds all variables.
func load() (*program, error) {
	p := &program{
		files: token.NewFileSet(), packages: map[string]*types.Package{}, origins: map[types.Object][]origin{}, methods: map[string][]*types.Func{},
		info: types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}},
	}
	if _, err := p.Import(module); err != nil {
		return nil, err
	}
	for _, file := range p.syntax {
		for _, declared := range file.Decls {
			if function, ok := declared.(*ast.FuncDecl); ok {
				p.addFunction(function)
			}
		}
	}
	for _, file := range p.syntax {
		p.addOrigins(file)
	}
	return p, nil
}

// Import makes program an importer for the type checker.
func (p *program) Import(name string) (*types.Package, error) {
	if known := p.packages[name]; known != nil {
		return known, nil
	}
	if !strings.HasPrefix(name, module) {
		p.packages[name] = types.NewPackage(name, path.Base(name))
		p.packages[name].MarkComplete()
		return p.packages[name], nil
	}
	paths, err := filepath.Glob(filepath.Join(root, strings.TrimPrefix(name, module), "*.go"))
	if err != nil {
		return nil, err
	}
	var files []*ast.File
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(p.files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	checker := types.Config{Importer: p, Error: func(error) {}}
	p.packages[name], _ = checker.Check(name, p.files, files, &p.info)
	p.syntax = append(p.syntax, files...)
	return p.packages[name], nil
}

// object returns the variable, constant or function that an expression names. Fields and methods of
// generic types are those of the type as it is declared.
func (p *program) object(expression ast.Expr) types.Object {
	switch e := ast.Unparen(expression).(type) {
	case *ast.SelectorExpr:
		return p.object(e.Sel)
	case *ast.IndexExpr: // a generic function with its type
		return p.object(e.X)
	case *ast.Ident:
		object := p.info.Defs[e]
		if object == nil {
			object = p.info.Uses[e]
		}
		switch object := object.(type) {
		case *types.Var:
			return object.Origin()
		case *types.Func:
			return object.Origin()
		}
		return object
	}
	return nil
}

func (p *program) add(to types.Object, from ast.Expr, result int) {
	if to != nil {
		p.origins[to] = append(p.origins[to], origin{from, result})
	}
}

// addFunction notes the results of a function: those that it returns, also by their names.
func (p *program) addFunction(declared *ast.FuncDecl) {
	function, ok := p.object(declared.Name).(*types.Func)
	if !ok || declared.Body == nil {
		return
	}
	if declared.Recv != nil {
		p.methods[function.Name()] = append(p.methods[function.Name()], function)
	}
	results := function.Signature().Results()
	ast.Inspect(declared.Body, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncLit:
			return false
		case *ast.ReturnStmt:
			for i := range results.Len() {
				switch len(node.Results) {
				case results.Len():
					p.add(results.At(i), node.Results[i], 0)
				case 1:
					p.add(results.At(i), node.Results[0], i)
				}
			}
		}
		return true
	})
}

// addOrigins notes the values of variables, fields and parameters.
func (p *program) addOrigins(file *ast.File) {
	assign := func(names, values []ast.Expr) {
		for i, name := range names {
			if len(names) == len(values) {
				p.add(p.object(name), values[i], 0)
			} else if len(values) == 1 {
				p.add(p.object(name), values[0], i)
			}
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.AssignStmt:
			assign(node.Lhs, node.Rhs)
		case *ast.ValueSpec:
			names := make([]ast.Expr, len(node.Names))
			for i, name := range node.Names {
				names[i] = name
			}
			assign(names, node.Values)
		case *ast.CompositeLit:
			p.addFields(node)
		case *ast.CallExpr:
			for _, function := range p.called(node) {
				for i := range min(function.Signature().Params().Len(), len(node.Args)) {
					p.add(function.Signature().Params().At(i), node.Args[i], 0)
				}
			}
		}
		return true
	})
}

// addFields notes the values of the fields of a struct.
func (p *program) addFields(literal *ast.CompositeLit) {
	value := p.info.Types[literal].Type
	if value == nil {
		return
	}
	if pointer, ok := value.Underlying().(*types.Pointer); ok { // an element of a slice of pointers
		value = pointer.Elem()
	}
	structure, ok := value.Underlying().(*types.Struct)
	if !ok {
		return
	}
	for i, element := range literal.Elts {
		if named, ok := element.(*ast.KeyValueExpr); ok {
			p.add(p.object(named.Key), named.Value, 0)
		} else {
			p.add(structure.Field(i).Origin(), element, 0)
		}
	}
}

// called returns the functions of this module that a call can reach.
func (p *program) called(call *ast.CallExpr) []*types.Func {
	function, ok := p.object(call.Fun).(*types.Func)
	if !ok {
		return nil
	}
	if receiver := function.Signature().Recv(); receiver != nil && types.IsInterface(receiver.Type()) {
		return p.methods[function.Name()]
	}
	return []*types.Func{function}
}

// texts returns the texts that an expression can have, with gaps.
func (p *program) texts(from origin, visited []types.Object) []string {
	if value := p.info.Types[from.expression].Value; value != nil && value.Kind() == constant.String {
		return []string{constant.StringVal(value)}
	}
	switch e := ast.Unparen(from.expression).(type) {
	case *ast.BinaryExpr:
		var all []string
		for _, left := range p.part(e.X, visited) {
			for _, right := range p.part(e.Y, visited) {
				all = append(all, left+right)
			}
		}
		return all
	case *ast.CallExpr:
		return p.textsOfCall(e, from.result, visited)
	case *ast.Ident, *ast.SelectorExpr:
		return p.textsOf(p.object(e), visited)
	}
	return []string{gap}
}

// part returns the texts of an expression that is a part of a longer text. Type names are gaps, and if there are
// gaps, so are the short texts: they are names or numbers of objects.
func (p *program) part(expression ast.Expr, visited []types.Object) []string {
	all := p.texts(origin{expression: expression}, visited)
	hasGap := slices.ContainsFunc(all, func(text string) bool { return strings.Contains(text, gap) })
	for i, text := range all {
		if hasGap && len(strings.Fields(text)) < minWords || typeName.MatchString(text) {
			all[i] = gap
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// typeName matches the type of a resource.
var typeName = regexp.MustCompile(`^kafka_[a-z_]+$`)

// textsOf returns the texts that a variable can have.
func (p *program) textsOf(object types.Object, visited []types.Object) []string {
	if object == nil || len(p.origins[object]) == 0 || slices.Contains(visited, object) {
		return []string{gap}
	}
	var all []string
	for _, from := range p.origins[object] {
		all = append(all, p.texts(from, append(slices.Clip(visited), object))...)
	}
	return all
}

func (p *program) textsOfCall(call *ast.CallExpr, result int, visited []types.Object) []string {
	selector, _ := call.Fun.(*ast.SelectorExpr)
	switch {
	case selector != nil && (selector.Sel.Name == "String" || selector.Sel.Name == "Count"): // a name, or a number of objects
		return []string{gap}
	case selector != nil && selector.Sel.Name == "Sprintf":
		return p.formatted(call.Args, visited)
	case selector != nil && selector.Sel.Name == "Or": // cmp.Or
		var all []string
		for _, argument := range call.Args {
			all = append(all, p.texts(origin{expression: argument}, visited)...)
		}
		return all
	}
	var all []string
	for _, function := range p.called(call) {
		if results := function.Signature().Results(); result < results.Len() {
			all = append(all, p.textsOf(results.At(result), visited)...)
		}
	}
	if len(all) == 0 {
		return []string{gap}
	}
	return all
}

var verb = regexp.MustCompile(`%[-+#0-9.]*[a-zA-Z]`)

// formatted returns the texts of fmt.Sprintf.
func (p *program) formatted(arguments []ast.Expr, visited []types.Object) []string {
	all := p.texts(origin{expression: arguments[0]}, visited)
	for _, argument := range arguments[1:] {
		var next []string
		for _, format := range all {
			for _, text := range p.part(argument, visited) {
				at := verb.FindStringIndex(format)
				if at == nil {
					next = append(next, format)
					break
				}
				if format[at[1]-1] == 'q' {
					text = `"` + text + `"`
				}
				next = append(next, format[:at[0]]+text+format[at[1]:])
			}
		}
		all = next
	}
	return all
}
