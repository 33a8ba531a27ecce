package rollout

import "github.com/posnet/posnet/internal/control/converge"

// Budget limits evictions.
type Budget struct {
	// Critical are the validators that the quorum needs even if all others are online, in the
	// order of the stake ranges.
	Critical []string
	// NonCritical is the number of other validators.
	NonCritical int
	// FullNodes have no stake. They need no budget, because their evictions do not affect the
	// quorum.
	FullNodes []string
	// MaxUnavailable is the greatest number of non-critical validators that can be offline, in
	// any combination, without loss of the quorum.
	MaxUnavailable int
	// IsClosed allows no eviction at all, also of full nodes and of pods that are not ready.
	IsClosed bool
	// Drained run on a host that is being drained, and may be evicted. NonCritical does not include them.
	Drained []string
	// CoversFullNodes counts the full nodes as non-critical, because they have the only other copies of the chain.
	CoversFullNodes bool
	// HoldsUnready also limits the evictions of pods that run but are not ready, for the sake of their volumes.
	HoldsUnready bool
	// LastCopies have blocks on a local volume that no other node has. Each has a budget of its own, which admits no
	// eviction. Critical, NonCritical and Drained do not include them.
	LastCopies []string
}

// NewBudget returns the budget for validators with these stakes.
//
// Deprecated: It ignores jail terms and new proposers. Read the network's PodDisruptionBudgets, or fill in a Budget.
func NewBudget(stakes []StakeRange) Budget {
	set := make([]converge.StakeRange, len(stakes))
	for i, s := range stakes {
		set[i] = converge.StakeRange(s)
	}

	return Budget(converge.NewForecast(set).Budget())
}
