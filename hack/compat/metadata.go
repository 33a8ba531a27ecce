package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	apiGroup   = "posnet.dev"
	keyFeature = "metadata key "
)

var (
	// metadataKey also matches a key with an unknown part.
	metadataKey = regexp.MustCompile(`^([a-z0-9-]+\.)*posnet\.dev/[\w.?-]+$`)
	apiVersion  = regexp.MustCompile(`^posnet\.dev/v\d+((alpha|beta)\d+)?$`)

	errKeyNotDeclared = errors.New("cannot guard a label or annotation: declare its key as a constant")
)

// addMetadataKeys adds the keys of the labels and annotations below posnet.dev.
//
// A key exists if it is the whole value of a constant, or of a concatenation such as prefix + "seed". Any other literal
// only refers to a key. Otherwise one reader of the old key would hide that its writer has changed.
func (f features) addMetadataKeys(source string) error {
	packages := map[string]*packageStrings{}
	err := walkProduct(source, func(path string, file *ast.File) error {
		dir := filepath.Dir(path)
		if packages[dir] == nil {
			packages[dir] = &packageStrings{constants: map[string]ast.Expr{}, fields: map[string][]string{}}
		}

		packages[dir].add(file)
		return nil
	})

	references := map[string]string{} // the directory, by key
	for dir, p := range packages {
		p.visitKeys(func(key string, isDeclared bool) {
			if isDeclared && !strings.Contains(key, unknown) {
				f[keyFeature+key] = attributes{}
			} else {
				references[key] = dir
			}
		})
	}

	for key, dir := range references {
		if f[keyFeature+key] == nil {
			err = errors.Join(err, fmt.Errorf("%s uses %s: %w", dir, key, errKeyNotDeclared))
		}
	}
	return err
}

// packageStrings evaluates the string expressions of one package.
type packageStrings struct {
	files     []*ast.File
	constants map[string]ast.Expr
	fields    map[string][]string // the names of a struct's fields, by its name
}

func (p *packageStrings) add(file *ast.File) {
	p.files = append(p.files, file)

	for _, declaration := range file.Decls {
		group, ok := declaration.(*ast.GenDecl)
		if !ok || group.Tok == token.VAR {
			continue
		}

		for _, spec := range group.Specs {
			switch spec := spec.(type) {
			case *ast.ValueSpec:
				for i, value := range spec.Values {
					p.constants[spec.Names[i].Name] = value
				}
			case *ast.TypeSpec:
				p.fields[spec.Name.Name] = fieldNames(spec.Type)
			}
		}
	}
}

func fieldNames(t ast.Expr) (names []string) {
	structType, ok := t.(*ast.StructType)
	if !ok {
		return nil
	}

	for _, field := range structType.Fields.List {
		if len(field.Names) == 0 {
			names = append(names, types.ExprString(field.Type))
		}
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

func (p *packageStrings) visitKeys(visit func(key string, isDeclared bool)) {
	for _, file := range p.files {
		ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
			_, isLiteral := n.(*ast.BasicLit)
			if !isLiteral && !isConcatenation(n) {
				return true
			}

			parent := stack[len(stack)-1]
			if isConcatenation(parent) { // only the whole text counts, which can be a message
				return true
			}

			_, isNamed := parent.(*ast.ValueSpec)
			for _, key := range p.keys(n.(ast.Expr)) {
				visit(key, isNamed || !isLiteral)
			}
			return true
		})
	}
}

func isConcatenation(n ast.Node) bool {
	binary, ok := n.(*ast.BinaryExpr)
	return ok && binary.Op == token.ADD
}

// keys returns the keys that an expression can have as its value. For prefix + row.Key, there is one for each row.
func (p *packageStrings) keys(e ast.Expr) (keys []string) {
	text := p.evaluate(e)
	if !metadataKey.MatchString(text) || apiVersion.MatchString(text) {
		return nil
	}

	if sum, ok := e.(*ast.BinaryExpr); ok {
		if field, ok := sum.Y.(*ast.SelectorExpr); ok {
			for _, value := range p.column(field.Sel.Name) {
				keys = append(keys, p.evaluate(sum.X)+p.evaluate(value))
			}
		}
	}

	if len(keys) == 0 {
		return []string{text}
	}
	return keys
}

func (p *packageStrings) evaluate(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			return text
		}
	case *ast.BinaryExpr:
		return p.evaluate(e.X) + p.evaluate(e.Y)
	case *ast.Ident:
		return p.evaluate(p.constants[e.Name])
	case *ast.SelectorExpr:
		if strings.HasSuffix(types.ExprString(e), "GroupVersion.Group") {
			return apiGroup
		}
	}
	return unknown
}

// column returns the values of a field in all literals of the package's structs, and of slices of them.
func (p *packageStrings) column(field string) (values []ast.Expr) {
	for _, file := range p.files {
		for n := range ast.Preorder(file) {
			literal, ok := n.(*ast.CompositeLit)
			if !ok || literal.Type == nil {
				continue
			}

			structName, isSlice := strings.CutPrefix(types.ExprString(literal.Type), "[]")
			position := slices.Index(p.fields[structName], field)
			if position < 0 {
				continue
			}

			rows := []ast.Expr{literal}
			if isSlice {
				rows = literal.Elts
			}
			for _, row := range rows {
				values = append(values, fieldValue(row, field, position))
			}
		}
	}
	return values
}

// fieldValue returns nil unless the row is a literal that sets the field.
func fieldValue(row ast.Expr, field string, position int) ast.Expr {
	literal, ok := row.(*ast.CompositeLit)
	if !ok {
		return nil
	}

	for i, element := range literal.Elts {
		pair, isKeyed := element.(*ast.KeyValueExpr)
		if isKeyed && types.ExprString(pair.Key) == field {
			return pair.Value
		}
		if !isKeyed && i == position {
			return element
		}
	}
	return nil
}
