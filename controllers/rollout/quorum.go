// Package rollout decides when voluntary changes may happen: evictions, restarts and stake changes.
// None of them reduces the online stake to two thirds of the total or less, unless a single
// validator has a third of the stake and the manifest allows a pause of the chain. The package is
// pure.
//
// The operator uses Budget and UpgradeLimiter. The deprecated functions offer single rules of posnet's control loop,
// each for one set of stakes.
package rollout

import "github.com/posnet/posnet/internal/control/converge"

// StakeRange is the minimum and maximum stake that a validator has while stakes change, in tokens.
// A decision based on ranges is valid for every combination of stakes within them.
type StakeRange struct {
	Name string
	Low  uint64
	High uint64
}

// NewStakeRange returns the range of a validator's stakes: the effective one, that of the newest
// block, and that of the spec. A validator that is joining or leaving has 0 among them.
//
// Deprecated: Only deprecated functions take a StakeRange. Set Low and High directly.
func NewStakeRange(name string, stakes ...uint64) StakeRange {
	return StakeRange(converge.NewStakeRange(name, stakes...))
}
