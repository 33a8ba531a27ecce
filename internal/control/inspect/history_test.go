package inspect_test

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/inspect"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// chainNode serves the blocks from earliest to newest. Block h is proposed at h ms, and has h%3 events.
type chainNode struct {
	poll.Client
	earliest, newest uint64
	round            uint32
	order            []message.Slot
	surplus          int // winners that it returns in addition to the requested number
	winnersErr       error
	drawErr          error
	eventsErr        error
	alterWinners     func([]message.Winner)
	alterEvents      func(*message.EventPage)
	requests         int
}

func atMillisecond(ms uint64) message.Timestamp { return message.Timestamp(ms * 1e6) }

func (n *chainNode) WinnersUpTo(_ context.Context, height uint64, limit int) (list []message.Winner, _ error) {
	n.requests++
	for h := cmp.Or(height, n.newest); h >= max(1, n.earliest) && len(list) < limit+n.surplus; h-- {
		list = append(list, message.Winner{
			Height: h, Round: n.round, Validator: "v0", Key: polltest.Target(0).Key, Hash: polltest.BlockHash(h), Time: atMillisecond(h),
		})
	}

	if len(list) == 0 {
		return nil, message.Errorf(message.StatusNotFound, "pruned")
	}
	if n.alterWinners != nil {
		n.alterWinners(list)
	}
	return list, n.winnersErr
}

func (n *chainNode) Draw(context.Context, uint64, int) (message.Draw, error) {
	n.requests++
	return message.Draw{Order: n.order}, n.drawErr
}

func (n *chainNode) Validators(context.Context, uint64) (message.Validators, error) {
	return message.Validators{}, nil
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
	inspect.Transport
	node *chainNode
}

func (t chainTransport) Query(ctx context.Context, _ *poll.Node, requests func(context.Context, poll.Client)) {
	requests(ctx, t.node)
}

