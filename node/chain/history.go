package chain

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// History reads committed blocks and what the node stores with them. It is safe for
// concurrent use.
type History struct{ store store.Store }

// NewHistory returns the history in a store.
func NewHistory(db store.Store) History { return History{db} }

// LatestHeight returns the height of the newest block on disk, 0 for genesis.
func (h History) LatestHeight() uint64 { return h.store.Head() }

// EarliestHeight returns the height of the oldest block that is not pruned.
func (h History) EarliestHeight() uint64 { return h.store.EarliestHeight() }

// Block returns a committed block and its certificate.
func (h History) Block(height uint64) (*types.Block, *types.Certificate, error) {
	raw, rawCertificate, err := h.encodedBlock(height)
	if err != nil {
		return nil, nil, err
	}
	block, err := types.DecodeBlock(raw)
	if err != nil {
		return nil, nil, err
	}
	certificate, err := types.DecodeCertificate(rawCertificate)
	return block, certificate, err
}

func (h History) encodedBlock(height uint64) (block, certificate []byte, err error) {
	earliest := h.EarliestHeight()
	block, certificate, err = h.store.Block(height)
	earliest = max(earliest, h.EarliestHeight()) // it can have moved either way

	if errors.Is(err, store.ErrNotFound) && height > 0 && height < earliest {
		return nil, nil, errdefs.PrunedBlock(height, earliest)
	}
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil, errdefs.NotFound.Errorf("there is no block %d: the newest is %d", height, h.LatestHeight())
	}
	return block, certificate, err
}

// Header returns the header of a committed block, or of the block directly below the earliest
// one, which was pruned or whose state was installed.
func (h History) Header(height uint64) (*types.Header, error) {
	block, _, err := h.Block(height)
	if err == nil {
		return &block.Header, nil
	}
	if errdefs.KindOf(err) != errdefs.Pruned || height > h.LatestHeight() {
		return nil, err
	}

	// The earliest height is read last, because pruning and state sync raise it before they replace the header.
	header, err := h.installedHeader(height)
	if err == nil {
		return header, nil
	}

	isBelowBackfilled, _ := h.isBackfilled(height + 1) // no header is kept below those blocks
	if earliest := h.EarliestHeight(); isBelowBackfilled || height+1 < earliest {
		return nil, errdefs.PrunedBlock(height, earliest)
	}
	return nil, err
}

// installedHeader returns the header of the block that was pruned, or whose state was installed,
// last. The block must have this height.
func (h History) installedHeader(height uint64) (*types.Header, error) {
	raw, _, err := h.store.Meta([]byte{blockmeta.KeyInstalledHeader})
	if err != nil {
		return nil, err
	}
	header, err := types.DecodeHeader(raw)
	if err != nil || header.Height != height {
		return nil, fmt.Errorf("cannot read the header of height %d, whose state was installed: %w", height, blockmeta.ErrCorrupt)
	}
	return header, nil
}

// StateSnapshot returns a snapshot of the state on disk.
func (h History) StateSnapshot() (store.StateSnapshot, error) { return h.store.StateSnapshot() }

// Participants returns the participants of a draw by the hash in BlockMeta.
func (h History) Participants(hash types.Hash) ([]lottery.Participant, error) {
	raw, ok, err := h.store.Meta(blockmeta.ParticipantsKey(hash))
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, fmt.Errorf("participants %s are missing: %w", hash.Short(), blockmeta.ErrCorrupt)
	}
	list, err := blockmeta.DecodeParticipants(raw)
	if err != nil {
		return nil, fmt.Errorf("cannot read participants %s: %w: %w", hash.Short(), err, blockmeta.ErrCorrupt)
	}
	return list, nil
}

// ValidatorSet returns a set of validators by the hash in a header.
func (h History) ValidatorSet(hash types.Hash) (*types.ValidatorSet, error) {
	set, err := blockmeta.LoadValidatorSet(h.store, hash)
	if err == nil && set == nil {
		err = errdefs.NotFound.Errorf("this node does not have the validators with hash %s", hash)
	}
	return set, err
}

// ValidatorSetChanges returns the heights, starting at from, after which the validators
// changed: the oldest first, at most limit.
func (h History) ValidatorSetChanges(from uint64, limit int) ([]blockmeta.ValidatorSetChange, error) {
	return blockmeta.LoadValidatorSetChanges(h.store, from, limit)
}

// StoredName returns the name of a validator that is not in the genesis, if the store has it. Backfill adds names that
// Chain.Name has only after the next start.
func (h History) StoredName(key types.PublicKey) (name string, isStored bool, err error) {
	raw, isStored, err := h.store.Meta(blockmeta.ValidatorNameKey(key))
	return string(raw), isStored, err
}

// checkComplete returns an error if metadata of the earliest block is missing. If the file
// with the first blocks is lost, the rest looks like a pruned chain. But pruning does not
// delete the participants of a kept block.
func (h History) checkComplete() error {
	earliest, err := h.FirstDrawHeight()
	if err != nil || earliest > h.LatestHeight() {
		return err
	}
	meta, err := h.BlockMeta(earliest)
	if err != nil {
		return err
	}
	_, err = h.Participants(meta.Participants)
	return err
}

// Prune deletes the earliest block. It reports false if that block must be kept: the newest
// keepBlocks blocks, or all if that is 0, and those from each of the heights neededFrom on.
func (h History) Prune(keepBlocks uint64, neededFrom ...uint64) (bool, error) {
	height := h.EarliestHeight()
	if !mayPrune(height, h.LatestHeight(), keepBlocks, neededFrom) {
		return false, nil
	}
	raw, _, err := h.store.Block(height)
	if errors.Is(err, store.ErrNotFound) {
		return h.EarliestHeight() != height, nil // a snapshot has replaced the blocks
	}
	if err != nil {
		return false, err
	}
	block, err := types.DecodeBlock(raw)
	if err != nil {
		return false, err
	}
	meta, err := h.metaAfterPruning(&block.Header)
	if err != nil {
		return false, err
	}
	err = h.store.Prune(store.PrunedBlock{Height: height, Records: block.IDs(), Meta: meta})
	if errors.Is(err, store.ErrNotEarliest) {
		err = nil
	}
	return true, err
}

// metaAfterPruning returns the changes of the metadata that go with the deletion of a block.
func (h History) metaAfterPruning(header *types.Header) ([]store.Change, error) {
	events, err := eventlog.Deletions(h.store, header.Height)
	if err != nil {
		return nil, err
	}

	isBackfilled, err := h.isBackfilled(header.Height)
	if isBackfilled {
		return append(events, store.Change{Key: blockmeta.SummaryKey(header.Height)}), nil
	}

	// The offer of a snapshot of this height needs the header.
	kept := store.Change{Key: []byte{blockmeta.KeyInstalledHeader}, Value: header.Encode()}
	return append(slices.Concat(blockmeta.BlockMetaDeletions(header.Height), events), kept), err
}
