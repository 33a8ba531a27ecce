package nettest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// pollInterval is the usual time between two observations.
const pollInterval = 500 * time.Millisecond

// pollFixture is a network whose test decides when it commits a block, and when it is observed. So a test can reach
// both sides of a time limit with a few observations.
type pollFixture struct {
	*network
	t      *testing.T
	result *v1alpha1.PosTestStatus
	chain  []nettest.Block
	values map[string]any // of the variables, when the expressions of a step were last evaluated

	change hook // of all further observations; nil: none
}

func newPollFixture(t *testing.T, spec string) *pollFixture {
	t.Helper()

	p := &pollFixture{network: newNetwork(t, spec), t: t}
	p.result = &p.test.Status
	p.interval = 0
	p.restart = true
	p.observe = func(n *network, o *nettest.Observation) {
		report(n, o)
		o.ReadsBlocks = true
		o.Ledger.Blocks = p.chain
		o.Trace = func(m nettest.Moment) { p.values = m.Values }

		if p.change != nil {
			p.change(n, o)
		}
	}
	return p
}

// pollChanges combines hooks.
func pollChanges(hooks ...hook) hook {
	return func(n *network, o *nettest.Observation) {
		for _, h := range hooks {
			h(n, o)
		}
	}
}

// pollWithout lets nodes not respond.
func pollWithout(names ...string) hook {
	return func(_ *network, o *nettest.Observation) {
		for _, name := range names {
			delete(o.Nodes, name)
		}
	}
}

// addBlock commits the next block some time after the last observation.
func (p *pollFixture) addBlock(after time.Duration, b nettest.Block) {
	p.Status.Height++
	b.Height = uint64(p.Status.Height)
	b.Time = p.now.Add(after)
	b.HasEvents = true
	p.chain = append(p.chain, b)
}

// addBlocks commits blocks of alice right after the last observation.
func (p *pollFixture) addBlocks(count int) {
	for range count {
		p.addBlock(time.Millisecond, nettest.Block{Winner: "alice"})
	}
}

// poll makes one observation, some time after the last one.
func (p *pollFixture) poll(after time.Duration) {
	p.t.Helper()
	p.now = p.now.Add(after - pollInterval)
	p.advance(p.t)
}

// pollUntil makes as few observations as a test tolerates. The last one is at the given time.
func (p *pollFixture) pollUntil(end time.Time) {
	p.t.Helper()
	for pause := pollInterval; p.now.Before(end); pause = 20 * time.Second {
		p.poll(min(pause, end.Sub(p.now)))
	}
}

func (p *pollFixture) pollWhile(isWaiting func() bool) {
	p.t.Helper()
	for polls := 0; isWaiting(); polls++ {
		if polls == 50 || p.result.Verdict != "" {
			p.t.Fatalf("the test does not get there:\n%s", strings.Join(p.summary(), "\n"))
		}
		p.poll(pollInterval)
	}
}

// request polls until the faults of a step are ordered.
func (p *pollFixture) request(step string) {
	p.t.Helper()
	p.pollWhile(func() bool { return p.result.Step != step })
}

// begin polls until a step has started.
func (p *pollFixture) begin(step string) {
	p.t.Helper()
	p.pollWhile(func() bool { return p.result.Step != step || p.step().StartTime == nil })
}

// finish commits a block before each observation, until there is a verdict.
func (p *pollFixture) finish() {
	p.t.Helper()
	p.pollWhile(func() bool {
		p.addBlocks(1)
		return p.result.Verdict == ""
	})
}

// step returns the current one. The next observation replaces it.
func (p *pollFixture) step() *v1alpha1.TestStepStatus { return &p.result.Steps[len(p.result.Steps)-1] }

// summary has a line such as `Running: step "a"`, and one such as "a/until Held: true after 2s" for each check.
func (p *pollFixture) summary() (lines []string) {
	if c := meta.FindStatusCondition(p.result.Conditions, v1alpha1.ConditionFinished); c != nil {
		lines = append(lines, c.Reason+": "+c.Message)
	}
	for _, c := range p.result.Checks {
		lines = append(lines, fmt.Sprintf("%s/%s %s: %s", c.Step, c.Name, c.Result, c.Evidence))
	}
	return lines
}

// want requires a line of the summary for each pattern. In a pattern, ".*" is any text, and "$" is the end of the line.
func (p *pollFixture) want(patterns ...string) {
	p.t.Helper()

	lines := p.summary()
	for _, pattern := range patterns {
		matches := func(line string) bool { return hasInOrder(line+"$", strings.Split(pattern, ".*")) }
		if !slices.ContainsFunc(lines, matches) {
			p.t.Errorf("after %v, want %s in\n%s", p.now.Sub(start), pattern, strings.Join(lines, "\n"))
		}
	}
}

// wantChangeAfter requires one pattern at a time, and another one a millisecond later.
func (p *pollFixture) wantChangeAfter(last time.Time, before, after string) {
	p.t.Helper()

	p.pollUntil(last)
	p.want(before)
	p.poll(time.Millisecond)
	p.want(after)
}
