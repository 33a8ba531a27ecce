package engine

import (
	"github.com/posnet/posnet/internal/staking"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/types"
)

// maxUnjailLag is the number of blocks that may be on their way to a node that has caught up.
const maxUnjailLag = 2

// unjail submits the record that ends this validator's jail term, once it could vote. If the record is
// dropped or lost in a restart, a later call submits another one.
func (e *Engine) unjail() {
	state := e.chain.State().Staking()
	if own, _ := state.Validator(e.self); own.Status != staking.Jailed || state.CheckUnjail(e.self) != nil {
		return
	}

	head := e.chain.Head().Height
	isBehind := e.peers.Heights(head, e.chain.Next().Validators).Confirmed > head+maxUnjailLag
	isSubmitted := e.admission.IsVerifying(e.staking.unjailRecord) || e.pool.Has(e.staking.unjailRecord)
	if isBehind || isSubmitted || e.doubleSignGuard.Suspended() || e.checkReady() != nil {
		return
	}

	r := &types.Record{
		Type:      types.Unjail,
		Time:      e.admission.NextTimestamp(),
		Validator: e.self,
		Nonce:     e.pool.NextNonce(e.self, e.chain.AccountNonce(e.self)),
	}
	e.staking.unjailRecord = r.Sign(e.network, e.options.Keys.Sign).ID()

	if _, err := e.admission.Submit([]*types.Record{r}); err != nil {
		e.log.Warn("cannot submit the unjail record, retrying", "error", err)
	}
}

// logPenalties logs what a block has done to validators, except for its reward.
func (e *Engine) logPenalties(b chain.DecidedBlock) {
	for _, event := range b.Delta.Events() {
		args := []any{"validator", event.Name, "height", b.Block.Header.Height}

		switch event.Kind {
		case staking.EventSlashed:
			e.log.Warn("validator slashed", append(args, "burned", event.Amount)...)
		case staking.EventBanned:
			e.log.Warn("validator banned for double signing", args...)
		case staking.EventJailed:
			e.log.Warn("validator jailed for downtime", args...)
		case staking.EventUnjailed:
			e.log.Info("validator unjailed", args...)
		}
	}
}
