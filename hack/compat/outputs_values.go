package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// addValue adds the JSON of an expression. If its type does not name the fields, as with a map or an interface, it
// follows the value back to where it is made.
func (t *trace) addValue(s *shape, path string, e expression) {
	e.Expr = ast.Unparen(e.Expr)
	if e.in.info.Types[e.Expr].IsNil() {
		return
	}

	static := e.in.info.TypeOf(e.Expr)
	if tuple, ok := static.(*types.Tuple); ok {
		static = tuple.At(0).Type()
	}

	if !isDynamic(static) || !t.addOrigin(s, path, e) {
		s.addType(t.module, path, static, nil)
	}
}

// isDynamic reports whether the fields of a value can depend on more than its type.
func isDynamic(t types.Type) bool {
	if hasMethod(t, "MarshalJSON") || hasMethod(t, "MarshalText") {
		return false
	}

	switch t := t.Underlying().(type) {
	case *types.Interface, *types.Map:
		return true
	case *types.Slice:
		return isDynamic(t.Elem())
	}
	return false
}

// addOrigin adds the values from which an expression is made, and reports whether these are all known.
func (t *trace) addOrigin(s *shape, path string, e expression) bool {
	switch node := e.Expr.(type) {
	case *ast.CompositeLit:
		t.addLiteral(s, path, node, e.in)
		return true
	case *ast.Ident:
		return t.addVariable(s, path, e.in.info.Uses[node], e.in)
	case *ast.CallExpr:
		return t.addResult(s, path, node, e.in)
	}
	return false
}

func (t *trace) addLiteral(s *shape, path string, literal *ast.CompositeLit, in *declaration) {
	container := in.info.TypeOf(literal)
	s.add(path, containerKind(container))

	for _, element := range literal.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			t.addValue(s, elementPath(path, container, pair.Key, in), expression{pair.Value, in})
		} else {
			t.addValue(s, path+"[]", expression{element, in})
		}
	}
}

func containerKind(container types.Type) string {
	if _, isMap := container.Underlying().(*types.Map); isMap {
		return "object"
	}
	return "array"
}

func elementPath(path string, container types.Type, key ast.Expr, in *declaration) string {
	if containerKind(container) == "array" {
		return path + "[]"
	}
	if name, ok := constantString(in.info, key); ok {
		return path + "." + name
	}
	return path + ".*"
}

// addResult adds the first result of a call.
func (t *trace) addResult(s *shape, path string, call *ast.CallExpr, in *declaration) bool {
	callee := typeutil.Callee(in.info, call)
	switch {
	case callee == types.Universe.Lookup("make"):
		s.add(path, containerKind(in.info.TypeOf(call)))
		return true
	case callee == types.Universe.Lookup("append"):
		t.addAppended(s, path, call, in)
		return true
	case t.active[callee]:
		return false
	}

	d := t.source(callee)
	if d == nil {
		return false
	}
	function, ok := d.node.(*ast.FuncDecl)
	if !ok {
		return false
	}

	t.active[callee] = true
	defer delete(t.active, callee)
	t.calls[d.key] = append(t.calls[d.key], expression{call, in})

	isKnown := true
	ast.Inspect(function, func(n ast.Node) bool {
		if statement, ok := n.(*ast.ReturnStmt); ok && len(statement.Results) > 0 {
			t.addValue(s, path, expression{statement.Results[0], d})
		} else if ok {
			isKnown = false
		}
		_, isClosure := n.(*ast.FuncLit)
		return !isClosure
	})
	return isKnown
}

func (t *trace) addAppended(s *shape, path string, call *ast.CallExpr, in *declaration) {
	s.add(path, "array")
	for i, argument := range call.Args {
		if i == 0 || call.Ellipsis.IsValid() {
			t.addValue(s, path, expression{argument, in})
		} else {
			t.addValue(s, path+"[]", expression{argument, in})
		}
	}
}

// addVariable adds all values that a parameter or a local variable receives.
func (t *trace) addVariable(s *shape, path string, variable types.Object, in *declaration) bool {
	if t.active[variable] {
		return true
	}
	t.active[variable] = true
	defer delete(t.active, variable)

	isKnown := objectKey(variable) == "" // any function can change the variable of a package
	if i := slices.Index(parameters(in), variable); i >= 0 {
		isKnown = len(t.calls[in.key]) > 0
		for _, site := range slices.Clone(t.calls[in.key]) {
			if arguments := site.Expr.(*ast.CallExpr).Args; i < len(arguments) {
				t.addValue(s, path, expression{arguments[i], site.in})
			} else {
				isKnown = false
			}
		}
	}
	return t.addChanges(s, path, variable, in) && isKnown
}

