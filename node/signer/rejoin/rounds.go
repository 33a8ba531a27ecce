package rejoin

import "github.com/posnet/posnet/node/types"

const (
	// maxUnconfirmedRounds is how far a report can raise the floor above the rounds that enough stake confirms. The
	// others may have to time out in each of these rounds, so a false report must not count in full.
	maxUnconfirmedRounds = 8
	// leaderConfirmationDivisor gives the stake that confirms a round for a validator that the others follow at once: a
	// hundredth. A false report costs no time then, and such a validator needs few others to advance.
	leaderConfirmationDivisor = 100
)

// highestRound returns the highest round of a height that other validators had reached.
//
// A quorum had reached the round before the validator's own. Without the validator and the liars, more than a third
// of the stake remains, and confirms that round or is missing.
func (r *floorRule) highestRound(h nextHeight, missing []types.PublicKey) uint32 {
	rounds := map[types.PublicKey]uint32{}
	for _, key := range r.others(h) {
		if s := r.reports[key]; s.Height == h.Number {
			rounds[key] = s.Round
		}
	}

	var highest, confirmed uint32
	for _, round := range rounds {
		stake := stakeOf(h.Validators, missing...)
		for key, other := range rounds {
			if other >= round {
				stake += stakeOf(h.Validators, key)
			}
		}

		highest = max(highest, round)
		if r.confirms(h.Validators, stake) {
			confirmed = max(confirmed, round)
		}
	}

	return min(highest, confirmed+maxUnconfirmedRounds)
}

// confirms reports whether validators with this stake confirm a round.
func (r *floorRule) confirms(validators *types.ValidatorSet, stake uint64) bool {
	if !isQuorumWithout(validators, r.config.Self) {
		return stake > validators.Total()/leaderConfirmationDivisor
	}

	return !validators.IsQuorum(validators.Total() - stake)
}
