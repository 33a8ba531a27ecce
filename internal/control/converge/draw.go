package converge

import (
	"math"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// unknownWait is the drawWait of a key outside the validator set, which may be jailed or about to join.
const unknownWait = math.MaxUint64

// drawWait returns the number of blocks until a validator can propose.
func drawWait(set message.Validators, key types.PublicKey) uint64 {
	i := slices.IndexFunc(set.Validators, func(v message.Validator) bool { return v.Key == key })
	if i < 0 {
		return unknownWait
	}

	return max(set.Validators[i].DrawFrom, set.Height) - set.Height
}

func hasNewcomers(set message.Validators) bool {
	return slices.ContainsFunc(set.Validators, func(v message.Validator) bool { return v.DrawFrom > set.Height })
}

// proposers are the validators that a set needs in addition to a quorum. They extend the rule of package liveness to
// all later heights, at which the first to enter the draw can be alone in it.
type proposers struct {
	anyOf []int // the first among those that are sure to have stake
	allOf []int // may have stake, and may be in the draw before anyOf
}

// findProposers takes the drawWait of each validator of a set; nil: all can propose.
func findProposers(set []StakeRange, waits []uint64) (p proposers) {
	first := uint64(unknownWait)
	for i, wait := range waits {
		if set[i].Low > 0 {
			first = min(first, wait)
		}
	}

	for i, wait := range waits {
		switch {
		case set[i].High > 0 && (wait < first || wait == unknownWait && first > 0):
			p.allOf = append(p.allOf, i)
		case set[i].Low > 0 && wait == first:
			p.anyOf = append(p.anyOf, i)
		}
	}

	return p
}

func (p proposers) areCounted(counts func(int) bool) bool {
	isMissing := func(i int) bool { return !counts(i) }

	return !slices.ContainsFunc(p.allOf, isMissing) && (len(p.anyOf) == 0 || slices.ContainsFunc(p.anyOf, counts))
}

// maxUnavailable returns how many of some validators can be offline in any combination.
func (p proposers) maxUnavailable(validators []int) int {
	isOther := func(i int) bool { return !slices.Contains(validators, i) }

	switch {
	case p.areCounted(isOther):
		return len(validators)
	case proposers{allOf: p.allOf}.areCounted(isOther):
		return len(p.anyOf) - 1
	}
	return 0
}

// hasProposer reports whether some validators can propose at every height, with all stakes of the forecast.
func (f Forecast) hasProposer(counts func(int) bool) bool {
	return !slices.ContainsFunc(f.sets, func(set []StakeRange) bool { return !findProposers(set, f.drawWaits).areCounted(counts) })
}

// keepsQuorum reports whether some of the validators of a forecast can make blocks with all of its stakes.
func (f Forecast) keepsQuorum(validators []Validator, counts func(Validator) bool) bool {
	isLeft := func(i int) bool { return i < len(validators) && counts(validators[i]) }

	return f.shortfall(isLeft) == nil && f.hasProposer(isLeft)
}

// Liveness returns the network of a status, in which some validators vote.
func Liveness(s *v1alpha1.PosNetworkStatus, votes func(v1alpha1.ValidatorStatus) bool) (n liveness.Network) {
	for _, v := range s.ValidatorStatuses {
		n.Nodes = append(n.Nodes, liveness.Node{
			Name: v.Name, Stake: uint64(v.EffectiveStake), IsNewcomer: v.DrawFrom > 0, State: liveness.VotingIf(votes(v)),
		})
	}

	return n
}
