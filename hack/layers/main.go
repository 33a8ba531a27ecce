// Command layers checks the module in the current directory against layers.yaml. It reads all files, whatever their
// build tags.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"strings"
)

func main() {
	var findings []string
	for _, check := range []func(fs.FS) ([]string, error){findStalePaths, checkTree} {
		found, err := check(os.DirFS("."))
		if err != nil {
			found = append(found, err.Error())
		}
		findings = append(findings, found...)
	}

	if len(findings) > 0 {
		fmt.Fprintln(os.Stderr, strings.Join(findings, "\n"))
		os.Exit(1)
	}
}

func checkTree(tree fs.FS) (findings []string, err error) {
	p, err := readPolicy(tree)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", policyFile, err)
	}

	err = walkGoFiles(tree, func(name string) error {
		uses, err := readUses(tree, name)
		for _, used := range uses {
			if reason := p.objection(name, used); reason != "" {
				findings = append(findings, fmt.Sprintf("%s must not use %s: %s (%s)", name, used, reason, policyFile))
			}
		}
		return err
	})
	return findings, err
}

func walkGoFiles(tree fs.FS, visit func(name string) error) error {
	return fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case entry.IsDir() && isOutsideModule(tree, name):
			return fs.SkipDir
		case path.Ext(name) != ".go":
			return nil
		}
		return visit(name)
	})
}

func isOutsideModule(tree fs.FS, dir string) bool {
	_, err := fs.Stat(tree, dir+"/go.mod")
	name := path.Base(dir)
	return err == nil || name == "testdata" || name == "node_modules" || strings.HasPrefix(name, ".")
}

// readUses returns the imports of a file, and the names that it uses of the standard library, such as "time.Now".
func readUses(tree fs.FS, name string) ([]string, error) {
	source, err := fs.ReadFile(tree, name)
	if err != nil {
		return nil, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	var uses []string
	imports := map[string]string{} // by their names in the file
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.ImportSpec:
			imported := strings.Trim(n.Path.Value, "\"`")
			uses = append(uses, imported)
			if isStandard := !strings.Contains(imported, "."); !isStandard {
				continue
			}

			if n.Name == nil {
				imports[path.Base(imported)] = imported
			} else {
				imports[n.Name.Name] = imported
			}
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && imports[x.Name] != "" {
				uses = append(uses, imports[x.Name]+"."+n.Sel.Name)
			}
		}
	}
	return uses, nil
}
