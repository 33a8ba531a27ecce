package engine

import (
	"errors"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/attendance"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// signersRecord returns the first record of a block that is built now.
func (e *Engine) signersRecord() *types.Record {
	r := &types.Record{Type: types.Signers, Height: e.chain.Head().Height}
	r.Certificate = e.staking.attendance.Certificate(r.Height, e.clock.Now())

	return r.Finalize()
}

// trackCommit starts to collect the late precommits for the new head, and adds that of this validator.
func (e *Engine) trackCommit(head chain.DecidedBlock) (err error) {
	validators := e.staking.validators
	if hash := head.Block.Header.Validators; hash != validators.Hash() { // block sync has skipped heights
		if validators, err = e.chain.ValidatorSet(hash); err != nil {
			return err
		}
	}

	e.staking.attendance.Commit(head.Certificate, validators, e.clock.Now())
	if _, isValidator := validators.Find(e.self); !isValidator || e.doubleSignGuard.Suspended() {
		return nil
	}

	vote, err := e.signer.PrecommitDecided(head.Certificate)
	if errors.Is(err, signer.ErrRefused) {
		return nil // usually it has precommitted in time
	}
	if err != nil {
		return err
	}

	e.options.Links.Broadcast(EncodeMessage(vote))
	e.staking.attendance.Observe(vote)
	return nil
}

// ownPrecommit returns a message if staking needs it: a precommit that its own validator has sent. The connection
// authenticates the sender, so no peer can displace the precommit of another with a forged one.
func (e *Engine) ownPrecommit(from types.PublicKey, m types.SignedMessage) *types.Vote {
	if v, ok := m.(*types.Vote); ok && e.staking != nil && v.Kind == types.Precommit && v.Validator == from {
		return v
	}

	return nil
}

// observePrecommit takes the precommit of a peer, for any height.
func (e *Engine) observePrecommit(v *types.Vote) {
	e.staking.attendance.Observe(v)
	e.resumeBuild()
}

// signersWait returns how much longer a proposer waits for late precommits, as far as this node knows.
func (e *Engine) signersWait() time.Duration {
	if e.staking == nil {
		return 0
	}

	isConnected := func(key types.PublicKey) bool { return e.peers.Get(key).Connected }
	return e.staking.attendance.Wait(e.clock.Now(), isConnected)
}

// deferBuild reports whether a block has to wait for late precommits. resumeBuild builds it then.
func (e *Engine) deferBuild(a consensus.BuildBlock) bool {
	if e.signersWait() == 0 || !e.shouldBuildFor(a.Winner) {
		return false
	}

	e.staking.deferredBuild = &a
	e.scheduleBuild(&a)
	return true
}

// scheduleBuild sets the timer of a deferred block. It repeats if the clock was set back meanwhile.
func (e *Engine) scheduleBuild(a *consensus.BuildBlock) {
	e.clock.AfterFunc(e.signersWait(), func() {
		e.enqueueCall(func() {
			e.resumeBuild()
			if e.staking.deferredBuild == a {
				e.scheduleBuild(a)
			}
		})
	})
}

// resumeBuild builds the deferred block if its wait is over.
func (e *Engine) resumeBuild() {
	if a := e.staking.deferredBuild; a != nil && e.signersWait() == 0 {
		e.staking.deferredBuild = nil
		e.step(e.buildBlock(*a))
	}
}

// detectHalt notices that the chain has no quorum: too little stake is connected, or the height takes longer than
// silent proposers explain.
func (e *Engine) detectHalt() {
	usual := attendance.MaxWait + time.Duration(e.consensusStatus.Load().Round+2)*e.proposeTimeout()
	since := e.admission.DecidingSince()
	isStuck := !since.IsZero() && e.clock.Now().Sub(since) > usual

	if isStuck || !e.chain.Next().Validators.IsQuorum(e.onlineStake()) {
		e.staking.attendance.Halt()
	}
}
