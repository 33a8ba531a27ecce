package engine

import "github.com/posnet/posnet/node/consensus"

// RequestBlock makes this validator start the next height and propose a block, even an empty one. It is for faults
// that would have no effect on an idle chain. A node that does not vote at that height ignores it.
func (e *Engine) RequestBlock() {
	e.enqueueCall(func() {
		height := e.chain.Next().Height
		if _, votes := e.chain.State().Validators(height).Find(e.self); votes && !e.voting.Suspended() {
			e.requests.RequestBlock()
			e.reevaluate()
		}
	})
}

// holdPrecommit postpones the precommit for a block if this validator withholds its votes and is a quorum by itself.
// Otherwise it would commit the block alone, and its peers would fetch it. For the core, the signer is merely slow.
func (e *Engine) holdPrecommit(a consensus.Sign) bool {
	if a.Lock == nil || e.options.Withholds == nil || !e.options.Withholds() {
		return false
	}

	validators := e.chain.Next().Validators
	if v, ok := validators.ByKey(e.self); !ok || !validators.IsQuorum(v.Stake) {
		return false
	}

	e.heldPrecommit = &a
	return true
}

// retryPrecommit signs the postponed precommit once the fault has ended.
func (e *Engine) retryPrecommit() {
	a := e.heldPrecommit
	e.heldPrecommit = nil
	if a == nil || a.Lock.Proposal.Height != e.chain.Next().Height {
		return
	}

	for _, event := range e.sign(*a) {
		e.step(event)
	}
}
