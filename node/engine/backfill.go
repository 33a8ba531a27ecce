package engine

import (
	"github.com/posnet/posnet/node/internal/backfill"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
)

// maxBackfillLag is the number of blocks by which a node can be behind, and still request old ones. On a fast chain,
// the peers are a block or two ahead most of the time.
const maxBackfillLag = 4

// initBackfill leaves e.backfill nil if the store cannot take old blocks, as one of the user's own.
func (e *Engine) initBackfill() error {
	o := &e.options
	firstDraw, err := e.chain.FirstDrawHeight()
	if err != nil {
		return err
	}
	e.auditor.Reset(firstDraw)

	db, ok := o.Data.Store.(store.Backfiller)
	if !ok {
		return nil
	}
	founders, err := o.Genesis.ValidatorSet()
	if err != nil {
		return err
	}

	e.backfill, err = backfill.New(backfill.Config{
		Founders: founders, Store: db, Retention: e.pruner, Links: o.Links, Peers: e.peers, Clock: e.clock, Logger: e.log,
		IsCatchingUp: e.isCatchingUp, IsDeciding: e.isDeciding, Wake: e.wakeMaintenance, OnInvalid: e.metrics.invalidMessages.Inc,
		OnStored: func(blocks int) {
			e.metrics.backfilled.Add(float64(blocks))
			e.chain.AnnounceOlderBlocks()
		},
	})
	return err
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
