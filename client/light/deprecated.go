package light

import (
	"context"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// Receipt proves offline that a record is in a chain.
//
// Deprecated: Use InclusionProof.
type Receipt = InclusionProof

// Checked is the result of a successful verification.
//
// Deprecated: Use VerifiedInclusion.
type Checked = VerifiedInclusion

// Check verifies the proof.
//
// Deprecated: Use Verify.
func (p *InclusionProof) Check() (*VerifiedInclusion, error) { return p.Verify() }

// Trust contains the verified validator sets of a network. It is not safe for concurrent use.
//
// Deprecated: Use validation.ValidatorTracker.
type Trust struct {
	network  types.Hash
	trackers []validation.ValidatorTracker // one for each set, oldest first
}

// New returns a Trust with the validators of a genesis.
//
// Deprecated: Use validation.NewValidatorTracker.
func New(g *genesis.Genesis) (*Trust, error) {
	set, err := g.ValidatorSet()
	if err != nil {
		return nil, err
	}

	first := validation.NewValidatorTracker(g.Network(), set, 1)
	first.SetProtocolVersion(g.Version())
	return &Trust{network: g.Network(), trackers: []validation.ValidatorTracker{*first}}, nil
}

// Network returns the id of the network.
func (t *Trust) Network() types.Hash { return t.network }

// Next returns the first height whose validator set changes are not known yet.
func (t *Trust) Next() uint64 { return t.trackers[len(t.trackers)-1].NextHeight() }

// HasSkipped is validation.ValidatorTracker.HasSkipped for all changes so far.
func (t *Trust) HasSkipped() bool { return t.trackers[len(t.trackers)-1].HasSkipped() }

// Take verifies and applies the next change of the validator set. An error changes nothing.
func (t *Trust) Take(change *message.ValidatorSetChange) error {
	tracker := t.trackers[len(t.trackers)-1]
	if err := advance(&tracker, change); err != nil {
		return err
	}

	t.trackers = append(t.trackers, tracker)
	return nil
}

// Follow requests the changes before a height from a node, applies them as Take does, and returns them.
func (t *Trust) Follow(ctx context.Context, c *client.Client, height uint64) ([]message.ValidatorSetChange, error) {
	var changes []message.ValidatorSetChange

	tracker := t.trackers[len(t.trackers)-1]
	err := followValidators(ctx, c, &tracker, height, func(change *message.ValidatorSetChange) {
		t.trackers = append(t.trackers, tracker)
		changes = append(changes, *change)
	})

	return changes, err
}

// CheckProof verifies that a record is in a block that the validators of its height have certified.
func (t *Trust) CheckProof(p *message.Proof) error {
	if err := p.Check(); err != nil {
		return err
	}
	header, err := p.Header.ToHeader()
	if err != nil {
		return err
	}

	i := len(t.trackers) - 1
	for i > 0 && t.trackers[i].NextHeight() > header.Height {
		i--
	}

	return t.trackers[i].Check(header, p.Certificate)
}
