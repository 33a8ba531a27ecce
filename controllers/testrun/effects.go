package testrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

// confirmFaults sets progress to why the network is not in the state that the step requires, and ends the
// test if that lasts too long.
func (u *update) confirmFaults() outcome {
	current, s := u.step()
	timeout := faultTimeout
	prefix := "the step had no effect: "

	u.progress = u.findUnconfirmed()
	switch {
	case u.test.load != nil && u.Load == nil:
		u.progress = "the load generator does not respond: " + u.LoadError
		prefix = ""
	case u.progress == "":
		s.ConfirmTime = *u.now()
		return outcome{}
	case s.StartTime == nil && (len(current.Wipe) > 0 || pendingEdit(u.status) != nil):
		timeout = u.restartTimeout()
	}

	if u.Time.Sub(s.ConfirmTime.Time) > timeout {
		return outcome{v1alpha1.VerdictError, prefix + u.progress}
	}
	return outcome{}
}

// restartTimeout limits the wait for restarted nodes. Pods may need a volume and an image first.
func (u *update) restartTimeout() time.Duration {
	if u.Disposable {
		return recoveryTimeout
	}
	return startTimeout
}

// findUnapplied returns which change at the start of the step is still to be made.
func (u *update) findUnapplied(current *step, s *v1alpha1.TestStepStatus) string {
	if s.StartTime != nil {
		return ""
	}

	if current.Apply != nil && (s.Generation == 0 || u.Network.Generation < s.Generation) {
		if earlier := pendingEdit(u.status); earlier != nil && s.Generation == 0 {
			return fmt.Sprintf("the edit of step %q is not rolled out: %s", earlier.Step, earlier.Evidence)
		}
		return "the edit of the network was not applied"
	}

	for _, name := range current.Wipe {
		if !slices.Contains(s.Wiped, name) {
			return "the data of " + name + " was not deleted"
		}
		if _, responds := u.Nodes[name]; !responds {
			return name + " has not started after its data was deleted"
		}
	}
	return ""
}

// findUnconfirmed returns why the faults of the current step have no effect yet. Both ends of a
// disconnected connection must report it, and that it is silent.
func (u *update) findUnconfirmed() string {
	current, s := u.step()
	if issue := u.findUnapplied(current, s); issue != "" {
		return issue
	}

	validators := topology.ValidatorNames(&u.Network.Spec)
	var messages int64
	for _, name := range validators {
		node, responds := u.Nodes[name]
		if current.stops(name) {
			if responds {
				return name + " was not stopped"
			}
			continue
		}
		want := current.faults(u.test.name, name, validators)
		if !responds {
			if hasFaults(want) && s.StartTime == nil {
				return name + " does not respond"
			}
			continue // a node that crashed exchanges no messages
		}
		dropped, issue := compareFaults(want, node.Faults)
		issue = cmp.Or(compareMisbehavior(want, node), issue)
		if issue != "" {
			return name + issue
		}
		messages += dropped
	}
	if messages != s.Messages {
		s.Messages = messages
		return "disconnected validators still exchange messages"
	}
	return ""
}

// compareFaults returns the number of messages that crossed disconnected connections, and how the
// faults of a node differ from the desired ones.
func compareFaults(want message.Faults, have *message.FaultStatus) (messages int64, issue string) {
	links := map[string]message.LinkFault{}
	if have != nil {
		for _, l := range have.Links {
			links[l.Validator] = l
		}
	}
	for _, other := range want.Disconnect {
		l := links[other]
		if !l.Disconnected {
			return 0, " is not disconnected from " + other
		}
		messages += int64(l.Sent + l.Received)
		delete(links, other)
	}
	for other, delay := range want.Delay {
		if l := links[other]; l.Disconnected || l.Delay != delay {
			return 0, fmt.Sprintf(" does not delay messages to %s by %v", other, delay)
		}
		delete(links, other)
	}
	for other := range links {
		return 0, " still has a fault of the last step, for messages to " + other
	}
	return messages, ""
}

