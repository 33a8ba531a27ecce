package devnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/devnet/watch"
	"github.com/posnet/posnet/internal/protocol/liveness"
	"github.com/posnet/posnet/node/rpc/message"
)

// readyTimeout limits the wait for nodes that start. Four need less than a second, but 100 on two cores can
// need a minute.
const readyTimeout = 3 * time.Minute

// staleHaltTimeout limits the wait for a node that reports a halt although a quorum votes. Its own view can stay wrong, for
// example while it only fetches the blocks of a fast chain.
const staleHaltTimeout = 10 * time.Second

// startPollInterval is the time between two polls of nodes that start. It keeps the rate of requests constant.
func startPollInterval(nodes int) time.Duration {
	return time.Duration(max(nodes, 1)) * 5 * time.Millisecond
}

// WaitReady waits until all nodes that are not stopped have caught up, and a quorum votes. It fails if such a node
// exits, when ctx ends, and after three minutes. It does not wait for an archive whose next block all nodes have pruned.
func (n *Network) WaitReady(ctx context.Context) error {
	n.change.Lock()
	isClosed := n.closed
	n.change.Unlock()
	if isClosed {
		return errClosed
	}

	err := n.awaitReady(ctx, "", readyTimeout)
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("network %s is not ready: %w", n.Name(), context.Cause(ctx))
	}
	return err
}

// awaitReady waits until clients can use the node with a name. Without a name, it waits for all nodes that are
// not stopped, and for a quorum. It fails at once if such a node exits. It does not wait for changes of stake,
// because the builder rule can delay their block until clients send records.
func (n *Network) awaitReady(ctx context.Context, name string, timeout time.Duration) error {
	poller := nodemonitor.NewPoller(nodemonitor.Options{Trusted: true})
	defer poller.Close()

	deadline := time.After(timeout)
	r := &readiness{name: name}

	for {
		if err := n.exitError(r); err != nil {
			return err
		}

		targets := n.Targets()
		polled := nodemonitor.Network{ID: targets.ID}
		for _, node := range targets.Nodes {
			polled.Targets = append(polled.Targets, node.Target)
		}
		s := poller.Poll(ctx, polled)

		reason := r.checkNodes(targets.Nodes, s)
		if err := r.strandedError(s); reason == nil && err != nil {
			return err
		}
		if reason == nil && name == "" {
			reason = checkQuorum(s)
		}
		if reason == nil {
			reason = r.checkHalts(s, time.Now())
		}
		if reason == nil {
			return nil
		}

		select {
		case <-ctx.Done():
			return errClosed
		case <-deadline:
			return fmt.Errorf("%s is not ready after %v: %w%s: see posnet logs",
				cmp.Or(name, n.Name()), timeout, reason, n.programNote())
		case <-time.After(startPollInterval(len(targets.Nodes))):
		}
	}
}

// awaitApplied waits until the network is as in its manifest, and the nodes that were restarted for that are ready.
func (n *Network) awaitApplied(ctx context.Context) error {
	isApplied := func(context.Context) (bool, error) { return n.Targets().Progress == "", nil }

	err := wait.PollUntilContextTimeout(ctx, reconcileInterval, readyTimeout, true, isApplied)
	switch {
	case ctx.Err() != nil:
		return errClosed
	case err != nil:
		return fmt.Errorf("the change is not complete after %v, and continues: %s", readyTimeout, n.Targets().Progress)
	case n.Manifest().Spec.Hibernate:
		return nil
	}

	return n.awaitReady(ctx, "", readyTimeout)
}

// readiness is the state of one wait.
type readiness struct {
	name   string // of the node; empty: all that are not stopped
	height uint64 // the first one that was observed; a fixed goal, because the chain can grow all the time

	staleHaltSince time.Time // zero: no node has reported one
}

func (r *readiness) awaits(node watch.Node) bool {
	return node.Name == r.name || r.name == "" && !node.Stopped
}

func (n *Network) exitError(r *readiness) error {
	n.mu.Lock()
	defer n.mu.Unlock()

	if r.name != "" && len(n.validators) > 0 && n.findValidator(r.name) == nil {
		return fmt.Errorf("validator %s has left the network", r.name)
	}

	for _, v := range n.validators {
		switch {
		case !r.awaits(v.node):
		case v.node.Stopped:
			return fmt.Errorf("validator %s was stopped before it was ready", v.node.Name)
		case v.exitErr != nil:
			return fmt.Errorf("validator %s: %w", v.node.Name, v.exitErr)
		}
	}

	return nil
}

