package engine

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/internal/backfill"
	"github.com/posnet/posnet/node/internal/pruned"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
)

const (
	// maxBackfillLag is the number of blocks by which a node can be behind, and still request old ones. On a fast chain,
	// the peers are a block or two ahead most of the time.
	maxBackfillLag = 4
	// connectingTime is how long after its start a node expects that an absent peer has its missing blocks.
	connectingTime = 5 * time.Second
)

// initBackfill leaves e.backfill nil if the store cannot take old blocks, as one of the user's own.
func (e *Engine) initBackfill() error {
	o := &e.options
	firstExecuted, err := e.chain.FirstDrawHeight()
	if err != nil {
		return err
	}
	e.auditor.Reset(firstExecuted)

	db, ok := o.Data.Store.(store.Backfiller)
	if !ok {
		return nil
	}

	e.backfill, err = backfill.New(backfill.Config{
		Genesis: o.Genesis, Store: db, Retention: e.pruner, Links: o.Links, Peers: e.peers, Clock: e.clock, Logger: e.log,
		IsCatchingUp: e.isCatchingUp, IsDeciding: e.isDeciding, IsConnecting: e.isConnecting,
		Wake: e.wakeMaintenance, OnInvalid: e.metrics.invalidMessages.Inc,
		OnStored: func(blocks int) {
			e.metrics.backfilled.Add(float64(blocks))
			e.chain.AnnounceOlderBlocks()
		},
		OnDraws: e.auditBackfilled,
	})
	return err
}

// auditBackfilled adds the draws from a height on to the audit, unless their participants are unknown.
func (e *Engine) auditBackfilled(first uint64) {
	if !e.options.Genesis.Params.Guests {
		e.auditor.Extend(first)
	}
}

func (e *Engine) firstProvenHeight() uint64 {
	if e.backfill == nil {
		return e.chain.EarliestHeight()
	}
	return e.backfill.FirstProvenHeight()
}

// WillHave reports whether the node is fetching a block or its draw, or has just got it.
func (b *Backend) WillHave(height uint64, isDraw bool) bool {
	return b.engine.backfill != nil && b.engine.backfill.WillHave(pruned.Missing{Height: height, IsDraw: isDraw})
}

// isCatchingUp reports whether block sync has work. A single peer cannot pretend that. It is safe for concurrent use.
func (e *Engine) isCatchingUp() bool {
	view := e.chain.View()
	head := view.Head()
	view.Close()

	isBehind := e.peers.Heights(head.Height, head.Next.Validators).Confirmed > head.Height+maxBackfillLag
	isStranded := e.checkArchive() != nil
	return isBehind && !isStranded
}

// isConnecting is safe for concurrent use.
func (e *Engine) isConnecting() bool {
	// The status of a peer can arrive on its first link, before the second is up. A lost link resets Earliest.
	isSilent := func(p p2p.PeerInfo) bool {
		peer := e.peers.Get(p.Key)
		return !peer.Connected || peer.Earliest == 0
	}

	return e.health.Uptime() < connectingTime && slices.ContainsFunc(e.options.Links.Peers(), isSilent)
}

// stepBackfill reports whether there was any work.
func (e *Engine) stepBackfill() bool {
	if e.backfill == nil {
		return false
	}

	busy, err := e.backfill.Step()
	if err != nil {
		e.fail(err)
	}
	return busy
}

// mayBackfillWithoutPause reports whether old blocks are being stored while the validators decide on no new one. A
// replacement of nodes waits for those blocks.
func (e *Engine) mayBackfillWithoutPause() bool {
	return e.backfill != nil && e.backfill.WasBusy() && !e.isDeciding()
}

func (e *Engine) isDeciding() bool { return !e.admission.DecidingSince().IsZero() }

// addBackfill adds the progress of backfill to a status.
func (e *Engine) addBackfill(s *message.Status) {
	if e.backfill == nil {
		return
	}

	progress, earliest := e.backfill.Status()
	s.Backfill = &progress
	s.EarliestHeight = min(earliest, s.Height+1) // a snapshot can have been installed meanwhile
}

func (e *Engine) remainingBackfill() float64 {
	if e.backfill == nil {
		return 0
	}

	progress, _ := e.backfill.Status()
	return float64(progress.Remaining)
}
