package nettest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// historyBlock returns a block of alice that was committed some seconds after the previous observation, at height 20.
func historyBlock(height uint64, seconds int) Block {
	return Block{Height: height, Time: viewTime(time.Duration(20+seconds) * time.Second).Time, Winner: "alice"}
}

// historyPoll returns an observation six seconds after that one.
func historyPoll(height int64) viewFixture { return viewOf("").poll(6*time.Second, height) }

// historyText lists the changes with their times, such as "21 alice at 2s".
func historyText(f viewFixture, processes ...change) string {
	var list []string
	for _, c := range history(f).changes(processes) {
		what := c.node
		switch {
		case c.block != nil:
			what = strings.TrimSpace(fmt.Sprint(c.block.Height, " ", c.block.Winner))
		case c.node == "":
			what = fmt.Sprint("round ", c.round)
		}
		list = append(list, fmt.Sprint(what, " at ", c.time.Sub(f.status.Network.Time.Time)))
	}
	return strings.Join(list, ", ")
}

func (f viewFixture) stateAt(height uint64) viewFixture {
	f.Ledger.StateHeight = height
	return f
}

func (f viewFixture) torn() viewFixture {
	f.Ledger.IsTorn = true
	return f
}

func TestHistoryWaitsUpToFiveSecondsForUnreadBlocks(t *testing.T) {
	lacking := func() viewFixture { return viewOf("").poll(time.Second, 22).reads(historyBlock(21, 0)) }
	complete := func() viewFixture { return lacking().reads(historyBlock(21, 0), historyBlock(22, 0)) }

	viewCases[bool]{
		{"a block is missing", lacking(), true},
		{"all are missing", lacking().reads(), true},
		{"all are read", complete(), false},
		{"there is no new block", viewOf("").reads(), false},
		{"the accounts are newer", complete().stateAt(23), true},
		{"the accounts are missing", complete().torn(), true},
		{"just before the limit", lacking().poll(4*time.Second-1, 22), true},
		{"at the limit", lacking().poll(4*time.Second, 22), false},
		{"the driver reads no blocks", viewOf("").poll(time.Second, 22), false},
		{"no step has begun", lacking().with(func(f viewFixture) { f.status.Steps = nil }), false},
		{"the network is gone", lacking().with(func(f viewFixture) { f.Network = nil }), false},
		{"a violation does not wait", lacking().with(func(f viewFixture) { f.Violation = "a fork" }), false},
		{"nor does a contradiction", lacking().with(func(f viewFixture) { f.Ledger.Contradiction = "two balances" }), false},
	}.expect(t, func(f viewFixture) bool { return history(f).awaitsBlocks() })
}

func TestHistoryHasEachNewBlockOnce(t *testing.T) {
	const both = "21 alice at 1s, 22 alice at 6s"
	early, late := historyBlock(21, 1), historyBlock(22, 7)
	guest := func(f viewFixture) {
		f.Winners = []message.Winner{{Height: 21, Validator: "bob"}, {Height: 22, Validator: "eve", Guest: true}}
	}
	listed := []v1alpha1.Winner{{Height: 20, Validator: "alice"}, {Height: 22, Validator: "dave"}, {Height: 23, Validator: "bob"}}

	viewCases[string]{
		{"no new block", historyPoll(20), ""},
		{"a lower height", historyPoll(19), ""},
		{"unread blocks are spread evenly", historyPoll(22), "21 at 2s, 22 at 4s"},
		{"they get the listed winners", historyPoll(22).winners(listed...), "21 at 2s, 22 dave at 4s"},
		{"the winners of the driver come first", historyPoll(22).winners(listed...).with(guest), "21 bob at 2s, 22 at 4s"},
		{"without the newest block, all are estimated", historyPoll(22).reads(early), "21 at 2s, 22 at 4s"},
		{"older ones precede the first that was read", historyPoll(22).reads(historyBlock(22, 4)), "21 at 2s, 22 alice at 4s"},
		{"a known block is left out", historyPoll(21).reads(historyBlock(20, 0), early), "21 alice at 1s"},

		{"a fast clock", historyPoll(22).reads(early, late), both},
		{"a slow clock", historyPoll(22).reads(historyBlock(21, -3), historyBlock(22, 2)), "21 alice at 0s, 22 alice at 2s"},
		{"time does not go back", historyPoll(22).reads(historyBlock(21, 3), historyBlock(22, 2)), "21 alice at 3s, 22 alice at 3s"},
		{"a block after the observation waits", historyPoll(21).reads(early, late), "21 alice at 1s"},
		{"also as the only one", historyPoll(20).reads(historyBlock(21, 7)), ""},
		{"an unreported one before it counts", historyPoll(21).reads(early, historyBlock(22, 6)), both},

		{"the history reaches the accounts", historyPoll(21).reads(early, late).stateAt(22), both},
		{"and ends with them", historyPoll(21).reads(early, historyBlock(22, 2)).stateAt(21), "21 alice at 1s"},
		{"unless they are old", historyPoll(22).reads(early, late).stateAt(21), both},
		{"or unknown", historyPoll(0).reads(early), "21 alice at 1s"},
	}.expect(t, func(f viewFixture) string { return historyText(f) })
}

