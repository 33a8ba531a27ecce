package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// These limit the requests and the memory of one poll. The newest blocks are kept.
const (
	// maxHistoryBlocks is what the fastest chain commits in some seconds.
	maxHistoryBlocks = 2000
	// maxDraws limits the blocks with failed rounds, each of which costs a request.
	maxDraws = 200
)

const (
	// maxPageWinners is the number of winners that fit the operator's limit of a response.
	maxPageWinners = 500
	// maxDrawSlots is the number of failed rounds per block whose validators are named. It fits the same limit, next
	// to the participants of the largest draw.
	maxDrawSlots = 100
	// maxBlocksAhead limits the blocks above the confirmed height, for which no other node vouches. A node commits
	// far fewer during one poll.
	maxBlocksAhead = 200
)

// errInvalidResponse means that the head is faulty.
var errInvalidResponse = errors.New("invalid response")

// readBlocks returns the blocks of the head from a height on, the oldest first.
func readBlocks(ctx context.Context, c poll.Client, last poll.View, from uint64) ([]nettest.Block, error) {
	if b := last.Head.Status.Backfill; b != nil {
		from = max(from, b.ExecutedFrom) // older blocks lack their draws and events
	}

	winners, err := readWinners(ctx, c, from, last.Head.Status.Height)
	if err != nil || len(winners) == 0 {
		return nil, err
	}

	var blocks []nettest.Block
	draws := 0
	for _, w := range winners {
		b := nettest.Block{Height: w.Height, Round: w.Round}
		if !w.Guest {
			b.Winner = w.Validator
		}

		if w.Round > 0 {
			if draws++; draws > maxDraws {
				break
			}
			if b.Missed, err = readMissed(ctx, c, w); err != nil {
				return nil, err
			}
		}
		blocks = append(blocks, b)
	}
	slices.Reverse(blocks)
	setTimes(last, blocks, winners)

	return blocks, readEvents(ctx, c, blocks, len(last.Nodes))
}

// readWinners returns consecutive winners from the newest one of a node down to a height, unless they are pruned or
// too many. confirmed is the height that the node had at the poll.
func readWinners(ctx context.Context, c poll.Client, from, confirmed uint64) ([]message.Winner, error) {
	const expectedAhead = 2 // blocks since the poll; more cost another request

	var winners []message.Winner
	upTo := uint64(0) // the newest
	missing := confirmed + 1 - min(from, confirmed+1) + expectedAhead

	for missing > 0 {
		limit := int(min(missing, maxPageWinners))
		page, err := c.WinnersUpTo(ctx, upTo, limit)
		if err != nil && !isNotFound(err) {
			return nil, err
		}
		if len(page) == 0 {
			break
		}
		if err := checkWinners(page, upTo, limit); err != nil {
			return nil, err
		}

		if page[0].Height > confirmed+maxBlocksAhead {
			if upTo = confirmed; confirmed < from {
				break
			}
			continue
		}

		winners = append(winners, page...)
		if len(page) < limit {
			break
		}

		oldest := page[len(page)-1].Height
		upTo = oldest - 1
		missing = min(oldest-min(from, oldest), uint64(maxHistoryBlocks-len(winners)))
	}

	return slices.DeleteFunc(winners, func(w message.Winner) bool { return w.Height < from }), nil
}

// checkWinners checks a response that is not empty against its request.
func checkWinners(page []message.Winner, upTo uint64, limit int) error {
	newest := page[0].Height
	if len(page) > limit || uint64(len(page)) > newest || upTo != 0 && newest != upTo {
		return fmt.Errorf("%w: %d winners up to height %d", errInvalidResponse, len(page), newest)
	}

	for i, w := range page {
		if w.Height != newest-uint64(i) || !areNames(w.Validator) {
			return fmt.Errorf("%w: the winner of height %d", errInvalidResponse, w.Height)
		}
	}

	return nil
}

// readMissed returns the validators that were drawn before the winner of a block, as the fairness audit counts them.
func readMissed(ctx context.Context, c poll.Client, w message.Winner) ([]string, error) {
	rounds := int(min(w.Round, maxDrawSlots))
	draw, err := c.Draw(ctx, w.Height, rounds)
	if err != nil {
		return nil, err
	}

	var names []string
	for _, slot := range draw.Order[:min(rounds, len(draw.Order))] {
		if !areNames(slot.Name) {
			return nil, fmt.Errorf("%w: the draw of height %d", errInvalidResponse, w.Height)
		}

		isGuest := slot.Key != slot.Proposer
		if !isGuest && slot.Key != w.Key && !slices.Contains(names, slot.Name) {
			names = append(names, slot.Name)
		}
	}

	return names, nil
}

// setTimes gives each block the earliest commit time that a node has reported, so that it does not depend on which
// node is the head, and the finality that follows from it. winners are those of the blocks, newest first.
func setTimes(last poll.View, blocks []nettest.Block, winners []message.Winner) {
	earliest := map[types.Hash]message.Timestamp{}
	add := func(list []message.Winner) {
		for _, w := range list {
			if known, isKnown := earliest[w.Hash]; w.CommitTime != 0 && (!isKnown || w.CommitTime < known) {
				earliest[w.Hash] = w.CommitTime
			}
		}
	}
	add(winners)
	for _, n := range last.Nodes {
		add(n.Winners)
	}

	var previous time.Time
	for i := range blocks {
		w := winners[len(blocks)-1-i]
		t := types.Time(w.Time).Std()
		if reported, isReported := earliest[w.Hash]; isReported {
			commit := types.Time(reported).Std()
			blocks[i].Finality, blocks[i].HasFinality = commit.Sub(t), true
			t = commit
		}

		if t.Before(previous) {
			t = previous
		}
		// The poll has seen this block, whatever the clocks of the nodes say.
		if w.Height <= last.Head.Status.Height && t.After(last.Time) {
			t = last.Time
		}
		blocks[i].Time, previous = t, t
	}
}

// areNames reports whether texts from a node are short and printable.
func areNames(texts ...string) bool {
	return !slices.ContainsFunc(texts, func(s string) bool { return printable.Line(s, types.MaxNameBytes) != s })
}

// isNotFound reports whether a node lacks an operation or a block, so that a retry would not help.
func isNotFound(err error) bool {
	var refused *message.Error

	return errors.As(err, &refused) && refused.Status == message.StatusNotFound
}
