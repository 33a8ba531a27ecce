package ledger

import (
	"bytes"
	"slices"

	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// Guest is a user of the line console who takes part in the draw.
type Guest struct {
	Session        types.PublicKey // signs the guest's records
	Host           types.PublicKey // validator that runs the console
	Balance        uint64          // weight in the draw, 1 to types.MaxAmount tokens
	Nonce          uint64          // next nonce of the guest's account
	BPM            uint64          // latest reading
	ReadingPending bool            // the latest reading is not in a block yet
	EligibleFrom   uint64          // first height at which the guest is drawn
	EligibleUntil  uint64          // first height at which it is no longer drawn; 0 while it stays
}

// isEligibleAt reports whether the guest takes part in the draw at a height.
func (g *Guest) isEligibleAt(height uint64) bool {
	return g.EligibleFrom <= height && (g.EligibleUntil == 0 || height < g.EligibleUntil)
}

// Participants returns the participants in the draw of the next height, sorted by ID: eligible
// validators and guests. If no validator is eligible yet, for example because all were replaced
// at once, all validators take part. Otherwise the chain would halt.
func (s *State) Participants() []lottery.Participant {
	height := s.height + 1
	list := EligibleValidators(s.validators, height)
	for session, g := range s.guests {
		if g.isEligibleAt(height) {
			list = append(list, lottery.Participant{ID: session, Weight: g.Balance, Host: g.Host, Guest: true})
		}
	}
	slices.SortFunc(list, func(a, b lottery.Participant) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	return list
}

// EligibleValidators returns the validators in the draw of a height, sorted by ID. Without
// guests these are all participants.
func EligibleValidators(set *types.ValidatorSet, height uint64) []lottery.Participant {
	list := make([]lottery.Participant, 0, set.Len())
	all := noneEligible(set, height)
	for i := range set.Len() {
		if v := set.At(i); all || v.EligibleFrom <= height {
			list = append(list, lottery.Participant{ID: v.Key, Weight: v.Stake, Host: v.Key})
		}
	}
	return list
}

// noneEligible reports whether no validator is eligible yet. All of them are drawn then.
func noneEligible(set *types.ValidatorSet, height uint64) bool {
	for i := range set.Len() {
		if set.At(i).EligibleFrom <= height {
			return false
		}
	}
	return true
}

// HasNewcomers reports whether a validator of the next two heights is not eligible for the draw yet. Until it is, a quorum
// may lack a proposer.
func (s *State) HasNewcomers() bool {
	return !allEligible(s.validators, s.height+1) || !allEligible(s.nextValidators, s.height+1)
}

func allEligible(set *types.ValidatorSet, height uint64) bool {
	for i := range set.Len() {
		if set.At(i).EligibleFrom > height {
			return false
		}
	}
	return true
}

// IsDrawn reports whether a validator or a guest takes part in the draw of the next height.
func (s *State) IsDrawn(id types.PublicKey) bool {
	_, ok := s.participant(id)
	return ok
}

// participant returns a participant in the draw of the next height by its id.
func (s *State) participant(id types.PublicKey) (lottery.Participant, bool) {
	height := s.height + 1
	if v, ok := s.validators.ByKey(id); ok {
		return lottery.Participant{ID: id, Weight: v.Stake, Host: id}, v.EligibleFrom <= height || noneEligible(s.validators, height)
	}
	g, ok := s.guests[id]
	return lottery.Participant{ID: id, Weight: g.Balance, Host: g.Host, Guest: true}, ok && g.isEligibleAt(height)
}

// Guest returns the guest with this session key. It can be one that has not entered the draw
// yet or is leaving it.
func (s *State) Guest(session types.PublicKey) (g Guest, ok bool) {
	g, ok = s.guests[session]
	g.Nonce = s.accounts[types.KeyedAccount(session)].Nonce
	return g, ok
}

// Guests returns all guests, sorted by session key.
func (s *State) Guests() []Guest {
	list := make([]Guest, 0, len(s.guests))
	for _, session := range sortedKeys(s.guests) {
		g, _ := s.Guest(session)
		list = append(list, g)
	}
	return list
}
