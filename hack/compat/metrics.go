package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// addMetrics adds the metrics that a tree declares. It reads the source, because a scrape lacks a metric with labels
// until the event that it counts has happened.
func (f features) addMetrics(source string) error {
	return walkProduct(source, func(_ string, file *ast.File) error { return f.addMetricsOfFile(file) })
}

// toolingDirs are the names of the directories without code that users run.
var toolingDirs = []string{".git", "bench", "dist", "hack", "test", "testdata", "testkits"}

// walkProduct parses each Go file of a tree, except for tests and tools.
func walkProduct(source string, visit func(path string, file *ast.File) error) error {
	return filepath.WalkDir(source, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}

		isTooling := slices.Contains(toolingDirs, entry.Name())
		if entry.IsDir() && isTooling && path != source {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}

		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		if err := visit(path, file); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		return nil
	})
}

var (
	metricConstructor = regexp.MustCompile(`\.New(Counter|Gauge|Histogram|Summary)(Vec|Func)?$`)

	errMetricNotLiteral = errors.New("cannot read a metric: declare it with a literal such as prometheus.GaugeOpts, " +
		"whose name and labels are strings in the same file")
)

func (f features) addMetricsOfFile(file *ast.File) error {
	var errs []error
	ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			return true
		}

		function := types.ExprString(call.Fun)
		if function == "prometheus.NewDesc" {
			errs = append(errs, errMetricNotLiteral)
		}
		match := metricConstructor.FindStringSubmatch(function)
		if match == nil {
			return true
		}

		for _, scope := range callScopes(file, stack) {
			name, labels := scope.metric(call.Args, match[2] == "Vec")
			if strings.Contains(name+labels, unknown) {
				errs = append(errs, errMetricNotLiteral)
			}
			f["metric "+name] = attributes{"kind": strings.ToLower(match[1]), "labels": labels}
		}
		return true
	})
	return errors.Join(errs...)
}

// scope contains the values of identifiers. A variadic parameter can have several.
type scope map[string][]ast.Expr

// callScopes returns a scope for each call of the innermost function of a stack, or one empty scope.
func callScopes(file *ast.File, stack []ast.Node) []scope {
	name, signature := enclosingFunction(stack)

	var scopes []scope
	for n := range ast.Preorder(file) {
		if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == name {
			scopes = append(scopes, fileScope(file).bind(signature, call.Args))
		}
	}

	if len(scopes) == 0 {
		return []scope{fileScope(file)}
	}
	return scopes
}

func enclosingFunction(stack []ast.Node) (name string, signature *ast.FuncType) {
	for _, n := range slices.Backward(stack) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Name.Name, n.Type
		case *ast.AssignStmt:
			if literal, ok := n.Rhs[0].(*ast.FuncLit); ok {
				return types.ExprString(n.Lhs[0]), literal.Type
			}
		}
	}
	return "", nil
}

// fileScope returns the constants and variables that a file declares.
func fileScope(file *ast.File) scope {
	s := scope{}
	for n := range ast.Preorder(file) {
		if spec, ok := n.(*ast.ValueSpec); ok && len(spec.Values) == 1 {
			s[spec.Names[0].Name] = spec.Values
		}
	}
	return s
}

// bind adds the arguments of a call.
func (s scope) bind(signature *ast.FuncType, args []ast.Expr) scope {
	for _, field := range signature.Params.List {
		for _, parameter := range field.Names {
			count := min(1, len(args))
			if _, variadic := field.Type.(*ast.Ellipsis); variadic {
				count = len(args)
			}

			s[parameter.Name] = args[:count]
			args = args[count:]
		}
	}
	return s
}

// unknown stands for a string that cannot be evaluated. No name of a metric or label contains it.
const unknown = "?"

// metric evaluates the arguments of a constructor.
func (s scope) metric(args []ast.Expr, hasLabels bool) (name, labels string) {
	options, ok := args[0].(*ast.CompositeLit)
	if !ok {
		return unknown, ""
	}

	var parts []string
	for _, key := range []string{"Namespace", "Subsystem", "Name"} {
		for _, element := range options.Elts {
			if pair, ok := element.(*ast.KeyValueExpr); ok && types.ExprString(pair.Key) == key {
				parts = append(parts, s.evaluate(pair.Value)...)
			}
		}
	}

	if hasLabels {
		labels = list(s.evaluate(args[1:]...))
	}
	return strings.Join(parts, "_"), labels
}

// evaluate returns the strings of expressions that are strings or slices of strings.
func (s scope) evaluate(expressions ...ast.Expr) []string {
	var all []string
	for _, expression := range expressions {
		values := []string{unknown}
		switch e := expression.(type) {
		case *ast.BasicLit:
			if text, err := strconv.Unquote(e.Value); err == nil {
				values = []string{text}
			}
		case *ast.BinaryExpr:
			values = []string{strings.Join(s.evaluate(e.X, e.Y), "")}
		case *ast.CompositeLit:
			values = s.evaluate(e.Elts...)
		case *ast.CallExpr:
			if types.ExprString(e.Fun) == "append" {
				values = s.evaluate(e.Args...)
			}
		case *ast.Ident:
			if value, isKnown := s[e.Name]; isKnown {
				outer := maps.Clone(s)
				delete(outer, e.Name) // an argument can have the name of its parameter
				values = outer.evaluate(value...)
			}
		}
		all = append(all, values...)
	}
	return all
}
