// Package expression compiles conditions and numbers in CEL with a fixed set of variables: builder rules, and the
// expressions of network tests.
package expression

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"cel.dev/cel-go/cel"
	celast "cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/env"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"

	"github.com/posnet/posnet/internal/basics/printable"
)

const (
	// MaxBytes limits the length of an expression. Typical ones have less than a hundred bytes.
	MaxBytes = 1024
	// maxCost limits the cost of an evaluation, in CEL's units of about one operation. Expressions
	// have no loops and therefore fewer operations than bytes. Only the concatenation of long
	// strings exceeds this.
	maxCost = MaxBytes
	// maxDepth limits the nesting of parentheses and operators.
	maxDepth = 100
)

// Language is a set of variables. It is safe for concurrent use.
type Language struct {
	name, example, help string
	environment         func() (*cel.Env, error)

	// last is the newest result of compile. A simulation compiles the same rule for each node and seed.
	last atomic.Pointer[Expression]
}

// New returns a language. name is that of its expressions in errors, such as "builder rule". Errors
// show an example, or the help, which lists the variables.
func New(name, example, help string, variables map[string]*cel.Type) *Language {
	environment := sync.OnceValues(func() (*cel.Env, error) { return newEnvironment(variables) })
	return &Language{name: name, example: example, help: help, environment: environment}
}

// allowedFunctions lists the operators and functions: arithmetic, comparison and logic. String
// functions are not needed, and some are expensive: matches compiles a regular expression on each
// evaluation.
var allowedFunctions = []string{
	operators.Conditional, operators.LogicalAnd, operators.LogicalOr, operators.LogicalNot,
	operators.Equals, operators.NotEquals, operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals, operators.In,
	operators.Add, operators.Subtract, operators.Multiply, operators.Divide, operators.Modulo, operators.Negate, operators.Index,
	overloads.TypeConvertDuration, overloads.TypeConvertInt, overloads.TypeConvertDouble,
}

// newEnvironment defines variables and functions. Macros such as all and exists are disabled, because
// they are loops. The cost of an expression is then limited by its length.
func newEnvironment(variables map[string]*cel.Type) (*cel.Env, error) {
	subset := env.NewLibrarySubset().SetDisableMacros(true)
	for _, name := range allowedFunctions {
		subset.AddIncludedFunctions(env.NewFunction(name))
	}
	options := []cel.EnvOption{cel.StdLib(cel.StdLibSubset(subset)), cel.ParserRecursionLimit(maxDepth), cel.ParserExpressionSizeLimit(MaxBytes), cel.CrossTypeNumericComparisons(true)}
	for name, kind := range variables {
		options = append(options, cel.Variable(name, kind))
	}
	return cel.NewCustomEnv(options...)
}

// Expression is a compiled condition or number. It is safe for concurrent use.
type Expression struct {
	language  *Language
	text      string
	program   cel.Program
	variables []string // sorted
	inputs    []Input  // sorted
	checked   *cel.Ast
	ast       *celast.AST
}

// Compile parses and type-checks a condition.
func (l *Language) Compile(text string) (*Expression, error) {
	e, err := l.compile(text)
	if err != nil {
		return nil, err
	}
	if result := e.checked.OutputType(); result != cel.BoolType {
		return nil, fmt.Errorf("%s %q: the result is of type %s: it must be a bool, as in %q", l.name, truncate(text), result, l.example)
	}
	return e, nil
}

