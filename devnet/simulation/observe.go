package simulation

import (
	"context"
	"errors"
	"time"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// observe returns the state of the network, and updates the status of the manifest.
func (n *network) observe() testrun.Observation {
	spec := &n.manifest.Spec
	o := conditions.Observation{
		Time: n.now(), Generation: n.manifest.Generation, Paused: spec.Paused, Hibernated: spec.Hibernate,
		Progress: n.progress, StallTimeout: conditions.StallTimeout(spec.Consensus),
	}
	out := testrun.Observation{
		Time: o.Time, Network: n.manifest, Disposable: true,
		Nodes: map[string]testrun.Node{}, Processes: map[string]testrun.Process{},
	}

	for _, planned := range n.planned.Nodes {
		o.Nodes = append(o.Nodes, n.observeNode(planned, o.Time))
		out.Processes[planned.Name] = n.observeProcess(n.index(planned.Name))
	}

	if head := conditions.ConfirmedHead(o.Nodes, n.validators); head != nil {
		n.heights = append(n.heights, head.Status.Height)
		n.updateLists(head)
		out.Winners = head.Winners
		out.Ledger = n.observeLedger(head.Name)
	}
	o.Validators, o.Fairness, o.Evidence = n.validators, n.fairness, n.evidence
	o.Staking = n.staking
	out.Staking = n.staking
	n.manifest.Status = conditions.Status(o, n.manifest.Status)

	n.online = map[types.PublicKey]bool{}
	for _, node := range o.Nodes {
		if node.Status != nil {
			isOnline := n.isOnline(node.Status)
			n.online[node.Status.Key] = isOnline
			out.Nodes[node.Name] = testrun.Node{Online: isOnline, Faults: node.Status.Faults, Status: node.Status}
		}
	}

	if n.load != nil {
		var err error
		if out.Load, err = n.load.Observe(n.orders.LoadInterval, n.orders.StopLoad, o.Time); err != nil {
			out.LoadError = err.Error()
		}
	}

	return out
}

func (n *network) observeNode(planned topology.Node, now time.Time) conditions.Node {
	node := conditions.Node{Name: planned.Name, Stake: planned.Stake}
	if b := n.backend(planned.Name); b != nil {
		status, err := b.Status(context.Background())
		if err == nil {
			status.Faults = n.faultStatus(planned.Name)
			node.Status = &status
			node.Winners = n.newWinners(planned.Name, status.Height)
		}
	}
	if n.history[planned.Name] == nil {
		n.history[planned.Name] = &conditions.NodeHistory{}
	}
	n.history[planned.Name].Record(&node, now)
	return node
}

// newWinners returns those of a node's newest blocks, including all since the last observation.
func (n *network) newWinners(name string, height uint64) []message.Winner {
	p := &n.processes[n.index(name)]
	if len(p.winners) == 0 || p.winners[0].Height != height {
		count := min(max(int(int64(height)-n.manifest.Status.Height), message.DefaultWinners), message.MaxWinners)
		p.winners, _ = n.backend(name).Winners(context.Background(), 0, count) // none are an error at height 0
	}

	return p.winners
}

// updateLists requests the lists of the whole network after each block.
func (n *network) updateLists(head *conditions.Node) {
	if head.Status.HeadHash == n.head && head.Status.Evidence == len(n.evidence) {
		return
	}
	b, ctx := n.backend(head.Name), context.Background()
	if head.Status.Params.Staking.Enabled() {
		staking, err := b.Staking(ctx)
		if err != nil {
			return
		}
		n.staking = &staking
	}

	validators, validatorsErr := b.Validators(ctx, 0)
	fairness, fairnessErr := b.Fairness(ctx)
	evidence, evidenceErr := b.Evidence(ctx, message.MaxEvidence)
	if errors.Join(validatorsErr, fairnessErr, evidenceErr) == nil {
		n.head, n.validators, n.fairness, n.evidence = head.Status.HeadHash, &validators, &fairness, evidence
	}
}

// catchUpPolls is the number of observations during which a node may lack a block that others have.
const catchUpPolls = 10

// isOnline reports whether a node votes and has caught up.
func (n *network) isOnline(s *message.Status) bool {
	return s.Ready && s.Voting && (len(n.heights) <= catchUpPolls || s.Height >= n.heights[len(n.heights)-1-catchUpPolls])
}

// faultStatus returns the faults as a node reports them. The simulator applies them at once.
func (n *network) faultStatus(validator string) *message.FaultStatus {
	f := n.orders.Faults[validator]
	if len(f.Disconnect)+len(f.Delay) == 0 && !f.Misbehaves() {
		return nil
	}

	s := &message.FaultStatus{Test: f.Test, Misbehavior: n.Misbehavior(n.index(validator))}
	for _, name := range f.Disconnect {
		s.Links = append(s.Links, message.LinkFault{Validator: name, Disconnected: true})
	}
	for name, delay := range f.Delay {
		s.Links = append(s.Links, message.LinkFault{Validator: name, Delay: delay})
	}
	return s
}
