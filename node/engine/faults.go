package engine

import "github.com/posnet/posnet/node/consensus"

// Faults tells the engine of the faults that a test or posnet fault has ordered. Options.Links applies most of them,
// by dropping or adding messages. The engine asks only about those that change its own work. An implementation must be
// safe for concurrent use, and must not wait for the main loop.
type Faults interface {
	// Censor is called when the pool has records for a block of this validator. It reports whether to propose the
	// block without them.
	Censor(height uint64) bool
	// Forge is called for each block that this validator has built, and reports whether to make the block invalid.
	// number counts the earlier such blocks, and selects the flaw.
	Forge(height uint64) (number uint64, isOrdered bool)
	// Withholds reports whether Links drops the votes of this validator.
	Withholds() bool
	// HasEquivocated reports whether Links has sent conflicting messages at the current height.
	HasEquivocated(height uint64) bool
	// HasFaults reports whether ordered faults may keep the votes of peers away.
	HasFaults() bool
}

// noFaults implements Faults for a node that takes no orders.
type noFaults struct{}

func (noFaults) Censor(uint64) bool          { return false }
func (noFaults) Forge(uint64) (uint64, bool) { return 0, false }
func (noFaults) Withholds() bool             { return false }
func (noFaults) HasEquivocated(uint64) bool  { return false }
func (noFaults) HasFaults() bool             { return false }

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
	if a.Lock == nil || !e.options.Faults.Withholds() {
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
