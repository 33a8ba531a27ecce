package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// probe takes one node through probeRules. After a restart of the operator, a new one begins with another key.
type probe struct {
	order   nettest.ProbeOrder
	network message.Status // of a peer, at the beginning
	key     types.PrivateKey
	kept    int // number of rules

	first   *probe // the test's first complete probe of the node, whose results the node must still have; nil: none
	sweep   *sweep // of the current rule; nil: it has none so far
	matches int    // responses of complete sweeps

	progressTime time.Time // when the node last kept a rule, or a sweep advanced
}

// trial is a probe during one poll.
type trial struct {
	*probe
	ctx        context.Context
	node, peer poll.Client
	hasStake   bool

	sweeps sweeper
}

// errAccepted ends a probe at once. After other errors, the next poll tries the rule again.
var errAccepted = errors.New("it has accepted")

// runProbe continues the probe of an order.
func (in *Inspector) runProbe(ctx context.Context, t Transport, last poll.View, order nettest.ProbeOrder) nettest.ProbeResult {
	result := nettest.ProbeResult{Order: order, Rule: "take part in the probe", Evidence: "it or its peer does not respond"}

	node := slices.IndexFunc(last.Nodes, func(n *poll.Node) bool { return n.Status != nil && n.Name == order.Node })
	peer := slices.IndexFunc(last.Nodes, func(n *poll.Node) bool { return n.Status != nil && n.Name != order.Node })
	if in.probe != nil && in.probe.order == order {
		result.ProgressTime = in.probe.progressTime
	}
	if node < 0 || peer < 0 {
		result.IsPeerFault = node >= 0
		return result
	}

	if in.probe == nil || in.probe.order != order {
		key := types.NewPrivateKey(types.SumHash(fmt.Append(nil, last.NetworkID, last.Time.UnixNano())))
		in.probe = &probe{order: order, network: *last.Nodes[peer].Status, key: key, first: in.probe.firstOf(order.Node)}
		in.probe.progressTime = last.Time
	}
	before := in.probe.progress()
	sweeps := sweeper{ctx: ctx, transport: t, node: last.Nodes[node], peer: last.Nodes[peer], busy: in.comparison.first.account}

	t.Query(ctx, last.Nodes[node], func(ctx context.Context, nodeClient poll.Client) {
		t.Query(ctx, last.Nodes[peer], func(ctx context.Context, peerClient poll.Client) {
			result = trial{in.probe, ctx, nodeClient, peerClient, last.Nodes[node].Stake > 0, sweeps}.run()
		})
	})

	if in.probe.progress() != before {
		in.probe.progressTime = last.Time
	}
	result.ProgressTime = in.probe.progressTime

	return result
}

// firstOf returns the first complete probe of a node, given the newest probe. Both can be nil.
func (p *probe) firstOf(node string) *probe {
	if p == nil || p.order.Node != node || p.kept < len(probeRules) {
		return nil
	}
	return cmp.Or(p.first, p)
}

// progress returns the numbers of rules and of requests that the node has passed, and of the tries that lead to
// skipping the current request.
func (p *probe) progress() [3]int {
	if p.sweep == nil {
		return [3]int{p.kept}
	}
	return [3]int{p.kept, p.sweep.done, p.sweep.skewed}
}

// run stops at the first rule that the node has not kept yet.
func (t trial) run() nettest.ProbeResult {
	for _, rule := range probeRules[t.kept:] {
		if err := rule.try(t); err != nil {
			return nettest.ProbeResult{
				Order: t.order, Rule: rule.text, Evidence: err.Error(), IsBroken: errors.Is(err, errAccepted),
				IsPeerFault: errors.Is(err, errPeer),
			}
		}
		t.kept++
	}

	return nettest.ProbeResult{Order: t.order, Matches: t.matches}
}

// submit sends a valid record.
func (t trial) submit(to poll.Client, r *types.Record) error {
	if refusal := to.SubmitRecord(t.ctx, r); refusal != "" {
		return fmt.Errorf("record %s was rejected: %s", r.ID().Short(), refusal)
	}
	return nil
}

// expectRejection sends an invalid record to the node.
func (t trial) expectRejection(r *types.Record) error {
	if t.node.SubmitRecord(t.ctx, r) != "" {
		return nil
	}

	if known, err := t.node.Record(t.ctx, r.ID()); err == nil {
		return fmt.Errorf("%w record %s, which is %s", errAccepted, r.ID().Short(), known.State)
	}
	return fmt.Errorf("it has not rejected record %s", r.ID().Short()) // it may be overloaded
}