// cannotMisbehave completes a sentence about a node for which isOldNode is true.
const cannotMisbehave = " runs a version of posnet that cannot equivocate, withhold or censor: use a newer image"

// isOldNode reports whether a node is from before orders to misbehave, which came together with StartedAt.
func isOldNode(n Node) bool { return n.Status != nil && n.Status.StartedAt == 0 }

// compareMisbehavior returns how the misbehavior of a node differs from the desired one.
func compareMisbehavior(want message.Faults, n Node) string {
	has := func(field string) bool { return effectOf(n, field) != nil }
	switch {
	case want.Equivocate == has(checkEquivocate) && want.Withhold == has(checkWithhold) &&
		want.Censor == has(checkCensor):
		return ""
	case !want.Misbehaves():
		return " still misbehaves as in the last step"
	case isOldNode(n):
		return cannotMisbehave
	}
	return " has not accepted the order to misbehave"
}

// effectOf returns what a node reports about a misbehavior; nil: it has no such order.
func effectOf(n Node, field string) *message.FaultEffect {
	switch {
	case n.Faults == nil:
		return nil
	case field == checkEquivocate:
		return n.Faults.Equivocate
	case field == checkWithhold:
		return n.Faults.Withhold
	}
	return n.Faults.Censor
}

// observeEffects decides the checks of the step's faults, which the nodes have just confirmed.
func (u *update) observeEffects(current *step, s *v1alpha1.TestStepStatus) {
	for _, f := range current.listFaults() {
		c := u.check(s.Name, f.field)
		if c.Result == v1alpha1.CheckHeld {
			continue
		}

		evidence, isObserved := u.findEffect(current, s, f)
		u.holdIf(c, isObserved, evidence)
	}
}

// findEffect describes the effect of a fault, or what is missing of it.
func (u *update) findEffect(current *step, s *v1alpha1.TestStepStatus, f fault) (string, bool) {
	switch f.field {
	case checkDisconnect, checkPartition:
		links, _ := current.countLinks(slices.Collect(maps.Keys(u.Nodes)))
		return fmt.Sprintf("both ends of %s report that no message crosses", count(links, "link")), links > 0
	case checkDelay:
		_, links := current.countLinks(slices.Collect(maps.Keys(u.Nodes)))
		return fmt.Sprintf("both ends of %s report a delay of %v",
			count(links, "link"), current.Delay.By.Duration), links > 0
	case checkStop:
		return "no response from " + listNames(f.validators), true
	case checkWipe:
		for _, name := range f.validators {
			if issue := u.findNodeIssue(name); issue != "" {
				return issue, false
			}
		}
		return listNames(f.validators) + " started without data and caught up", true
	case checkEquivocate:
		if u.Network.Spec.Staking != nil {
			return u.findBans(f.validators)
		}
	}
	return u.findMisbehavior(s, f)
}

func (u *update) findMisbehavior(s *v1alpha1.TestStepStatus, f fault) (string, bool) {
	var parts []string
	for _, name := range f.validators {
		effect := effectOf(u.Nodes[name], f.field)
		isInStep := effect != nil && toInt64(effect.LastHeight) > s.FromHeight
		if effect != nil && effect.LastHeight > 0 && u.row(name).Staking.State == v1alpha1.ValidatorJailed {
			isInStep = true // fast blocks have jailed it before its order was confirmed
		}

		switch {
		case !isInStep && f.field == checkCensor:
			return name + " proposed no block while records waited: add a load, or lengthen the step", false
		case !isInStep:
			return name + " had nothing to propose or vote on: add a load, or lengthen the step", false
		}

		part := fmt.Sprintf("%s: %s and %s", name, count(effect.Proposals, "proposal"), count(effect.Votes, "vote"))
		if f.field == checkEquivocate {
			height := u.status.Network.Counters[name].EvidenceHeight
			if height <= s.FromHeight {
				return "no other node has evidence against " + name, false
			}
			part += fmt.Sprintf(", with evidence at height %d", height)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; "), true
}
