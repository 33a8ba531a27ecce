package light

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// TrustedBlock identifies a block that the caller knows to be in the chain.
type TrustedBlock struct {
	Height uint64
	Hash   types.Hash
}

// Start is the block at which a proof starts instead of the genesis. Anyone can make one up: it proves
// something only to a verifier that trusts its hash.
type Start struct {
	Header     message.Header    `json:"header"`
	Validators []types.Validator `json:"validators"` // of its height
}

// ErrNeedsTrustedBlock is the error of Verify for a proof that has a Start. Use VerifyFrom for it.
var ErrNeedsTrustedBlock = errors.New("the proof needs a trusted block")

func fetchStart(ctx context.Context, c *client.Client, height uint64) (*Start, error) {
	block, err := c.Block(ctx, int64(height), client.BlockArgs{Certified: true})
	if err != nil {
		return nil, err
	}
	if block.Header == nil {
		return nil, errors.New("the node returned no header")
	}

	set, err := c.Validators(ctx, height)
	if err != nil {
		return nil, err
	}

	start := &Start{Header: *block.Header}
	for _, v := range set.Validators {
		if v.EffectiveStake > 0 {
			start.Validators = append(start.Validators, types.Validator{
				Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, Stake: v.EffectiveStake, EligibleFrom: v.DrawFrom,
			})
		}
	}

	return start, nil
}

// firstValidators returns a tracker at the trusted block or, if that is nil, at the genesis.
func (p *InclusionProof) firstValidators(root *trustRoot, t *TrustedBlock) (*validation.ValidatorTracker, error) {
	switch {
	case t == nil && p.Start == nil:
		return root.newTracker(), nil
	case t == nil:
		return nil, fmt.Errorf("%w, because it starts at height %d", ErrNeedsTrustedBlock, p.Start.Header.Height)
	case p.Start == nil:
		return nil, errors.New("the proof starts at the genesis: verify it without a trusted block")
	}

	if err := p.checkTrusted(t); err != nil {
		return nil, err
	}

	tracker, err := p.Start.tracker(root.network)
	if err != nil {
		return nil, err
	}

	tracker.SetProtocolVersion(root.version)
	return tracker, nil
}

// checkTrusted checks that the proof starts at the trusted block, and has no other block of its height.
func (p *InclusionProof) checkTrusted(t *TrustedBlock) error {
	if height := p.Start.Header.Height; height != t.Height {
		return fmt.Errorf("the proof starts at height %d, but the trusted block has height %d", height, t.Height)
	}

	headers := []message.Header{p.Start.Header, p.Proof.Header}
	if len(p.ValidatorSetChanges) > 0 {
		headers = append(headers, p.ValidatorSetChanges[0].Header)
	}

	for _, shown := range headers {
		header, err := shown.ToHeader()
		if err != nil {
			return err
		}
		if header.Height == t.Height && header.Hash() != t.Hash {
			return fmt.Errorf("block %d of the proof is not the trusted block %s: this is another chain", t.Height, t.Hash)
		}
	}

	return nil
}

func (s *Start) tracker(network types.Hash) (*validation.ValidatorTracker, error) {
	header, err := s.Header.ToHeader()
	if err != nil {
		return nil, err
	}
	if err := validation.CheckNetwork(header, network); err != nil {
		return nil, err
	}

	set, err := types.NewValidatorSet(s.Validators)
	if err != nil {
		return nil, err
	}
	if set.Hash() != header.Validators {
		return nil, fmt.Errorf("the proof names other validators than the trusted block %d", header.Height)
	}

	return validation.NewValidatorTracker(network, set, header.Height), nil
}
