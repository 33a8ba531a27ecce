package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/tdewolff/parse/v2"
	"github.com/tdewolff/parse/v2/js"
)

// addScript adds the names that a JavaScript module exports, and the public members of its classes.
func (f features) addScript(tree fs.FS, prefix, file string) error {
	exports, err := scriptExports(tree, file, nil)
	for name, class := range exports {
		f[prefix+name] = nil
		for _, member := range classMembers(class) {
			f[prefix+name+"."+member] = nil
		}
	}
	return err
}

// scriptExports returns the exports of a module. The value is nil unless it is a class. importers has the modules
// through which this one was reached.
func scriptExports(tree fs.FS, file string, importers []string) (map[string]*js.ClassDecl, error) {
	if slices.Contains(importers, file) {
		return nil, fmt.Errorf("%s exports its own exports", file)
	}
	text, err := fs.ReadFile(tree, file)
	if err != nil {
		return nil, err
	}
	program, err := js.Parse(parse.NewInputBytes(slices.Clone(text)), js.Options{})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}

	s := script{tree, append(importers, file), program.List, map[string]*js.ClassDecl{}}
	for _, statement := range program.List {
		if export, ok := statement.(*js.ExportStmt); ok {
			if err := s.addExport(export); err != nil {
				return nil, fmt.Errorf("%s: %w", file, err)
			}
		}
	}
	return s.exports, nil
}

type script struct {
	tree       fs.FS
	files      []string // the importers, and then this module
	statements []js.IStmt
	exports    map[string]*js.ClassDecl
}

func (s script) exportsOf(quotedPath []byte) (map[string]*js.ClassDecl, error) {
	dir := path.Dir(s.files[len(s.files)-1])
	return scriptExports(s.tree, path.Join(dir, strings.Trim(string(quotedPath), `"'`)), s.files)
}

func (s script) addExport(export *js.ExportStmt) error {
	if export.Default {
		return fmt.Errorf("cannot read a default export: give it a name")
	}

	switch declaration := export.Decl.(type) {
	case *js.ClassDecl:
		s.exports[declaration.Name.String()] = declaration
	case *js.FuncDecl:
		s.exports[declaration.Name.String()] = nil
	case *js.VarDecl:
		for _, element := range declaration.List {
			variable, ok := element.Binding.(*js.Var)
			if !ok {
				return fmt.Errorf("cannot read the export %s: declare each name separately", element.Binding)
			}
			s.exports[variable.String()], _ = element.Default.(*js.ClassDecl)
		}
	}

	for _, alias := range export.List {
		if err := s.addAlias(alias, export.Module); err != nil {
			return err
		}
	}
	return nil
}

// addAlias adds an element of "export {a, b as c}" or "export *", with the module after "from" if there is one.
func (s script) addAlias(alias js.Alias, module []byte) error {
	exported := string(alias.Binding)
	name := cmp.Or(string(alias.Name), exported)
	if exported == "" { // after a trailing comma
		return nil
	}

	if module == nil {
		var class *js.ClassDecl
		if class, name, module = s.lookUp(name); module == nil {
			s.exports[exported] = class
			return nil
		}
	}

	others, err := s.exportsOf(module)
	if err != nil {
		return err
	}

	class, exists := others[name]
	switch {
	case exported == "*":
		maps.Copy(s.exports, others)
	case exists:
		s.exports[exported] = class
	default:
		return fmt.Errorf("%s does not export %s", module, name)
	}
	return nil
}

// lookUp returns the class with a local name, or the name and the module from which it is imported.
func (s script) lookUp(local string) (class *js.ClassDecl, name string, module []byte) {
	for _, statement := range s.statements {
		if export, ok := statement.(*js.ExportStmt); ok {
			statement, _ = export.Decl.(js.IStmt)
		}

		switch statement := statement.(type) {
		case *js.ClassDecl:
			if statement.Name.String() == local {
				return statement, "", nil
			}
		case *js.ImportStmt:
			for _, alias := range statement.List {
				if string(alias.Binding) == local {
					return nil, cmp.Or(string(alias.Name), local), statement.Module
				}
			}
		}
	}
	return nil, "", nil
}

// classMembers returns the public methods and fields of a class, including the properties that it assigns.
func classMembers(class *js.ClassDecl) []string {
	if class == nil {
		return nil
	}

	var members memberList
	for _, element := range class.List {
		name, isStatic := element.Name, element.Static
		if element.Method != nil {
			name, isStatic = element.Method.Name, element.Method.Static
			js.Walk(&members, &element.Method.Body)
		}

		switch {
		case element.StaticBlock != nil, name.Private != nil, name.String() == "constructor":
		case isStatic:
			members = append(members, "static "+name.String())
		default:
			members = append(members, name.String())
		}
	}
	return members
}

// memberList is a visitor that collects the names in "this.NAME = value".
type memberList []string

func (m *memberList) Enter(n js.INode) js.IVisitor {
	switch n := n.(type) {
	case *js.FuncDecl, *js.ClassDecl, *js.MethodDecl: // these have their own this
		return nil
	case *js.BinaryExpr:
		target, ok := n.X.(*js.DotExpr)
		if ok && n.Op == js.EqToken && target.X.String() == "this" && !strings.HasPrefix(target.Y.String(), "#") {
			*m = append(*m, target.Y.String())
		}
	}
	return m
}

func (*memberList) Exit(js.INode) {}
