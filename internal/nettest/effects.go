package nettest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

const (
	// faultTimeout limits how long faults may be unconfirmed, at the start of a step or later.
	faultTimeout = 30 * time.Second
	// rejoinTimeouts is the number of propose timeouts that a validator without data waits before it votes
	// on an idle chain.
	rejoinTimeouts = 10
)

// faultWatch compares what the nodes report with the faults of the current step.
type faultWatch struct{ *view }

// confirm holds up the step while the network is not in the state that it requires, and ends the test if that lasts too long.
func (w faultWatch) confirm() outcome {
	current, s := w.step()
	starting := w.findStarting()
	timeout := faultTimeout
	prefix := "the step had no effect: "

	issue := cmp.Or(w.findUnapplied(), starting, w.findUnconfirmed())
	if issue == "" {
		issue = outageGuard(w).await()
	}

	switch {
	case w.test.load != nil && w.Load == nil:
		issue = "the load generator does not respond: " + w.LoadError
		prefix = ""
	case issue == "":
		s.ConfirmTime = *w.now()
		return outcome{}
	case s.StartTime == nil && (len(current.Wipe) > 0 || starting != "" || pendingEdit(w.status) != nil),
		w.awaitsWipe():
		timeout = w.restartTimeout()
	}

	w.wait(issue)
	switch {
	case w.Time.Sub(s.ConfirmTime.Time) <= timeout:
		return outcome{}
	case issue == starting:
		return w.timeOut(w.check("", checkRecovery), fmt.Sprintf("%s within %v", starting, timeout))
	}
	return outcome{verdict: v1alpha1.VerdictError, message: prefix + issue}
}

// findStarting returns which node has yet to return from the previous step. The final check waits for it by itself.
func (w faultWatch) findStarting() string {
	if current, s := w.step(); s.StartTime != nil || current.isFinal {
		return ""
	}

	for _, n := range w.status.Nodes {
		if n.Step == stateStarting {
			return n.Name + " has not started again"
		}
	}
	return ""
}

// findUnapplied returns which change of the step is still to be made.
func (w faultWatch) findUnapplied() string {
	current, s := w.step()
	if current.Apply != nil {
		earlier := pendingEdit(w.status)
		switch {
		case s.Generation == 0 && earlier != nil:
			return fmt.Sprintf("the edit of step %q is not rolled out: %s", earlier.Step, earlier.Evidence)
		case current.isEditDue(s, w.Network) || w.Network.Generation < s.Generation:
			return "the edit of the network was not applied"
		}

		if old := w.findOldBandwidth(); old != "" && s.StartTime == nil {
			return old
		}
	}

	if left := without(current.Wipe, slices.Concat(s.Wiped, spared(w.status))); len(left) > 0 {
		if reason, isPostponed := postponedWipe(w.status); isPostponed {
			return reason
		}
		return "the data of " + left[0] + " was not deleted"
	}
	return w.findWipedDown()
}

// findWipedDown returns which wiped node has yet to respond, in a step that has started.
func (w faultWatch) findWipedDown() string {
	if !w.awaitsWipe() {
		return ""
	}

	_, s := w.step()
	for _, name := range s.Wiped {
		if w.row(name).Step == stateStopped {
			return name + " has not started after its data was deleted"
		}
	}
	return ""
}

// awaitsWipe reports whether the step has started, and the nodes that it has wiped are not restored.
func (w faultWatch) awaitsWipe() bool {
	_, s := w.step()
	return s.StartTime != nil && len(s.Wiped) > 0 && w.check(s.Name, testfault.Wipe).Result != v1alpha1.CheckHeld
}

// findUnconfirmed returns why the faults of the current step have no effect yet. Both ends of a
// disconnected connection must report it, and that it is silent.
func (w faultWatch) findUnconfirmed() string {
	_, s := w.step()
	stopped := w.test.stopped(w.status)
	validators := topology.ValidatorNames(&w.Network.Spec)
	network := w.test.faultyNetwork(w.status, validators)

	var messages int64
	isComplete := true
	for _, name := range validators {
		node, responds := w.Nodes[name]
		if slices.Contains(stopped, name) {
			if responds {
				return name + " was not stopped"
			}
			continue
		}
		want, hasFaults := network.Order(w.test.name, name)
		if !responds {
			if hasFaults && s.StartTime == nil {
				return name + " does not respond"
			}
			isComplete = isComplete && len(want.Disconnect) == 0
			continue // a node that crashed exchanges no messages
		}
		dropped, issue := testfault.Compare(want, node.Faults)
		if issue != "" {
			return name + issue
		}
		messages += dropped
	}

	// The sum falls if a node restarts, or misses a poll. In the second case its counters return, which is no growth.
	hasGrown := messages > s.Messages
	if isComplete || hasGrown {
		s.Messages = messages
	}
	if hasGrown {
		return "disconnected validators still exchange messages"
	}
	return ""
}