// checkNodes returns the reason why an awaited node is not ready.
func (r *readiness) checkNodes(nodes []watch.Node, s *nodemonitor.Snapshot) error {
	if !slices.ContainsFunc(nodes, r.awaits) {
		return errors.New("no process is running")
	}

	peers := -1
	hasValidator := false
	var height uint64
	for i, node := range s.Nodes {
		switch {
		case node.Status != nil:
			peers++
			hasValidator = hasValidator || hasWeight(s, node)
			height = max(height, node.Status.Height)
		case r.awaits(nodes[i]):
			return errors.New(node.Issue)
		}
	}
	r.height = cmp.Or(min(r.height, height), height)

	// Until the user starts other nodes or ends a fault, a node without a validator to ask can only respond.
	canCatchUp := peers > 0 && hasValidator
	separated := findSeparated(s)

	for i, node := range s.Nodes {
		switch status := node.Status; {
		case !r.awaits(nodes[i]) || !canCatchUp || separated[node.Name]:
		case isStranded(s, node): // see strandedError
		case r.name != "" && !status.Voting && status.Height >= r.height && peers+1 < len(nodes):
			// It has lost its data, and may wait for a node that the user starts next.
		case !status.Ready:
			return fmt.Errorf("%s: %s", node.Name, status.NotReadyReason)
		case status.Peers < peers:
			return fmt.Errorf("%s is connected to %d of %d peers", node.Name, status.Peers, peers)
		case status.Height < r.height:
			return fmt.Errorf("%s has %d of %d blocks", node.Name, status.Height, r.height)
		}
	}

	return nil
}

// hasWeight reports whether a node is a validator on the chain. The manifest also has those that are new or punished.
func hasWeight(s *nodemonitor.Snapshot, node nodemonitor.Node) bool {
	if s.Validators == nil {
		return node.Status.OnlineStake > 0
	}

	return slices.ContainsFunc(s.Validators.Validators, func(v message.Validator) bool { return v.Key == node.Key && v.EffectiveStake > 0 })
}

// findSeparated returns the nodes at both ends of the links that a fault interrupts.
func findSeparated(s *nodemonitor.Snapshot) map[string]bool {
	separated := map[string]bool{}
	for name, status := range s.Statuses() {
		if status.Faults == nil {
			continue
		}

		for _, l := range status.Faults.Links {
			if l.Disconnected || l.Cut {
				separated[name] = true
				separated[l.Validator] = true
			}
		}
	}
	return separated
}

// checkQuorum returns the reason why the chain cannot commit blocks.
func checkQuorum(s *nodemonitor.Snapshot) error {
	if s.Validators == nil {
		return errors.New("no node has reported the validators")
	}

	state := func(v message.Validator) liveness.State {
		return liveness.VotingIf(slices.ContainsFunc(s.Nodes, func(n nodemonitor.Node) bool { return n.Key == v.Key && n.Standing.Counts }))
	}
	if halt := liveness.FromValidators(*s.Validators, state).Halt(); halt != nil {
		return errors.New(halt.Message)
	}

	return nil
}

// checkHalts returns the halt that a node still reports although a quorum votes. A node learns a moment later that its
// peers vote, and until then the user's next command would fail. Under a fault, the views of nodes can differ for good.
func (r *readiness) checkHalts(s *nodemonitor.Snapshot, now time.Time) error {
	hasFaults := func(node nodemonitor.Node) bool { return node.Status != nil && node.Status.Faults != nil }
	if checkQuorum(s) != nil || slices.ContainsFunc(s.Nodes, hasFaults) {
		return nil
	}

	for _, node := range s.Nodes {
		if !node.Standing.Counts || node.Status.Halt == nil {
			continue
		}

		r.staleHaltSince = cmp.Or(r.staleHaltSince, now)
		if now.Sub(r.staleHaltSince) < staleHaltTimeout {
			return fmt.Errorf("%s: %s", node.Name, node.Status.Halt.Message)
		}
	}
	return nil
}
