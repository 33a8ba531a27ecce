package nettest_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

func finalIn(finality time.Duration) nettest.Block {
	return nettest.Block{Winner: "alice", Finality: finality, HasFinality: true}
}

// wantFinality requires percentiles that are rounded up by no more than the resolution of a histogram.
func wantFinality(t *testing.T, s *v1alpha1.TestStepStatus, wantP50, wantP99 time.Duration) {
	t.Helper()

	isRounded := func(got, want time.Duration) bool {
		return got >= want && float64(got) <= float64(want)*(1+nettest.LatencyResolution)
	}
	if p50, p99, isKnown := nettest.Finality(s); !isKnown || !isRounded(p50, wantP50) || !isRounded(p99, wantP99) {
		t.Errorf("step %q has the finality %+v, want %v and %v", s.Name, s.Finality, wantP50, wantP99)
	}
}

// The fixture restores the status from JSON before each observation, as a restarted operator does.
func TestEachSpanHasTheFinalityOfItsOwnBlocks(t *testing.T) {
	p := newPollFixture(t, "always: height >= 0\nsteps: [{name: a, until: blocks >= 4}, {name: b, until: blocks >= 1}]")
	p.begin("a")

	for _, b := range []nettest.Block{finalIn(900 * time.Millisecond), finalIn(100 * time.Millisecond), {}, finalIn(200 * time.Millisecond)} {
		p.addBlock(time.Millisecond, b)
		p.poll(time.Second)
	}
	p.begin("b")
	p.addBlock(time.Millisecond, finalIn(3*time.Second))
	p.poll(time.Second)
	p.finish()

	a, b, overall := &p.result.Steps[0], &p.result.Steps[1], p.result.Network.Overall
	wantFinality(t, a, 200*time.Millisecond, 900*time.Millisecond)
	wantFinality(t, b, 3*time.Second, 3*time.Second)
	wantFinality(t, overall, 200*time.Millisecond, 3*time.Second)

	if a.Finality.Blocks != 3 || a.Finality.Histogram != nil || overall.Finality.Histogram != nil {
		t.Errorf("after the test, the step has %+v, and spec.always %+v", a.Finality, overall.Finality)
	}
}

func TestConditionsDoNotPassWithoutSamples(t *testing.T) {
	const finality, blockTime = "finality.p99 < duration('1h')", "blockTime < duration('1h')"
	early := finalIn(-time.Millisecond)

	for name, tt := range map[string]struct {
		after  string
		blocks []nettest.Block
		want   string
	}{
		"two blocks":            {finality + " && " + blockTime, []nettest.Block{finalIn(0), finalIn(0)}, "a/after Held"},
		"one block":             {blockTime, []nettest.Block{finalIn(0)}, "Error: .*blockTime is not known"},
		"no block":              {blockTime, nil, "Error: .*blockTime is not known"},
		"no reported commit":    {finality, []nettest.Block{{Winner: "alice"}}, "Error: .*finality.p99 is not known"},
		"a commit before":       {finality, []nettest.Block{finalIn(time.Second), early}, "Error: .*finality.p99 is not known"},
		"a later plausible one": {finality, []nettest.Block{early, finalIn(time.Second)}, "Error: .*finality.p99 is not known"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, `steps: [{name: a, for: 2s, after: "`+tt.after+`"}]`)
			p.begin("a")

			for _, b := range tt.blocks {
				p.addBlock(time.Millisecond, b)
			}
			p.poll(3 * time.Second)
			p.want(tt.want)
		})
	}
}

func TestBlocksInFlightHaveNoFinality(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, for: 1m, stop: [dave]}]")
	p.change = allNodes(func(n nettest.Node) { n.Status.Step = "prevote" })
	p.begin("a")

	p.addBlock(time.Second, finalIn(9*time.Second))
	p.addBlock(2*time.Second, finalIn(time.Second))
	p.poll(3 * time.Second)

	wantFinality(t, p.step(), time.Second, time.Second)
}

func TestBlockTimeIncludesOnlyAnUnusualLastPause(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, for: 1m}]")
	p.begin("a")

	p.addBlock(time.Second, finalIn(0))
	p.addBlock(3*time.Second, finalIn(0))

	// The step then lasts 4, 5 and 12 s.
	for _, c := range []struct{ wait, want int }{{4, 2}, {1, 2}, {7, 4}} {
		p.poll(time.Duration(c.wait) * time.Second)
		if got := p.values["blockTime"]; got != time.Duration(c.want)*time.Second {
			t.Errorf("after %v, the block time is %v, want %d s", p.step().Duration, got, c.want)
		}
	}
}

// A halt raises the mean until its next block, which no observation needs to see.
func TestAlwaysSeesTheBlockTimeBeforeABlock(t *testing.T) {
	p := newPollFixture(t, `steps: [{name: a, for: 1m, always: "blockTime < duration('4s')"}]`)
	p.begin("a")

	for _, at := range []time.Duration{time.Second, 2 * time.Second, 15 * time.Second} {
		p.addBlock(at, finalIn(0))
	}
	p.poll(16 * time.Second)

	p.want("a/always Violated: .*blockTime = 5s")
}
