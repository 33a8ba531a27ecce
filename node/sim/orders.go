package sim

import (
	"github.com/posnet/posnet/node/faults/misbehavior"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// SetMisbehavior makes a node equivocate, withhold, censor or forge until the next call, or until it stops. It
// ignores the duration and the faults of links: see SetLink and SetCut. The checker exempts only the
// conflicting messages that the order adds.
func (n *Network) SetMisbehavior(node int, f message.Faults) error {
	p := n.engine(node)
	if p == nil {
		return errdefs.ErrStopping
	}
	return p.misbehavior.SetMisbehavior(f)
}

// Misbehavior returns what a node has done on its current order.
func (n *Network) Misbehavior(node int) message.Misbehavior {
	if p := n.engine(node); p != nil {
		return p.misbehavior.Misbehavior()
	}
	return message.Misbehavior{}
}

// Wipe kills a node and deletes its data. Its next start does not count as a first start.
func (n *Network) Wipe(node int) {
	n.Stop(node)
	n.w.nodes[node].loseDisk()
}

// orderedKey is the key with which a node equivocates on an order. It registers each signature with the
// checker.
type orderedKey struct {
	signer.Key
	checker *checker
}

func (k orderedKey) Sign(message []byte) types.Signature {
	signature := k.Key.Sign(message)
	k.checker.orderedSignatures[signature] = true
	return signature
}

// checkedLinks shows the checker the messages that a node withholds. It may send them much later or never, and they
// must keep the invariants too.
type checkedLinks struct {
	*misbehavior.Validator
	process *engineProcess
}

func (l checkedLinks) Broadcast(kind p2p.Kind, payload []byte) {
	if witness := l.process.w.Engines.witness; witness != nil {
		witness.onBroadcast(l.process, rawMessage{kind, payload})
	}

	if p := l.process; p.adversary == nil && l.Misbehavior().Withhold != nil {
		if m, err := (rawMessage{kind, payload}).decode(); err == nil && signerOf(m) == p.key {
			p.checkCommits()
			p.w.checker.checkSigned(p.node, m)
		}
	}

	l.Validator.Broadcast(kind, payload)
}

// orderedMessage is a conflicting message that a node has sent on an order.
type orderedMessage struct {
	node    int
	slot    signSlot
	content types.Hash
}

// Mine replaces a node's order to mine. It has no effect on a node that does not run.
func (n *Network) Mine(node int, order message.Mining) {
	if p := n.engine(node); p != nil {
		p.do(func() { p.engine.Mine(order) })
	}
}
