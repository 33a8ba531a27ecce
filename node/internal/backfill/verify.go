package backfill

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/blockmeta"
	"github.com/posnet/posnet/node/internal/blockstats"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// epoch is a validator set and the first height for which the stored changes prove it.
type epoch struct {
	from uint64
	set  *types.ValidatorSet
}

// loadEpochs returns the epochs of the heights from first to last, the oldest first.
func loadEpochs(db store.Store, founders *types.ValidatorSet, first, last uint64) ([]epoch, error) {
	before, err := blockmeta.LastValidatorSetChange(db, 1, first-1)
	if err != nil {
		return nil, err
	}

	epochs := []epoch{{from: first, set: founders}}
	if before != nil {
		epochs[0].set = before.Validators
	}

	for {
		next, err := blockmeta.LoadValidatorSetChanges(db, epochs[len(epochs)-1].from, 1)
		if len(next) == 0 || next[0].Header.Height >= last {
			return epochs, err
		}
		epochs = append(epochs, epoch{from: next[0].Header.Height + 1, set: next[0].Validators})
	}
}

// verify checks the blocks that precede a trusted header, and returns them for the store, the newest first. The epochs
// cover their heights. An error is the fault of the peer.
//
// The result ends early at a genuine block whose validators the epochs lack. No peer is to blame for that.
func verify(child *types.Header, batch []decodedBlock, epochs []epoch) (verified []store.Commit, oldest *types.Header, err error) {
	var certificates []*types.Certificate

	for _, decoded := range slices.Backward(batch) {
		height, hash := child.Height-1, child.Prev
		block, certificate := decoded.block, decoded.certificate
		if decoded.err != nil {
			return nil, nil, fmt.Errorf("block %d: %w", height, decoded.err)
		}
		if found := block.Header.Hash(); found != hash {
			return nil, nil, fmt.Errorf("block %d has the hash %s, expected %s", height, found.Short(), hash.Short())
		}

		for epochs[len(epochs)-1].from > height {
			epochs = epochs[:len(epochs)-1]
		}
		set := epochs[len(epochs)-1].set
		if set.Hash() != block.Header.Validators {
			break
		}
		if err := validation.CheckQuorum(height, hash, set, certificate); err != nil {
			return nil, nil, err
		}

		slices.SortFunc(certificate.Signatures, compareSigners) // the order is promised to clients, and not signed
		certificates = append(certificates, certificate)
		verified = append(verified, store.Commit{
			Height: height, Block: decoded.raw, Certificate: certificate.Encode(), Records: block.IDs(),
			Meta: []store.Change{summarize(block, hash)},
		})
		child = &block.Header
	}

	if err := cmp.Or(types.VerifyCertificates(child.Network, certificates)...); err != nil {
		return nil, nil, err
	}
	return verified, new(*child), nil // a copy, which does not retain the response
}

func compareSigners(a, b types.CertificateSignature) int {
	return bytes.Compare(a.Validator[:], b.Validator[:])
}

func summarize(b *types.Block, hash types.Hash) store.Change {
	h := &b.Header
	summary := blockmeta.BlockMeta{
		Round: h.Round, Winner: h.Winner, Proposer: h.Proposer, Hash: hash, Time: h.Time, Records: blockstats.Records(b),
	}

	return store.Change{Key: blockmeta.SummaryKey(h.Height), Value: summary.Encode()}
}
