package engine

import (
	"errors"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/attendance"
	"github.com/posnet/posnet/node/internal/rejoin"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// stakingPace is the time between blocks that only staking needs. Epochs, jail terms and unbondings count blocks:
// with the defaults they take 5, 15 and 50 seconds on an idle chain.
const stakingPace = 250 * time.Millisecond

var errNoStaking = errors.New("this network has no staking")

// stakingState is what the main loop needs on a network with staking.
type stakingState struct {
	attendance    *attendance.Tracker
	rejoin        *rejoin.Rule
	systemRecords systemRecords

	validators    *types.ValidatorSet   // of the height that consensus has started last
	deferredBuild *consensus.BuildBlock // waits for late precommits
	evidence      []*types.Record       // not in a block yet; one per validator
	neededHeight  uint64                // a validator waits for the block of this height
	pacedHeight   uint64                // the timer for a paced block of this height is set
	unjailRecord  types.Hash            // the last one that this node has submitted
}

// initStaking leaves e.staking nil on a network without staking.
func (e *Engine) initStaking() {
	if !e.options.Genesis.Params.Staking.Enabled() {
		return
	}

	e.staking = &stakingState{
		attendance:    attendance.New(e.network),
		rejoin:        rejoin.New(e.self, e.proposeTimeout()),
		systemRecords: newSystemRecords(),
	}
	e.doubleSignGuard.Permit = e.permitVoting
	e.refreshEvidence()

	if e.options.Registry != nil {
		e.options.Registry.MustRegister(newStakingCollector(e.chain))
	}
}

func (e *Engine) proposeTimeout() time.Duration {
	return time.Duration(e.options.Config.Consensus.ProposeTimeout)
}

// startStakingHeight prepares the height above the head, before the core starts it.
func (e *Engine) startStakingHeight() {
	e.staking.validators = e.chain.Next().Validators
	e.staking.deferredBuild = nil
	clear(e.staking.systemRecords.executed)

	if len(e.staking.evidence) > 0 {
		e.refreshEvidence()
	}

	if !e.doubleSignGuard.Suspended() {
		e.prevoteAtFloor() // the core gets it with the restored messages
	}
}

// tickStaking repeats once per second what may have been lost.
func (e *Engine) tickStaking() {
	e.detectHalt()
	e.broadcastEvidence()
	e.requestBlock()
	e.unjail()
}

// receiveStaking handles the kinds of messages that only networks with staking use.
func (e *Engine) receiveStaking(from types.PublicKey, kind p2p.Kind, payload []byte) error {
	switch {
	case e.staking == nil:
		return errNoStaking
	case kind == p2p.KindSystemRecords:
		return e.receiveSystemRecords(from, payload)
	case kind == p2p.KindEvidence:
		return e.receiveEvidence(payload)
	}

	return e.receiveBlockNeeded(from, payload)
}

// stakingNeedsBlock reports whether something waits for blocks, even empty ones.
func (e *Engine) stakingNeedsBlock() bool {
	if e.staking == nil {
		return false
	}

	isAwaited := e.staking.neededHeight >= e.chain.Next().Height || e.signer.Floor().Height > 0
	return isAwaited || len(e.staking.evidence) > 0 || e.chain.State().NeedsBlocks()
}

// hasValidatorRecords reports whether the pool has stake or unjail records that must not wait for a builder rule.
func (e *Engine) hasValidatorRecords() bool { return e.staking != nil && e.pool.HasValidatorRecords() }

// isStakingBlockDue reports whether staking is a reason to start the height now. If it will be one later, it sets a
// timer. A drawn proposer does not wait for its own timer.
func (e *Engine) isStakingBlockDue() bool {
	if !e.stakingNeedsBlock() {
		return e.hasValidatorRecords()
	}

	wait := stakingPace - e.clock.Now().Sub(e.lastCommit)
	if height := e.chain.Next().Height; wait > 0 && e.staking.pacedHeight != height {
		e.staking.pacedHeight = height
		e.clock.AfterFunc(wait, func() { e.enqueueCall(func() { e.ruleDue = true }) })
	}

	return wait <= 0
}
