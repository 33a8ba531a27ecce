package transfers

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A transfer that is sent again hides that a node has lost it. So a sender first looks up its oldest waiting transfer
// at the node that accepted it. A session ends with its connection, and therefore before a restart empties the pool.
const (
	// lookupInterval is the age of a transfer at its first lookup, and the time between those of a sender.
	lookupInterval = time.Second
	// lookupsForLoss is the number of lookups that must miss a transfer. They fit into CommitTimeout.
	lookupsForLoss = 2
	// maxReasonBytes keeps what a node says about a transfer within the evidence of a check.
	maxReasonBytes = 200
)

// acceptance is the newest response by which a node has accepted a transfer.
type acceptance struct {
	time    time.Time // zero: there is none
	session int
	misses  int // lookups that have not found the transfer since
}

// nextLookup returns the lookup that is due for a sender; nil: none.
func (g *Generator) nextLookup(s *sender, now time.Time) *Request {
	p := &g.pacers[s.index]
	if len(s.pending) == 0 || now.Sub(p.lastLookup) < lookupInterval {
		return nil
	}

	t := s.pending[0]
	if a := t.accepted; a.time.IsZero() || a.session != s.session || now.Sub(a.time) < lookupInterval {
		return nil
	}

	p.isBusy = true
	p.lastLookup = now

	return &Request{Sender: s.index, Node: s.node, Session: s.session, Lookup: t.record.ID(), transfers: []*transfer{t}}
}

func (g *Generator) finishLookup(r *Request) {
	t := r.transfers[0]
	if r.MissingAt == nil || t.isCommitted || g.mayHavePruned(r.MissingAt) {
		return
	}

	fate := "it is neither in its pool nor in a block"
	if r.DropReason != "" {
		if g.mayOverdraw(t) {
			return
		}
		fate = "it was dropped: " + printable.Line(r.DropReason, maxReasonBytes)
	}

	if t.accepted.misses++; t.accepted.misses == lookupsForLoss {
		node := printable.Line(r.MissingAt.Name, types.MaxNameBytes)
		g.Fail(fmt.Errorf("%s has accepted and lost record %s: %s", node, r.Lookup, fate))
	}
}

// mayOverdraw reports whether a node that is behind can lack the block with the tokens for a transfer.
func (g *Generator) mayOverdraw(t *transfer) bool {
	return t.record.Nonce == 0 || t.record.Nonce >= min(tokens, g.options.FaucetMax)
}

// mayHavePruned reports whether a node lacks a block that the generator has yet to see.
func (g *Generator) mayHavePruned(node *message.Status) bool { return node.EarliestHeight > g.height+1 }
