package nettest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

// view is what all parts of one Test.Update share: the observation, and the status that they change.
type view struct {
	Observation
	checklist
	test *Test

	wholeLedger Ledger // also has the state that only measures read; see Test.hideMeasuredState

	lag     int64  // see nodeTable.measureLag
	slowest string // the node with this lag

	// isWaiting keeps the test from beginning, and a step from starting or passing, for the rest of this observation.
	isWaiting bool
	// waitMessage tells the user why. No decision reads it.
	waitMessage string

	// running has the nodes whose processes run at a moment between two observations; nil: it is the time of this one.
	running map[string]bool
	hasExit bool // a process has exited at this moment
}

func newView(t *Test, status *v1alpha1.PosTestStatus, o Observation) *view {
	o.Staking = cmp.Or(o.Ledger.Staking, o.Staking)
	return &view{Observation: o, checklist: checklist{status: status, at: o.Time}, test: t}
}

func (v *view) now() *metav1.MicroTime { return &metav1.MicroTime{Time: v.Time} }

// step returns the current step and its status.
func (v *view) step() (*step, *v1alpha1.TestStepStatus) {
	last := len(v.status.Steps) - 1
	return &v.test.steps[last], &v.status.Steps[last]
}

// row returns the entry of a node in the table, which it adds if necessary.
func (v *view) row(name string) *v1alpha1.TestedNode {
	i := slices.IndexFunc(v.status.Nodes, func(n v1alpha1.TestedNode) bool { return n.Name == name })
	if i < 0 {
		i = len(v.status.Nodes)
		v.status.Nodes = append(v.status.Nodes, v1alpha1.TestedNode{Name: name})
	}
	return &v.status.Nodes[i]
}

func (v *view) chain() chainState { return chainState{v.status.Network.Chain, v.status.Nodes} }

// groups numbers the nodes of the table that the current step leaves connected.
func (v *view) groups() map[string]int {
	var names []string
	for _, n := range v.status.Nodes {
		names = append(names, n.Name)
	}
	return v.test.faultyNetwork(v.status, names).Groups()
}

func (v *view) isUp(n *v1alpha1.TestedNode) bool {
	if v.running != nil {
		return v.running[n.Name]
	}
	return n.Responds
}

// reconnectTime is how long nodes get to restore their connections after the faults of the previous step.
const reconnectTime = 10 * time.Second

// connectedStake returns the stake of the largest group of nodes that run and exchange messages.
func (v *view) connectedStake(except []string) (largest int64) {
	groups := v.groups()
	stakes := map[int]int64{}
	for _, n := range v.status.Nodes {
		if v.isUp(&n) && !slices.Contains(except, n.Name) {
			stakes[groups[n.Name]] += v.chain().Weights[n.Name]
		}
	}

	// Only the nodes know of connections that something other than the test has broken.
	_, s := v.step()
	isSettled := v.running == nil && v.Time.Sub(s.RequestTime.Time) > reconnectTime
	total := v.chain().totalWeight()

	for _, n := range v.status.Nodes {
		if !v.isUp(&n) {
			continue
		}

		stake := stakes[groups[n.Name]]
		if report := v.Nodes[n.Name].Status; isSettled && report != nil && toInt64(report.TotalStake) == total {
			stake = min(stake, toInt64(report.OnlineStake))
		}
		largest = max(largest, stake)
	}
	return largest
}

// findNodeIssue returns why a node does not take full part in the network; empty: it does.
func (v *view) findNodeIssue(name string) string {
	switch n, responds := v.Nodes[name]; {
	case !responds:
		return name + " does not respond"
	case !n.IsCaughtUp:
		return name + " does not vote, or lacks blocks"
	case name == v.slowest:
		return fmt.Sprintf("%s is %s behind", name, printable.Count(v.lag, "block"))
	}
	return voteWatch{v}.findIssue(name)
}

// nodesIn returns the names of the validators that were in a state at this observation.
func (v *view) nodesIn(state v1alpha1.ValidatorState) (names []string) {
	for _, n := range v.status.Nodes {
		if n.Staking.State == state {
			names = append(names, n.Name)
		}
	}
	return names
}

// orderedEquivocators returns those of all steps so far, because evidence can arrive after its step.
func (v *view) orderedEquivocators() []string {
	var names []string
	for i := range v.status.Steps {
		names = append(names, v.test.steps[i].Equivocate...)
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// wait holds up the test until the next observation, which decides again.
func (v *view) wait(message string) {
	v.isWaiting = true
	v.waitMessage = message
}

// restartTimeLimits lets the test's own time limits count from a moment, unless they count from a later one already.
// It is the only writer of TermTime, and waitedSince the only reader.
//
// Those limits should end a test whose network is stuck. Four things can take longer on a healthy network:
//
//   - A starting node replays the chain before the first step.
//   - A node catches up with the blocks from before the current step.
//   - The final check waits for the end of a jail term, or for the height from which edited stakes count.
//   - The final check waits for the user's command.
func (v *view) restartTimeLimits(from time.Time) {
	if seen := v.status.Network; seen.TermTime == nil || from.After(seen.TermTime.Time) {
		seen.TermTime = &metav1.MicroTime{Time: from}
	}
}

// waitedSince returns how long the test has waited since a start, or since a later restartTimeLimits.
func (v *view) waitedSince(start time.Time) time.Duration {
	if t := v.status.Network.TermTime; t != nil && t.After(start) {
		start = t.Time
	}
	return v.Time.Sub(start)
}

// restartTimeout limits the wait for restarted nodes. Pods may need a volume and an image first.
func (v *view) restartTimeout() time.Duration {
	if v.Disposable {
		return recoveryTimeout
	}
	return startTimeout
}