// expectAllOrNone sends a valid record to the node together with an invalid one.
func (t trial) expectAllOrNone(valid, invalid *types.Record) error {
	caller, ok := t.node.(Caller)
	if !ok {
		return nil
	}

	var refusal *message.Error
	err := caller.Do(t.ctx, message.OpMerge, arguments{"pool": []*types.Record{valid, invalid}}, nil)
	if !errors.As(err, &refusal) || refusal.IsTemporary() {
		return fmt.Errorf("it has not rejected record %s", invalid.ID().Short())
	}

	if _, err = t.node.Record(t.ctx, valid.ID()); err == nil {
		return fmt.Errorf("%w record %s of that list", errAccepted, valid.ID().Short())
	}
	if isNotFound(err) {
		return nil
	}
	return err
}

// expectDrop sends a record that may wait in the pool, but that no block can include.
func (t trial) expectDrop(r *types.Record) error {
	known, err := t.node.Record(t.ctx, r.ID())
	switch {
	case err == nil && known.State == message.Committed:
		return fmt.Errorf("%w record %s in block %d", errAccepted, r.ID().Short(), known.Height)
	case err == nil && known.State == message.Dropped, t.node.SubmitRecord(t.ctx, r) != "":
		return nil
	}
	return fmt.Errorf("it has not dropped record %s", r.ID().Short())
}

// expectGossip takes a record with a nonce gap, so that no block can carry it from one node to the other.
func (t trial) expectGossip(from, to poll.Client, r *types.Record) error {
	if err := t.submit(from, r); err != nil {
		return err
	}

	if _, err := to.Record(t.ctx, r.ID()); err != nil {
		return fmt.Errorf("record %s was accepted, and has not arrived", r.ID().Short())
	}
	return nil
}

// expectPendingNonce reads it at once, because a block would correct it.
func (t trial) expectPendingNonce(r *types.Record, want uint64) error {
	if err := t.submit(t.node, r); err != nil {
		return err
	}

	if _, err := t.node.Record(t.ctx, r.ID()); err != nil {
		return fmt.Errorf("it does not know record %s", r.ID().Short())
	}

	have, err := t.node.Balance(t.ctx, t.account())
	if err == nil && have.PendingNonce != want {
		return fmt.Errorf("%w the nonces up to %d, and reports %d as the next", errAccepted, want-1, have.PendingNonce)
	}
	return err
}

// expectCommit sends a record to the node, after which both nodes must report a state of the probe's account.
func (t trial) expectCommit(r *types.Record, balance, nonce uint64) error {
	for _, c := range []poll.Client{t.peer, t.node} {
		have, err := c.Balance(t.ctx, t.account())
		if err == nil && (have.Balance != balance || have.Nonce != nonce) {
			err = fmt.Errorf("after record %s, its account has balance %d and nonce %d instead of %d and %d",
				r.ID().Short(), have.Balance, have.Nonce, balance, nonce)
		}
		if err != nil {
			return cmp.Or(t.submit(t.node, r), err)
		}
	}
	return nil
}

// expectMemory requires that the node still has the results of its first probe.
func (t trial) expectMemory() error {
	if t.first == nil {
		return nil
	}

	have, err := t.node.Balance(t.ctx, t.first.account())
	if err == nil && (have.Balance != 0 || have.Nonce != finalNonce) {
		err = fmt.Errorf("its account has balance %d and nonce %d instead of 0 and %d", have.Balance, have.Nonce, finalNonce)
	}
	if err != nil {
		return err
	}

	return t.expectRejection(t.first.withUsedNonce())
}

// probedWinners is the number of newest blocks in which each poll looks for one of the node.
const probedWinners = 50

// expectBlock requires that the peer has a new block of the node with a number of records, unless it is a full node.
func (t trial) expectBlock(records uint32) error {
	winners, err := t.peer.WinnersUpTo(t.ctx, 0, probedWinners)
	isFound := slices.ContainsFunc(winners, func(w message.Winner) bool {
		return w.Height > t.network.Height && w.Validator == t.order.Node && w.Records >= records
	})
	if isFound || !t.hasStake {
		return nil
	}

	return cmp.Or(err, fmt.Errorf("the chain has no such block after height %d", t.network.Height))
}
