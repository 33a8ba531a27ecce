package nettest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/types"
)

// processWatch follows the processes of the nodes.
type processWatch struct{ *view }

// observe counts restarts, and returns the exits and starts since the previous observation. It ends the test at a
// restart that the test did not cause.
func (w processWatch) observe() ([]change, outcome) {
	var changes []change
	var crashes, replaced []string
	for _, name := range topology.ValidatorNames(&w.Network.Spec) {
		n := w.row(name)
		isReplaced, newCrashes := w.compareProcess(n)
		transitions := w.transitions(n, isReplaced || newCrashes > 0)

		var starts int64
		for _, t := range transitions {
			changes = append(changes, change{time: t.Time, node: name, isStart: t.IsStart})
			if t.IsStart {
				starts++
			}
		}

		if newCrashes > 0 {
			n.Restarts += newCrashes
			crashes = append(crashes, describeCrash(name, w.Processes[name]))
		}
		if isReplaced {
			n.Restarts += max(1, starts-newCrashes)
			if !w.mayRestart(n) {
				replaced = append(replaced, name)
			}
		}
	}

	switch {
	case len(crashes) > 0:
		return changes, w.violateExits(crashes)
	case len(replaced) > 0:
		reason := "something other than the test restarted " + testfault.ListNames(replaced)
		return changes, w.giveUp(w.check("", checkExits), reason)
	}
	return changes, outcome{}
}

// transitions returns the exits and starts of a node since the previous observation. isNew says that the node has restarted.
func (w processWatch) transitions(n *v1alpha1.TestedNode, isNew bool) (list []Transition) {
	previous := w.status.Network.Time.Time
	if len(w.Transitions[n.Name]) == 0 {
		return w.deriveTransitions(n, isNew)
	}

	// A driver acts right after an observation, so a transition at the time of an observation belongs to the next observation.
	for _, t := range w.Transitions[n.Name] {
		if t.Time = t.Time.Truncate(time.Microsecond); !t.Time.Before(previous) && t.Time.Before(w.Time) {
			list = append(list, t)
		}
	}
	return list
}

// deriveTransitions infers exits and starts from two observations of a node, if the driver reports none. The time of an exit
// is unknown. So after a restart, both the exit and the start get the start time that the new process reports.
func (w processWatch) deriveTransitions(n *v1alpha1.TestedNode, isNew bool) (list []Transition) {
	node, responds := w.Nodes[n.Name]
	at := w.Time
	if node.Status != nil && node.Status.StartedAt != 0 {
		at = clamp(types.Time(node.Status.StartedAt).Std(), w.status.Network.Time.Time, w.Time)
	}

	isEnded := nodeTable(w).isKilled(n.Name) || pendingEdit(w.status) != nil
	hasExited := n.Responds && (isNew || (!responds && isEnded))
	if hasExited {
		list = append(list, Transition{Time: at})
	}
	if responds && (hasExited || w.hasStopped(n.Name)) {
		list = append(list, Transition{Time: at, IsStart: true})
	}
	return list
}

// hasStopped reports whether the last event of a node's process is its exit.
func (w processWatch) hasStopped(name string) bool {
	for _, e := range slices.Backward(w.status.Events) {
		if e.Node == name && isProcess(e) {
			return e.Kind == v1alpha1.TestEventStopped
		}
	}
	return false
}

// observeEarlyCrashes ends the test if a node has crashed before the first step, on a network that was started for
// this test. On any other network, such a crash can be long ago.
func (w processWatch) observeEarlyCrashes() outcome {
	var crashes []string
	for _, name := range slices.Sorted(maps.Keys(w.Processes)) {
		if w.Processes[name].Crashes > 0 {
			crashes = append(crashes, describeCrash(name, w.Processes[name]))
		}
	}
	if !w.Disposable || len(crashes) == 0 {
		return outcome{}
	}

	nodeTable(w).update()

	return w.violateExits(crashes)
}

func describeCrash(name string, p Process) string {
	return fmt.Sprintf("%s (%s)", name, cmp.Or(p.Exit, "reason unknown"))
}

func (w processWatch) violateExits(crashes []string) outcome {
	return w.violate(w.check("", checkExits),
		"a node exited although the test did not stop it: "+testfault.ListNames(crashes))
}

// compareProcess returns what has happened to the process of a node since the last observation.
func (w processWatch) compareProcess(n *v1alpha1.TestedNode) (isReplaced bool, crashes int64) {
	seen := w.status.Network
	c, isKnown := seen.Counters[n.Name]
	if !isKnown {
		c.EvidenceHeight = seen.Height
	}

	p := w.Processes[n.Name]
	switch _, responds := w.Nodes[n.Name]; {
	case w.Processes == nil: // the driver reports no processes, so only a gap in the responses shows a restart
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
func (w processWatch) mayRestart(n *v1alpha1.TestedNode) bool {
	if n.Step == stateStopped || n.Step == stateStarting || pendingEdit(w.status) != nil {
		return true
	}

	current, s := w.step()
	isBeingEdited := current.Apply != nil && (s.StartTime == nil || s.Generation == 0)
	isBeingWiped := s.StartTime == nil && slices.Contains(current.Wipe, n.Name)

	return current.stops(n.Name) || isBeingEdited || isBeingWiped
}
