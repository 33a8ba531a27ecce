package query

import (
	"cmp"
	"context"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/fairness"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Winners returns the winners up to a height, the newest first, at most limit. Height 0 stands for the
// newest block.
func (r *Reader) Winners(_ context.Context, height uint64, limit int) ([]message.Winner, error) {
	out := []message.Winner{}
	if height == 0 {
		height = r.Head()
	}
	for ; height > 0 && len(out) < limit; height-- {
		meta, err := r.config.Chain.Summary(height)
		if len(out) > 0 && errdefs.KindOf(err) == errdefs.Pruned {
			break
		}
		if err != nil {
			return nil, err
		}
		out = append(out, r.winnerMessage(height, &meta))
	}
	return out, nil
}

func (r *Reader) winnerMessage(height uint64, m *blockmeta.BlockMeta) message.Winner {
	return message.Winner{
		Height: height, Round: m.Round, Validator: r.Name(m.Proposer), Guest: m.Winner != m.Proposer, Key: m.Winner,
		Hash: m.Hash, Time: message.Timestamp(m.Time), Records: m.Records,
	}
}

// Draw returns the draw of a height up to the next one, with the first limit places. Height 0 stands for
// the next one.
func (r *Reader) Draw(_ context.Context, height uint64, limit int) (message.Draw, error) {
	next := r.head().Next
	if height == 0 {
		height = next.Height
	}
	if height > next.Height {
		return message.Draw{}, errdefs.NotFound.Errorf("the draw of height %d is not known yet: the newest known is that of height %d", height, next.Height)
	}
	if height == next.Height {
		return r.drawMessage(height, next.Seed, next.Draw.Participants(), limit)
	}
	out, meta, err := r.committedDraw(height, limit)
	if err != nil {
		return out, err
	}
	winner := r.winnerMessage(height, &meta)
	out.Winner = &winner
	header, err := r.config.Chain.BlockHeader(height)
	if err == nil {
		out.Proof = header.Proof[:]
	}
	return out, err
}

// committedDraw returns a draw without its winner and its proof.
func (r *Reader) committedDraw(height uint64, limit int) (message.Draw, blockmeta.BlockMeta, error) {
	meta, err := r.config.Chain.BlockMeta(height)
	if errdefs.KindOf(err) == errdefs.Pruned {
		return r.backfilledDraw(height, limit)
	}
	if err != nil {
		return message.Draw{}, meta, err
	}

	participants, err := r.config.Chain.Participants(meta.Participants)
	if err != nil {
		_, prunedErr := r.config.Chain.BlockMeta(height) // the participants may have been deleted with the block meanwhile
		return message.Draw{}, meta, cmp.Or(prunedErr, err)
	}

	out, err := r.drawMessage(height, meta.Seed, participants, limit)
	return out, meta, err
}

func (r *Reader) backfilledDraw(height uint64, limit int) (message.Draw, blockmeta.BlockMeta, error) {
	if first := r.config.FirstProvenHeight(); height < first {
		return message.Draw{}, blockmeta.BlockMeta{}, errdefs.PrunedBlock(height, first)
	}

	meta, validators, err := r.config.Chain.BackfilledDraw(height)
	if err != nil {
		return message.Draw{}, meta, err
	}

	if r.config.Genesis.Params.Guests {
		out := newDrawMessage(height, meta.Seed)
		out.ParticipantsUnknown = true
		return out, meta, nil
	}

	out, err := r.drawMessage(height, meta.Seed, validators, limit)
	return out, meta, err
}

func newDrawMessage(height uint64, seed lottery.Seed) message.Draw {
	return message.Draw{
		Height: height, Seed: types.Hash(seed), Proof: message.Hex{}, Participants: []message.Participant{}, Order: []message.Slot{},
	}
}

func (r *Reader) drawMessage(height uint64, seed lottery.Seed, participants []lottery.Participant, limit int) (message.Draw, error) {
	d, err := lottery.NewDraw(seed, height, participants)
	if err != nil {
		return message.Draw{}, err
	}
	out := newDrawMessage(height, seed)
	for _, p := range participants {
		row := message.Participant{Key: p.ID, Name: r.Name(p.Host), Weight: p.Weight}
		if p.Guest {
			row.Host = &p.Host
		}
		out.Participants = append(out.Participants, row)
		out.TotalWeight += p.Weight
	}
	for round := range min(limit, d.Len()) {
		p := d.Participants()[d.WinnerIndex(uint32(round))]
		out.Order = append(out.Order, message.Slot{Round: uint32(round), Key: p.ID, Name: r.Name(p.Host), Proposer: p.Host})
	}
	return out, nil
}

// Fairness returns the result of the fairness audit, from the earliest draw that the node had when it
// started, or has backfilled since.
func (r *Reader) Fairness(context.Context) (message.Fairness, error) {
	report, firstHeight := r.config.Auditor.Report()
	out := fairness.ToMessage(report, r.Name)
	out.FromHeight = firstHeight
	return out, nil
}
