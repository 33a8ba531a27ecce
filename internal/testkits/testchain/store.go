package testchain

import (
	"errors"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// WriteDataDir writes the chain to a new data directory of the first genesis validator. Like a
// node, it stores the state before the newest block.
func (c *Chain) WriteDataDir(dir string) error {
	data, err := store.Open(dir, c.identity(), nil)
	if err != nil {
		return err
	}
	return errors.Join(c.Commit(data.Store), data.Close())
}

// Commit writes the chain to an empty store.
func (c *Chain) Commit(s store.Store) error {
	state, err := ledger.New(c.Genesis)
	if err != nil {
		return err
	}
	if err := s.Commit(store.Commit{State: state.Entries()}); err != nil {
		return err
	}
	var previous []ledger.Change
	metadata := c.BlockMetadata()
	for i, b := range c.Blocks {
		err := s.Commit(store.Commit{
			Height: b.Header.Height, Block: b.Encode(), Certificate: b.Certificate.Encode(), Records: b.IDs(), State: previous, Meta: metadata[i],
		})
		if err != nil {
			return err
		}
		previous = b.Changes
	}
	return nil
}

// BlockMetadata returns the metadata entries of each block.
func (c *Chain) BlockMetadata() [][]store.Change {
	out := make([][]store.Change, len(c.Blocks))
	total := uint64(0)
	for i, b := range c.Blocks {
		h := &b.Header
		records := h.Records
		if c.State.Staking() != nil {
			records-- // the signers
		}

		total += uint64(records)
		info := blockmeta.BlockMeta{
			Seed: b.Seed, Participants: blockmeta.ParticipantsHash(b.Participants), Round: h.Round, Winner: h.Winner, Proposer: h.Proposer,
			Hash: h.Hash(), Time: h.Time, Records: records, TotalRecords: total,
		}
		out[i] = []store.Change{
			{Key: blockmeta.BlockMetaKey(h.Height), Value: info.Encode()},
			{Key: blockmeta.ParticipantsKey(info.Participants), Value: blockmeta.EncodeParticipants(b.Participants)},
			{Key: blockmeta.ValidatorSetKey(b.Set.Hash()), Value: b.Set.Encode()},
			{Key: blockmeta.ValidatorSetKey(b.NextSet.Hash()), Value: b.NextSet.Encode()},
		}
		if h.NextValidators != h.Validators {
			out[i] = append(out[i], store.Change{Key: blockmeta.ValidatorSetChangeKey(h.Height), Value: blockmeta.EncodeCertifiedHeader(h, b.Certificate.Encode())})
		}
	}
	return out
}

// Prune deletes the blocks below a height from a data directory, like a node.
func (c *Chain) Prune(dir string, below uint64) error {
	data, err := store.Open(dir, c.identity(), nil)
	if err != nil {
		return err
	}
	for _, b := range c.Blocks[:below-1] {
		height := b.Header.Height
		err = errors.Join(err, data.Store.Prune(store.PrunedBlock{Height: height, Records: b.IDs(), Meta: blockmeta.BlockMetaDeletions(height)}))
	}
	return errors.Join(err, data.Close())
}

func (c *Chain) identity() store.Identity {
	first := c.Genesis.Validators[0]
	return store.Identity{Network: c.Genesis.Network(), Validator: first.Key, Name: first.Name}
}
