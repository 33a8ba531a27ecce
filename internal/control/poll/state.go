package poll

import (
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/health/liveness"
)

// State is whether a node takes part in its chain, by its own status. It ignores what its peers report of its votes: see
// the table in package converge.
type State string

const (
	// Unknown is the state of a node whose poll was its first timeout in a row: its host may only be busy. It is the
	// zero value, so that a missing result permits nothing.
	Unknown State = ""
	// CaughtUp is the state of a node that responds with its own identity, is ready, votes, and has the required height.
	CaughtUp State = "caught up"
	// NotCaughtUp is the state of all other nodes, including those without an address.
	NotCaughtUp State = "not caught up"
)

const (
	// catchUpTime is how long a node may at least take to get the blocks that the others have. The required height
	// advances at this interval, so a node can take up to twice as long, and the time to the next polls.
	catchUpTime = 2500 * time.Millisecond
	// maxInitialLag is the number of blocks by which a node may be behind the others in the first poll, because nodes
	// do not respond at the same moment.
	maxInitialLag = 10
)

// assess sets the state and the standing of each node.
func (p *Poller) assess() {
	expectsQuorum := p.isQuorumResponding()

	reports := make([]liveness.Report, len(p.nodes))
	for i, n := range p.nodes {
		n.IsIsolated = expectsQuorum && n.lacksQuorum()
		n.IsAbsent = n.Status != nil && (n.HasTimedOut() || n.Status.Height < p.required.height)
		n.State = n.state()
		reports[i] = liveness.Report{Name: n.Name, Status: n.Status, IsLate: n.IsAbsent || n.IsIsolated}
	}

	standings, _ := liveness.Assess(p.lists.Validators, reports)
	for i, n := range p.nodes {
		n.Standing = standings[i]
	}
}

func (n *Node) state() State {
	switch s := n.Status; {
	case n.timeouts == 1:
		return Unknown
	case s != nil && s.Ready && s.Voting && !n.IsAbsent:
		return CaughtUp
	}

	return NotCaughtUp
}

// isQuorumResponding reports whether each node should be connected to a quorum.
func (p *Poller) isQuorumResponding() bool {
	if p.lists.Validators == nil {
		return false
	}

	var stake, total uint64
	for _, v := range p.lists.Validators.Validators {
		total += v.EffectiveStake
		if slices.ContainsFunc(p.nodes, func(n *Node) bool { return n.Key == v.Key && n.Status != nil }) {
			stake += v.EffectiveStake
		}
	}

	return quorum.IsReached(stake, total)
}

// lacksQuorum reports whether a node has too few peers. On an idle chain, its height does not show that.
func (n *Node) lacksQuorum() bool {
	s := n.Status

	return s != nil && s.TotalStake > 0 && !quorum.IsReached(s.OnlineStake, s.TotalStake)
}

// requiredHeight is the height that a node must have to count as caught up. The node's own report is not enough: an
// isolated node cannot know that it is behind.
type requiredHeight struct {
	height    uint64
	next      uint64 // the confirmed height at updatedAt
	updatedAt time.Time
}

func (r *requiredHeight) update(confirmed uint64, now time.Time) {
	switch {
	case r.updatedAt.IsZero():
		r.height, r.next, r.updatedAt = min(confirmed, 1), confirmed, now
		if confirmed > maxInitialLag {
			r.height = confirmed - maxInitialLag
		}
	case now.Sub(r.updatedAt) >= catchUpTime:
		r.height, r.next, r.updatedAt = r.next, confirmed, now
	}
}
