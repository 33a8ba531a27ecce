package duties

import (
	"log/slog"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// maxUnjailLag is the number of blocks that may be on their way to a node that has caught up.
const maxUnjailLag = 2

// unjailer ends the jail terms of this validator.
type unjailer struct {
	*Config
	submitted types.Hash // the last unjail record of this node
	backoff   unjailBackoff
}

// unjail submits the record that ends this validator's jail term, once it could vote. If the record is
// dropped or lost in a restart, a later call submits another one.
func (u *unjailer) unjail() {
	state := u.Chain.State().Staking()
	own, _ := state.Validator(u.Self)
	if own.Status != staking.Jailed {
		u.backoff.observeFree(state.Height(), u.Chain.State().Params().Staking.Downtime.WindowBlocks)
		return
	}

	isTermOver := state.CheckUnjail(u.Self) == nil
	if delay := u.backoff.observeJailed(own.JailedUntil, isTermOver, u.Clock.Now()); delay > 0 {
		u.Logger.Warn("validator was jailed again, delaying its return: check its network and disk", "delay", delay)
	}
	if !isTermOver || u.Clock.Now().Before(u.backoff.returnAt) {
		return
	}

	head := u.Chain.Head().Height
	isBehind := u.Peers.Heights(head, u.Chain.Next().Validators).Confirmed > head+maxUnjailLag
	isSubmitted := u.Admission.IsVerifying(u.submitted) || u.Pool.Has(u.submitted)
	if isBehind || isSubmitted || u.Suspended() || u.CheckReady() != nil {
		return
	}

	r := &types.Record{
		Type:      types.Unjail,
		Time:      u.Admission.NextTimestamp(),
		Validator: u.Self,
		Nonce:     u.Pool.NextNonce(u.Self, u.Chain.AccountNonce(u.Self)),
	}
	u.submitted = r.Sign(u.Network, u.Key).ID()

	if _, err := u.Admission.Submit([]*types.Record{r}); err != nil {
		u.Logger.Warn("cannot submit the unjail record, retrying", "error", err)
	}
}

// LogPenalties logs what a block has done to validators, except for its reward.
func LogPenalties(log *slog.Logger, b chain.DecidedBlock) {
	for _, event := range b.Delta.Events() {
		args := []any{"validator", event.Name, "height", b.Block.Header.Height}

		switch event.Kind {
		case staking.EventSlash:
			log.Warn("validator slashed", append(args, "burned", event.Amount)...)
		case staking.EventBan:
			log.Warn("validator banned for double signing", args...)
		case staking.EventJail:
			log.Warn("validator jailed for downtime", args...)
		case staking.EventReturn:
			log.Info("validator unjailed", args...)
		}
	}
}
