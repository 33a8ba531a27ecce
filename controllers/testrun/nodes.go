package testrun

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/printable"
)

// Values of TestedNode.Step. All but the first are for nodes that do not respond.
const (
	stateIdle        = "idle"
	stateStopped     = "stopped"
	stateStarting    = "starting" // it has not responded since the test stopped it
	stateUnreachable = "unreachable"
	stateRemoved     = "removed" // from the spec, by an edit
)

// maxWordBytes limits a word that a node or load generator reports, and that the status repeats.
const maxWordBytes = 64

// row returns the entry of a node in the table, which it adds if necessary.
func (u *update) row(name string) *v1alpha1.TestedNode {
	i := slices.IndexFunc(u.status.Nodes, func(n v1alpha1.TestedNode) bool { return n.Name == name })
	if i < 0 {
		i = len(u.status.Nodes)
		u.status.Nodes = append(u.status.Nodes, v1alpha1.TestedNode{Name: name})
	}
	return &u.status.Nodes[i]
}

// updateTable updates the table of nodes. Removed nodes stay in it, so that expressions can name them.
func (u *update) updateTable() {
	names := topology.ValidatorNames(&u.Network.Spec)
	for _, name := range names {
		u.row(name)
	}
	for _, v := range u.Network.Status.ValidatorStatuses {
		n := u.row(v.Name)
		n.Stake = v.EffectiveStake
		n.Staking = v.Staking
		n.Height = v.Height
	}

	for i := range u.status.Nodes {
		n := &u.status.Nodes[i]
		node, responds := u.Nodes[n.Name]
		n.Responds = responds
		n.Peers = 0

		switch {
		case node.Status != nil:
			n.Round = int64(node.Status.Round)
			n.Step = printable.Line(node.Status.Step, maxWordBytes)
			n.Peers = int64(node.Status.Peers)
		case responds:
			n.Step = ""
		case !slices.Contains(names, n.Name):
			n.Step = stateRemoved
			n.Stake = 0
			n.Staking = v1alpha1.ValidatorStaking{}
		case u.isKilledBy(len(u.status.Steps)-1, n.Name):
			n.Step = stateStopped
		case n.Step == stateStopped || n.Step == stateStarting:
			n.Step = stateStarting
		default:
			n.Step = stateUnreachable
		}
	}
}

// isKilledBy reports whether the step with an index, which can be negative, stops or wipes a node.
func (u *update) isKilledBy(index int, name string) bool {
	return index >= 0 && (u.test.steps[index].stops(name) || slices.Contains(u.test.steps[index].Wipe, name))
}

// resetCounters makes the test ignore what has happened before this observation.
func (u *update) resetCounters() {
	seen := u.status.Network
	evidence := u.evidenceHeights()

	seen.Counters = map[string]v1alpha1.TestNodeCounters{}
	for _, v := range u.Network.Status.ValidatorStatuses {
		p := u.Processes[v.Name]
		seen.Counters[v.Name] = v1alpha1.TestNodeCounters{
			Instance: p.Instance, Crashes: int64(p.Crashes), Won: v.Won, Missed: v.Missed,
			EvidenceHeight: max(evidence[v.Name], seen.Height), // older nodes do not list their evidence
		}
	}
}

// observeProcesses counts restarts, and ends the test at one that it did not cause.
func (u *update) observeProcesses() outcome {
	var crashes, replaced []string
	for _, name := range topology.ValidatorNames(&u.Network.Spec) {
		n := u.row(name)
		isReplaced, newCrashes := u.compareProcess(n)

		if newCrashes > 0 {
			n.Restarts += newCrashes
			crashes = append(crashes, fmt.Sprintf("%s (%s)", name, cmp.Or(u.Processes[name].Exit, "reason unknown")))
		}
		if isReplaced {
			n.Restarts++
			if !u.mayRestart(n) {
				replaced = append(replaced, name)
			}
		}
	}

	switch {
	case len(crashes) > 0:
		return u.violate(u.check("", checkExits),
			"a node exited although the test did not stop it: "+listNames(crashes))
	case len(replaced) > 0:
		return u.giveUp(u.check("", checkExits), "something other than the test restarted "+listNames(replaced))
	}
	return outcome{}
}

// compareProcess returns what has happened to the process of a node since the last observation.
func (u *update) compareProcess(n *v1alpha1.TestedNode) (isReplaced bool, crashes int64) {
	seen := u.status.Network
	c, isKnown := seen.Counters[n.Name]
	if !isKnown {
		c.EvidenceHeight = seen.Height
	}

	p := u.Processes[n.Name]
	switch _, responds := u.Nodes[n.Name]; {
	case u.Processes == nil: // a gap in the responses is the only sign
		isReplaced = responds && !n.Responds && n.Step != ""
	case p.Instance != "" && p.Instance != c.Instance:
		isReplaced = c.Instance != ""
		c.Instance = p.Instance
		c.Crashes = 0
	}

	crashes = max(0, int64(p.Crashes)-c.Crashes)
	c.Crashes += crashes
	seen.Counters[n.Name] = c
	return isReplaced, crashes
}

// mayRestart reports whether the test explains a new instance of a node.
func (u *update) mayRestart(n *v1alpha1.TestedNode) bool {
	if n.Step == stateStopped || n.Step == stateStarting || pendingEdit(u.status) != nil {
		return true
	}

	current, s := u.step()
	return current.stops(n.Name) ||
		s.StartTime == nil && (current.Apply != nil || slices.Contains(current.Wipe, n.Name))
}

// findNodeIssue returns why a node does not take full part in the network; empty: it does.
func (u *update) findNodeIssue(name string) string {
	switch n, responds := u.Nodes[name]; {
	case !responds:
		return name + " does not respond"
	case !n.Online:
		return name + " does not vote, or lacks blocks"
	case name == u.slowest:
		return fmt.Sprintf("%s is %s behind", name, count(u.lag, "block"))
	}
	return ""
}
