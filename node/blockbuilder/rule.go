// Package blockbuilder decides when a validator creates a block and selects its records. The
// conditions are builder rules written in CEL.
package blockbuilder

import (
	"fmt"
	"strings"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"

	"github.com/posnet/posnet/internal/basics/expression"
)

// manual is the rule of a chain that grows only when it is mined. It evaluates like false, but also holds back the
// blocks that staking and new validators wait for.
const manual = "manual"

// IsManual reports whether a text is the rule manual.
func IsManual(text string) bool { return strings.TrimSpace(text) == manual }

var rules = expression.New("builder rule", "pool.size >= 3",
	"a rule is a CEL expression without macros that returns a bool. It can use the ints pool.size, pool.bytes and height "+
		"and the durations pool.span, pool.age and idle, which are compared with values such as duration('90s')",
	map[string]*cel.Type{
		"pool.size": cel.IntType, "pool.bytes": cel.IntType, "pool.span": cel.DurationType,
		"pool.age": cel.DurationType, "idle": cel.DurationType, "height": cel.IntType, manual: cel.BoolType,
	})

// Inputs are the values of the variables of a rule.
type Inputs struct {
	Size   int           // pending records that the block could include
	Bytes  int           // their encoded size
	Span   time.Duration // time between the oldest and the newest arrival; 0 for an empty pool
	Age    time.Duration // time since the oldest arrival; 0 for an empty pool
	Idle   time.Duration // time since the last block
	Height uint64        // height of the next block
}

// ResolveName implements cel.Activation.
func (in Inputs) ResolveName(name string) (any, bool) {
	switch name {
	case "pool.size":
		return types.Int(in.Size), true
	case "pool.bytes":
		return types.Int(in.Bytes), true
	case "pool.span":
		return types.Duration{Duration: in.Span}, true
	case "pool.age":
		return types.Duration{Duration: in.Age}, true
	case "idle":
		return types.Duration{Duration: in.Idle}, true
	case "height":
		return types.Int(in.Height), true
	case manual:
		return types.False, true
	}
	return nil, false
}

// Parent implements cel.Activation.
func (in Inputs) Parent() cel.Activation { return nil }

// Rule is a compiled builder rule: the condition for creating a block. If Eval fails, for example by a
// division by zero, callers treat the result as false.
type Rule = expression.Expression

// Compile parses and type-checks a rule.
func Compile(text string) (*Rule, error) {
	rule, err := rules.Compile(text)
	if err == nil && !IsManual(text) && expression.Uses(rule, manual) > 0 {
		return nil, fmt.Errorf("builder rule %.120q: %s must be the whole rule: remove it, or all else", text, manual)
	}

	return rule, err
}
