package health

import (
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Votes reports the newest height with both votes of a validator for a block.
type Votes interface {
	VoteHeight(types.PublicKey) uint64
	UnverifiedVoteHeight(types.PublicKey) uint64
}

// Voters watches whether the other validators follow the chain and vote. Only the main loop may call Sample. All
// fields are required but HasFaults.
type Voters struct {
	Self      types.PublicKey
	Chain     *chain.Chain
	Peers     *peers.Tracker
	Core      *consensus.Core
	Votes     Votes
	HasFaults func() bool

	previous consensus.Status // of the main loop alone

	mu      sync.Mutex
	witness liveness.Witness
	names   map[types.PublicKey]string // of the validators in the last sample
}

// Sample must be called once per second.
func (v *Voters) Sample() {
	now, before := v.Core.Status(), v.previous
	v.previous = now
	isUnchanged := now.Height == before.Height && now.Round == before.Round && now.Step == before.Step

	validators := v.Chain.Next().Validators
	s := liveness.Sample{
		Head:           v.Chain.Head().Height,
		TotalStake:     validators.Total(),
		IsIdle:         now.Step == consensus.StepIdle,
		AwaitsInterval: now.Step == consensus.StepBlockInterval,
		AwaitsVotes:    isUnchanged && (now.Step == consensus.StepPrevote || now.Step == consensus.StepPrecommit),
		HasFaults:      v.HasFaults != nil && v.HasFaults(),
	}

	var mayAwaitTimeout consensus.Bitmap
	if hasPrecommittedNil := now.Step == consensus.StepPrecommit && now.LockedRound != int64(now.Round); hasPrecommittedNil {
		mayAwaitTimeout = v.Core.RoundStatus().Prevotes
	}

	v.mu.Lock()
	defer v.mu.Unlock()

	v.names = make(map[types.PublicKey]string, validators.Len())
	for i, validator := range validators.List() {
		if validator.Key == v.Self {
			s.OwnStake = validator.Stake
			continue
		}

		v.names[validator.Key] = validator.Name
		sighting := v.sight(validator)
		sighting.MayAwaitTimeout = mayAwaitTimeout.Has(i)
		s.Validators = append(s.Validators, sighting)
	}
	v.witness.Observe(s)
}

// sight verifies only the first votes of a process. Verifying all would cost a large network a third more per block.
func (v *Voters) sight(validator types.Validator) liveness.Sighting {
	voteHeight := v.Votes.VoteHeight
	if v.witness.HasHeard(validator.Name) {
		voteHeight = v.Votes.UnverifiedVoteHeight
	}

	peer := v.Peers.Get(validator.Key)
	return liveness.Sighting{
		Name: validator.Name, Stake: validator.Stake,
		IsConnected: peer.Connected, IsSuspended: peer.Voting == peers.VotingSuspended, Height: peer.Height,
		VoteHeight: voteHeight(validator.Key), HasAnswered: v.Core.HasAnswered(validator.Key),
		MayAwaitInterval: v.Core.MayAwaitInterval(validator.Key),
	}
}

// OnDisconnect forgets what a peer has done.
func (v *Voters) OnDisconnect(peer types.PublicKey) {
	v.mu.Lock()
	defer v.mu.Unlock()

	if name, isValidator := v.names[peer]; isValidator {
		v.witness.Reconnect(name, v.Votes.UnverifiedVoteHeight(peer))
	}
}

// Report returns two fields of the status.
func (v *Voters) Report() (absent []message.Absence, unheard []string) {
	v.mu.Lock()
	defer v.mu.Unlock()

	return v.witness.Absent(), v.witness.Unheard()
}
