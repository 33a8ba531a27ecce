package expression

import (
	"cel.dev/cel-go/cel"
	celast "cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types/ref"
)

// Comparison is a part of an expression that compares a variable with a constant. The variable is the left operand:
// "2 < x" has the operator of "x > 2".
type Comparison struct {
	Variable string // the expression may convert it with int and double
	Operator string // such as operators.Less
	Constant ref.Val
}

// mirrored has each operator that compares, and its equivalent for swapped operands.
var mirrored = map[string]string{
	operators.Equals:        operators.Equals,
	operators.NotEquals:     operators.NotEquals,
	operators.Less:          operators.Greater,
	operators.LessEquals:    operators.GreaterEquals,
	operators.Greater:       operators.Less,
	operators.GreaterEquals: operators.LessEquals,
}

// Comparisons returns all comparisons of a variable with a constant. A constant is any operand without variables, such
// as "60 * 1000". One whose evaluation fails is left out.
func Comparisons(e *Expression) []Comparison {
	var found []Comparison
	add := func(left celast.Expr, operator string, right celast.Expr) {
		variable, isVariable := e.asVariable(left)
		if !isVariable {
			return
		}
		if constant, isConstant := e.asConstant(right); isConstant {
			found = append(found, Comparison{Variable: variable, Operator: operator, Constant: constant})
		}
	}

	celast.PostOrderVisit(e.ast.Expr(), celast.NewExprVisitor(func(part celast.Expr) {
		call := part.AsCall()
		if swapped, compares := mirrored[call.FunctionName()]; compares {
			add(call.Args()[0], call.FunctionName(), call.Args()[1])
			add(call.Args()[1], swapped, call.Args()[0])
		}
	}))
	return found
}

// asVariable returns the variable that a part consists of, apart from conversions to numbers.
func (e *Expression) asVariable(part celast.Expr) (name string, ok bool) {
	switch call := part.AsCall(); call.FunctionName() {
	case overloads.TypeConvertInt, overloads.TypeConvertDouble:
		return e.asVariable(call.Args()[0])
	}

	input, isInput := asInput(e.ast, part)
	return input.Variable, isInput && input.Key == ""
}

// asConstant evaluates a part without values for the variables, which fails if the result depends on one.
func (e *Expression) asConstant(part celast.Expr) (value ref.Val, ok bool) {
	environment, err := e.language.environment()
	if err != nil {
		return nil, false
	}

	ast := celast.NewCheckedAST(celast.NewAST(part, e.ast.SourceInfo()), e.ast.TypeMap(), e.ast.ReferenceMap())
	program, err := environment.PlanProgram(ast, cel.CostLimit(maxCost))
	if err != nil {
		return nil, false
	}

	value, _, err = program.Eval(cel.NoVars())
	return value, err == nil
}
