package sim

import (
	"context"

	"github.com/posnet/posnet/node/errdefs"
	"github.com/posnet/posnet/node/store"
)

func (p *engineProcess) firstExecutedHeight() uint64 {
	if db, ok := p.data.Store.(store.Backfiller); ok {
		return db.FirstExecutedHeight()
	}
	return p.data.Store.EarliestHeight()
}

// checkBackfilled checks the blocks that the node has added below its oldest one since the last call. After a start, it
// checks all backfilled blocks again.
func (p *engineProcess) checkBackfilled() {
	earliest := p.data.Store.EarliestHeight()
	end := min(p.firstExecutedHeight(), p.checkedFrom)
	p.checkedFrom = earliest

	for height := earliest; height < end && p.adversary == nil; height++ {
		p.w.counts.Backfilled++
		p.checkOldBlock(height)
	}
}

// checkOldBlock checks that a backfilled block is the committed one, and what the node reports about it.
func (p *engineProcess) checkOldBlock(height uint64) {
	ctx, backend := context.Background(), p.engine.Backend()
	block, certificate, err := backend.Block(ctx, height)
	if err != nil {
		p.w.fail("%s cannot read the backfilled block %d: %v", p.name, height, err)
		return
	}

	hash := block.Header.Hash()
	p.w.checker.checkCommit(p.node, height, decidedBlock{&block.Header, hash, *certificate})

	if _, err := backend.ValidatorSet(ctx, height); err != nil {
		p.w.fail("%s lacks the validators of the backfilled block %d: %v", p.name, height, err)
	}
	if winners, err := backend.Winners(ctx, height, 1); err != nil || winners[0].Hash != hash {
		p.w.fail("%s reports the winner %+v for the backfilled block %d: %v", p.name, winners, height, err)
	}
	if _, err := backend.Draw(ctx, height, 1); errdefs.KindOf(err) != errdefs.Pruned {
		p.w.fail("%s does not report the draw of the backfilled block %d as missing: %v", p.name, height, err)
	}
	for _, id := range block.IDs() {
		if found, _, ok, err := p.data.Store.RecordLocation(id); !ok || found != height {
			p.w.fail("%s does not find record %s in the backfilled block %d: %v", p.name, id.Short(), height, err)
		}
	}
}
