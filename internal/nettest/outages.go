package nettest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// outageGuard keeps the outages of two consecutive steps apart. A fault ends at once, but its node needs time to
// return. Until then, the nodes that took part in the previous step are spared the faults of the new one.
type outageGuard struct{ *view }

// begin decides whether a new step must wait for nodes.
func (g outageGuard) begin() {
	if len(g.status.Steps) < 2 {
		return
	}

	current, _ := g.step()
	previous := &g.test.steps[len(g.status.Steps)-2]
	before, after := g.participants(previous), without(g.participants(current), current.Wipe)
	returning, leaving := without(after, before), without(before, after)

	// One partition without a quorum must be able to follow another, with no block between them.
	if !g.isQuorum(after) {
		returning = without(previous.Stop, testfault.Killed(&current.TestStep))
		leaving = without(current.Stop, previous.Stop)
	}

	if len(returning) > 0 && len(leaving) > 0 {
		g.status.Network.Returning = returning
		g.status.Network.Spared = before
	}
}

// participants returns the nodes of the group with the most stake, except those that a step takes away by name.
func (g outageGuard) participants(s *step) []string {
	names := topology.ValidatorNames(&g.Network.Spec)
	groups := testfault.NewNetwork(&s.TestStep, names).Groups()

	var largest []string
	members := map[int][]string{}
	for _, name := range without(names, slices.Concat(s.Stop, s.Withhold, s.Disconnect)) {
		group := groups[name]
		members[group] = append(members[group], name)
		if g.weight(members[group]) >= g.weight(largest) {
			largest = members[group]
		}
	}
	return largest
}

func (g outageGuard) weight(names []string) (sum int64) {
	for _, name := range names {
		sum += g.chain().Weights[name]
	}
	return sum
}

func (g outageGuard) isQuorum(names []string) bool {
	return g.weight(names) >= quorum.Needed(g.chain().totalWeight())
}

// await returns what the step waits for; empty: all its faults were ordered before this observation. The nodes must
// have confirmed their orders. The new faults can keep a node from catching up, so the wait has a limit.
func (g outageGuard) await() string {
	seen := g.status.Network
	if len(seen.Returning) == 0 {
		return ""
	}

	_, s := g.step()
	s.ConfirmTime = *g.now()
	for _, name := range seen.Returning {
		if !g.hasReturned(name) && g.waitedSince(s.RequestTime.Time) < g.restartTimeout() {
			return name + " has not returned from the previous step"
		}
	}

	seen.Returning = nil
	return "the faults of the step are not confirmed"
}

// release orders the remaining faults. The history up to this observation must be replayed without them.
func (g outageGuard) release() {
	if seen := g.status.Network; len(seen.Returning) == 0 {
		seen.Spared = nil
	}
}

func (g outageGuard) hasReturned(name string) bool {
	current, s := g.step()
	n, status := g.row(name), g.Nodes[name].Status
	if status == nil || !g.isQuorum(g.participants(current)) {
		return n.Responds || n.Step == stateRemoved
	}
	return status.Voting && n.Height >= s.FromHeight && quorum.IsReached(status.OnlineStake, status.TotalStake)
}

// spared returns the nodes that do not have the faults of the current step yet.
func spared(status *v1alpha1.PosTestStatus) []string {
	if status.Network == nil || len(status.Steps) < 2 {
		return nil
	}
	return status.Network.Spared
}

// faultyNetwork returns nodes under the faults that are ordered now.
func (t *Test) faultyNetwork(status *v1alpha1.PosTestStatus, nodes []string) testfault.Network {
	last := len(status.Steps) - 1
	current := &t.steps[last].TestStep

	network := testfault.NewNetwork(current, nodes)
	if names := spared(status); len(names) > 0 {
		network = testfault.Between(&t.steps[last-1].TestStep, current, nodes, names)
	}

	neighbors := t.steps[max(0, last-1):min(last+2, len(t.steps))]
	if slices.ContainsFunc(neighbors, changesLinks) {
		return network.Fence(current.Stop)
	}
	return network
}

func changesLinks(s step) bool {
	return slices.ContainsFunc(s.faults, func(f testfault.Fault) bool { return f.Links != nil })
}

// stopped returns the nodes that must not run now. A wiped node stays down until its step has started, so that the
// expressions see its outage however rarely a driver polls.
func (t *Test) stopped(status *v1alpha1.PosTestStatus) []string {
	last := len(status.Steps) - 1
	if status.Steps[last].StartTime != nil {
		return t.steps[last].Stop
	}
	return without(testfault.Killed(&t.steps[last].TestStep), t.exempted(status))
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}