func TestHistoryEstimatesAtMostTheNewestThousandBlocks(t *testing.T) {
	blocks := history(historyPoll(1 << 40)).blocks()

	if len(blocks) != 1000 || blocks[999].Height != 1<<40 {
		t.Errorf("got %d blocks", len(blocks))
	}
}

func TestHistoryDatesARoundByTheProposeTimeout(t *testing.T) {
	in := func(round, height int64) func(*v1alpha1.TestedNode) {
		return func(n *v1alpha1.TestedNode) { n.Round, n.Height = round, height }
	}

	viewCases[string]{
		{"the highest round counts", historyPoll(20).lists("bob", in(3, 20)).lists("dave", in(1, 20)), "round 3 at 3s"},
		{"it counts from the last block", historyPoll(21).lists("bob", in(2, 21)), "21 at 3s, round 2 at 5s"},
		{"it is not in the future", historyPoll(20).lists("bob", in(9, 20)), "round 9 at 6s"},
		{"a node that is behind", historyPoll(20).lists("bob", in(3, 19)), ""},
		{"a node that is down", historyPoll(20).lists("bob", in(3, 20)).down("bob"), ""},
	}.expect(t, func(f viewFixture) string { return historyText(f) })
}

func TestHistoryOrdersExitsAmongBlocks(t *testing.T) {
	exit := change{time: viewTime(23 * time.Second).Time, node: "dave"}

	if got := historyText(historyPoll(22), exit); got != "21 at 2s, dave at 3s, 22 at 4s" {
		t.Error(got)
	}
}

func TestHistoryTakesTheTurnsOfUnreadBlocksFromCounters(t *testing.T) {
	counts := func(i int, won, missed int64) func(viewFixture) {
		return func(f viewFixture) {
			v := &f.Network.Status.ValidatorStatuses[i]
			v.Won, v.Missed = won, missed
		}
	}
	observed := func(f viewFixture) { history(f).blocks() }
	bob := v1alpha1.Winner{Height: 22, Validator: "bob", Round: 2}
	read := historyPoll(21).reads(historyBlock(21, 1)).with(counts(0, 1, 1)).with(observed)

	viewCases[string]{
		{"wins", historyPoll(23).with(counts(0, 1, 0)).with(counts(1, 2, 0)), "alice[]0 bob[]0 bob[]0"},
		{"a listed win counts once", historyPoll(23).winners(bob).with(counts(1, 2, 0)), "bob[]0 bob[]2 []0"},
		{"missed turns are the newest", historyPoll(23).with(counts(3, 0, 2)), "[]0 [dave]0 [dave]0"},
		{"only new turns count", historyPoll(22).with(counts(0, 5, 5)).with(observed).with(counts(0, 6, 6)), "alice[]0 [alice]0"},
		{"those of read blocks are not new", read.reads(), "[]0"},
		{
			"a counter can fall to zero and return",
			historyPoll(21).with(counts(0, 5, 5)).with(observed).with(counts(0, 0, 0)).with(observed).with(counts(0, 5, 5)), "[]0",
		},
	}.expect(t, func(f viewFixture) string {
		var list []string
		for _, b := range history(f).blocks() {
			list = append(list, fmt.Sprintf("%s%v%d", b.Winner, b.Missed, b.Round))
		}
		return strings.Join(list, " ")
	})
}
