// Package evidence detects and stores the equivocation of validators, with or without staking.
package evidence

import (
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/equivocation"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Config is the configuration of a Collector. All fields are required.
type Config struct {
	Chain  *chain.Chain
	Store  store.Store
	Logger *slog.Logger

	Proposal  func(block types.Hash) *types.Proposal // of the current height; nil if it is unknown
	Broadcast func(types.SignedMessage)
	OnStored  func(validator types.PublicKey) // new evidence against a validator is on disk
	Enqueue   func(call func())               // makes a call on the main loop
	Fail      func(error)
}

// Collector finds conflicting messages, stores them, and passes them on to the peers. Only the main loop may add
// evidence; any goroutine may read it.
type Collector struct {
	Config
	Votes     *chain.EvidencePool
	Proposals *equivocation.ProposalPool
	detector  *equivocation.Detector
}

// Open returns a Collector with the evidence that is on disk.
func Open(c Config) (*Collector, error) {
	votes, err := chain.OpenEvidencePool(c.Store)
	if err != nil {
		return nil, err
	}
	proposals, err := equivocation.OpenProposalPool(c.Store)
	if err != nil {
		return nil, err
	}

	detector := equivocation.NewDetector(c.Chain.State().Network())
	return &Collector{Config: c, Votes: votes, Proposals: proposals, detector: detector}, nil
}

// StartHeight starts to compare the messages of the two heights above the head. roundTrip is the longest between two regions.
//
// The votes of a distant validator arrive up to a round trip after the commit, which is 32 blocks on a chain with 10 ms
// blocks and a round trip of 320 ms. They take a second round trip if it must first fetch the block's records.
func (c *Collector) StartHeight(now time.Time, roundTrip time.Duration) {
	next := c.Chain.Next()
	if roundTrip > 0 {
		c.detector.KeepUntil(next.Height-1, now.Add(2*roundTrip))
	}

	c.detector.Watch(next.Height, next.Validators, now)
	c.detector.Watch(next.Height+1, next.NextValidators, now)
}

// Observe compares an unverified message with the earlier ones of its signer. If it conflicts with one, both are
// verified, and Observe returns what the earlier one says. The main loop must not call it.
func (c *Collector) Observe(m types.SignedMessage) (earlier types.ProposalSignature, isConflict bool) {
	switch m := m.(type) {
	case *types.Vote:
		if evidence := c.detector.ObserveVote(m); evidence != nil {
			c.Enqueue(func() { c.AddVotes(*evidence) })
			return evidence.DoubleSign().First, true
		}
	case *types.Proposal:
		if evidence := c.detector.ObserveProposal(m); evidence != nil {
			c.Enqueue(func() { c.addProposals(*evidence, m) })
			return evidence.First, true
		}
	}

	return types.ProposalSignature{}, false
}

// VoteHeight returns the newest height with both votes of a validator for a block; 0: there are no recent ones.
func (c *Collector) VoteHeight(validator types.PublicKey) uint64 {
	return c.detector.VoteHeight(validator)
}

// UnverifiedVoteHeight is like VoteHeight, but a peer can forge the votes.
func (c *Collector) UnverifiedVoteHeight(validator types.PublicKey) uint64 {
	return c.detector.UnverifiedVoteHeight(validator)
}

// AddVotes stores two conflicting votes and sends both to the peers, which may have
// received only one of them.
func (c *Collector) AddVotes(evidence types.Evidence) {
	added, err := c.Votes.Add(evidence)
	if err != nil {
		c.Fail(err)
		return
	}
	if !added {
		return
	}
	first := &evidence.First
	c.Logger.Warn("validator equivocated", "validator", c.Chain.Name(first.Validator), "key", first.Validator.Short(),
		"height", first.Height, "round", first.Round, "kind", first.Kind.String())
	c.Broadcast(first)
	c.Broadcast(&evidence.Second)
	c.OnStored(first.Validator)
}

// addProposals stores two conflicting proposals, and sends the peers those that it has in full.
// second is nil if a peer has sent the evidence.
func (c *Collector) addProposals(evidence types.ProposalEvidence, second *types.Proposal) {
	stored := len(c.Proposals.List())
	added, err := c.Proposals.Add(evidence)
	if err != nil {
		c.Fail(err)
	}
	if !added {
		return
	}

	c.Logger.Warn("validator equivocated", "validator", c.Chain.Name(evidence.Validator), "key", evidence.Validator.Short(),
		"height", evidence.Height, "round", evidence.Round, "kind", "proposal")
	c.OnStored(evidence.Validator)

	// Proposals are large: a validator must not make all nodes relay two of them at every height.
	if replaced := len(c.Proposals.List()) == stored; replaced || second == nil {
		return
	}

	if first := c.Proposal(evidence.First.Block); first != nil {
		c.Broadcast(first)
	}
	c.Broadcast(second)
}

// AddDoubleSign stores verified evidence in the form that it has in records.
func (c *Collector) AddDoubleSign(s *types.DoubleSign) {
	var kind types.VoteKind
	if isVote := kind.UnmarshalText([]byte(s.Kind)) == nil; !isVote {
		c.addProposals(types.ProposalEvidence{
			Validator: s.Validator, Height: s.Height, Round: s.Round, First: s.First, Second: s.Second,
		}, nil)
		return
	}

	vote := func(m types.ProposalSignature) types.Vote {
		return types.Vote{
			Kind: kind, Height: s.Height, Round: s.Round, Block: m.Block,
			Validator: s.Validator, Signature: m.Signature,
		}
	}
	c.AddVotes(types.Evidence{First: vote(s.First), Second: vote(s.Second)})
}

// DoubleSigns returns the stored evidence of votes and proposals in the form that it has in records.
func (c *Collector) DoubleSigns() (stored []*types.DoubleSign) {
	for _, evidence := range c.Votes.Newest(equivocation.MaxStored) {
		stored = append(stored, evidence.DoubleSign())
	}
	for _, evidence := range c.Proposals.List() {
		stored = append(stored, evidence.DoubleSign())
	}
	return stored
}
