package proposer

import (
	"math"
	"slices"
	"time"

	"cel.dev/cel-go/common/operators"

	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/node/blockbuilder"
)

// Forecast predicts when time alone makes a builder rule true, provided that pool and height stay the same. It knows
// only the comparisons of idle and pool.age with a constant. It reads no clock.
type Forecast struct {
	rule *blockbuilder.Rule

	// The thresholds are the values at which a comparison has another result than a nanosecond earlier.
	idleThresholds []time.Duration
	ageThresholds  []time.Duration
}

// NewForecast returns the forecast of a rule.
func NewForecast(rule *blockbuilder.Rule) *Forecast {
	f := &Forecast{rule: rule}
	for _, c := range expression.Comparisons(rule) {
		switch c.Variable {
		case "idle":
			f.idleThresholds = append(f.idleThresholds, thresholdsOf(c)...)
		case "pool.age":
			f.ageThresholds = append(f.ageThresholds, thresholdsOf(c)...)
		}
	}
	return f
}

// ofIdle returns the forecast without the thresholds of pool.age.
func (f *Forecast) ofIdle() *Forecast {
	return &Forecast{rule: f.rule, idleThresholds: f.idleThresholds}
}

// thresholdsOf returns 2s for "idle >= duration('2s')", and a nanosecond more for "idle > duration('2s')".
func thresholdsOf(c expression.Comparison) []time.Duration {
	var nanoseconds float64 // exact for up to 104 days
	switch constant := c.Constant.Value().(type) {
	case time.Duration:
		nanoseconds = float64(constant)
	case int64:
		nanoseconds = float64(constant)
	case uint64:
		nanoseconds = float64(constant)
	case float64:
		nanoseconds = constant
	}
	if isReachable := nanoseconds >= 0 && nanoseconds < math.MaxInt64; !isReachable {
		return nil
	}

	reached := time.Duration(math.Ceil(nanoseconds))
	exceeded := time.Duration(math.Floor(nanoseconds)) + 1
	switch c.Operator {
	case operators.GreaterEquals, operators.Less:
		return []time.Duration{reached}
	case operators.Greater, operators.LessEquals:
		return []time.Duration{exceeded}
	}
	return []time.Duration{reached, exceeded}
}

// untilTrue returns the time until the first threshold at which the rule is true, if that is within a limit.
func (f *Forecast) untilTrue(in blockbuilder.Inputs, limit time.Duration) (wait time.Duration, ok bool) {
	for _, offset := range f.crossings(in, 0, limit) {
		if f.holdsAt(in, offset) {
			return offset, true
		}
	}
	return 0, false
}

// untilTrueFor returns the time until a rule that a threshold has just made true will have been true for a period.
// With "idle >= duration('2s')", a period of 100 ms and an idle time of 2.03 s, that is 70 ms.
//
// ok is false if there is nothing to wait for: the rule would be true without that threshold, or it is false again at
// the end of the period.
func (f *Forecast) untilTrueFor(in blockbuilder.Inputs, period time.Duration) (wait time.Duration, ok bool) {
	for _, offset := range f.crossings(in, -period, 0) {
		wasFalse := !f.holdsAt(in, offset-1)
		if wasFalse && f.holdsAt(in, offset+period) {
			wait, ok = offset+period, true
		}
	}
	return wait, ok
}

// crossings returns the offsets from now at which a variable reaches a threshold, in ascending order. They are
// greater than after, and at most until.
func (f *Forecast) crossings(in blockbuilder.Inputs, after, until time.Duration) (offsets []time.Duration) {
	add := func(value time.Duration, thresholds []time.Duration) {
		for _, threshold := range thresholds {
			if offset := threshold - value; offset > after && offset <= until {
				offsets = append(offsets, offset)
			}
		}
	}

	add(in.Idle, f.idleThresholds)
	if in.Size > 0 { // an empty pool does not age
		add(in.Age, f.ageThresholds)
	}

	slices.Sort(offsets)
	return offsets
}

// holdsAt evaluates the rule for an offset from now, which can be negative.
func (f *Forecast) holdsAt(in blockbuilder.Inputs, offset time.Duration) bool {
	in.Idle = max(0, in.Idle+offset)
	if in.Size > 0 {
		in.Age = max(0, in.Age+offset)
	}

	holds, err := f.rule.Eval(in)
	return holds && err == nil
}
