package expression

import (
	"cmp"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	celast "cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
)

// Input is a variable that an expression reads, or one entry of it.
type Input struct {
	Variable string
	Key      string // empty: the whole value
}

// String returns the input as an expression has it.
func (i Input) String() string {
	switch {
	case i.Key == "":
		return i.Variable
	case strings.Contains(i.Key, "-"):
		return i.Variable + "['" + i.Key + "']"
	}
	return i.Variable + "." + i.Key
}

// Inputs returns all inputs of an expression, sorted.
func Inputs(e *Expression) []Input { return slices.Clone(e.inputs) }

// DecisiveInputs returns the inputs of those parts that give an expression its result, sorted. In a false "a && b",
// these are the operands that are false.
func DecisiveInputs(e *Expression, values map[string]any) []Input {
	environment, err := e.language.environment()
	if err != nil {
		return Inputs(e)
	}
	program, err := environment.Program(e.checked, cel.EvalOptions(cel.OptExhaustiveEval))
	if err != nil {
		return Inputs(e)
	}
	_, details, err := program.Eval(values)
	if err != nil {
		return Inputs(e)
	}

	return findInputs(e.ast, func(part celast.Expr) ref.Val {
		value, _ := details.State().Value(part.ID())
		return value
	})
}

// findInputs skips the operands of && and || that have another value than the result. valueOf can be nil.
func findInputs(ast *celast.AST, valueOf func(celast.Expr) ref.Val) []Input {
	var inputs []Input

	var visit func(celast.NavigableExpr)
	visit = func(part celast.NavigableExpr) {
		if input, ok := asInput(ast, part); ok {
			inputs = append(inputs, input)
			return
		}

		function := part.AsCall().FunctionName()
		isLogical := valueOf != nil && (function == operators.LogicalAnd || function == operators.LogicalOr)
		for _, operand := range part.Children() {
			if !isLogical || valueOf(operand) == valueOf(part) {
				visit(operand)
			}
		}
	}
	visit(celast.NavigateAST(ast))

	slices.SortFunc(inputs, func(a, b Input) int {
		return cmp.Or(strings.Compare(a.Variable, b.Variable), strings.Compare(a.Key, b.Key))
	})
	return slices.Compact(inputs)
}

func asInput(ast *celast.AST, part celast.Expr) (Input, bool) {
	variable := func(part celast.Expr) string {
		if reference := ast.ReferenceMap()[part.ID()]; reference != nil {
			return reference.Name
		}
		return ""
	}

	input := Input{Variable: variable(part)}
	switch call := part.AsCall(); {
	case input.Variable != "":
	case part.Kind() == celast.SelectKind:
		input = Input{Variable: variable(part.AsSelect().Operand()), Key: part.AsSelect().FieldName()}
	case call.FunctionName() == operators.Index:
		if key, isString := call.Args()[1].AsLiteral().(types.String); isString {
			input = Input{Variable: variable(call.Args()[0]), Key: string(key)}
		}
	}
	return input, input.Variable != ""
}
