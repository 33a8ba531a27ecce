package expression_test

import (
	"fmt"
	"testing"

	"cel.dev/cel-go/cel"

	"github.com/posnet/posnet/internal/basics/expression"
)

func TestInputs(t *testing.T) {
	language := expression.New("test", "", "", map[string]*cel.Type{
		"a": cel.IntType, "b.c": cel.IntType, "unknown": cel.IntType, "m": cel.MapType(cel.StringType, cel.IntType),
	})
	values := map[string]any{"a": 1, "b.c": 2, "m": map[string]int64{"x": 3, "y-1": 4}}

	for text, want := range map[string]string{
		`true`:                                "[] []",
		`a == 1 && b.c == 0`:                  "[a b.c] [b.c]",
		`a == 0 && b.c == 0 && m.x == 3`:      "[a b.c m.x] [a b.c]",
		`a == 0 || m['y-1'] + m.x == 0`:       "[a m.x m['y-1']] [a m.x m['y-1']]",
		`!(a == 1 || b.c == 0)`:               "[a b.c] [a]",
		`unknown == 1 && m == {}`:             "[m unknown] [m]",
		`m[a == 1 ? 'x' : 'y-1'] == 0`:        "[a m] [a m]",
		`a == 0 || (b.c == 2 && !('x' in m))`: "[a b.c m] [a m]",
	} {
		e, err := language.Compile(text)
		if err != nil {
			t.Fatal(err)
		}

		if got := fmt.Sprint(expression.Inputs(e), expression.DecisiveInputs(e, values)); got != want {
			t.Errorf("%s: all and the decisive inputs are %s, want %s", text, got, want)
		}
	}
}