// observeEffects decides the checks of the step's faults, which the nodes have just confirmed.
func (w faultWatch) observeEffects() {
	current, s := w.step()
	for _, f := range current.faults {
		c := w.check(s.Name, f.Field)
		if c.Result == v1alpha1.CheckHeld {
			continue
		}

		evidence, isObserved := w.findEffect(current, s, f)
		w.holdIf(c, isObserved, evidence)
	}
}

// findEffect describes the effect of a fault, or what is missing of it.
func (w faultWatch) findEffect(current *step, s *v1alpha1.TestStepStatus, f testfault.Fault) (string, bool) {
	switch {
	case f.Links != nil:
		links := testfault.NewNetwork(&current.TestStep, slices.Collect(maps.Keys(w.Nodes))).CountLinks(f.Links)
		return f.Links.Evidence(&current.TestStep, printable.Count(links, "link")), links > 0
	case f.Field == testfault.Stop:
		return "no response from " + testfault.ListNames(f.Validators), true
	case f.Field == testfault.Wipe:
		for _, name := range f.Validators {
			if issue := w.findNodeIssue(name); issue != "" {
				return issue, false
			}
		}
		return wipeGuard(w).findRestored(f.Validators)
	case f.Field == testfault.Equivocate && w.Network.Spec.Staking != nil:
		return w.findBans(f.Validators)
	}
	return w.findMisbehavior(s, f)
}

func (w faultWatch) findMisbehavior(s *v1alpha1.TestStepStatus, f testfault.Fault) (string, bool) {
	var parts []string
	for _, name := range f.Validators {
		effect := f.Misbehavior.Effect(w.Nodes[name].Faults)
		isInStep := effect != nil && toInt64(effect.LastHeight) > s.FromHeight
		if effect != nil && effect.LastHeight > 0 && w.row(name).Staking.State == v1alpha1.ValidatorJailed {
			isInStep = true // fast blocks have jailed it before its order was confirmed
		}

		if !isInStep {
			return name + " " + f.Misbehavior.NoEffect + ": add a load, or lengthen the step", false
		}

		part := fmt.Sprintf("%s: %s and %s", name, printable.Count(effect.Proposals, "proposal"), printable.Count(effect.Votes, "vote"))
		if f.Field == testfault.Equivocate {
			height := w.status.Network.Counters[name].EvidenceHeight
			if height <= s.FromHeight {
				return "no other node has evidence against " + name, false
			}
			part += fmt.Sprintf(", with evidence at height %d", height)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; "), true
}

// findBans describes the effect of equivocate with staking. The ban can precede the confirmation of the order.
func (w faultWatch) findBans(names []string) (string, bool) {
	var parts []string
	for _, name := range names {
		pool := w.row(name).Staking
		if pool.State != v1alpha1.ValidatorBanned {
			return "no block has evidence against " + name + ": add a load, or lengthen the step", false
		}
		parts = append(parts, fmt.Sprintf("%s is banned, and has lost %d tokens with its delegators", name, pool.Slashed))
	}
	return strings.Join(parts, "; "), true
}

// awaitEffect handles a fault whose effect is not complete at the end of its step. A wipe gets more time:
// the next step must not wipe the nodes that this one depends on. A probe has time limits of its own.
func (w faultWatch) awaitEffect(c *v1alpha1.TestCheck, overtime time.Duration) outcome {
	if c.Name == checkProbe && w.Ledger.Probe.Order.Node != "" {
		w.wait(c.Evidence)
		return outcome{}
	}
	if c.Name != testfault.Wipe {
		return w.giveUp(c, fmt.Sprintf("%s had no effect: %s", c.Name, c.Evidence))
	}

	limit := recoveryTimeout + rejoinTimeouts*w.Network.Spec.Consensus.ProposeTimeout.Duration
	if overtime > limit && !wipeGuard(w).isFetching() {
		return w.timeOut(c,
			fmt.Sprintf("a wiped node was not restored within %v after the step: %s", limit, c.Evidence))
	}
	w.wait(c.Evidence)
	return outcome{}
}