// readBlocks polls a network at a height, a minute after its start, and then reads the blocks of n.
func readBlocks(n *chainNode, confirmed, from uint64) []nettest.Block {
	s := newScript(confirmed)
	s.PollAfter(time.Minute)

	return s.inspector.Ledger(context.Background(), chainTransport{node: n}, s.Poller.View(), nettest.LedgerOrders{Blocks: from}).Blocks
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
		"furthest ahead":       {chainNode{newest: 209}, 9, 9, 9, 209, 4},
		"too far ahead":        {chainNode{newest: 210}, 9, 9, 9, 9, 3},
		"only invented":        {chainNode{newest: 1 << 60}, 9, 10, 0, 0, 1},
	} {
		var want []nettest.Block
		for h := tt.first; h > 0 && h <= tt.last; h++ {
			want = append(want, nettest.Block{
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
		return message.Slot{Key: polltest.Target(i).Key, Proposer: polltest.Target(i).Key, Name: polltest.Target(i).Name}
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

func TestBlockHasTheEarliestCommitTimeOfAnyNode(t *testing.T) {
	s := newScript(1)
	for name, ms := range map[string]uint64{"v0": 30, "v1": 50, "v2": 20, "v3": 0} { // v3 got the block by block sync
		s.Nodes[name].AlterBlock = func(w *message.Winner) { w.CommitTime = atMillisecond(ms) }
	}
	s.PollAfter(time.Minute)

	transport := chainTransport{node: &chainNode{newest: 1}}
	blocks := s.inspector.Ledger(t.Context(), transport, s.Poller.View(), nettest.LedgerOrders{Blocks: 1}).Blocks
	if len(blocks) != 1 || blocks[0].Time.UnixMilli() != 20 {
		t.Errorf("got %+v, want a block at 20 ms", blocks)
	}
}

// The time of a block is adjusted to the poll and to the previous block, but its finality is as the nodes report it.
func TestFinalityFollowsOnlyFromReportedCommits(t *testing.T) {
	commits := map[uint64]uint64{1: 1050, 3: 99_000, 4: 3990} // block 2 came by block sync
	n := &chainNode{newest: 4, alterWinners: func(list []message.Winner) {
		for i, w := range list {
			list[i].Time, list[i].CommitTime = atMillisecond(1000*w.Height), atMillisecond(commits[w.Height])
		}
	}}

	got := map[uint64]time.Duration{}
	for _, b := range readBlocks(n, 3, 1) {
		if b.HasFinality {
			got[b.Height] = b.Finality
		}
	}
	want := map[uint64]time.Duration{1: 50 * time.Millisecond, 3: 96 * time.Second, 4: -10 * time.Millisecond}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestHostIsNotTheWinnerOfItsGuestsBlock(t *testing.T) {
	n := &chainNode{newest: 2, alterWinners: func(w []message.Winner) { w[0].Guest = true }}

	if blocks := readBlocks(n, 2, 1); len(blocks) != 2 || blocks[0].Winner != "v0" || blocks[1].Winner != "" {
		t.Errorf("got %+v", blocks)
	}
}

// A poll reads no further page after 5000 entries. A page has 120 events here, which are those of 120 blocks.
func TestOlderBlocksLackTheirEventsAfterTooManyEntries(t *testing.T) {
	for entriesPerPage, oldestWithEvents := range map[int]uint64{120: 1, 2499: 242, 2500: 362} {
		n := &chainNode{newest: 600, alterEvents: func(p *message.EventPage) {
			p.Events[0].Weights = make([]message.WeightChange, entriesPerPage-len(p.Events))
		}}

		blocks := readBlocks(n, 600, 1)
		isWrong := func(b nettest.Block) bool { return b.HasEvents != (b.Height >= oldestWithEvents) }
		if i := slices.IndexFunc(blocks, isWrong); len(blocks) != 600 || i >= 0 {
			t.Errorf("%d entries per page: of %d blocks, block %d is wrong", entriesPerPage, len(blocks), i+1)
		}
	}
}

func TestBlocksWithoutEvents(t *testing.T) {
	pruning := &chainNode{newest: 5, eventsErr: message.Errorf(message.StatusNotFound, "The block is pruned")}
	blocks := readBlocks(pruning, 5, 4)
	if len(blocks) != 2 || blocks[0].HasEvents || blocks[1].HasEvents || blocks[1].Events != nil {
		t.Errorf("of a node without events: %+v", blocks)
	}
	if pruning.requests != 2 {
		t.Errorf("it got %d requests, want one for the winners and one for the events", pruning.requests)
	}

	endless := &chainNode{newest: 5, alterEvents: func(p *message.EventPage) { p.Next = "3" }}
	blocks = readBlocks(endless, 5, 4)
	if len(blocks) != 2 || blocks[0].HasEvents || blocks[0].Events != nil || len(blocks[1].Events) != 2 {
		t.Errorf("with pages that never end: %+v", blocks)
	}
	if pages := endless.requests - 1; pages != 50 {
		t.Errorf("%d of these pages were read, want 50", pages)
	}
}

func TestNoBlocksAfterAFailure(t *testing.T) {
	long := strings.Repeat("a", 100)

	for name, n := range map[string]*chainNode{
		"lost connection": {eventsErr: errors.New("closed")},
		"no winners":      {winnersErr: message.Errorf(message.StatusServiceUnavailable, "overloaded")},
		"no draw":         {round: 1, drawErr: errors.New("closed")},
		"surplus winner":  {surplus: 1},
		"events reversed": {alterEvents: func(p *message.EventPage) { slices.Reverse(p.Events) }},
		"long kind":       {alterEvents: func(p *message.EventPage) { p.Events[0].Kind = message.EventKind(long) }},
		"long validator":  {alterEvents: func(p *message.EventPage) { p.Events[0].Name = long }},
		"long weight":     {alterEvents: func(p *message.EventPage) { p.Events[0].Weights = []message.WeightChange{{Name: long}} }},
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
