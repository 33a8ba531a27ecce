package rounds

import "github.com/posnet/posnet/node/types"

// signed is a message of consensus, without its signature.
type signed struct {
	position
	signer types.PublicKey
	kind   kind
	content
}

// describe returns false for an announcement, which belongs to no round.
func describe(m types.SignedMessage) (signed, bool) {
	switch m := m.(type) {
	case *types.Proposal:
		return signed{position{m.Height, m.Round}, m.Validator, kindProposal, content{m.Block(), m.ValidRound}}, true
	case *types.Pass:
		return signed{position{m.Height, m.Round}, m.Validator, kindPass, content{validRound: types.NoRound}}, true
	case *types.Vote:
		k := kindPrevote
		if m.Kind == types.Precommit {
			k = kindPrecommit
		}
		return signed{position{m.Height, m.Round}, m.Validator, k, content{m.Block, types.NoRound}}, true
	}

	return signed{}, false
}

// Arrived records an unverified message if it comes from its signer. validators are those of its height, or nil if the
// node does not know them.
func (r *Recorder) Arrived(from types.PublicKey, m types.SignedMessage, validators *types.ValidatorSet) {
	if s, ok := describe(m); ok && s.signer == from {
		r.add(s, entry{}, validators)
	}
}

// Verified records a message with a valid signature. This node's own messages come from itself.
func (r *Recorder) Verified(from types.PublicKey, m types.SignedMessage, validators *types.ValidatorSet) {
	if s, ok := describe(m); ok {
		r.add(s, entry{isVerified: true, isRelayed: s.signer != from}, validators)
	}
}

// Equivocated records two verified messages that conflict, of which the second has just come from a peer.
func (r *Recorder) Equivocated(
	from types.PublicKey, first types.ProposalSignature, second types.SignedMessage, validators *types.ValidatorSet,
) {
	s, ok := describe(second)
	if !ok {
		return
	}

	earlier := s
	earlier.block = first.Block
	if s.kind == kindProposal {
		earlier.validRound = first.ValidRound
	}

	r.add(earlier, entry{isVerified: true, isRelayed: true}, validators) // the trace has it already if it came from its signer
	r.add(s, entry{isVerified: true, isRelayed: s.signer != from}, validators)
}

// Refuted removes a message with an invalid signature. Only its signer's own copy counts: otherwise a peer could
// erase the votes of others.
func (r *Recorder) Refuted(from types.PublicKey, m types.SignedMessage) {
	s, ok := describe(m)
	if !ok || s.signer != from {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	h, ok := r.find(s.height)
	if !ok {
		return
	}

	index, isValidator := h.validators.Find(s.signer)
	if target, ok := h.find(s.round); ok && isValidator {
		target.remove(entry{content: s.content, signer: uint8(index), kind: s.kind})
	}
}

// add records a message with the flags of e.
func (r *Recorder) add(s signed, e entry, validators *types.ValidatorSet) {
	e.content = s.content
	e.kind = s.kind

	r.mu.Lock()
	h, isNew := r.store(s, e, validators)
	r.mu.Unlock()

	if isNew && r.isDebugging() {
		r.logMessage(h.validators, s, e)
	}
}

func (r *Recorder) store(s signed, e entry, validators *types.ValidatorSet) (h *height, isNew bool) {
	h, ok := r.find(s.height)
	if !ok && s.height > r.lastClosed && validators != nil {
		h = r.findOrOpen(s.height, validators)
	}

	target, ok := r.placeIn(h, s)
	if !ok {
		if s.height > r.lastClosed && !e.isRelayed {
			r.dropped.add(s.signer, s.position)
		}
		return h, false
	}

	index, _ := h.validators.Find(s.signer)
	e.signer = uint8(index)
	e.at = r.now()

	before := target.bytes()
	isNew = target.add(e)
	if grown := target.bytes() - before; grown > 0 && !h.isOpen() {
		r.history.grow(h.number, grown)
	}

	return h, isNew
}

// placeIn returns the round of a message, if the trace has a place for it. h can be nil.
func (r *Recorder) placeIn(h *height, s signed) (target *round, ok bool) {
	if h == nil {
		return nil, false
	}
	if _, isValidator := h.validators.Find(s.signer); !isValidator {
		return nil, false
	}

	if h.isOpen() && isKept(s.round, h.currentNumber()) {
		return h.obtain(s.round, r.dropped), true
	}
	return h.find(s.round)
}
