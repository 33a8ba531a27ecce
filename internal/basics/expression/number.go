package expression

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"cel.dev/cel-go/common/types"
)

// maxMagnitude of a result leaves room for sums and differences.
const maxMagnitude = 1e100

// CompileNumber parses and type-checks an expression whose result is an int, a uint or a double.
func (l *Language) CompileNumber(text string) (*Expression, error) {
	if strings.TrimSpace(text) == "" {
		return nil, fmt.Errorf("the %s is empty: write one whose result is a number", l.name)
	}
	e, err := l.compile(text)
	if err != nil {
		return nil, err
	}

	result, advice := e.checked.OutputType(), ""
	switch result.Kind() {
	case types.IntKind, types.UintKind, types.DoubleKind:
		return e, nil
	case types.BoolKind:
		advice = `: write "CONDITION ? 1 : 0"`
	case types.DurationKind:
		advice = `: for seconds, write "double(int(DURATION)) / 1e9"`
	}
	return nil, fmt.Errorf("%s %q: the result is of type %s, and must be a number%s", l.name, truncate(text), result, advice)
}

// EvalNumber returns the result of an expression of CompileNumber, as the shortest text that identifies it. There is
// none after a runtime error, or if the result is NaN or beyond maxMagnitude.
func (e *Expression) EvalNumber(values map[string]any) (text string, ok bool) {
	out, _, err := e.program.Eval(values)
	if err != nil {
		return "", false
	}

	number, isDouble := out.Value().(float64)
	switch {
	case !isDouble:
		return fmt.Sprint(out.Value()), true
	case math.IsNaN(number) || math.Abs(number) > maxMagnitude:
		return "", false
	case number == 0: // also -0
		return "0", true
	}
	return strconv.FormatFloat(number, 'g', -1, 64), true
}
