package engine

import (
	"github.com/posnet/posnet/node/admission"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/recordfetch"
	"github.com/posnet/posnet/node/types"
)

// initRecords creates the pool and the parts that fill it.
func (e *Engine) initRecords() {
	o := &e.options
	e.pool = pool.New(o.Genesis.Authority, e.chain.AccountNonce)
	e.verifier = &admission.Verifier{Pool: e.pool, Verifier: types.RecordVerifier{Network: e.network, Authority: o.Genesis.Authority}}
	e.admission = admission.New(admission.Config{
		Chain: e.chain, Pool: e.pool, Verifier: e.verifier, Peers: e.peers, Clock: o.Clock, Logger: o.Logger,
		CheckLag:        e.readiness.CheckLag,
		Gossip:          e.gossip,
		OnVerified:      func() { e.recordClient.OnRecordsVerified() },
		OnInvalidGossip: e.metrics.invalidMessages.Inc,
	})
	e.recordClient = recordfetch.NewClient(recordfetch.Config{
		Links: o.Links, Peers: e.peers, Clock: o.Clock, MaxDataBytes: int(o.Genesis.Params.MaxDataBytes),
		Verify: e.verifier.Verify, IsVerifying: e.admission.IsVerifying, Enqueue: e.enqueueCall, Retry: e.retryProposal,
	})
	e.recordServer = recordfetch.Server{Pool: e.pool, Links: o.Links, Enqueue: e.enqueueCall, BlockRecords: e.blockRecords}
}

// gossip sends encoded records to all peers.
func (e *Engine) gossip(records []byte) { e.options.Links.Broadcast(p2p.KindRecords, records) }

// sendRecords sends encoded records to one peer.
func (e *Engine) sendRecords(to types.PublicKey, records []byte) {
	e.options.Links.Send(to, p2p.KindRecords, records)
}

// retryProposal checks a proposal again, because there may be more of its records.
func (e *Engine) retryProposal(p *types.Proposal) {
	for _, event := range e.tryProposal(p) {
		e.step(event)
	}
}

// blockRecords returns the records of a block that this node has executed or committed
// recently, or nil.
func (e *Engine) blockRecords(block types.Hash) []*types.Record {
	if x := e.proposedBlocks.get(block).executed; x != nil {
		return x.Block.Records
	}
	return e.chain.RecentRecords(block)
}
