package chain

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/basics/failpoint"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// Advance makes a block the head in memory. Readers see it after Persist. After an error
// the chain cannot be used any more.
func (c *Chain) Advance(b DecidedBlock) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := &b.Block.Header
	records := b.Block.VisibleRecords()
	meta := blockmeta.BlockMeta{
		Seed: c.next.Seed, Participants: blockmeta.ParticipantsHash(c.next.Draw.Participants()), Round: h.Round,
		Winner: h.Winner, Proposer: h.Proposer, Hash: h.Hash(), Time: h.Time, Records: records,
		TotalRecords: c.records + uint64(records),
	}
	commit := store.Commit{Height: h.Height, Block: b.Raw, Certificate: b.Certificate.Encode(), Records: b.Block.IDs()}
	commit.Meta = append(c.pendingNames, store.Change{Key: blockmeta.BlockMetaKey(h.Height), Value: meta.Encode()})
	if c.savedParticipants != meta.Participants {
		commit.Meta = append(commit.Meta, store.Change{Key: blockmeta.ParticipantsKey(meta.Participants), Value: blockmeta.EncodeParticipants(c.next.Draw.Participants())})
	}
	commit.Meta = append(commit.Meta, c.newValidatorSets()...)
	if h.NextValidators != h.Validators {
		commit.Meta = append(commit.Meta, store.Change{Key: blockmeta.ValidatorSetChangeKey(h.Height), Value: blockmeta.EncodeCertifiedHeader(h, commit.Certificate)})
	}
	commit.Meta = append(commit.Meta, c.events.Add(h, b.Delta.Events())...)
	commit.State, c.pendingState = c.pendingState, c.state.Commit(b.Delta)
	c.records, c.savedParticipants, c.pendingNames = meta.TotalRecords, meta.Participants, nil
	c.savedValidators = []types.Hash{h.Validators, h.NextValidators}
	c.unpersisted, c.commits = append(c.unpersisted, b), append(c.commits, commit)
	if err := c.prepareNext(validation.Head{Height: h.Height, Hash: meta.Hash, Time: h.Time}); err != nil {
		return err
	}

	c.next = c.next.WithVerified(b.Certificate)
	return nil
}

// newValidatorSets returns the validator sets of this height and the next, except for
// those that are stored already. Light clients request them.
func (c *Chain) newValidatorSets() []store.Change {
	var out []store.Change
	for _, set := range []*types.ValidatorSet{c.next.Validators, c.next.NextValidators} {
		if !slices.Contains(c.savedValidators, set.Hash()) {
			out = append(out, store.Change{Key: blockmeta.ValidatorSetKey(set.Hash()), Value: set.Encode()})
		}
	}
	return out
}

// Persist writes the blocks since the last Persist to disk, all of them with one sync, and
// then shows them to readers. It calls onDurable in between, before any reader sees the
// blocks. After an error the chain in memory is ahead of the disk and cannot be used any more.
func (c *Chain) Persist(onDurable func([]DecidedBlock)) ([]DecidedBlock, error) {
	if len(c.commits) == 0 {
		return nil, nil
	}
	failpoint.Hit(failpoint.Decided)
	if err := c.store.Commit(c.commits...); err != nil {
		return nil, fmt.Errorf("cannot write block %d: %w", c.commits[0].Height, err)
	}
	failpoint.Hit(failpoint.Committed)
	c.mu.Lock()
	defer c.mu.Unlock()
	blocks := c.unpersisted
	c.markDurable()
	onDurable(blocks)
	for _, b := range blocks {
		c.recent.add(b.Block, b.Certificate, len(b.Raw))
	}
	return blocks, nil
}

// InstallSnapshot replaces all blocks and the state by the snapshot that is staged in the
// store. The snapshot is the state after the block with this header. The header of the next
// block contains its digest. InstallSnapshot calls onInstalled before any reader sees the new
// state. After an error the chain cannot be used any more.
func (c *Chain) InstallSnapshot(header *types.Header, digest types.Hash, onInstalled func()) error {
	err := c.store.InstallSnapshot(store.InstalledSnapshot{
		Height:       header.Height,
		DropPrefixes: [][]byte{{blockmeta.KeyBlockMeta}, []byte(eventlog.Prefix)},
		Meta:         []store.Change{{Key: []byte{blockmeta.KeyInstalledHeader}, Value: header.Encode()}},
	})
	if err != nil {
		return err
	}
	t, err := openTip(c.genesis, c.store)
	if err != nil {
		return err
	}
	if installed := t.state.Digest(); installed != digest || t.next.Head.Hash != header.Hash() {
		return fmt.Errorf("the installed state has the digest %s, expected %s: %w", installed, digest, blockmeta.ErrCorrupt)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tip = t
	onInstalled()
	c.recent.reset(header.Height)
	return nil
}

// markDurable makes the head the durable one.
func (t *tip) markDurable() {
	t.durable = &Head{
		Head: t.next.Head, Next: t.next, Records: t.records, Minted: t.state.Minted(), Staking: t.state.Staking(),
	}
	t.unpersisted, t.commits = nil, nil
}

// prepareNext sets the head and derives the rules for the next block.
func (t *tip) prepareNext(head validation.Head) error {
	var err error
	if t.next, err = validation.NewHeightContext(t.state, head); err != nil {
		return err
	}
	t.addNames(t.next.Validators)
	t.addNames(t.next.NextValidators)
	return nil
}

// addNames saves the names of new validators.
func (t *tip) addNames(set *types.ValidatorSet) {
	for i := range set.Len() {
		v := set.At(i)
		if t.names[v.Key] == v.Name {
			continue
		}
		t.names[v.Key] = v.Name
		t.pendingNames = append(t.pendingNames, store.Change{Key: blockmeta.ValidatorNameKey(v.Key), Value: []byte(v.Name)})
	}
}
