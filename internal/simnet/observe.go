package simnet

import (
	"context"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

// observe returns the state of the network, and updates the status of the manifest.
func (n *network) observe() nettest.Observation {
	polled := n.pollNodes()

	spec := &n.manifest.Spec
	o := conditions.Observation{
		Time: n.now(), Generation: n.manifest.Generation, Paused: spec.Paused, Hibernated: spec.Hibernate,
		Progress: n.progress, StallTimeout: conditions.StallTimeout(spec.Consensus), Links: &n.planned.Links,
		Validators: polled.Validators, Staking: polled.Staking, Fairness: polled.Fairness,
		Evidence: polled.Evidence, ProposalEvidence: polled.ProposalEvidence,
	}
	out := nettest.Observation{
		Time: o.Time, Network: n.manifest, Disposable: true,
		Nodes: map[string]nettest.Node{}, Processes: map[string]nettest.Process{},
		Transitions: map[string][]nettest.Transition{}, Validators: polled.Validators, Staking: polled.Staking,
		Ledger: n.inspector.Ledger(context.Background(), transport{n}, n.poller.View(), n.orders.Ledger), ReadsBlocks: true,
	}
	for i, name := range n.names {
		out.Transitions[name] = n.processes[i].transitions
	}

	for _, node := range polled.Nodes {
		o.Nodes = append(o.Nodes, node.Node)
		out.Processes[node.Name] = n.observeProcess(n.index(node.Name))
		if s := node.Status; s != nil {
			out.Nodes[node.Name] = nettest.Node{IsCaughtUp: node.State == poll.CaughtUp, Faults: s.Faults, Status: s}
		}
	}
	n.manifest.Status = conditions.Status(o, n.manifest.Status)

	if n.load != nil {
		var err error
		if out.Load, err = n.load.Observe(n.orders.StopLoad, o.Time); err != nil {
			out.LoadError = err.Error()
		}
	}

	return out
}

// pollNodes polls the planned nodes. No virtual time passes, so none of them times out.
func (n *network) pollNodes() poll.Result {
	ctx := context.Background()
	targets := make([]poll.Target, len(n.planned.Nodes))
	for i, planned := range n.planned.Nodes {
		targets[i] = poll.Target{Name: planned.Name, Key: planned.Keys.Sign, Stake: planned.Stake}
	}

	for _, node := range n.poller.Begin(poll.Network{ID: n.id, Targets: targets, Trusted: true}) {
		if c := n.client(node.Name); c != nil {
			_ = n.poller.Ask(ctx, node, c) // the node keeps the error
		} else {
			node.Fail(errdefs.ErrStopping)
		}
	}
	n.polled = n.poller.Finish(ctx, transport{n}, n.now())

	return n.polled
}

// faultStatus returns the faults as a node reports them. The simulator applies them at once.
func (n *network) faultStatus(validator string) *message.FaultStatus {
	f := n.orders.Faults[validator]
	if f.IsEmpty() {
		return nil
	}

	s := &message.FaultStatus{Test: f.Test, Misbehavior: n.Misbehavior(n.index(validator))}
	for _, name := range f.Disconnect {
		s.Links = append(s.Links, message.LinkFault{Validator: name, Disconnected: true})
	}
	for _, name := range f.Cut {
		s.Links = append(s.Links, message.LinkFault{Validator: name, Cut: true})
	}
	for name, delay := range f.Delay {
		s.Links = append(s.Links, message.LinkFault{Validator: name, Delay: delay})
	}
	return s
}
