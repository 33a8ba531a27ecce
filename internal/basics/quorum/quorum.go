// Package quorum has the thresholds of stake on which consensus depends. Amounts are below 2^53, so nothing overflows.
package quorum

// WeightDelay is the number of blocks after which a change of weight counts: block H decides the weights of H+2.
const WeightDelay = 2

// Stake is an amount of tokens. The API of Kubernetes has only signed integers.
type Stake interface{ ~uint64 | ~int64 }

// Margin measures how far a stake is above two thirds of the total, in thirds of a token.
func Margin[S Stake](stake, total S) int64 { return 3*int64(stake) - 2*int64(total) }

// IsReached reports whether a stake can commit blocks: it is more than two thirds of the total.
func IsReached[S Stake](stake, total S) bool { return stake >= Needed(total) }

// Needed returns the smallest stake that can commit blocks.
func Needed[S Stake](total S) S { return 2*total/3 + 1 }

// IsBlockedBy reports whether there is no quorum without a stake: it is a third of the total or more.
func IsBlockedBy[S Stake](stake, total S) bool { return !IsReached(total-min(stake, total), total) }

// ExceedsThird reports whether a stake is more than a third of the total, so that it includes an honest validator.
func ExceedsThird[S Stake](stake, total S) bool { return stake > total/3 }
