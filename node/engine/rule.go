package engine

import (
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/types"
)

// evaluateRule determines whether there is a candidate block, and notifies the core of changes. Once
// there is one, more records do not change that, but time may: the rule is evaluated again only if force
// is set.
func (e *Engine) evaluateRule(force bool) {
	if e.candidateReady && !force {
		return
	}
	if ready := e.shouldBuild(); ready != e.candidateReady {
		e.candidateReady = ready
		e.step(consensus.CandidateReady{Ready: ready})
	}
}

// shouldBuild reports whether there is a reason for a block of this validator: its builder rule,
// guests that wait, or staking.
func (e *Engine) shouldBuild() bool {
	holds := e.ruleSatisfied()
	if !holds && !e.guestsNeedBlock() && !e.isStakingBlockDue() || !e.canFillBlock() {
		return false
	}
	if holds {
		e.ruleHeldAt = e.chain.Head().Height + 1
	}
	return true
}

// ruleSatisfied reports whether the builder rule is true, or was true at this height. If records are
// dropped from the pool since then, the others still get their block.
func (e *Engine) ruleSatisfied() bool {
	if e.ruleHeldAt == e.chain.Head().Height+1 {
		return true
	}

	holds, err := e.rule.Eval(e.ruleInputs())
	if err != nil {
		text := err.Error()
		e.ruleError.Store(&text)
		e.logRuleError(err)
		return false
	}

	e.ruleError.Store(nil)
	return holds
}

// shouldBuildFor reports whether there is a reason for the block of a winner: the reading of a guest, or
// the builder rule, the guests and staking for this validator.
func (e *Engine) shouldBuildFor(winner types.PublicKey) bool {
	if winner != e.self {
		return e.guests.HasReading(winner)
	}
	return e.guestsNeedBlock() || e.ruleSatisfied() ||
		e.mustNotPass() || e.stakingNeedsBlock() || e.hasValidatorRecords()
}

// allowsEmptyBlock reports whether there is a reason for a block without records.
func (e *Engine) allowsEmptyBlock(winner types.PublicKey) bool {
	return winner != e.self || e.guestsNeedBlock() || e.stakingNeedsBlock() || e.ruleHolds(e.emptyPoolInputs())
}

// guestsNeedBlock reports whether guests are a reason for a block: an entry or leave in the pool, or an
// unused reading on the chain.
func (e *Engine) guestsNeedBlock() bool {
	return e.pool.Stats().Guests > 0 || e.guests.NeedBlock()
}

// canFillBlock reports whether a block could include a record now, or may be empty.
func (e *Engine) canFillBlock() bool {
	if e.pool.Stats().Size > 0 {
		execution := e.chain.State().NewExecution(e.chain.Head().Height+1, e.nextTime(), e.self, e.self)
		if len(e.selectRecords(execution, blockbuilder.Limits{Records: 1, Bytes: types.MaxBlockBytes})) > 0 {
			return true
		}
	}
	return e.allowsEmptyBlock(e.self)
}

func (e *Engine) ruleHolds(in blockbuilder.Inputs) bool {
	holds, err := e.rule.Eval(in)
	if err == nil {
		return holds
	}

	e.logRuleError(err)
	return false
}

// logRuleError logs an error once: a rule may fail for an empty pool only, and thus at every height.
func (e *Engine) logRuleError(err error) {
	if text := err.Error(); text != e.lastRuleError {
		e.lastRuleError = text
		e.log.Warn("builder rule failed and counts as false", "error", err)
	}
}

func (e *Engine) ruleInputs() blockbuilder.Inputs {
	in := e.emptyPoolInputs()
	stats := e.pool.Stats()
	in.Size, in.Bytes = stats.Size, stats.Bytes
	if stats.Size > 0 {
		in.Span = stats.Newest.Sub(stats.Oldest)
		in.Age = types.TimeOf(e.clock.Now()).Sub(stats.Oldest)
	}
	return in
}

// emptyPoolInputs returns the inputs of the builder rule for an empty pool.
func (e *Engine) emptyPoolInputs() blockbuilder.Inputs {
	return blockbuilder.Inputs{Height: e.chain.Head().Height + 1, Idle: e.clock.Now().Sub(e.lastCommit)}
}
