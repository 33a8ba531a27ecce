package conditions

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/quorum"
)

// pollDelay is how long the last poll of a ready pod can be one from before its start.
const pollDelay = 15 * time.Second

// unreachableNodes have ready pods, and do not respond. Their kubelets reach them, so they may well vote.
type unreachableNodes struct {
	issues []Issue
	stake  uint64 // of the nodes with issues
	// recentStake is that of the nodes whose pods have just become ready. They are not reported yet.
	recentStake uint64

	isOutsideCluster bool // the operator is
}

func findUnreachable(o Observation, s stakes) unreachableNodes {
	u := unreachableNodes{isOutsideCluster: o.IsOutsideCluster}
	for i := range o.Nodes {
		n := &o.Nodes[i]
		if n.Status != nil || !n.IsPodReady || o.Hibernated {
			continue
		}
		if !n.isUnreachable() {
			u.recentStake += s.stakeOf(n)
			continue
		}

		u.stake += s.stakeOf(n)
		u.issues = append(u.issues, Issue{Reason: ReasonUnreachable, Message: fmt.Sprintf("%s (%s)", n.PollError, n.PodAddress)})
	}

	return u
}

// isUnreachable reports whether a poll has failed although the pod was ready before it.
func (n *Node) isUnreachable() bool {
	isPolledWhileReady := n.IsPodReady && n.ReadyFor >= pollDelay

	return isPolledWhileReady && n.Status == nil && n.PollError != ""
}

func (u unreachableNodes) exist() bool { return len(u.issues) > 0 }

func (u unreachableNodes) message() string {
	if u.isOutsideCluster {
		return `the operator runs outside the cluster, and cannot reach pods that are ready. Stop it, and run "make deploy" instead. ` +
			"If its host has a route to the pods, check the NetworkPolicies: " + joinMessages(u.issues)
	}

	return "the operator cannot reach pods that are ready: " + joinMessages(u.issues) +
		". If that lasts, check the NetworkPolicies and the service mesh of both namespaces"
}

// isQuorumUnknown reports whether only the nodes that cannot be reached are missing from a quorum. A node that responds
// knows better: for example, the pods of a failed host stay ready for a minute, but it has lost its links to them.
func (e *evaluation) isQuorumUnknown() bool {
	seesHalt := func(n Node) bool {
		return n.Status != nil && n.Status.Ready && !quorum.IsReached(n.Status.OnlineStake, n.Status.TotalStake)
	}
	if e.isQuorum(e.onlineStake) || slices.ContainsFunc(e.Nodes, seesHalt) {
		return false
	}

	if e.Validators == nil && e.unreachable.exist() { // the chain may have other stakes than the spec
		return true
	}

	possible := e.onlineStake + e.unreachable.stake
	if e.wasRunning { // otherwise a start, and the end of a halt, would pass through Unknown
		possible += e.unreachable.recentStake
	}
	return e.isQuorum(possible)
}

func (e *evaluation) unknownQuorumMessage() string {
	if !e.unreachable.exist() {
		return "the chain may be running: pods that have just become ready do not respond yet"
	}

	return "the chain may be running, but " + e.unreachable.message()
}
