package consensus

import "github.com/posnet/posnet/node/types"

// onMessage processes a message of the current height, and buffers one of the next height.
func (c *Core) onMessage(message types.SignedMessage) {
	if message == nil || c.height == 0 {
		return
	}
	height, from, _ := message.Signed()
	if height == c.height+1 {
		c.nextHeightMessages.add(height, from, message)
	}
	sender, ok := c.validators.Find(from)
	if height != c.height || !ok {
		return
	}

	if c.step == StepDecided {
		if p, isProposal := message.(*types.Proposal); isProposal {
			c.onLateProposal(p)
		}
		return
	}

	switch m := message.(type) {
	case *types.Proposal:
		c.onProposal(sender, m)
	case *types.Vote:
		c.onVote(sender, m)
	case *types.Candidate:
		c.onCandidate(sender, m)
	case *types.Pass:
		c.onPass(sender, m)
	}
}

// noteRound records the highest round of a validator, for line 55.
func (c *Core) noteRound(index int, round int64) {
	c.highestRounds[index] = max(c.highestRounds[index], round)
	if index == c.selfIndex {
		c.ownHighestRound = max(c.ownHighestRound, round)
	}
}

func (c *Core) onProposal(sender int, p *types.Proposal) {
	if !c.acceptable(p) {
		if c.slotAt(int64(p.Round)).Proposer == p.Validator {
			c.note(Transition{Kind: ProposalRefused, Round: p.Round, Block: p.Block()})
		}
		return
	}
	c.noteRound(sender, int64(p.Round))
	c.active = true
	c.proposers.Set(sender)
	if p.Block() == c.missingBlock() {
		c.addBlock(p)
	}
	r := c.roundInWindow(int64(p.Round))
	if r == nil || r.proposal != nil {
		return
	}
	r.proposal = p
	r.signed.proposal = r.signed.proposal || sender == c.selfIndex
	c.addBlock(p)
	if p.ValidRound != types.NoRound {
		c.getOrCreateRound(p.ValidRound)
	}
	if late := r.number < c.round || r.number == c.round && c.step > StepPropose; late && c.heightInProgress() {
		c.checkBlock(c.findBlock(p.Block())) // it can still get a quorum
	}
}

// acceptable checks the proposer of a proposal, and winner and proposer of its block. Signature and
// format were checked before, and CheckBlock checks the rest.
func (c *Core) acceptable(p *types.Proposal) bool {
	h := &p.Header
	isNew := p.ValidRound == types.NoRound && h.Round == p.Round
	isRepeated := p.ValidRound >= 0 && p.ValidRound < int64(p.Round) && int64(h.Round) <= p.ValidRound
	slot := c.slotAt(int64(h.Round))
	return (isNew || isRepeated) && c.slotAt(int64(p.Round)).Proposer == p.Validator &&
		h.Height == c.height && h.Winner == slot.Winner && h.Proposer == slot.Proposer &&
		h.Validators == c.validators.Hash()
}

// addBlock stores a block with its first proposal.
func (c *Core) addBlock(p *types.Proposal) {
	if hash := p.Block(); c.findBlock(hash) == nil {
		c.blocks = append(c.blocks, &proposedBlock{hash: hash, proposal: p, checkedInRound: types.NoRound})
	}
}

func (c *Core) onVote(sender int, v *types.Vote) {
	if v.Kind != types.Prevote && v.Kind != types.Precommit {
		return
	}
	c.active = true
	c.noteRound(sender, int64(v.Round))
	if sender == c.selfIndex {
		c.restoreOwnVote(v)
	}
	c.countVote(sender, v)
}

// restoreOwnVote updates the signed steps and the lock for a vote of this node. This matters after
// a restart.
func (c *Core) restoreOwnVote(v *types.Vote) {
	round := int64(v.Round)
	if round >= c.round-pastRoundsKept {
		own := &c.getOrCreateRound(round).signed
		own.prevote = own.prevote || v.Kind == types.Prevote
		own.precommit = own.precommit || v.Kind == types.Precommit
	}
	if v.Kind == types.Precommit && !v.Block.IsZero() && round > c.lockedRound {
		c.getOrCreateRound(round)
		c.lockedBlock, c.lockedRound = v.Block, round
		c.lockReturned = true
	}
}

// countVote counts a vote and records a new quorum.
func (c *Core) countVote(index int, v *types.Vote) {
	r := c.roundInWindow(int64(v.Round))
	if r == nil {
		return
	}
	known := v.Block.IsZero() || v.Block == c.lockedBlock || c.findBlock(v.Block) != nil
	t := r.votes(v.Kind)
	counted, evidence := t.add(index, v, known)
	if evidence != nil {
		c.emit(ReportEvidence{Evidence: *evidence})
	}
	if !counted || v.Block.IsZero() || !t.quorumFor(v.Block) {
		return
	}
	switch {
	case v.Kind == types.Precommit && c.decision == nil:
		c.decision, c.decidedBlock = r, v.Block
	case v.Kind == types.Prevote && r.number > c.polRound:
		c.polBlock, c.polRound = v.Block, r.number
	}
}

func (c *Core) onCandidate(sender int, m *types.Candidate) {
	if c.candidates[sender] != nil {
		return
	}
	c.candidates[sender] = m
	c.active, c.newCandidate = true, true
	c.candidateAnnounced = c.candidateAnnounced || sender == c.selfIndex
}

func (c *Core) onPass(sender int, m *types.Pass) {
	if c.slotAt(int64(m.Round)).Proposer != m.Validator {
		return
	}
	c.noteRound(sender, int64(m.Round))
	if r := c.roundInWindow(int64(m.Round)); r != nil {
		r.pass = m
		r.signed.pass = r.signed.pass || sender == c.selfIndex
	}
}

func (c *Core) onBlockChecked(e BlockChecked) {
	b := c.findBlock(e.Block)
	if b == nil || b.status != checking {
		return
	}
	b.status = invalid
	if e.Valid {
		b.status, c.sawValidBlock = valid, true
	}
}

func (c *Core) onLinkChanged(e PeerConnectionChanged) {
	if !e.Connected {
		c.disconnected[e.Validator] = true
		return
	}
	delete(c.disconnected, e.Validator)
	if c.height > 0 && e.Validator != c.self {
		c.emit(SendTo{To: e.Validator, Message: c.RoundStatus()})
	}
}
