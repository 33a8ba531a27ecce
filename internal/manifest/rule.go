package manifest

import (
	"fmt"
	"strings"
	"sync"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/ext"
	"k8s.io/apimachinery/pkg/api/resource"
)

// rule is a validation rule of a CRD in CEL.
type rule struct {
	Rule              string `json:"rule"`
	Message           string `json:"message"`
	MessageExpression string `json:"messageExpression"`
	FieldPath         string `json:"fieldPath"`

	compileOnce sync.Once
	program     cel.Program        // nil if there is none
	message     func() cel.Program // nil if there is none; only an invalid value needs it
}

// compile runs on first use, because most rules are about fields that a manifest omits. An error is a bug, because the CRD
// is generated and tested.
func (r *rule) compile() {
	if strings.Contains(r.Rule, "oldSelf") { // compares an object with its update
		return
	}

	r.program = mustCompile(r.Rule)
	if r.MessageExpression != "" {
		r.message = sync.OnceValue(func() cel.Program { return mustCompile(r.MessageExpression) })
	}
}

func mustCompile(expression string) cel.Program {
	program, err := compileCEL(expression)
	if err != nil {
		panic("manifest: invalid rule in the embedded CRD: " + err.Error())
	}
	return program
}

// check evaluates the rule for a value. It returns an empty string if the value is valid,
// and the rule's message otherwise.
func (r *rule) check(value any) string {
	if r.compileOnce.Do(r.compile); r.program == nil {
		return ""
	}
	self := map[string]any{"self": value}
	result, _, err := r.program.Eval(self)
	if err == nil && result == types.True {
		return ""
	}
	if r.message != nil {
		if text, _, err := r.message().Eval(self); err == nil {
			return fmt.Sprint(text.Value())
		}
	}
	return r.Message
}

func compileCEL(expression string) (cel.Program, error) {
	environment, err := celEnvironment()
	if err != nil {
		return nil, err
	}
	tree, issues := environment.Compile(expression)
	if issues.Err() != nil {
		return nil, fmt.Errorf("rule %q: %w", expression, issues.Err())
	}
	return environment.Program(tree)
}

// celEnvironment has the functions of Kubernetes that rules of the CRDs use. The library of
// Kubernetes itself would add 118 packages to the program.
var celEnvironment = sync.OnceValues(func() (*cel.Env, error) {
	list, text, quantity := cel.ListType(cel.DynType), cel.StringType, cel.DoubleType
	return cel.NewEnv(
		cel.Variable("self", cel.DynType),
		ext.Strings(),
		cel.Function("sum", cel.MemberOverload("list_sum", []*cel.Type{list}, cel.DynType, cel.UnaryBinding(sum))),
		cel.Function("indexOf", cel.MemberOverload("list_index_of", []*cel.Type{list, cel.DynType}, cel.IntType, cel.BinaryBinding(indexOf))),
		cel.Function("lastIndexOf", cel.MemberOverload("list_last_index_of", []*cel.Type{list, cel.DynType}, cel.IntType, cel.BinaryBinding(lastIndexOf))),
		cel.Function("isQuantity", cel.Overload("is_quantity", []*cel.Type{text}, cel.BoolType, cel.UnaryBinding(isQuantity))),
		cel.Function("quantity", cel.Overload("string_to_quantity", []*cel.Type{text}, quantity, cel.UnaryBinding(toQuantity))),
		cel.Function("compareTo", cel.MemberOverload("quantity_compare_to", []*cel.Type{quantity, quantity}, cel.IntType, cel.BinaryBinding(compareQuantities))),
	)
})

func sum(list ref.Val) ref.Val {
	var total ref.Val = types.IntZero
	for it := list.(traits.Lister).Iterator(); it.HasNext() == types.True; {
		total = total.(traits.Adder).Add(it.Next())
	}
	return total
}

func indexOf(list, item ref.Val) ref.Val {
	l := list.(traits.Lister)
	for i := types.IntZero; i < l.Size().(types.Int); i++ {
		if l.Get(i).Equal(item) == types.True {
			return i
		}
	}
	return types.IntNegOne
}

func lastIndexOf(list, item ref.Val) ref.Val {
	l := list.(traits.Lister)
	for i := l.Size().(types.Int) - 1; i >= 0; i-- {
		if l.Get(i).Equal(item) == types.True {
			return i
		}
	}
	return types.IntNegOne
}

func isQuantity(text ref.Val) ref.Val { return types.Bool(!types.IsError(toQuantity(text))) }

func toQuantity(text ref.Val) ref.Val {
	q, err := resource.ParseQuantity(string(text.(types.String)))
	if err != nil {
		return types.WrapErr(err)
	}
	return types.Double(q.AsApproximateFloat64())
}

func compareQuantities(a, b ref.Val) ref.Val { return a.(types.Double).Compare(b) }
