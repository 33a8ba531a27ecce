package main

import (
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// listedPackage is a result of go list.
type listedPackage struct {
	ImportPath, Name, Dir string
	GoFiles, Deps         []string
	Export                string // the file with the export data
	DepOnly               bool   // of another module
}

// module gives access to the types of a source tree. They come from the export data in the build cache. A package is
// type-checked from source only when the body of one of its functions is needed.
type module struct {
	listed   map[string]listedPackage // by import path
	files    *token.FileSet
	importer types.Importer

	checked      map[string]bool         // by import path
	declarations map[string]*declaration // of the checked packages, by objectKey
}

// declaration is a function or a variable of a package.
type declaration struct {
	key  string
	path string   // of the package
	node ast.Node // *ast.FuncDecl or *ast.ValueSpec
	info *types.Info
}

func loadModule(ctx context.Context, source string) (*module, error) {
	text, err := output(ctx, "go", "list", "-C", source, "-buildvcs=false", "-export", "-deps",
		"-json=ImportPath,Name,Dir,GoFiles,Deps,Export,DepOnly", "./...")
	if err != nil {
		return nil, err
	}

	listed := map[string]listedPackage{}
	for decoder := json.NewDecoder(strings.NewReader(text)); decoder.More(); {
		var p listedPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		listed[p.ImportPath] = p
	}
	return newModule(listed), nil
}

func newModule(listed map[string]listedPackage) *module {
	files := token.NewFileSet()
	open := func(path string) (io.ReadCloser, error) { return os.Open(listed[path].Export) }

	return &module{
		listed:       listed,
		files:        files,
		importer:     importer.ForCompiler(files, "gc", open),
		checked:      map[string]bool{},
		declarations: map[string]*declaration{},
	}
}

// contains reports whether an object is declared in the source tree.
func (m *module) contains(object types.Object) bool {
	if object == nil || object.Pkg() == nil {
		return false
	}
	p, exists := m.listed[object.Pkg().Path()]
	return exists && !p.DepOnly
}

// objectKey names a function or a variable of a package, and is empty for other objects. It is the same for an
// object from export data and from source.
func objectKey(object types.Object) string {
	switch object := object.(type) {
	case *types.Func:
		return object.Origin().FullName()
	case *types.Var:
		if object.Pkg() != nil && object.Parent() == object.Pkg().Scope() {
			return object.Pkg().Path() + "." + object.Name()
		}
	}
	return ""
}

// declarationOf returns the source of an object, or nil if the tree has none.
func (m *module) declarationOf(object types.Object) (*declaration, error) {
	if !m.contains(object) {
		return nil, nil
	}
	err := m.check(object.Pkg().Path())
	return m.declarations[objectKey(object)], err
}

// check adds the declarations of a package.
func (m *module) check(path string) error {
	if m.checked[path] {
		return nil
	}
	m.checked[path] = true

	var files []*ast.File
	for _, name := range m.listed[path].GoFiles {
		file, err := parser.ParseFile(m.files, filepath.Join(m.listed[path].Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		files = append(files, file)
	}

	info := &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{},
		Defs:  map[*ast.Ident]types.Object{},
		Uses:  map[*ast.Ident]types.Object{},
	}
	if _, err := (&types.Config{Importer: m.importer}).Check(path, m.files, files, info); err != nil {
		return err
	}

	for _, file := range files {
		m.addDeclarations(file, path, info)
	}
	return nil
}

func (m *module) addDeclarations(file *ast.File, path string, info *types.Info) {
	ast.Inspect(file, func(n ast.Node) bool {
		var names []*ast.Ident
		switch n := n.(type) {
		case *ast.FuncDecl:
			names = []*ast.Ident{n.Name}
		case *ast.ValueSpec:
			names = n.Names
		default:
			return true
		}

		for _, name := range names {
			if key := objectKey(info.Defs[name]); key != "" {
				m.declarations[key] = &declaration{key: key, path: path, node: n, info: info}
			}
		}
		return false
	})
}
