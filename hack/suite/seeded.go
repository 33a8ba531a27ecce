package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
)

// seedFunctions give a test the seeds of a search.
var seedFunctions = []string{"suitetest.Seeds", "suitetest.SeedsFrom"}

// findSeededTests returns the tests of a directory that use one of seedFunctions, directly or through other functions
// of its test files. It compares only names, so a namesake of such a function can select a test without seeds.
func findSeededTests(dir string) ([]string, error) {
	users, err := findUsers(dir)
	if err != nil {
		return nil, err
	}

	reached := slices.Clone(seedFunctions)
	for i := 0; i < len(reached); i++ {
		for _, user := range users[reached[i]] {
			if !slices.Contains(reached, user) {
				reached = append(reached, user)
			}
		}
	}

	slices.Sort(reached)
	return slices.DeleteFunc(reached, func(name string) bool { return !strings.HasPrefix(name, "Test") }), nil
}

// findUsers returns, for each name in the test files of a directory, the functions and methods whose bodies contain it.
func findUsers(dir string) (map[string][]string, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return nil, err
	}

	users := map[string][]string{}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}

		for _, declaration := range file.Decls {
			function, ok := declaration.(*ast.FuncDecl)
			if !ok || function.Body == nil {
				continue
			}

			for node := range ast.Preorder(function.Body) {
				switch node.(type) {
				case *ast.Ident, *ast.SelectorExpr:
					name := types.ExprString(node.(ast.Expr))
					users[name] = append(users[name], function.Name.Name)
				}
			}
		}
	}
	return users, nil
}
