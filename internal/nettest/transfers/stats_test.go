package transfers

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
)

func TestTotalsCountEachTransferOnce(t *testing.T) {
	c := newFundedChain(Options{Rate: 10, Nodes: 1, FaucetMax: tokens})
	c.respond(c.after(2*tick), Overloaded)
	c.respondToEach(t, Unreachable, Invalid)
	c.respond(c.after(tick), Accepted)
	c.OnBlock(2, c.pool[:2], c.now)

	load := c.observe(t, false)
	if s := load.Totals; s.Due != 4 || s.Sent != 3 || s.Rejected != 3 || s.Committed != 2 {
		t.Errorf("got %+v, want 4 due, 3 sent, 3 rejected for overload, and 2 committed", s)
	}
}

func TestStopWaitsOnlyForTransfersThatWereSentBefore(t *testing.T) {
	c := newFundedChain(Options{Rate: 10, Nodes: 1, FaucetMax: tokens})
	if c.observe(t, false).Done {
		t.Error("the load is done without a stop")
	}

	c.run(tick, always(Accepted))
	c.observe(t, true)
	c.observe(t, false) // does not revert the stop
	c.run(time.Second, always(Accepted))

	for i, pending := range []int{2, 1, 0} {
		if load := c.observe(t, true); load.Pending != pending || load.Done != (pending == 0) {
			t.Errorf("after %d commits, got %+v, want %d pending", i, load, pending)
		}
		c.OnBlock(uint64(2+i), c.pool[i:i+1], c.now)
	}
}

func TestWaitingTransfersAgeFromTheirDueTime(t *testing.T) {
	c := newChain(10, tokens)
	c.run(time.Second, always(Accepted))
	c.now = c.now.Add(time.Second)

	var want nettest.Histogram
	for i := range 21 { // 11 were sent
		want.Add(time.Duration(i)*tick, 1)
	}
	if got := c.observe(t, false).Totals.Waiting; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestGroupsOfWaitingTransfersDifferByOnePercentInAge(t *testing.T) {
	for number, want := range map[int64]int64{0: 100, 9000: 10, 9800: 2, 9801: 1, 9999: 1} {
		if got := groupSize(number, 10_000); got != want {
			t.Errorf("the group from transfer %d of 10000 has %d, want %d", number, got, want)
		}
	}
}

func TestBlocksListTheRunningTotal(t *testing.T) {
	c := newFundedChain(Options{Rate: 10, Nodes: 1, FaucetMax: tokens})
	c.run(time.Second, always(Accepted))
	c.OnBlock(2, c.pool[:2], c.now)
	c.OnBlock(3, nil, c.now)
	c.OnBlock(4, c.pool[2:5], c.now)

	want := []nettest.LoadBlock{{Height: 2, Committed: 2}, {Height: 4, Committed: 5}}
	earlier := c.observe(t, false).Totals
	if !slices.Equal(earlier.Blocks, want) {
		t.Errorf("got %v, want %v", earlier.Blocks, want)
	}

	c.OnBlock(5, c.pool[5:], c.now)
	if got := atLeast(earlier.Latency, 0); got != 5 {
		t.Errorf("a later block has changed an observation, which now has %d latencies", got)
	}
}

func TestOnlyTheNewestBlocksAreListed(t *testing.T) {
	s := newStats("", timetable{rate: 1})
	for height := range int64(maxBlocks + 2) {
		s.addCommitted(height+1, time.Second)
	}

	blocks := s.totalsWithUnsent(time.Time{}).Blocks
	if want := (nettest.LoadBlock{Height: 3, Committed: 3}); len(blocks) != maxBlocks || blocks[0] != want {
		t.Errorf("got %d blocks from %+v on, want %d from %+v on", len(blocks), blocks[0], maxBlocks, want)
	}
}
