package verify

import (
	"context"
	"fmt"
	"sort"

	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/replay"
)

// validatorEpoch is a range of heights with the same validators.
type validatorEpoch struct {
	from uint64 // first height
	set  *types.ValidatorSet
}

// startAt starts the chain at the oldest available block of a pruned source. The validator set changes
// since genesis prove the validators of this block. Their certificate covers its header, and so the hash
// of the previous block and, by the VRF proof, the seed. The state is unknown.
func (v *verification) startAt(ctx context.Context, first *types.Header) error {
	epochs, changes, err := v.validatorEpochs(ctx, first.Height)
	if err != nil {
		return err
	}
	seedHeight, err := v.firstSeedHeight(first.Height)
	if err != nil {
		return err
	}
	if seedHeight > first.Height {
		v.result.Backfilled = seedHeight - first.Height
		v.result.Unverified = append(v.result.Unverified, fmt.Sprintf(
			"beacon proofs and draws of blocks %d to %d: the node has backfilled them, and lacks their seeds", first.Height, seedHeight-1))
	}

	seed, err := v.source.Seed(ctx, seedHeight)
	if err != nil {
		return err
	}
	epochAfter := func(height uint64) int {
		return sort.Search(len(epochs), func(i int) bool { return epochs[i].from > height })
	}
	previous := validation.Head{Height: first.Height - 1, Hash: first.Prev}
	validatorsAt := func(height uint64) *types.ValidatorSet { return epochs[epochAfter(height)-1].set }
	chain, err := replay.NewBeforeSeed(v.genesis, previous, seedHeight, seed, validatorsAt)
	if err != nil {
		return err
	}
	v.setChain(chain)
	v.result.ProvenBy = fmt.Sprintf("the validators of the genesis, unchanged up to block %d", first.Height)
	if changes > 0 {
		v.result.ProvenBy = fmt.Sprintf("certified validator set changes from the genesis to block %d: %d", first.Height, changes)
	}
	return v.checkTrusted()
}

// firstSeedHeight returns the lowest height from first on whose seed the source has.
func (v *verification) firstSeedHeight(first uint64) (uint64, error) {
	backfilled, ok := v.source.(source.Backfilled)
	if !ok {
		return first, nil
	}

	height, err := backfilled.FirstSeedHeight()
	return max(first, min(height, v.source.Head())), err
}

// prunedChecks lists what cannot be verified without the blocks before the first one.
func prunedChecks(g *genesis.Genesis, first uint64) []string {
	list := []string{
		fmt.Sprintf("blocks 1 to %d: they were pruned (storage.keepBlocks), or the node started from a snapshot", first-1),
		"balances, nonces and rules for records: they require all earlier blocks",
	}
	if g.Params.Staking.Enabled() {
		list = append(list, "rewards, evidence, penalties and the weights that follow from them: they require the state")
	}
	if g.Params.Guests {
		list = append(list, "draws: guests can take part, and only the state contains them")
	}
	return list
}

// validatorEpochs verifies the validator set changes from genesis to the newest block. It verifies each
// one before it requests more, because a malicious node could send an endless list. It returns the epochs
// from the height first on, and the number of earlier ones: with staking, those are too many to keep.
func (v *verification) validatorEpochs(ctx context.Context, first uint64) ([]validatorEpoch, int, error) {
	set, err := v.genesis.ValidatorSet()
	if err != nil {
		return nil, 0, err
	}
	tracker := validation.NewValidatorTracker(v.genesis.Network(), set, 1)
	tracker.SetProtocolVersion(v.genesis.Version())
	epochs := []validatorEpoch{{1, set}}
	earlier := 0
	for {
		changes, err := v.source.ValidatorSetChanges(ctx, tracker.NextHeight())
		if err != nil || len(changes) == 0 {
			return epochs, earlier, err
		}
		for _, c := range changes {
			if c.Header.Height > v.source.Head() {
				return epochs, earlier, nil
			}
			if err := tracker.Advance(c.Header, c.Certificate, c.Validators); err != nil {
				return nil, 0, err
			}
			v.result.SkippedSets = tracker.HasSkipped()

			if tracker.NextHeight() <= first {
				epochs = epochs[:0]
				earlier++
			}
			epochs = append(epochs, validatorEpoch{tracker.NextHeight(), c.Validators})
		}
	}
}
