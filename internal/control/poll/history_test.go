package poll_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// chainNode serves the blocks from earliest to newest. Block h is proposed at h ms, and has h%3 events.
type chainNode struct {
	poll.Client
	earliest, newest uint64
	round            uint32
	order            []message.Slot
	eventsErr        error
	alterWinners     func([]message.Winner)
	alterEvents      func(*message.EventPage)
	requests         int
}

func atMillisecond(ms uint64) message.Timestamp { return message.Timestamp(ms * 1e6) }

func blockHash(height uint64) types.Hash { return types.SumHash(fmt.Append(nil, height)) }

func (n *chainNode) WinnersUpTo(_ context.Context, height uint64, limit int) (list []message.Winner, _ error) {
	n.requests++
	for h := cmp.Or(height, n.newest); h >= max(1, n.earliest) && len(list) < limit; h-- {
		list = append(list, message.Winner{
			Height: h, Round: n.round, Validator: "v0", Key: target(0).Key, Hash: blockHash(h), Time: atMillisecond(h),
		})
	}

	if len(list) == 0 {
		return nil, message.Errorf(message.StatusNotFound, "pruned")
	}
	if n.alterWinners != nil {
		n.alterWinners(list)
	}
	return list, nil
}

func (n *chainNode) Draw(context.Context, uint64, int) (message.Draw, error) {
	n.requests++
	return message.Draw{Order: n.order}, nil
}

func eventsOf(height uint64) (list []message.ChainEvent) {
	for i := range uint32(height % 3) {
		list = append(list, message.ChainEvent{Height: height, Index: i, Kind: message.EventJail})
	}
	return list
}

func (n *chainNode) Events(_ context.Context, q message.EventQuery) (page message.EventPage, _ error) {
	n.requests++
	for h := q.From; h <= q.To; h++ {
		page.Events = append(page.Events, eventsOf(h)...)
	}
	slices.Reverse(page.Events)

	skip, _ := strconv.Atoi(q.Cursor)
	if page.Events = page.Events[min(skip, len(page.Events)):]; len(page.Events) > q.Limit {
		page.Events, page.Next = page.Events[:q.Limit], strconv.Itoa(skip+q.Limit)
	}

	if n.alterEvents != nil {
		n.alterEvents(&page)
	}
	return page, n.eventsErr
}

type chainTransport struct {
	poll.Transport
	node *chainNode
}

func (t chainTransport) Query(ctx context.Context, _ *poll.Node, requests func(context.Context, poll.Client)) {
	requests(ctx, t.node)
}

// readBlocks polls a network at a height, a minute after its start, and then reads the blocks of n.
func readBlocks(n *chainNode, confirmed, from uint64) []testrun.Block {
	s := newScript(confirmed)
	s.pollAfter(time.Minute)

	return s.poller.Ledger(context.Background(), chainTransport{node: n}, testrun.LedgerOrders{Blocks: from}).Blocks
}

func TestBlockRange(t *testing.T) {
	for name, tt := range map[string]struct {
		node            chainNode
		confirmed, from uint64
		first, last     uint64 // 0: there are no blocks
		requests        int
	}{
		"no order":             {chainNode{newest: 9}, 9, 0, 0, 0, 0},
		"nothing new":          {chainNode{newest: 9}, 9, 10, 0, 0, 1},
		"no block yet":         {chainNode{}, 0, 1, 0, 0, 1},
		"new blocks":           {chainNode{newest: 9}, 9, 7, 7, 9, 2},
		"all blocks":           {chainNode{newest: 9}, 9, 1, 1, 9, 2},
		"since the poll":       {chainNode{newest: 30}, 9, 10, 10, 30, 3},
		"pruned":               {chainNode{earliest: 5, newest: 9}, 9, 1, 5, 9, 2},
		"pruned after a page":  {chainNode{earliest: 101, newest: 600}, 600, 1, 101, 600, 7},
		"too many":             {chainNode{newest: 9000}, 9000, 1, 7001, 9000, 21},
		"too many with rounds": {chainNode{newest: 300, round: 1}, 300, 1, 101, 300, 203},
		"invented height":      {chainNode{newest: 1 << 60}, 9, 7, 7, 9, 3},
		"only invented":        {chainNode{newest: 1 << 60}, 9, 10, 0, 0, 1},
	} {
		var want []testrun.Block
		for h := tt.first; h > 0 && h <= tt.last; h++ {
			want = append(want, testrun.Block{
				Height: h, Time: types.Time(atMillisecond(h)).Std(), Round: tt.node.round, Winner: "v0",
				Events: eventsOf(h), HasEvents: true,
			})
		}

		got := readBlocks(&tt.node, tt.confirmed, tt.from)
		if !reflect.DeepEqual(got, want) || tt.node.requests != tt.requests {
			t.Errorf("%s: %d blocks after %d requests, want %d after %d; they begin with %+v",
				name, len(got), tt.node.requests, len(want), tt.requests, got[:min(2, len(got))])
		}
	}
}

