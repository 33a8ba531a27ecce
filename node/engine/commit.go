package engine

import (
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/failpoint"
	"github.com/posnet/posnet/node/internal/blockstats"
	"github.com/posnet/posnet/node/types"
)

// commit makes a decided block the head. After an error the node cannot continue.
func (e *Engine) commit(b chain.DecidedBlock) error {
	start := e.clock.Now()
	if err := e.chain.Advance(b); err != nil {
		return err
	}
	return e.persistBlocks(start)
}

// persistBlocks writes the blocks that the chain has advanced by to disk, and removes their
// records from the pool before readers see them.
func (e *Engine) persistBlocks(start time.Time) error {
	blocks, err := e.chain.Persist(func(blocks []chain.DecidedBlock) {
		e.clearPool(blocks)
		failpoint.Hit(failpoint.PoolCleared)
		e.readiness.SetHead(e.chain.Head().Height) // a client that sees the block must not find the node behind it
	})
	if err != nil || len(blocks) == 0 {
		return err
	}
	return e.afterCommit(start, blocks)
}

// afterCommit prepares the engine for the height above blocks that all readers see.
func (e *Engine) afterCommit(start time.Time, blocks []chain.DecidedBlock) error {
	now := e.clock.Now()
	e.lastCommit = now
	took := now.Sub(start) / time.Duration(len(blocks))
	e.clearHeightState()
	e.signer.Advance(e.chain.Head().Height + 1) // the block is synced
	e.wakeMaintenance()
	if err := e.snapshotServer.TakeSnapshot(e.chain.PersistedStateHeight()); err != nil {
		return err
	}
	for _, b := range blocks {
		e.metrics.observeBlock(b.Block, b.Certificate, now, took)
		e.logPenalties(b)
		e.log.Debug("committed", "height", b.Block.Header.Height, "records", blockstats.Records(b.Block),
			"round", b.Certificate.Round, "hash", b.Certificate.Block.Short())
	}
	e.guests.OnCommit(blocks)

	if e.staking != nil {
		return e.trackCommit(blocks[len(blocks)-1])
	}
	return nil
}

// clearHeightState resets what belongs to the previous height.
func (e *Engine) clearHeightState() {
	e.proposedBlocks = proposedBlocks{}
	e.recordClient.Reset()
	e.pendingCertificate = nil
	e.nextStallLog = 0
}

// clearPool removes the records of committed blocks, and those that the blocks made
// obsolete. No reader has a view of the chain.
func (e *Engine) clearPool(blocks []chain.DecidedBlock) {
	now := types.TimeOf(e.clock.Now())
	for _, b := range blocks {
		e.recordArrival = e.pool.Commit(b.Block, now)
	}
	e.dropUnpayable(blocks[len(blocks)-1].Block)
}

// dropUnpayable drops the records that the newest block had room for but could not include. The proposer
// dropped them when it built the block. All nodes do the same, so that their pools and builder rules agree.
//
// After most blocks there are none. Comparing the balances of the senders shows that in a fraction of the
// time that it takes to execute the records.
func (e *Engine) dropUnpayable(newest *types.Block) {
	limits := e.blockLimits()
	if int(blockstats.Records(newest)) >= limits.Records {
		return
	}
	seen := 0
	for r := range e.pool.Ready() {
		if e.mayBeExcluded(r.Record()) {
			e.selectRecords(e.chain.State().NewExecution(e.chain.Head().Height+1, e.nextTime(), e.self, e.self), limits)
			return
		}
		if seen++; seen == limits.Records {
			return
		}
	}
}

// payable reports whether the sender of a transfer has its amount after the newest block.
func (e *Engine) payable(r *types.Record) bool {
	return r.IsMint() || e.chain.State().Account(r.Sender).Balance >= r.Amount
}

// mayBeExcluded reports whether the next block may not be able to include a ready record: its sender has
// too little, or it depends on validators and guests.
func (e *Engine) mayBeExcluded(r *types.Record) bool {
	switch r.Type {
	case types.Transfer:
		return !e.payable(r)
	case types.Reading:
		return false
	}
	return true
}
