package experiment

// A run does not always reveal its value. A latency can be a lower bound, or be missing. That happens in the worst runs, so omitting
// them would make a setting look better than it is. Instead, each value counts as the span in which it lies.
//
// For example, a latency of at least 5 s against an exact one of 2 s is a difference from +3 s to infinity. Against another lower
// bound, it can be any difference.

import (
	"math"
	"slices"
)

// upperBoundMark is the opposite of lowerBoundMark.
const upperBoundMark = "<="

// span contains a true value. An end that is unknown is infinite.
type span struct{ low, high float64 }

// anyValue is the span without ends.
var anyValue = span{math.Inf(-1), math.Inf(1)}

func spanOf(s sample, exists bool) span {
	switch {
	case !exists:
		return anyValue
	case s.isLowerBound:
		return span{s.value, math.Inf(1)}
	default:
		return span{s.value, s.value}
	}
}

func (s span) minus(other span) span { return span{s.low - other.high, s.high - other.low} }

func (s span) isExact() bool { return s.low == s.high }

func (s span) hasOneEnd() bool { return math.IsInf(s.low, -1) != math.IsInf(s.high, 1) }

// distanceFromZero is 0 if the span contains 0.
func (s span) distanceFromZero() float64 { return max(0, s.low, -s.high) }

// ends returns nil for an infinite end, which JSON cannot express.
func (s span) ends() *[2]*float64 {
	var ends [2]*float64
	for i, end := range []float64{s.low, s.high} {
		if !math.IsInf(end, 0) {
			ends[i] = &end
		}
	}

	return &ends
}

// describe returns a text such as "+2 to +5" or ">=+2".
func (s span) describe(format func(float64) string) string {
	switch {
	case s == anyValue:
		return noValue
	case math.IsInf(s.high, 1):
		return lowerBoundMark + format(s.low)
	case math.IsInf(s.low, -1):
		return upperBoundMark + format(s.high)
	default:
		return format(s.low) + " to " + format(s.high)
	}
}

// describeValue is like describe, but names equal ends only once.
func (s span) describeValue(format func(float64) string) string {
	if s.isExact() {
		return format(s.low)
	}
	return s.describe(format)
}

// sortedEnds sorts the lower and the upper ends separately. The k-th smallest true value lies between the k-th of each.
func sortedEnds(spans []span) (lows, highs []float64) {
	for _, s := range spans {
		lows = append(lows, s.low)
		highs = append(highs, s.high)
	}

	slices.Sort(lows)
	slices.Sort(highs)
	return lows, highs
}

// medianSpan contains the median of the true values. It requires at least one span.
func medianSpan(spans []span) span {
	lows, highs := sortedEnds(spans)

	return span{median(lows), median(highs)}
}