// compile accepts a result of any type.
func (l *Language) compile(text string) (*Expression, error) {
	if e := l.last.Load(); e != nil && e.text == text {
		return e, nil
	}

	if strings.TrimSpace(text) == "" {
		return nil, fmt.Errorf("the %s is empty: use an expression such as %q", l.name, l.example)
	}
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("the %s has %d bytes: at most %d are allowed", l.name, len(text), MaxBytes)
	}
	environment, err := l.environment()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", l.name, err)
	}
	ast, issues := environment.Compile(text)
	if issues.Err() != nil {
		return nil, l.compileError(text, issues)
	}
	program, err := environment.Program(ast, cel.EvalOptions(cel.OptOptimize), cel.CostLimit(maxCost))
	if err != nil {
		return nil, fmt.Errorf("%s %q: %s; %s", l.name, truncate(text), truncateMessage(err.Error()), l.help)
	}
	e := &Expression{language: l, text: text, program: program, checked: ast, ast: ast.NativeRep()}
	e.inputs = findInputs(e.ast, nil)
	for _, ref := range ast.NativeRep().ReferenceMap() {
		if ref.Name != "" && !slices.Contains(e.variables, ref.Name) {
			e.variables = append(e.variables, ref.Name)
		}
	}
	slices.Sort(e.variables)
	l.last.Store(e)
	return e, nil
}

// compileError formats the first error of the CEL compiler.
func (l *Language) compileError(text string, issues *cel.Issues) error {
	first := issues.Errors()[0]
	message := strings.ReplaceAll(first.Message, " (in container '')", "")
	message, _, _ = strings.Cut(message, " expecting {")                                  // followed by a list of all tokens
	message = truncateMessage(strings.ReplaceAll(message, " (did you mean 'bool'?)", "")) // wrong suggestion for "pool"
	if first.Location.Column() < 0 {
		return fmt.Errorf("%s %q: %s; %s", l.name, truncate(text), message, l.help)
	}
	where := fmt.Sprintf("column %d", first.Location.Column()+1)
	if line := first.Location.Line(); line > 1 {
		where = fmt.Sprintf("line %d, %s", line, where)
	}

	help := l.help
	if strings.Contains(message, "(double, int)") || strings.Contains(message, "(int, double)") {
		help = "arithmetic cannot mix fractions and integers: convert the integer with double(…)"
	}
	return fmt.Errorf("%s %q: %s: %s; %s", l.name, truncate(text), where, message, help)
}

// truncate shortens an expression for error messages.
func truncate(text string) string { return printable.Truncate(text, 120) }

// truncateMessage shortens an error message of CEL, which can contain parts of the expression.
func truncateMessage(text string) string { return printable.Line(text, 300) }

// String returns the source.
func (e *Expression) String() string { return e.text }

// Variables returns the names of the variables in the expression, sorted.
func (e *Expression) Variables() []string { return slices.Clone(e.variables) }

// Key is a constant key that an expression looks up in a map.
type Key struct {
	Map  string // the variable; empty: the map is computed
	Name string
	IsIn bool // the expression asks only whether the map has the key
}

// Uses returns how often an expression has a variable.
func Uses(e *Expression, variable string) (count int) {
	for _, ref := range e.ast.ReferenceMap() {
		if ref.Name == variable {
			count++
		}
	}
	return count
}

// Keys returns the keys of an expression: a, b and c for m.a, m['b'] and 'c' in m.
func Keys(e *Expression) []Key {
	var keys []Key
	lookUp := func(container, key celast.Expr, isIn bool) {
		text, isString := key.AsLiteral().(types.String)
		if isString && e.ast.GetType(container.ID()).Kind() == types.MapKind {
			keys = append(keys, Key{Map: container.AsIdent(), Name: string(text), IsIn: isIn})
		}
	}

	celast.PostOrderVisit(e.ast.Expr(), celast.NewExprVisitor(func(part celast.Expr) {
		switch call := part.AsCall(); {
		case part.Kind() == celast.SelectKind:
			keys = append(keys, Key{Map: part.AsSelect().Operand().AsIdent(), Name: part.AsSelect().FieldName()})
		case call.FunctionName() == operators.Index:
			lookUp(call.Args()[0], call.Args()[1], false)
		case call.FunctionName() == operators.In:
			lookUp(call.Args()[1], call.Args()[0], true)
		}
	}))
	return keys
}

// Eval returns the result of a condition. It fails for runtime errors, such as a division by zero.
func (e *Expression) Eval(values cel.Activation) (bool, error) {
	out, _, err := e.program.Eval(values)
	if err != nil {
		return false, fmt.Errorf("%s %q: %s", e.language.name, truncate(e.text), truncateMessage(err.Error()))
	}
	return out == types.True, nil
}
