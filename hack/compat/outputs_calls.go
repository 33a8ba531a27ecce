package main

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"

	"golang.org/x/tools/go/types/typeutil"
)

// expression is an expression with the declaration that contains it.
type expression struct {
	ast.Expr
	in *declaration
}

// trace follows the code of one command, and finds the values that it prints as JSON. These are the arguments of
//
//   - Encode of a json.Encoder;
//   - json.Marshal in a function that prints, or in a branch for the format "json";
//   - json.Marshal in a function that makes text for one of these.
//
// Other calls of json.Marshal are for files and requests.
type trace struct {
	*commandSource
	walked  map[visit]bool
	calls   map[string][]expression // by the key of the function
	printed []expression
	active  map[types.Object]bool // variables and functions whose values are being resolved
	err     error
}

type visit struct {
	*declaration
	isPrinted bool
}

func newTrace(source *commandSource) *trace {
	return &trace{
		commandSource: source,
		walked:        map[visit]bool{},
		calls:         map[string][]expression{},
		active:        map[types.Object]bool{},
	}
}

var (
	printFunction   = regexp.MustCompile(`^fmt\.(Fp|P)rint|\.Write(String)?$|cobra\.Command\)\.Print(f|ln)?$`)
	marshalFunction = regexp.MustCompile(`^encoding/json(/v2)?\.Marshal(Indent)?$`)
)

const encodeMethod = "(*encoding/json.Encoder).Encode"

func calleeKey(info *types.Info, call *ast.CallExpr) string {
	return objectKey(typeutil.Callee(info, call))
}

// walk visits a declaration and all that it refers to. isPrinted means that the caller prints the result.
func (t *trace) walk(d *declaration, isPrinted bool) {
	if t.walked[visit{d, isPrinted}] {
		return
	}
	t.walked[visit{d, isPrinted}] = true
	prints := isPrinted || callsPrint(d)

	ast.PreorderStack(d.node, nil, func(n ast.Node, stack []ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			key := calleeKey(d.info, n)
			t.calls[key] = append(t.calls[key], expression{n, d})
			if key == encodeMethod || marshalFunction.MatchString(key) && (prints || isInJSONBranch(d.info, stack)) {
				t.printed = append(t.printed, expression{n.Args[0], d})
			}
		case *ast.Ident:
			if object := d.info.Uses[n]; t.contains(object) && objectKey(object) != "" {
				t.follow(object, prints, isPrinted || isInJSONBranch(d.info, stack))
			}
		}
		return true
	})
}

// follow walks the source of an object. Outside the packages of commands, that is only needed for JSON text.
func (t *trace) follow(object types.Object, prints, isForJSON bool) {
	isText := makesText(object)
	if !t.packages[object.Pkg().Path()] && (!isText || !isForJSON) && !isInterfaceMethod(object) {
		return
	}

	targets := t.methods[object.Name()]
	if !isInterfaceMethod(object) {
		targets = []*declaration{t.source(object)}
	}

	for _, d := range targets {
		if d != nil && t.literals[d] == nil { // a subcommand has its own output
			t.walk(d, isText && (prints || isForJSON))
		}
	}
}

// source returns the declaration of an object, or nil.
func (t *trace) source(object types.Object) *declaration {
	d, err := t.declarationOf(object)
	t.err = cmp.Or(t.err, err)
	return d
}

func callsPrint(d *declaration) bool {
	for n := range ast.Preorder(d.node) {
		if call, ok := n.(*ast.CallExpr); ok && printFunction.MatchString(calleeKey(d.info, call)) {
			return true
		}
	}
	return false
}

// makesText reports whether an object is a function that returns text or takes a writer.
func makesText(object types.Object) bool {
	signature, ok := object.Type().(*types.Signature)
	if !ok {
		return false
	}

	startsWith := func(list *types.Tuple, names ...string) bool {
		return list.Len() > 0 && slices.Contains(names, list.At(0).Type().String())
	}
	return startsWith(signature.Results(), "string", "[]byte") || startsWith(signature.Params(), "io.Writer")
}

func isInterfaceMethod(object types.Object) bool {
	function, ok := object.(*types.Func)
	return ok && function.Signature().Recv() != nil && types.IsInterface(function.Signature().Recv().Type())
}

// isInJSONBranch reports whether a stack is within `if x == "json"` or `case "json"`.
func isInJSONBranch(info *types.Info, stack []ast.Node) bool {
	isJSON := func(e ast.Expr) bool {
		if comparison, ok := e.(*ast.BinaryExpr); ok && comparison.Op == token.EQL {
			e = comparison.Y
		}
		text, _ := constantString(info, e)
		return text == "json"
	}

	return slices.ContainsFunc(stack, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IfStmt:
			return isJSON(n.Cond) && slices.Contains(stack, ast.Node(n.Body))
		case *ast.CaseClause:
			return slices.ContainsFunc(n.List, isJSON)
		}
		return false
	})
}
