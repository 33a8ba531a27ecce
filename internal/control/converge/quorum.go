package converge

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
)

// StakeRange is the minimum and maximum stake that a validator has while stakes change, in tokens.
// A decision based on ranges is valid for every combination of stakes within them.
type StakeRange struct {
	Name string
	Low  uint64
	High uint64
}

// NewStakeRange returns the range of a validator's stakes. A validator that is joining or leaving has 0 among them.
func NewStakeRange(name string, stakes ...uint64) StakeRange {
	return StakeRange{Name: name, Low: slices.Min(stakes), High: slices.Max(stakes)}
}

// weight is the amount by which stakeTotals.margin decreases in the worst case when the validator
// goes offline. For a constant stake it is three times the stake.
func (s StakeRange) weight() uint64 { return 2*s.High + s.Low }

// stakeTotals sums up stakes for the worst case: the maximum of offline validators, and the minimum
// of the others.
type stakeTotals struct{ counted, total uint64 }

func (t *stakeTotals) addCounted(s StakeRange)   { t.counted += s.Low; t.total += s.Low }
func (t *stakeTotals) addUncounted(s StakeRange) { t.total += s.High }
func (t *stakeTotals) isQuorum() bool            { return quorum.IsReached(t.counted, t.total) }

// margin is positive if the counted stake is a quorum.
func (t *stakeTotals) margin() int64 { return quorum.Margin(t.counted, t.total) }

// sumStakes sums up a set of stakes, of which those at some indexes count.
func sumStakes(set []StakeRange, counts func(int) bool) *stakeTotals {
	var t stakeTotals
	for i, s := range set {
		if counts(i) {
			t.addCounted(s)
		} else {
			t.addUncounted(s)
		}
	}
	return &t
}

// isCritical reports whether the quorum needs a validator even if all others count.
func isCritical(set []StakeRange, validator int) bool {
	return set[validator].High > 0 && !sumStakes(set, func(i int) bool { return i != validator }).isQuorum()
}
