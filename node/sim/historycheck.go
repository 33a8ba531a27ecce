package sim

import (
	"cmp"
	"context"
	"fmt"

	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

func (p *engineProcess) firstExecutedHeight() uint64 { return p.data.Store.FirstExecutedHeight() }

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
	if err := p.checkOldDraw(&block.Header); err != nil {
		p.w.failRule(oldDrawRule, "%s has a wrong draw for the backfilled block %d: %v", p.name, height, err)
	}
	for _, id := range block.IDs() {
		if found, _, ok, err := p.data.Store.RecordLocation(id); !ok || found != height {
			p.w.fail("%s does not find record %s in the backfilled block %d: %v", p.name, id.Short(), height, err)
		}
	}
}

// checkOldDraw checks the draw of a backfilled block against its header, unless the node lacks the seed.
func (p *engineProcess) checkOldDraw(h *types.Header) error {
	ctx, backend := context.Background(), p.engine.Backend()
	draw, err := backend.Draw(ctx, h.Height, int(h.Round)+1)
	if errdefs.KindOf(err) == errdefs.Pruned {
		return nil
	}
	set, setErr := backend.ValidatorSet(ctx, h.Height)
	if err := cmp.Or(err, setErr); err != nil {
		return err
	}

	proposer, _ := set.ByKey(h.Proposer)
	if _, err := lottery.Verify(proposer.VRFKey, lottery.Seed(draw.Seed), h.Height, h.Proof); err != nil {
		return err
	}
	if !draw.ParticipantsUnknown && draw.Order[int(h.Round)%len(draw.Order)].Key != h.Winner {
		return fmt.Errorf("its order %+v does not lead to the winner of round %d", draw.Order, h.Round)
	}
	return nil
}
