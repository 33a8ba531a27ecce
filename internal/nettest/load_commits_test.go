package nettest_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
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
		if a, b := *p.result.Steps[0].Load.CommittedInStep, *p.step().Load.CommittedInStep; a != 10 || b != 40 {
			t.Errorf("%s: the steps' own blocks have %d and %d transfers, want 10 and 40", name, a, b)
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

	a := &p.result.Steps[0]
	if rate, _ := nettest.CommittedPerSecond(a); rate != 10/a.Duration.Seconds() {
		t.Errorf("10 transfers in %v give a rate of %v", a.Duration, rate)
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

// The load starts before the test. The time of its first blocks is no part of the test's duration.
func TestRateOfTheWholeTestOmitsEarlierBlocks(t *testing.T) {
	totals := nettest.LoadTotals{Committed: 10, Blocks: []nettest.LoadBlock{{Height: 1, Committed: 10}}}
	p := newPollFixture(t, "load: {rate: 10}\n"+`always: "true"`+"\nsteps: [{name: a, for: 1m}]")
	p.change = loadWithTotals(&totals)
	p.addBlocks(1)
	p.begin("a")

	p.addBlocks(1)
	totals.Committed = 30
	totals.Blocks = append(totals.Blocks, nettest.LoadBlock{Height: 2, Committed: 30})
	p.poll(pollInterval)

	whole := p.result.Network.Overall
	if rate, _ := nettest.CommittedPerSecond(whole); rate != 20/whole.Duration.Seconds() {
		t.Errorf("20 transfers in %v give a rate of %v", whole.Duration.Duration, rate)
	}
}

func TestRateOfAStep(t *testing.T) {
	load := &v1alpha1.TestLoadStatus{Committed: 70, CommittedInStep: new(int64(40))}
	long := metav1.Duration{Duration: 4 * time.Second}

	for name, tt := range map[string]struct {
		step    v1alpha1.TestStepStatus
		rate    float64
		isKnown bool
	}{
		"its own blocks":         {v1alpha1.TestStepStatus{Height: 2, Duration: long, Load: load}, 10, true},
		"with a block in flight": {v1alpha1.TestStepStatus{Height: 2, InFlight: 1, Duration: long, Load: load}, 10, true},
		"only blocks in flight":  {v1alpha1.TestStepStatus{Height: 2, InFlight: 2, Duration: long, Load: load}, 0, true},
		"no duration":            {v1alpha1.TestStepStatus{Height: 2, Load: load}, 0, false},
		"no load":                {v1alpha1.TestStepStatus{Height: 2, Duration: long}, 0, false},
		"an older status":        {v1alpha1.TestStepStatus{Height: 2, Duration: long, Load: &v1alpha1.TestLoadStatus{Committed: 70}}, 0, false},
	} {
		if rate, isKnown := nettest.CommittedPerSecond(&tt.step); rate != tt.rate || isKnown != tt.isKnown {
			t.Errorf("%s: got %v and %v, want %v and %v", name, rate, isKnown, tt.rate, tt.isKnown)
		}
	}
}
