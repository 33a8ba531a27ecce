package nettest_test

import (
	"testing"

	"github.com/posnet/posnet/internal/nettest"
)

// Block 1 ends step a, block 2 comes between the steps, and block 3 is in step b. They have 10, 20 and 40 transfers.
func TestCommitsCountForTheStepOfTheirBlock(t *testing.T) {
	const calm, fault = "for: 1m", "stop: [dave]"
	blocks := []nettest.LoadBlock{{Height: 1, Committed: 10}, {Height: 2, Committed: 30}, {Height: 3, Committed: 70}}

	for name, tt := range map[string]struct {
		fields string // of step b
		known  int    // blocks of the generator when the test has two
		a, b   int64
	}{
		"a step without faults takes the backlog": {calm, 2, 10, 60},
		"a step with faults does not":             {fault, 2, 10, 40},
		"the generator is behind":                 {fault, 1, 10, 40},
		"the generator is ahead":                  {fault, 3, 10, 40},
	} {
		var totals nettest.LoadTotals
		know := func(count int) {
			totals.Committed = blocks[count-1].Committed
			totals.Blocks = blocks[:count]
		}

		p := newPollFixture(t, "load: {rate: 10}\n"+`steps: [{name: a, until: "height == 1"}, {name: b, `+tt.fields+"}]")
		p.change = loadWithTotals(&totals)
		p.begin("a")

		p.addBlocks(2)
		know(tt.known)
		p.begin("b")
		p.poll(pollInterval)
		if got := p.step().Load.Committed; got != 0 {
			t.Errorf("%s: before its first block, step b has %d transfers", name, got)
		}

		p.addBlocks(1)
		know(3)
		p.poll(pollInterval)
		p.poll(pollInterval)
		if a, b := p.result.Steps[0].Load.Committed, p.step().Load.Committed; a != tt.a || b != tt.b {
			t.Errorf("%s: the steps have %d and %d transfers, want %d and %d", name, a, b, tt.a, tt.b)
		}
	}
}

func TestCommitsCountForAStepThatHasEnded(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, "load: {rate: 10}\n"+`steps: [{name: a, until: "height == 1"}, {name: b}]`)
	p.change = loadWithTotals(&totals)
	p.begin("a")
	p.addBlocks(1)
	p.begin("b")

	totals = nettest.LoadTotals{Committed: 10, Blocks: []nettest.LoadBlock{{Height: 1, Committed: 10}}}
	p.poll(pollInterval)
	if a, b := p.result.Steps[0].Load.Committed, p.step().Load.Committed; a != 10 || b != 0 {
		t.Errorf("the steps have %d and %d transfers, want 10 and 0", a, b)
	}
}

func TestCommitsBeforeFaultsAreNotLeftToALaterStep(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, "load: {rate: 10}\nsteps: [{name: a, stop: [dave], for: 1s}, {name: b}]")
	p.change = loadWithTotals(&totals)
	p.request("a")

	p.addBlocks(1)
	totals = nettest.LoadTotals{Committed: 10, Blocks: []nettest.LoadBlock{{Height: 1, Committed: 10}}}
	p.begin("b")
	p.addBlocks(1)
	p.poll(pollInterval)

	if a, b := p.result.Steps[0].Load.Committed, p.step().Load.Committed; a != 0 || b != 0 {
		t.Errorf("the steps have %d and %d transfers, want none", a, b)
	}
}
