package chain

import (
	"cmp"
	"encoding/binary"
	"sort"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/errdefs"
)

// Each executed block has its seed. Backfill verifies a seed by that of the next height, so the blocks with seeds are
// always the newest ones, without a gap.

// Seed returns the seed of a committed height. It is pruned if the block was backfilled without it.
func (h History) Seed(height uint64) (lottery.Seed, error) {
	meta, err := h.seededMeta(height)
	return meta.Seed, err
}

func (h History) seededMeta(height uint64) (blockmeta.BlockMeta, error) {
	meta, isBackfilled, err := h.readMeta(height)
	if isBackfilled && !meta.HasSeed() {
		return meta, errdefs.PrunedDraw(height)
	}
	return meta, err
}

// FirstSeedHeight returns the lowest height for Seed, or the next height if there is no block.
func (h History) FirstSeedHeight() (height uint64, err error) {
	hasSeed := func(height uint64) bool {
		_, readErr := h.Seed(height)
		if errdefs.KindOf(readErr) != errdefs.Pruned {
			err = cmp.Or(err, readErr)
		}
		return readErr == nil
	}

	earliest, head := h.EarliestHeight(), h.LatestHeight()
	if earliest > head || hasSeed(earliest) {
		return earliest, err
	}

	seedless := sort.Search(int(head+1-earliest), func(i int) bool { return hasSeed(earliest + uint64(i)) })
	return earliest + uint64(seedless), err
}

// Seeds returns the seeds from a height down, at most limit. It ends at the first one that this node lacks.
func (h History) Seeds(newest uint64, limit int) ([]lottery.Seed, error) {
	earliest := h.EarliestHeight()
	if newest < earliest || newest > h.LatestHeight() {
		return nil, nil
	}

	count := min(uint64(limit), newest+1-earliest)
	metas := make([]blockmeta.BlockMeta, count) // the newest first

	for _, keyOf := range []func(uint64) []byte{blockmeta.SummaryKey, blockmeta.BlockMetaKey} {
		start := keyOf(newest + 1 - count)
		entries, err := h.store.MetaRange(start[:1], start[1:], len(metas))
		if err != nil {
			return nil, err
		}

		for _, entry := range entries {
			if len(entry.Key) != len(start) || binary.BigEndian.Uint64(entry.Key[1:]) > newest {
				break
			}

			height := binary.BigEndian.Uint64(entry.Key[1:])
			if metas[newest-height], err = decodeMeta(height, entry.Value); err != nil {
				return nil, err
			}
		}
	}

	seeds := make([]lottery.Seed, 0, count)
	for i := 0; i < len(metas) && metas[i].HasSeed(); i++ {
		seeds = append(seeds, metas[i].Seed)
	}
	return seeds, nil
}

// BackfilledDraw returns the metadata of a height for which BlockMeta fails, and the validators in its draw. These are all
// participants, unless the genesis admits guests: no header names those.
func (h History) BackfilledDraw(height uint64) (blockmeta.BlockMeta, []lottery.Participant, error) {
	meta, err := h.seededMeta(height)
	if err != nil {
		return meta, nil, err
	}

	set, err := blockmeta.LoadValidatorSet(h.store, meta.Participants)
	if err != nil {
		return meta, nil, err
	}
	if set == nil { // it was deleted with the block meanwhile, or by release 0.5.0
		return meta, nil, errdefs.Pruned.Errorf("this node has pruned the validators of block %d", height)
	}
	return meta, ledger.EligibleValidators(set, height), nil
}
