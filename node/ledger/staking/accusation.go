package staking

import (
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/types"
)

// noteAbsences extends or ends each validator's run of absences. The proposers of the blocks in a run are
// its accusers. A block that does not count for a validator ends its run, because that proposer accuses no one.
func (b *Block) noteAbsences(proposer types.PublicKey, present map[types.PublicKey]bool) {
	height := b.height + 1

	for i := range b.validators {
		v := &b.validators[i]
		if v.key == proposer {
			v.ProposedAt = height
		}

		if signed, isMember := present[v.key]; signed || !isMember || !v.isCounted() {
			v.AbsentSince = 0
		} else if v.AbsentSince == 0 {
			v.AbsentSince = height
		}
	}
}

// isAccused reports whether the accusers of a validator have at least a third of the weight. Absence cannot be
// proved, but such a group has an honest member.
func (s *State) isAccused(v *validator) bool {
	if v.AbsentSince == 0 {
		return false
	}

	var accusers uint64
	for i := range s.validators {
		if other := &s.validators[i]; other != v && other.ProposedAt >= v.AbsentSince {
			accusers += other.Granted
		}
	}

	total := s.totalGranted()
	return !quorum.IsReached(total-accusers, total)
}
