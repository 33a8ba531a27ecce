package sim

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/types"
)

// Invariants of networks with Scenario.Engines, in addition to those of checker.

const (
	// limitInterval is how often the limits of all engines are checked.
	limitInterval = 10 * time.Second
	// maxEvents limits the scheduled calls of each node and client, messages included.
	maxEvents = 1000
)

// checkLimits checks that the data on disk does not grow with the traffic, and schedules the
// next check.
func (w *Simulation) checkLimits() {
	w.after(limitInterval, w.checkLimits)
	if limit := maxEvents * (len(w.nodes) + len(w.clients)); w.queue.Len() > limit {
		w.failRule(eventLimit, "%d calls are scheduled, want at most %d", w.queue.Len(), limit)
	}
	for _, n := range w.nodes {
		if p, ok := n.process.(*engineProcess); ok && n.adversary == nil {
			w.checker.checkSignStateSize(n, p.signState)
			p.checkStateSize()
			p.checkMetadataSize()
			p.checkEvents()
		}
	}
}

// checkStateSize checks the number of entries in the stored state, which is that of the newest
// block or the one before.
func (p *engineProcess) checkStateSize() {
	entries, limit := 0, p.w.reference.entries[p.head]
	if p.head > 0 {
		limit = max(limit, p.w.reference.entries[p.head-1])
	}
	if err := p.data.Store.State(func(_, _ []byte) error { entries++; return nil }); err != nil {
		p.w.fail("%s cannot read its state: %v", p.name, err)
	}
	if entries > limit {
		p.w.failRule(stateLimit, "%s has a state of %d entries after block %d, want at most %d", p.name, entries, p.head, limit)
	}
}

// checkMetadataSize checks that what a node stores per epoch goes with its blocks. The collector lags behind them.
func (p *engineProcess) checkMetadataSize() {
	blocks := int(p.head + 1 - p.data.Store.EarliestHeight())
	limit := 2*blocks + 2

	participants, err := p.data.Store.MetaRange([]byte{blockmeta.KeyParticipants}, nil, limit+1)
	if err != nil || p.w.Engines.KeepBlocks > 0 && len(participants) > limit {
		p.w.failRule(metadataLimit, "%s stores more than %d lists of participants for %d blocks: %v", p.name, limit, blocks, err)
	}
}

// checkEnd checks what all honest nodes report at the end of a run.
func (w *Simulation) checkEnd() {
	if w.Engines != nil {
		w.checkLimits()
	}
	for _, n := range w.nodes {
		p, ok := n.process.(*engineProcess)
		if !ok || n.adversary != nil {
			continue
		}
		evidence, err := p.engine.Backend().Evidence(context.Background(), 1000)
		if err != nil {
			w.fail("%s cannot report its evidence: %v", n.name, err)
		}
		for _, e := range evidence {
			w.checker.checkEvidence(n, types.Evidence{First: e.First, Second: e.Second})
		}
		p.checkProposalEvidence()
		if n.head == w.reference.height() {
			p.checkBalances()
		}
	}
}

// checkProposalEvidence checks that the evidence of proposals is valid, and not about an honest node.
func (p *engineProcess) checkProposalEvidence() {
	for _, e := range p.engine.Backend().ProposalEvidence(1000) {
		ordered := p.w.checker.orderedSignatures
		isFaulty := p.w.byzantine(p.w.nodesOf(e.Validator)[0]) || ordered[e.First.Signature] || ordered[e.Second.Signature]
		if !e.Valid(p.w.networkID) || !isFaulty {
			p.w.failRule(proposalEvidenceRule, "%s reports evidence about proposals of %s, who is honest or has not signed them",
				p.name, e.Name)
		}
	}
}

// checkBalances compares the balances that a node reports with those of the reference.
func (p *engineProcess) checkBalances() {
	for _, c := range p.w.clients {
		balance, err := p.engine.Backend().Balance(context.Background(), c.account)
		if want := p.w.reference.balances[c.account]; err != nil || balance.Balance != want {
			p.w.failRule(ledgerRule, "%s reports a balance of %d (%v), but the simulator's own ledger has %d",
				p.name, balance.Balance, err, want)
		}
	}
}
