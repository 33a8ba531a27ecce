package proposer

import (
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/types"
)

// HasCandidate reports whether there is a reason for a block of this validator, as the core knows it. It is safe for
// concurrent use.
func (b *Builder) HasCandidate() bool { return b.candidateReady.Load() }

// StartHeight forgets the candidate of the previous height, as the core does.
func (b *Builder) StartHeight() {
	b.candidateReady.Store(false)
	b.Alarm.cancel()
}

// Evaluate determines whether there is a candidate block, and notifies the core of changes. Once
// there is one, more records do not change that, but time may: the rule is evaluated again only if force
// is set.
func (b *Builder) Evaluate(force bool) {
	if b.HasCandidate() && !force {
		return
	}

	b.watchRule() // first, or it would miss a threshold that passes just after the evaluation
	ready := b.shouldBuild()
	if ready {
		b.Alarm.cancel()
	}

	if wasReady := b.candidateReady.Swap(ready); ready != wasReady {
		b.Step(consensus.CandidateReady{Ready: ready})
	}
}

// shouldBuild reports whether there is a reason for a block of this validator: its builder rule,
// guests that wait, or staking.
func (b *Builder) shouldBuild() bool {
	isSatisfied := b.Rule.isSatisfied()
	isEarly := b.Founders.holdBack(isSatisfied && b.Pool.Stats().Size == 0)
	holds := isSatisfied && !isEarly && !b.yieldToFirstDrawn()
	if !holds && !b.guestsNeedBlock() && !b.Demand.IsBlockDue() || !b.canFillBlock() {
		return false
	}
	if holds {
		b.Rule.Hold()
	}
	return true
}

// ShouldBuildFor reports whether there is a reason for the block of a winner: the reading of a guest, or
// the builder rule, the guests and staking for this validator.
func (b *Builder) ShouldBuildFor(winner types.PublicKey) bool {
	if winner != b.Self {
		return b.Guests.HasReading(winner)
	}

	hasReason := b.guestsNeedBlock() || b.Rule.isSatisfied() || b.Demand.NeedsBlock() || b.Demand.HasValidatorRecords()
	return hasReason || b.keepsTurn(b.Rule.inputs())
}

// keepsTurn reports whether this validator proposes at a height that has started, although it would not start it.
func (b *Builder) keepsTurn(in blockbuilder.Inputs) bool {
	return b.Demand.MustNotPass() || b.Rule.holdsByHeader(in)
}

// allowsEmptyBlock reports whether there is a reason for a block without records.
func (b *Builder) allowsEmptyBlock(winner types.PublicKey) bool {
	return winner != b.Self || b.guestsNeedBlock() || b.Demand.NeedsBlock() || b.Rule.holdsForEmptyPool()
}

// guestsNeedBlock reports whether guests are a reason for a block: an entry or leave in the pool, or an
// unused reading on the chain.
func (b *Builder) guestsNeedBlock() bool {
	return b.Pool.Stats().Guests > 0 || b.Guests.NeedBlock()
}

// canFillBlock reports whether a block could include a record now, or may be empty.
func (b *Builder) canFillBlock() bool {
	if b.Pool.Stats().Size > 0 {
		execution := b.Chain.State().NewExecution(b.Chain.Head().Height+1, b.nextTime(), b.Self, b.Self)
		if len(b.selectRecords(execution, blockbuilder.Limits{Records: 1, Bytes: types.MaxBlockBytes})) > 0 {
			return true
		}
	}
	return b.allowsEmptyBlock(b.Self)
}
