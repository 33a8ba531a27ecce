package query

import (
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// FirstStakeHeight returns the oldest height whose stakes are known. From protocol version 3 on, most changes of the
// validators are pruned with their blocks.
func (r *Reader) FirstStakeHeight() uint64 {
	if r.config.Genesis.Version() < validation.FirstSkippingVersion {
		return 1
	}
	return r.config.FirstProvenHeight()
}

// StakeSample returns the effective stakes of a height from FirstStakeHeight to the next one.
func (r *Reader) StakeSample(height uint64) (message.StakeSample, error) {
	set, err := r.validatorSetFromChanges(height)
	if err != nil {
		return message.StakeSample{}, err
	}

	sample := message.StakeSample{Height: height, TotalStake: set.Total(), Stakes: map[string]uint64{}}
	for _, v := range set.List() {
		sample.Stakes[v.Name] += v.Stake
	}

	return sample, nil
}

// validatorSetFromChanges returns the validators of a height: those that the next change replaces.
func (r *Reader) validatorSetFromChanges(height uint64) (*types.ValidatorSet, error) {
	current := r.head().Next.Validators // first, so that no change is missed

	changes, err := r.config.Chain.ValidatorSetChanges(height, 1)
	if err != nil || len(changes) == 0 {
		return current, err
	}

	hash := changes[0].Header.Validators
	set, err := r.config.Chain.ValidatorSet(hash)
	if err != nil {
		// State sync stores only the sets after each change.
		if first, _ := r.config.Genesis.ValidatorSet(); first != nil && first.Hash() == hash {
			return first, nil
		}
	}

	return set, err
}
