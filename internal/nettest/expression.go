package nettest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"cel.dev/cel-go/cel"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/basics/printable"
)

// values are those of the variables at one moment.
type values struct {
	known map[string]any // except for latencies
	span  *v1alpha1.TestStepStatus

	load        *v1alpha1.TestLoadStatus // nil: latencies are not known
	baseLatency time.Duration            // for load.slowdown; 0: not known
}

// forever stands for the latency of a transfer that is never committed. It leaves room for arithmetic.
const forever = 1000 * time.Hour

func (v values) eval(e *expression.Expression) result {
	if v.load == nil || v.load.P50.Duration == 0 || !uses(e, loadPrefix) {
		return v.evalKnown(e)
	}

	r := v.withLatency(v.load.P50.Duration, v.load.P99.Duration).evalKnown(e)
	if v.load.Committed > 0 {
		return r
	}

	// All transfers still wait, so their ages are lower bounds. The result counts if waiting cannot change it.
	if r.isTrue == v.withLatency(forever, forever).evalKnown(e).isTrue {
		return r
	}
	return v.evalKnown(e)
}

func (v values) withLatency(p50, p99 time.Duration) values {
	v.known = maps.Clone(v.known)
	v.known["load.p50"] = p50
	v.known["load.p99"] = p99
	if v.baseLatency > 0 {
		v.known["load.slowdown"] = float64(p50) / float64(v.baseLatency)
	}
	return v
}

// evalKnown has a result if the known values decide it: "false && x" is false for any x.
func (v values) evalKnown(e *expression.Expression) result {
	r := result{expression: e, known: v.known, span: v.span}

	activation, err := cel.NewActivation(v.known)
	if err == nil {
		r.isTrue, err = e.Eval(activation)
	}
	if err == nil {
		return r
	}

	for _, input := range expression.Inputs(e) {
		if _, isKnown := lookUp(v.known, input); !isKnown {
			r.missing = input.String() + " is not known yet"
			return r
		}
	}
	r.err = err
	return r
}

func lookUp(known map[string]any, input expression.Input) (value any, isKnown bool) {
	value, isKnown = known[input.Variable]
	if input.Key == "" {
		return value, isKnown
	}

	switch m := value.(type) {
	case map[string]int64:
		value, isKnown = m[input.Key]
	case map[string]bool:
		value, isKnown = m[input.Key]
	}
	return value, isKnown
}

// uses reports whether an expression has a variable that begins with one of the prefixes.
func uses(e *expression.Expression, prefixes ...string) bool {
	return slices.ContainsFunc(e.Variables(), func(name string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	})
}

// result is that of an expression, which can use values that are not known yet.
type result struct {
	isTrue  bool
	missing string // why the expression has no value yet
	err     error  // a runtime error

	expression *expression.Expression
	known      map[string]any
	span       *v1alpha1.TestStepStatus
}

// values returns those that the expression uses, such as "blocks = 3, won.alice = 1".
func (r result) values() string {
	var list []string
	for _, input := range expression.Inputs(r.expression) {
		if value, isKnown := lookUp(r.known, input); isKnown {
			list = append(list, input.String()+" = "+formatValue(value))
		}
	}
	return cmp.Or(strings.Join(list, ", "), "no variable affects the result")
}

// zeroInputs returns the inputs of the expression that are 0 or false, such as "blocks,won.alice".
func (r result) zeroInputs() string {
	var names []string
	for _, input := range expression.Inputs(r.expression) {
		if value, isKnown := lookUp(r.known, input); isKnown && isZero(value) {
			names = append(names, input.String())
		}
	}
	return printable.Line(strings.Join(names, ","), maxEvidenceBytes)
}

// isZero has the precision of formatValue.
func isZero(value any) bool {
	if d, isDuration := value.(time.Duration); isDuration {
		return d.Round(time.Millisecond) == 0
	}
	return slices.Contains([]any{0, int64(0), uint64(0), 0.0, false}, value)
}

func formatValue(value any) string {
	switch value := value.(type) {
	case float64:
		return fmt.Sprintf("%.3g", value)
	case time.Duration:
		return value.Round(time.Millisecond).String()
	case map[string]int64:
		return formatMap(value)
	case map[string]bool:
		return formatMap(value)
	}
	return fmt.Sprint(value)
}

func formatMap[T any](values map[string]T) string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		list = append(list, fmt.Sprintf("%s: %v", name, values[name]))
	}
	return "{" + printable.Truncate(strings.Join(list, ", "), 200) + "}"
}
