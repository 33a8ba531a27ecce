package chain

import (
	"encoding/binary"
	"fmt"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// Summary is BlockMeta for callers that do not need Seed, Participants and TotalRecords. It also covers backfilled blocks.
func (h History) Summary(height uint64) (blockmeta.BlockMeta, error) {
	meta, _, err := h.readMeta(height)
	return meta, err
}

// BlockMeta returns the draw and the winner of a height that this node has executed. A backfilled block counts as pruned:
// see BackfilledDraw.
func (h History) BlockMeta(height uint64) (blockmeta.BlockMeta, error) {
	meta, isBackfilled, err := h.readMeta(height)
	if isBackfilled {
		return blockmeta.BlockMeta{}, errdefs.Pruned.Errorf("this node has only backfilled block %d", height)
	}
	return meta, err
}

func (h History) readMeta(height uint64) (meta blockmeta.BlockMeta, isBackfilled bool, err error) {
	earliest := h.EarliestHeight()
	raw, ok, err := h.store.Meta(blockmeta.BlockMetaKey(height))
	if err == nil && !ok && height >= earliest {
		raw, ok, err = h.store.Meta(blockmeta.SummaryKey(height))
		isBackfilled = ok
	}
	earliest = max(earliest, h.EarliestHeight()) // it can have moved either way

	switch {
	case err != nil:
		return meta, false, err
	case !ok && height < earliest:
		return meta, false, errdefs.PrunedBlock(height, earliest)
	case !ok:
		return meta, false, fmt.Errorf("the metadata of height %d is missing: %w", height, blockmeta.ErrCorrupt)
	}

	meta, err = decodeMeta(height, raw)
	return meta, isBackfilled && err == nil, err
}

func decodeMeta(height uint64, raw []byte) (blockmeta.BlockMeta, error) {
	meta, err := blockmeta.DecodeBlockMeta(raw)
	if err != nil {
		return blockmeta.BlockMeta{}, fmt.Errorf("cannot read the metadata of height %d: %w: %w", height, err, blockmeta.ErrCorrupt)
	}
	return meta, nil
}

func (h History) isBackfilled(height uint64) (bool, error) {
	_, ok, err := h.store.Meta(blockmeta.SummaryKey(height))
	return ok, err
}

// FirstDrawHeight returns the height of the oldest block that is not backfilled. The store must not change meanwhile.
func (h History) FirstDrawHeight() (uint64, error) {
	earliest := h.EarliestHeight()
	if isBackfilled, err := h.isBackfilled(earliest); !isBackfilled {
		return earliest, err
	}

	start := blockmeta.BlockMetaKey(earliest)
	entries, err := h.store.MetaRange(start[:1], start[1:], 1)
	if err != nil {
		return 0, err
	}
	if len(entries) == 0 || len(entries[0].Key) != len(start) {
		return 0, fmt.Errorf("the metadata above the backfilled blocks is missing: %w", blockmeta.ErrCorrupt)
	}
	return binary.BigEndian.Uint64(entries[0].Key[1:]), nil
}

// LastUnprovenHeight returns the height up to which this node may have pruned the validator sets; 0 stands for the genesis.
// The store must not change meanwhile.
//
// That height is below the earliest block, except after a rollback. Release 0.5.0 does not see backfilled blocks, and so
// prunes their validator sets. Those blocks then have no proofs until backfill has fetched the sets again. Release 0.6.0
// deletes them at each start.
func (h History) LastUnprovenHeight() (uint64, error) {
	raw, ok, err := h.store.Meta([]byte{blockmeta.KeyPrunedChanges})
	if err != nil || !ok {
		return 0, err
	}

	unexamined := types.NewDecoder(raw).Uint64() // all changes from this height on are kept
	kept, err := h.ValidatorSetChanges(unexamined, 1)
	if err != nil || len(kept) == 0 {
		return 0, err
	}

	firstDraw, err := h.FirstDrawHeight()
	if err != nil {
		return 0, err
	}
	return min(kept[0].Header.Height, firstDraw-1), nil
}

// AnnounceOlderBlocks closes the channel of Height after backfill has stored blocks. It is safe for concurrent use.
func (c *Chain) AnnounceOlderBlocks() {
	c.recent.mu.Lock()
	defer c.recent.mu.Unlock()
	c.recent.announce()
}
