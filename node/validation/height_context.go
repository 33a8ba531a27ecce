package validation

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// Head identifies the newest block of a chain.
type Head struct {
	Height uint64
	Hash   types.Hash
	Time   types.Time
}

// GenesisHead returns the head of a chain without blocks.
func GenesisHead(g *genesis.Genesis) Head { return Head{Hash: g.Network(), Time: g.Time} }

// NewHead returns the head after a block.
func NewHead(h *types.Header) Head { return Head{Height: h.Height, Hash: h.Hash(), Time: h.Time} }

// HeightContext contains the values that the next block after a head must match. It becomes invalid
// when its state commits a block. It is not safe for concurrent use, because the draw is not.
type HeightContext struct {
	Head           Head
	Height         uint64
	Validators     *types.ValidatorSet // of Height
	NextValidators *types.ValidatorSet // of Height+1
	Seed           lottery.Seed
	Draw           *lottery.Draw // nil if unknown

	network  types.Hash
	state    *ledger.State      // nil if unknown
	verified *types.Certificate // see WithVerified
}

// NewHeightContext returns the context after head. state must be the one after head. It fails if
// there are no participants, which does not happen in a valid chain.
func NewHeightContext(state *ledger.State, head Head) (*HeightContext, error) {
	height := head.Height + 1
	n := &HeightContext{
		Head: head, Height: height, Validators: state.Validators(height), NextValidators: state.Validators(height + 1), Seed: state.Seed(),
		network: state.Network(), state: state,
	}
	if state.Height() != head.Height {
		return nil, fmt.Errorf("the state has height %d, but the newest block has height %d", state.Height(), head.Height)
	}
	var err error
	n.Draw, err = lottery.NewDraw(n.Seed, height, state.Participants())
	return n, err
}

// NewHeaderContext returns the context after head without a state. CheckHeader then skips the state
// digest. If guests are allowed, it also skips the draw, because only the state contains the
// guests. Records cannot be executed.
func NewHeaderContext(network types.Hash, head Head, set, next *types.ValidatorSet, seed lottery.Seed, guests bool) (*HeightContext, error) {
	n := &HeightContext{Head: head, Height: head.Height + 1, Validators: set, NextValidators: next, Seed: seed, network: network}
	if guests {
		return n, nil
	}
	var err error
	n.Draw, err = lottery.NewDraw(seed, n.Height, ledger.EligibleValidators(set, n.Height))
	return n, err
}

// WithVerified returns a copy that executes blocks with ledger.BlockExecution.AssumeVerified.
func (n *HeightContext) WithVerified(c *types.Certificate) *HeightContext {
	with := *n
	with.verified = c

	return &with
}

// ProposerAt returns the winner of a round and its proposer: the winner itself, or the host of a
// guest.
func (n *HeightContext) ProposerAt(round uint32) (winner, proposer types.PublicKey) {
	p := n.Draw.Participants()[n.Draw.WinnerIndex(round)]
	return p.ID, p.Host
}

// Header returns the header of a block for this height without the fields that the proposer
// chooses: time, records and proof. Unknown fields are zero.
func (n *HeightContext) Header(round uint32) types.Header {
	h := types.Header{
		Network: n.network, Height: n.Height, Round: round, Prev: n.Head.Hash,
		Validators: n.Validators.Hash(), NextValidators: n.NextValidators.Hash(),
	}
	if n.state != nil {
		h.State = n.state.Digest()
	}
	if n.Draw != nil {
		h.Winner, h.Proposer = n.ProposerAt(round)
	}
	return h
}

// TimeAhead returns how far the time of a new block is ahead of the local clock. A block with its
// parent's time is never ahead, because that time is already final. Otherwise the chain would halt
// after all clocks were set back.
func (h Head) TimeAhead(block, clock types.Time) time.Duration {
	if block == h.Time {
		return 0
	}
	return block.Sub(clock)
}

// CheckNetwork checks the network of a header. The error is a *ValidationError.
func CheckNetwork(h *types.Header, network types.Hash) error {
	if h.Network != network {
		return mismatch(h.Height, "header.network", "the block belongs to another network", network, h.Network)
	}
	return nil
}

// CheckHeader checks a header and returns the claim for its VRF proof, which the caller must
// verify. The error is a *ValidationError.
func (n *HeightContext) CheckHeader(h *types.Header) (VRFClaim, error) {
	want := n.Header(h.Round)
	if err := CheckNetwork(h, want.Network); err != nil {
		return VRFClaim{}, err
	}
	wrong := func(field, reason string, expected, found any) (VRFClaim, error) {
		return VRFClaim{}, mismatch(n.Height, "header."+field, reason, expected, found)
	}
	switch {
	case h.Height != n.Height:
		return wrong("height", "wrong height", n.Height, h.Height)
	case h.Prev != want.Prev:
		return wrong("prev", "wrong parent", want.Prev, h.Prev)
	case h.Time < n.Head.Time:
		return wrong("time", "the time is before the parent's", "at least "+n.Head.Time.String(), h.Time)
	case n.state != nil && h.State != want.State:
		return wrong("state", "wrong state digest", want.State, h.State)
	case h.Validators != want.Validators:
		return wrong("validators", "wrong hash of the validators", want.Validators, h.Validators)
	case h.NextValidators != want.NextValidators:
		return wrong("nextValidators", "wrong hash of the next validators", want.NextValidators, h.NextValidators)
	case n.Draw != nil && h.Winner != want.Winner:
		return wrong("winner", fmt.Sprintf("wrong winner of round %d", h.Round), want.Winner, h.Winner)
	case n.Draw != nil && h.Proposer != want.Proposer:
		return wrong("proposer", "the proposer is neither the winner nor its host", want.Proposer, h.Proposer)
	}
	proposer, ok := n.Validators.ByKey(h.Proposer)
	if !ok {
		return VRFClaim{}, &ValidationError{Height: n.Height, Field: "header.proposer", Reason: h.Proposer.String() + " is not a validator at this height"}
	}
	return VRFClaim{Height: n.Height, Key: proposer.VRFKey, Seed: n.Seed, Proof: h.Proof}, nil
}