func TestMissedLeavesOutGuestsAndTheWinner(t *testing.T) {
	slot := func(i int) message.Slot {
		return message.Slot{Key: target(i).Key, Proposer: target(i).Key, Name: target(i).Name}
	}
	guest := slot(2)
	guest.Key = types.PublicKey{99}
	order := []message.Slot{slot(1), guest, slot(0), slot(3)}

	for round, want := range map[uint32][]string{2: {"v1"}, 6: {"v1", "v3"}} {
		blocks := readBlocks(&chainNode{newest: 1, round: round, order: order}, 1, 1)
		if len(blocks) != 1 || !slices.Equal(blocks[0].Missed, want) {
			t.Errorf("round %d: got %+v, want that %v missed", round, blocks, want)
		}
	}
}

func TestBlockTimes(t *testing.T) {
	const polledAt = 61_000 // ms

	commits := map[uint64]uint64{1: 50, 3: 99_000, 4: 99_000} // block 2 came by block sync
	n := &chainNode{newest: 4, alterWinners: func(list []message.Winner) {
		for i, w := range list {
			list[i].CommitTime = atMillisecond(commits[w.Height])
		}
	}}

	var got []int64
	for _, b := range readBlocks(n, 3, 1) {
		got = append(got, b.Time.UnixMilli())
	}
	if want := []int64{50, 50, polledAt, 99_000}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestBlocksWithoutEvents(t *testing.T) {
	oldRelease := &chainNode{newest: 5, eventsErr: message.Errorf(message.StatusNotFound, "There is no operation")}
	blocks := readBlocks(oldRelease, 5, 4)
	if len(blocks) != 2 || blocks[0].HasEvents || blocks[1].HasEvents || blocks[1].Events != nil {
		t.Errorf("of a release without events: %+v", blocks)
	}

	endless := &chainNode{newest: 5, alterEvents: func(p *message.EventPage) { p.Next = "3" }}
	blocks = readBlocks(endless, 5, 4)
	if len(blocks) != 2 || blocks[0].HasEvents || blocks[0].Events != nil || len(blocks[1].Events) != 2 {
		t.Errorf("with pages that never end: %+v", blocks)
	}
}

func TestNoBlocksAfterAFailure(t *testing.T) {
	long := strings.Repeat("a", 100)

	for name, n := range map[string]*chainNode{
		"lost connection": {eventsErr: errors.New("closed")},
		"gap":             {alterWinners: func(w []message.Winner) { w[1].Height-- }},
		"long winner":     {alterWinners: func(w []message.Winner) { w[0].Validator = long }},
		"control code":    {round: 1, order: []message.Slot{{Name: "\x1b[2J"}}},
		"later event":     {alterEvents: func(p *message.EventPage) { p.Events[0].Height = 6 }},
		"earlier event":   {alterEvents: func(p *message.EventPage) { p.Events[2].Height = 3 }},
		"long reason":     {alterEvents: func(p *message.EventPage) { p.Events[0].Reason = message.EventReason(long) }},
	} {
		n.newest = 5
		if blocks := readBlocks(n, 5, 4); blocks != nil {
			t.Errorf("%s: got %+v", name, blocks)
		}
	}
}
