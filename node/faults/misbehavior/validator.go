// Package misbehavior makes a validator equivocate, withhold, censor or forge when a test orders it. It wraps the
// links of an engine and changes the blocks that it builds. The consensus core and the signer follow the
// rules all the time, so the validator is honest again as soon as the order ends.
//
// The package has no clock and no randomness, because the simulator runs it too. Package faults verifies
// orders and ends them.
package misbehavior

import (
	"cmp"
	"errors"
	"sync"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// Links are the connections to other nodes, like engine.Links.
type Links interface {
	p2p.Sender
	Broadcast(kind p2p.Kind, payload []byte)
	Peers() []p2p.PeerInfo
}

// Validator implements Links. Without an order it changes nothing. It is safe for concurrent use.
type Validator struct {
	Links
	// RequestBlock starts a height on an idle chain; nil: not needed. Set it before the first order.
	RequestBlock func()

	key     signer.Key
	network types.Hash

	mu      sync.Mutex
	test    string
	effects message.Misbehavior
	newest  slot // of the newest own message that an order has affected

	conflictHeight uint64 // of the newest conflicting message; it outlasts the order

	// The blocks of the newest pair of conflicting proposals.
	proposed, variant types.Hash
}

// New wraps the links of a validator. key signs the conflicting messages, without double-sign protection.
func New(links Links, key signer.Key, network types.Hash) *Validator {
	return &Validator{Links: links, key: key, network: network}
}

var errExclusive = errors.New("a validator that withholds its proposals and votes cannot also equivocate, censor or forge")

// SetMisbehavior replaces the order. After an error the previous order remains.
func (v *Validator) SetMisbehavior(f message.Faults) error {
	if f.Withhold && (f.Equivocate || f.Censor || f.Forge) {
		return errExclusive
	}
	v.replaceOrder(f)

	// Only posnet fault sends notices. A test brings its own load, and reports an order without effect.
	effect := v.Misbehavior().Equivocate
	if effect != nil && effect.FirstHeight == 0 && len(f.Notices) > 0 && v.RequestBlock != nil {
		v.RequestBlock()
	}
	return nil
}

func (v *Validator) replaceOrder(f message.Faults) {
	v.mu.Lock()
	defer v.mu.Unlock()

	renew := func(ordered bool, effect *message.FaultEffect) *message.FaultEffect {
		switch {
		case !ordered:
			return nil
		case effect == nil || f.Test != v.test:
			return &message.FaultEffect{}
		}
		return effect
	}
	v.effects = message.Misbehavior{
		Equivocate: renew(f.Equivocate, v.effects.Equivocate),
		Withhold:   renew(f.Withhold, v.effects.Withhold),
		Censor:     renew(f.Censor, v.effects.Censor),
		Forge:      renew(f.Forge, v.effects.Forge),
	}
	v.test = f.Test
}

// Misbehavior returns the effects of the current order.
func (v *Validator) Misbehavior() message.Misbehavior {
	v.mu.Lock()
	defer v.mu.Unlock()

	return message.Misbehavior{
		Equivocate: clone(v.effects.Equivocate),
		Withhold:   clone(v.effects.Withhold),
		Censor:     clone(v.effects.Censor),
		Forge:      clone(v.effects.Forge),
	}
}

func clone(effect *message.FaultEffect) *message.FaultEffect {
	if effect == nil {
		return nil
	}

	copied := *effect
	return &copied
}

// Censor implements engine.Faults.
func (v *Validator) Censor(height uint64) bool {
	v.mu.Lock()
	defer v.mu.Unlock()

	if v.effects.Censor == nil {
		return false
	}

	count(v.effects.Censor, slot{height: height, kind: kindProposal})
	return true
}

// Forge implements engine.Faults.
func (v *Validator) Forge(height uint64) (number uint64, isOrdered bool) {
	v.mu.Lock()
	defer v.mu.Unlock()

	if v.effects.Forge == nil {
		return 0, false
	}

	number = v.effects.Forge.Proposals
	count(v.effects.Forge, slot{height: height, kind: kindProposal})

	return number, true
}

// Withholds implements engine.Faults.
func (v *Validator) Withholds() bool { return v.Misbehavior().Withhold != nil }

// HasEquivocated implements engine.Faults.
func (v *Validator) HasEquivocated(height uint64) bool {
	v.mu.Lock()
	defer v.mu.Unlock()

	return v.conflictHeight == height
}

// Send implements Links. It carries the responses of round gossip, which would deliver what Broadcast has
// withheld.
func (v *Validator) Send(to types.PublicKey, kind p2p.Kind, payload []byte) bool {
	if isProposalOrVote(kind) && v.Withholds() {
		return true
	}
	return v.Links.Send(to, kind, payload)
}

// Broadcast implements Links. The engine broadcasts each proposal and vote when it has signed it.
func (v *Validator) Broadcast(kind p2p.Kind, payload []byte) {
	if !isProposalOrVote(kind) || !v.intercept(kind, payload) {
		v.Links.Broadcast(kind, payload)
	}
}

// intercept applies the order to a proposal or vote. It returns false if the order does not affect it.
func (v *Validator) intercept(kind p2p.Kind, payload []byte) bool {
	v.mu.Lock()
	defer v.mu.Unlock()

	withholds := v.effects.Withhold != nil
	if !withholds && v.effects.Equivocate == nil {
		return false
	}

	// The engine also broadcasts the messages of evidence, even of evidence against itself.
	own, at := v.decodeOwn(kind, payload)
	if own == nil || !at.after(v.newest) {
		return withholds
	}
	v.newest = at

	switch {
	case withholds:
		count(v.effects.Withhold, at)
	case v.sendBoth(kind, payload, v.signConflicting(own), at):
		count(v.effects.Equivocate, at)
		v.conflictHeight = at.height
	}
	return true
}

// decodeOwn returns a proposal or vote of this validator, otherwise nil.
func (v *Validator) decodeOwn(kind p2p.Kind, payload []byte) (types.SignedMessage, slot) {
	if kind == p2p.KindProposal {
		if p, err := types.DecodeProposal(payload); err == nil && p.Validator == v.key.Public() {
			return p, slot{p.Height, p.Round, kindProposal}
		}
	} else if vote, err := types.DecodeVote(payload); err == nil && vote.Validator == v.key.Public() {
		return &vote, slot{vote.Height, vote.Round, vote.Kind}
	}
	return nil, slot{}
}

func isProposalOrVote(kind p2p.Kind) bool { return kind == p2p.KindProposal || kind == p2p.KindVote }

// slot is where an honest validator signs at most one message.
type slot struct {
	height uint64
	round  uint32
	kind   types.VoteKind
}

// kindProposal sorts before the kinds of votes.
const kindProposal types.VoteKind = 0

func (s slot) after(t slot) bool {
	return cmp.Or(cmp.Compare(s.height, t.height), cmp.Compare(s.round, t.round), cmp.Compare(s.kind, t.kind)) > 0
}

func count(effect *message.FaultEffect, at slot) {
	if at.kind == kindProposal {
		effect.Proposals++
	} else {
		effect.Votes++
	}

	effect.FirstHeight = cmp.Or(effect.FirstHeight, at.height)
	effect.LastHeight = at.height
}
