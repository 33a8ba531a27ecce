package converge

import "slices"

// Budget limits evictions.
type Budget struct {
	// Critical are the validators that the quorum needs even if all others are online, now and when the stakes have
	// settled.
	Critical []string
	// NonCritical is the number of other validators.
	NonCritical int
	// FullNodes have no stake. They need no budget, because their evictions do not affect the quorum.
	FullNodes []string
	// MaxUnavailable is the greatest number of non-critical validators that can be offline, in any combination,
	// without loss of the quorum or the last proposer. It is 0 while the chain needs one of them for the time being.
	MaxUnavailable int
	// IsClosed allows no eviction at all, also of full nodes and of pods that are not ready.
	IsClosed bool
}

// Budget returns the budget that keeps the quorum with all stakes of the forecast.
func (f Forecast) Budget() Budget {
	return f.budget(func(i int) bool { return !f.hasStake(i) }, len(f.critical))
}

// budget returns the budget of a forecast whose first entries are nodes. The others never have a pod, and thus use up
// an eviction.
func (f Forecast) budget(isFullNode func(int) bool, nodes int) Budget {
	var b Budget
	var shared []int
	for i, isCritical := range f.critical {
		switch name := f.sets[0][i].Name; {
		case isFullNode(i):
			b.FullNodes = append(b.FullNodes, name)
		case isCritical && i < nodes:
			b.Critical = append(b.Critical, name)
		default:
			shared = append(shared, i)
		}
	}

	b.NonCritical = len(shared)
	b.MaxUnavailable = len(shared)
	for _, set := range f.sets {
		b.MaxUnavailable = min(b.MaxUnavailable, maxUnavailable(set, shared, f.critical),
			findProposers(set, f.drawWaits).maxUnavailable(shared))
	}

	return b
}

// maxUnavailable returns how many of some validators can be offline in any combination.
//
// If all validators are online with their minimum stake, the margin is the sum of all minimums. A group can therefore
// go offline if its weights add up to less than that. The worst group of a given size has the greatest weights.
//
// Validators with a budget of their own can be down at any time. That matters if the set would survive it.
func maxUnavailable(set []StakeRange, validators []int, hasOwnBudget []bool) int {
	var margin, offline uint64
	for i, s := range set {
		margin += s.Low
		if hasOwnBudget[i] && !isCritical(set, i) {
			offline += s.weight()
		}
	}

	weights := make([]uint64, len(validators))
	for i, validator := range validators {
		weights[i] = set[validator].weight()
	}
	slices.Sort(weights)
	slices.Reverse(weights)

	for i, weight := range weights {
		offline += weight
		if offline >= margin {
			return i
		}
	}

	return len(weights)
}

func newBudget(s *State, f Forecast) *Budget {
	// A validator that is banned or leaving has no stake either, but must not become the full node that serves all
	// clients.
	isFullNode := func(i int) bool {
		return i < len(s.Validators) && s.Validators[i].Stake == 0 && !s.Validators[i].IsLeaving && !f.hasStake(i)
	}
	b := f.budget(isFullNode, len(s.Validators))

	// Kubernetes counts a ready pod as available, although its node may not vote.
	for i, v := range s.Validators {
		if v.PodReady && v.PodRunning && !v.Online && !f.critical[i] && !isFullNode(i) {
			b.MaxUnavailable = max(0, b.MaxUnavailable-1)
		}
	}

	// If no ready pod has ever responded, the way to them is broken, and the stakes may have changed unseen.
	isBlind := s.Chain == nil && !s.IsStarting && slices.ContainsFunc(s.Validators, Validator.mayVote)
	b.IsClosed = isBlind || slices.ContainsFunc(s.Validators, Validator.isIrreplaceable)

	return &b
}
