package sim

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// clientInterval is how often a client contacts a node.
var clientInterval = Range{5 * time.Millisecond, 200 * time.Millisecond}

func newClient(w *Simulation, key types.PrivateKey) *client {
	return &client{w: w, key: key, account: types.KeyedAccount(key.Public())}
}

// run contacts a node, and schedules the next call.
func (c *client) run() {
	c.w.after(clientInterval.pick(c.w.rng), c.run)
	p := c.w.randomEngine()
	if c.acceptedBy != nil && c.acceptedBy.process == process(c.acceptedBy) {
		p = c.acceptedBy
	}
	if p == nil {
		return
	}
	p.do(func() {
		if p.engine.Err() != nil {
			return // the client has to use another node
		}
		if c.pending != nil {
			c.follow(p)
			return
		}
		if c.w.now-c.sentAt < c.w.Engines.clientPause {
			return
		}
		if c.pending = c.next(p); c.pending != nil {
			c.sentAt = c.w.now
			c.submit(p)
		}
	})
}

// randomEngine returns a random node for a client, or nil if it is down, an adversary or an outsider.
func (w *Simulation) randomEngine() *engineProcess {
	p, ok := w.nodes[w.rng.IntN(len(w.nodes))].process.(*engineProcess)
	if !ok || p.adversary != nil || p.outside {
		return nil
	}
	return p
}

// sign signs a record with the next nonce of the account.
func (c *client) sign(p *engineProcess, r *types.Record) *types.Record {
	balance, err := p.engine.Backend().Balance(context.Background(), c.account)
	if err != nil {
		c.w.fail("%s cannot return a balance: %v", p.name, err)
	}
	r.Nonce = balance.Nonce
	return r.Sign(c.w.networkID, c.key)
}

// submit sends the pending record to a node, and gives it up if the node refuses it for good.
func (c *client) submit(p *engineProcess) {
	err := p.merge([]*types.Record{c.pending})
	if err == nil && c.sticky {
		c.acceptedBy = p
	}
	if c.lastError = err; err != nil && !isTemporary(err) {
		c.finish(&c.w.counts.Invalid)
	}
}

// follow asks a node for the state of the pending record. If the node does not know it, the
// client sends it again: a node loses its pool when it crashes.
func (c *client) follow(p *engineProcess) {
	id := c.pending.ID()
	record, err := p.engine.Backend().Record(context.Background(), id)
	switch {
	case err != nil && p == c.acceptedBy && c.w.reference.records[id] == 0:
		c.w.fail("%s has lost record %s, which it accepted: %v", p.name, id.Short(), err)
	case err != nil:
		c.submit(p)
	case record.State == message.Dropped && record.Reason == "":
		c.w.fail("%s has dropped record %s without a reason", p.name, id.Short())
	case record.State == message.Dropped:
		c.finish(&c.w.counts.Dropped)
	case record.State == message.Committed:
		if height := c.w.reference.records[id]; height != record.Height {
			c.w.fail("%s reports record %s in block %d, but it is in block %d", p.name, id.Short(), record.Height, height)
		}
		c.finish(&c.w.counts.Records)
	}
}

// finish ends the pending record and counts it.
func (c *client) finish(count *int) {
	*count++
	c.pending = nil
	c.acceptedBy = nil
}

// isTemporary reports whether a client should send a record again after an error.
func isTemporary(err error) bool {
	kind := errdefs.KindOf(err)
	return kind == errdefs.ResourceExhausted || kind == errdefs.Unavailable
}

// nextHostileRecord returns a record that moves weight: it takes tokens from the faucet, and delegates and
// undelegates in large and tiny amounts. It returns nil when the nodes have committed enough blocks.
func (c *client) nextHostileRecord(p *engineProcess) *types.Record {
	w := c.w
	if w.pools() == nil || w.reachedHeights() || w.rng.IntN(4) == 0 {
		return c.nextTransfer(p)
	}

	balance := w.reference.chain.State().Account(c.account).Balance
	if balance < initialBalance/2 {
		mint := &types.Record{
			Type: types.Transfer, Time: p.now(), Sender: types.Genesis, Receiver: c.account, Amount: initialBalance,
		}
		return mint.Finalize()
	}

	return c.delegation(p, []uint64{1, balance, 1 + w.rng.Uint64N(balance)}[w.rng.IntN(3)])
}

// delegation returns a record that delegates to any node or undelegates. Some are invalid.
func (c *client) delegation(p *engineProcess, amount uint64) *types.Record {
	rng := c.w.rng
	r := &types.Record{
		Type: types.Delegate, Time: p.now(), Sender: c.account,
		Validator: c.w.Keys[rng.IntN(len(c.w.Keys))], Amount: amount,
	}

	if held := c.w.pools().Delegations(c.key.Public()); len(held) > 0 && rng.IntN(2) == 0 {
		r.Type = types.Undelegate
		r.Validator = held[rng.IntN(len(held))].Validator

		if r.All = rng.IntN(2) == 0; r.All {
			r.Amount = 0
		}
	}

	return c.sign(p, r)
}

// configuredStake returns the stake that the authority has given a validator.
func (w *Simulation) configuredStake(key types.PublicKey) uint64 {
	if pools := w.pools(); pools != nil {
		v, _ := pools.Validator(key)
		return v.Configured
	}

	v, _ := w.reference.validators[w.reference.height()+2].ByKey(key)
	return v.Stake
}
