package backfill

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// epoch is a validator set and the first height for which the stored changes prove it.
type epoch struct {
	from uint64
	set  *types.ValidatorSet
}

// loadEpoch returns the epoch that begins with the last stored change below a height.
func loadEpoch(db store.Store, founders *types.ValidatorSet, height uint64) (epoch, error) {
	before, err := blockmeta.LastValidatorSetChange(db, 1, height-1)
	if before == nil {
		return epoch{from: 1, set: founders}, err
	}

	return epoch{from: before.Header.Height + 1, set: before.Validators}, nil
}

// loadEpochs returns the epochs of the heights from first to last, the oldest first.
func loadEpochs(db store.Store, founders *types.ValidatorSet, first, last uint64) ([]epoch, error) {
	oldest, err := loadEpoch(db, founders, first)
	if err != nil {
		return nil, err
	}

	for epochs := []epoch{oldest}; ; {
		next, err := blockmeta.LoadValidatorSetChanges(db, epochs[len(epochs)-1].from, 1)
		if len(next) == 0 || next[0].Header.Height >= last {
			return epochs, err
		}
		epochs = append(epochs, epoch{from: next[0].Header.Height + 1, set: next[0].Validators})
	}
}

// epochAt returns the epoch of a height that some epochs cover.
func epochAt(epochs []epoch, height uint64) epoch {
	later := sort.Search(len(epochs), func(i int) bool { return epochs[i].from > height })
	return epochs[later-1]
}

// verify checks the blocks that precede a trusted header, the newest first, and returns how many are proven. The epochs
// cover their heights. An error is the fault of the peer.
//
// The count ends early at a genuine block whose validators the epochs lack. No peer is to blame for that.
func verify(child *types.Header, blocks []decodedBlock, epochs []epoch) (count int, err error) {
	var certificates []*types.Certificate

	for _, b := range blocks {
		height, hash := child.Height-1, child.Prev
		if b.err != nil {
			return 0, fmt.Errorf("block %d: %w", height, b.err)
		}
		if b.hash != hash {
			return 0, fmt.Errorf("block %d has the hash %s, expected %s", height, b.hash.Short(), hash.Short())
		}

		set := epochAt(epochs, height).set
		if set.Hash() != b.block.Header.Validators {
			break
		}
		if err := validation.CheckQuorum(height, hash, set, b.certificate); err != nil {
			return 0, err
		}

		slices.SortFunc(b.certificate.Signatures, compareSigners)
		certificates = append(certificates, b.certificate)
		child = &b.block.Header
	}

	if err := cmp.Or(types.VerifyCertificates(child.Network, certificates)...); err != nil {
		return 0, err
	}
	return len(certificates), nil
}

// compareSigners gives a certificate the order that is promised to clients. That order is not signed.
func compareSigners(a, b types.CertificateSignature) int {
	return bytes.Compare(a.Validator[:], b.Validator[:])
}
