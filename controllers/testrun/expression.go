package testrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"cel.dev/cel-go/cel"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/expression"
	"github.com/posnet/posnet/internal/printable"
)

// loadPrefix is that of the variables that require a load.
const loadPrefix = "load."

// perNode is the type of the variables that have a number for each node, or for each dev account.
var perNode = cel.MapType(cel.StringType, cel.IntType)

var flagPerNode = cel.MapType(cel.StringType, cel.BoolType)

var expressions = expression.New("expression", "blocks >= 5 && lag == 0",
	"an expression is a CEL condition without macros. It can use the ints height, blocks, lag, maxRound, pool, "+
		"equivocations, load.sent, load.committed and load.rejected, the doubles onlineStake and load.slowdown, "+
		"the durations maxBlockTime, load.p50 and load.p99, which are compared with values such as duration('10s'), "+
		"the bool fair, and won, missed, restarts, heights and stake, which have a number per node, as in won.alice >= 1. "+
		"With staking, there are also the int burned; jailed, banned, ownStake, rewards and slashed per node; "+
		"and balance, delegated and unbonding per dev account",
	map[string]*cel.Type{
		"height": cel.IntType, "blocks": cel.IntType, "lag": cel.IntType, "equivocations": cel.IntType,
		"maxRound": cel.IntType, "pool": cel.IntType,
		"onlineStake": cel.DoubleType, "maxBlockTime": cel.DurationType, "fair": cel.BoolType,
		"won": perNode, "missed": perNode, "restarts": perNode, "heights": perNode, "stake": perNode,
		"burned": cel.IntType, "jailed": flagPerNode, "banned": flagPerNode,
		"ownStake": perNode, "rewards": perNode, "slashed": perNode,
		"balance": perNode, "delegated": perNode, "unbonding": perNode,
		"load.sent": cel.IntType, "load.committed": cel.IntType, "load.rejected": cel.IntType,
		"load.p50": cel.DurationType, "load.p99": cel.DurationType, "load.slowdown": cel.DoubleType,
	})

// values returns the values of the variables, except for latencies. Those that are not known yet are missing.
func (u *update) values(s *v1alpha1.TestStepStatus) map[string]any {
	byNode := func(value func(v1alpha1.TestedNode) int64) map[string]int64 {
		out := map[string]int64{}
		for _, n := range u.status.Nodes {
			out[n.Name] = value(n)
		}
		return out
	}

	v := map[string]any{
		"height":        s.Height,
		"blocks":        s.Height - s.FromHeight,
		"maxBlockTime":  s.MaxBlockTime.Duration,
		"maxRound":      s.MaxRound,
		"lag":           u.lag,
		"equivocations": u.status.Network.Equivocations,
		"onlineStake":   float64(u.connectedStake(nil)) / float64(max(u.Network.Status.TotalStake, 1)),
		"won":           byNode(func(n v1alpha1.TestedNode) int64 { return s.Won[n.Name] }),
		"missed":        byNode(func(n v1alpha1.TestedNode) int64 { return s.Missed[n.Name] }),
		"restarts":      byNode(func(n v1alpha1.TestedNode) int64 { return n.Restarts }),
		"heights":       byNode(func(n v1alpha1.TestedNode) int64 { return n.Height }),
		"stake":         byNode(func(n v1alpha1.TestedNode) int64 { return n.Stake }),
	}
	u.addStakingValues(v)

	if size, isKnown := u.largestPool(); isKnown {
		v["pool"] = size
	}
	if f := u.Network.Status.Fairness; f != nil && f.Draws > 0 {
		v["fair"] = f.Fair
	}
	if s.Load != nil {
		v["load.sent"] = s.Load.Sent
		v["load.committed"] = s.Load.Committed
		v["load.rejected"] = s.Load.Rejected
	}
	return v
}

// withLatency returns a copy of the values that includes latencies.
func (u *update) withLatency(values map[string]any, p50, p99 time.Duration) map[string]any {
	v := maps.Clone(values)
	v["load.p50"] = p50
	v["load.p99"] = p99
	if first := u.status.Steps[0].Load; first != nil && first.Committed > 0 && first.P50.Duration > 0 {
		v["load.slowdown"] = float64(p50) / float64(first.P50.Duration)
	}
	return v
}

// forever stands for the latency of a transfer that is never committed. It leaves room for arithmetic.
const forever = 1000 * time.Hour

// eval evaluates an expression in the current step.
func (u *update) eval(e *expression.Expression, s *v1alpha1.TestStepStatus) result {
	values := u.values(s)
	if s.Load == nil || s.Load.P50.Duration == 0 || !uses(e, loadPrefix) {
		return evalWith(e, values)
	}

	r := evalWith(e, u.withLatency(values, s.Load.P50.Duration, s.Load.P99.Duration))
	if s.Load.Committed > 0 {
		return r
	}

	// All transfers still wait, so their ages are lower bounds. The result counts if waiting cannot change it.
	if r.isTrue == evalWith(e, u.withLatency(values, forever, forever)).isTrue {
		return r
	}
	return evalWith(e, values)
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
	values  string // that it has used, see describe
	missing string // why the expression has no value yet
	err     error  // a runtime error
}

func evalWith(e *expression.Expression, values map[string]any) result {
	activation, err := cel.NewActivation(values)
	if err != nil {
		return result{err: err}
	}
	isTrue, err := e.Eval(activation)
	if err == nil {
		return result{isTrue: isTrue, values: describe(e, values)}
	}
	for _, name := range e.Variables() {
		if _, isKnown := values[name]; !isKnown {
			return result{missing: fmt.Sprintf("%s is not known yet", name)}
		}
	}
	return result{err: err}
}

// describe returns the values that an expression uses, such as "blocks = 3, lag = 1".
func describe(e *expression.Expression, values map[string]any) string {
	var list []string
	for _, name := range e.Variables() {
		if value, isKnown := values[name]; isKnown {
			list = append(list, name+" = "+formatValue(value))
		}
	}
	return cmp.Or(strings.Join(list, ", "), "the expression is constant")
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
