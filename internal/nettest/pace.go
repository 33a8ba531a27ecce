package nettest

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

// maxSlowStep is how long a step may take on a slow host, although its nodes keep making progress.
const maxSlowStep = 5 * time.Minute

// Host is what a driver knows about the host of all nodes. A driver reports it for a test that is about the
// correctness of a node, and not about its speed.
type Host struct {
	// Overload describes how the host has recently been too slow for any node; empty: it has not.
	Overload string
}

// paceWatch keeps a slow host from failing a test. It does nothing unless the observation has a Host.
type paceWatch struct{ *view }

// observe lets the time limit of the step count from now if the nodes have made progress. It needs the table of the
// previous observation.
//
// A node can also advance forever without ever meeting until. So the limit stops moving once the step has as many
// blocks as a fast host would make within it.
func (w paceWatch) observe() {
	current, s := w.step()
	waits := current.until != nil || current.Probe != ""
	if w.Host == nil || !waits || s.StartTime == nil {
		return
	}

	interval := w.Network.Spec.Consensus.MinBlockInterval
	hasEnoughBlocks := interval == nil || time.Duration(countBlocks(s))*interval.Duration >= current.For.Duration
	if !hasEnoughBlocks && w.hasProgress() {
		s.Extension.Duration = max(s.Extension.Duration, min(w.Time.Sub(s.StartTime.Time), maxSlowStep))
	}
}

// hasProgress reports whether a node has got a block, and so has each node that could fetch one from a peer.
func (w paceWatch) hasProgress() bool {
	groups := w.groups()
	hasAdvanced := func(n v1alpha1.TestedNode) bool {
		status := w.Nodes[n.Name].Status
		return status != nil && toInt64(status.Height) > n.Height
	}
	isStuck := func(n v1alpha1.TestedNode) bool {
		isAhead := func(peer v1alpha1.TestedNode) bool {
			return groups[peer.Name] == groups[n.Name] && peer.Height > n.Height
		}
		return groups[n.Name] > 0 && !hasAdvanced(n) && slices.ContainsFunc(w.status.Nodes, isAhead)
	}

	return slices.ContainsFunc(w.status.Nodes, hasAdvanced) && !slices.ContainsFunc(w.status.Nodes, isStuck)
}

// excuse replaces a failure by an error if a time limit has caused it, and the host explains that.
func (w paceWatch) excuse(o outcome) outcome {
	if w.Host == nil || !o.isTimeout {
		return o
	}

	reason := w.Host.Overload
	if _, s := w.step(); reason == "" && s.Extension.Duration >= maxSlowStep {
		reason = fmt.Sprintf("the step has made only %s in %v", printable.Count(countBlocks(s), "block"), maxSlowStep)
	}
	if reason == "" {
		return o
	}

	return w.giveUp(o.check, fmt.Sprintf("the host is too slow for this test: %s; run it again with less load (%s)", reason, o.message))
}
