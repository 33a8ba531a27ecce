package archive

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// StallTimeout is how long a wait for blocks may last without progress. It covers the restart of a node, and several
// requests that time out.
const StallTimeout = time.Minute

// prospects orders the states by how much they speak for a wait.
var prospects = []BackfillState{Absent, NoSpace, Idle, Blocked, Active}

// Gap is some blocks that would end with the data of a node, or that the node has not got back.
type Gap struct {
	Node       string
	Blocks     Range
	IsArchived bool // only an archive counts as a copy, because the other nodes prune
	IsNewest   bool // no peer has reached these heights: see HeadWatch
	IsOfEvents bool // peers keep the blocks, but not their events: see LostEvents

	// Fetcher is the node with the best prospect to fetch the blocks, unless the state is Absent.
	Fetcher string
	Backfill
	// Position falls when a node gets closer to having the blocks, but not because the chain grows.
	Position uint64
	// IsStalled is set by a Watch after StallTimeout without progress.
	IsStalled bool
}

func newGap(node string, blocks Range, candidates []Holder) Gap {
	gap := Gap{Node: node, Blocks: blocks, Backfill: Backfill{State: Absent}}

	var nearest uint64
	for _, c := range candidates {
		position := c.Status.EarliestHeight
		if isBehind := position <= blocks.Last; isBehind {
			position = blocks.Last - min(c.Status.Height, blocks.Last)
		}
		gap.Position += position

		advantage := slices.Index(prospects, c.Backfill.State) - slices.Index(prospects, gap.State)
		if advantage > 0 || (advantage == 0 && position < nearest) {
			gap.Fetcher = c.Name
			gap.Backfill = c.Backfill
			nearest = position
		}
	}
	return gap
}

// IsAwaited reports whether a node may still fetch the blocks. An idle one gets StallTimeout to begin.
func (g Gap) IsAwaited() bool {
	if g.State == Idle {
		return !g.IsStalled
	}
	return g.State == Active || g.State == Blocked
}

// IsClosing reports whether a wait for the blocks is still worthwhile.
func (g Gap) IsClosing() bool { return g.IsAwaited() && !g.IsStalled }

// DescribeWait returns the progress of an awaited gap.
func (g Gap) DescribeWait() string {
	if g.IsNewest {
		return fmt.Sprintf("waiting until another node has block %d", g.Blocks.Last)
	}

	text := fmt.Sprintf("waiting until %s has fetched %s (%d left)", g.Fetcher, g.Blocks, g.Blocks.size())
	if g.Fetcher != g.Node {
		text += " from " + g.Node
	}
	return text + g.QuoteObstacle()
}

// DescribeStall returns why an awaited gap is stalled.
func (g Gap) DescribeStall() string {
	blocks := g.Blocks.String()
	if g.Fetcher != g.Node {
		blocks += ", which would be lost with " + g.Node
	}
	return fmt.Sprintf("for %.0f seconds, %s has fetched none of %s%s", StallTimeout.Seconds(), g.Fetcher, blocks, g.QuoteObstacle())
}

// QuoteObstacle returns a remark in parentheses if the fetcher has said why it gets no blocks.
func (g Gap) QuoteObstacle() string {
	if g.Obstacle == "" {
		return ""
	}
	return fmt.Sprintf(" (%s reports: %s)", g.Fetcher, g.Obstacle)
}

// DescribeRisk explains why a gap prevents a deletion.
func (g Gap) DescribeRisk() string {
	if g.IsAwaited() && g.IsStalled {
		return g.DescribeStall() + ": check its log"
	}
	return g.describeLoss("would lose")
}

// DescribeLoss announces a deletion in spite of a gap.
func (g Gap) DescribeLoss() string { return g.describeLoss("loses") }

func (g Gap) describeLoss(loses string) string {
	lost, cause := g.Blocks.String(), "no other node that responds has them"
	switch {
	case g.IsOfEvents:
		lost, cause = "the events of "+lost, "no other node that responds has executed these blocks"
	case g.IsArchived:
		cause = "no other archive that responds has them"
	case g.IsNewest:
		cause = fmt.Sprintf("no other node has accepted them within %.0f seconds, as after a fork", StallTimeout.Seconds())
	case g.State != Absent:
		cause += ", and " + g.explain()
	}

	return fmt.Sprintf("the network %s %s with %s: %s", loses, lost, g.Node, cause)
}

// DescribeLack is for a gap of PlanRestoration that remains.
func (g Gap) DescribeLack() string {
	return fmt.Sprintf("%s lacks %s, which only other nodes have: %s", g.Node, g.Blocks, g.explain())
}

func (g Gap) explain() string {
	if g.State == NoSpace {
		return "the volume of " + g.Fetcher + " is too small"
	}
	return g.Fetcher + " does not fetch them" + g.QuoteObstacle()
}

// Verdict is a list of gaps. A Guard turns it into a decision.
type Verdict []Gap

// Awaited returns the first gap that a node may still fetch.
func (v Verdict) Awaited() (Gap, bool) { return v.Find(Gap.IsAwaited) }

// Find returns the first gap for which a condition holds.
func (v Verdict) Find(holds func(Gap) bool) (Gap, bool) {
	if i := slices.IndexFunc(v, holds); i >= 0 {
		return v[i], true
	}
	return Gap{}, false
}

// Of returns the gaps of one node.
func (v Verdict) Of(node string) Verdict {
	return slices.DeleteFunc(slices.Clone(v), func(g Gap) bool { return g.Node != node })
}

// LossWith describes all that ends with one node. That is a single text, because Kubernetes keeps only the first note of
// Events that differ in nothing else.
func (v Verdict) LossWith(node string) (text string, isLossy bool) {
	gaps := v.Of(node)

	return gaps.Describe(Gap.DescribeLoss), len(gaps) > 0
}

// Describe joins a description of each gap.
func (v Verdict) Describe(describe func(Gap) string) string {
	var texts []string
	for _, g := range v {
		texts = append(texts, describe(g))
	}
	return strings.Join(texts, "; ")
}

// Watch finds the waits without progress in a series of verdicts. The zero value is ready for use. A caller without
// memory can store the fields.
type Watch struct {
	Since    time.Time // of the last progress; zero while no gap is awaited
	Position uint64    // the sum for the gaps
	IsIdle   bool      // no node was known to be fetching
}

// Update returns the verdict with its stalled gaps marked.
func (w *Watch) Update(v Verdict, now time.Time) Verdict {
	v = slices.Clone(v)
	next := Watch{Since: w.Since, IsIdle: true}

	for i, g := range v {
		// The peer for which the caller has waited may be restarting, or have missed one poll.
		if wasAwaited := !w.Since.IsZero() && !g.IsArchived; wasAwaited && g.State == Absent {
			v[i].Fetcher = "another node"
			v[i].State = Idle
		}
		if v[i].IsAwaited() {
			next.Position += g.Position
			next.IsIdle = next.IsIdle && v[i].State == Idle
		}
	}
	if _, isAwaited := v.Awaited(); !isAwaited {
		*w = Watch{}
		return v
	}

	// An idle node ends the wait after the timeout, so it gets all of it, even if it was stalled before its restart.
	hasBecomeIdle := next.IsIdle && !w.IsIdle
	if w.Since.IsZero() || next.Position < w.Position || hasBecomeIdle {
		next.Since = now
	}
	*w = next

	for i := range v {
		v[i].IsStalled = now.Sub(w.Since) >= StallTimeout
	}
	return v
}
