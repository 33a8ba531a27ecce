package engine

import (
	"encoding/binary"
	"fmt"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/rejoin"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

func (e *Engine) rejoinHeight() rejoin.Height {
	next := e.chain.Next()
	return rejoin.Height{Number: next.Height, Validators: next.Validators, Next: next.NextValidators}
}

// isRejoining reports whether this node has no double-sign state on a network with staking.
func (e *Engine) isRejoining() bool { return e.staking != nil && e.doubleSignGuard.Suspended() }

// permitVoting implements doublesign.Config.Permit.
func (e *Engine) permitVoting() bool {
	floor, ok := e.staking.rejoin.Check(e.rejoinHeight(), e.clock.Now())
	if !ok || floor == (signer.Floor{}) {
		return ok
	}

	if err := e.signer.SetFloor(floor); err != nil {
		e.fail(err)
		return false
	}

	e.log.Info("skipping the rounds in which this validator may have voted",
		"untilHeight", floor.Height, "round", floor.Round)
	for _, event := range e.prevoteAtFloor() {
		e.step(event)
	}

	e.ruleDue = true
	return true
}

// prevoteAtFloor signs the first message of a height with a floor. The core continues in the round of its own
// newest message, and peers that need this validator follow it.
func (e *Engine) prevoteAtFloor() []consensus.Event {
	next := e.chain.Next()
	floor := e.signer.Floor()

	_, isValidator := next.Validators.Find(e.self)
	if floor.Height == 0 || !isValidator || e.signer.HasReached(floor.Round) {
		return nil
	}

	return e.sign(consensus.Sign{Message: &types.Vote{Kind: types.Prevote, Height: next.Height, Round: floor.Round}})
}

// requestBlock asks the other validators for the next block if this one cannot vote without it.
func (e *Engine) requestBlock() {
	if height := e.chain.Next().Height; e.isRejoining() && e.staking.rejoin.NeedsBlocks(height) {
		e.options.Links.Broadcast(p2p.KindBlockNeeded, encodeBlockNeeded(height))
	}
}

func encodeBlockNeeded(height uint64) []byte { return binary.BigEndian.AppendUint64(nil, height) }

// receiveBlockNeeded accepts the request of a validator, which could also cause blocks with its own builder rule.
// The validator may be one block ahead.
func (e *Engine) receiveBlockNeeded(from types.PublicKey, payload []byte) error {
	d := types.NewDecoder(payload)
	height := d.Uint64()
	if err := d.Finish(); err != nil {
		return err
	}

	e.enqueueCall(func() {
		next := e.chain.Next()
		_, votesNow := next.Validators.Find(from)
		_, votesNext := next.NextValidators.Find(from)

		if height <= next.Height+1 && (votesNow || votesNext) {
			e.staking.neededHeight = max(e.staking.neededHeight, height)
			e.ruleDue = true
		}
	})
	return nil
}

// rejoinReason returns what a validator waits for that has enough witnesses.
func (e *Engine) rejoinReason() string {
	const state = "this validator has no double-sign state, and a conflicting vote would be slashed: "

	h := e.rejoinHeight()
	missing := e.staking.rejoin.Missing(h)
	if len(missing) == 0 {
		return state + "it votes after two more blocks, or in later rounds if the chain needs it"
	}

	awaited := e.listPeers(missing)
	if e.staking.rejoin.NeedsBlocks(h.Number) {
		awaited = "two more blocks or for " + awaited
	}

	return fmt.Sprintf(state+"it waits for %s: start or reconnect them; if it has never signed, list its key %s in %s",
		awaited, e.self, config.FirstStartFile)
}