// parameters returns the parameters of a function, without a variadic one.
func parameters(d *declaration) []types.Object {
	function, ok := d.node.(*ast.FuncDecl)
	if !ok {
		return nil
	}

	var all []types.Object
	signature := d.info.Defs[function.Name].(*types.Func).Signature()
	for parameter := range signature.Params().Variables() {
		all = append(all, parameter)
	}
	if signature.Variadic() {
		return all[:len(all)-1]
	}
	return all
}

// addChanges adds what a declaration stores in a variable, and reports whether it understands each use.
func (t *trace) addChanges(s *shape, path string, variable types.Object, in *declaration) bool {
	isKnown, isDeclared := true, false
	ast.PreorderStack(in.node, nil, func(n ast.Node, stack []ast.Node) bool {
		if name, ok := n.(*ast.Ident); ok && in.info.ObjectOf(name) == variable {
			isDeclared = isDeclared || in.info.Defs[name] != nil // the variable of a type switch is implicit
			isKnown = t.addUse(s, path, expression{name, in}, stack) && isKnown
		}
		return true
	})
	return isKnown && isDeclared
}

func (t *trace) addUse(s *shape, path string, use expression, stack []ast.Node) bool {
	in := use.in
	variable := in.info.ObjectOf(use.Expr.(*ast.Ident))

	switch parent := stack[len(stack)-1].(type) {
	case *ast.Field:
		return slices.Contains(parameters(in), variable)
	case *ast.ValueSpec:
		i := slices.IndexFunc(parent.Names, func(name *ast.Ident) bool { return name == use.Expr })
		return i >= 0 && (parent.Values == nil || t.addAssigned(s, path, i, parent.Values, in))
	case *ast.AssignStmt:
		if i := slices.Index(parent.Lhs, use.Expr); i >= 0 {
			return t.addAssigned(s, path, i, parent.Rhs, in)
		}
		return types.IsInterface(variable.Type()) // a map can change under its second name
	case *ast.IndexExpr:
		if statement, ok := stack[len(stack)-2].(*ast.AssignStmt); ok && parent.X == use.Expr {
			i := slices.Index(statement.Lhs, ast.Expr(parent))
			return i < 0 || t.addAssigned(s, elementPath(path, variable.Type(), parent.Index, in), i, statement.Rhs, in)
		}
	case *ast.RangeStmt:
		return parent.X == use.Expr
	case *ast.UnaryExpr:
		return parent.Op != token.AND || isDecodedInto(variable, stack[len(stack)-2], in) && len(s.children(path)) > 0
	case *ast.CallExpr:
		return t.addChangesOfCallee(s, path, use, parent)
	}
	return true
}

// isDecodedInto reports whether a call decodes further keys into a map. Such keys are data, like the attributes in a
// line of a log, and not fields of the output.
func isDecodedInto(variable types.Object, n ast.Node, in *declaration) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && containerKind(variable.Type()) == "object" && strings.Contains(calleeKey(in.info, call), "encoding/json.")
}

func (t *trace) addAssigned(s *shape, path string, index int, values []ast.Expr, in *declaration) bool {
	if index >= len(values) { // a further result of a call
		return false
	}
	t.addValue(s, path, expression{values[index], in})
	return true
}

// addChangesOfCallee adds what a function stores in a map that it receives.
func (t *trace) addChangesOfCallee(s *shape, path string, use expression, call *ast.CallExpr) bool {
	callee := typeutil.Callee(use.in.info, call)
	key := objectKey(callee)
	onlyReads := key == encodeMethod || marshalFunction.MatchString(key) || callee == types.Universe.Lookup("len")
	if onlyReads || containerKind(use.in.info.TypeOf(use.Expr)) != "object" {
		return true
	}

	d := t.source(callee)
	i := slices.Index(call.Args, use.Expr)
	if d == nil || i < 0 || i >= len(parameters(d)) {
		return false
	}

	parameter := parameters(d)[i]
	if t.active[parameter] {
		return true
	}
	t.active[parameter] = true
	defer delete(t.active, parameter)

	return t.addChanges(s, path, parameter, d)
}
