package pruning

import (
	"bytes"
	"maps"
	"math/bits"
	"slices"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// wholeShare is the share of a validator that has all weight. Smaller shares are rounded down.
const wholeShare = 1 << 60

// gap describes the validator sets since the newest change that stays. A verifier may trust any of them, for example a
// node whose head is there. So each of them must endorse the next change that stays. They all do if the smallest
// shares that the validators had in any of them endorse it.
type gap struct {
	next      uint64     // the changes from this height on are not examined yet
	set       types.Hash // the validators of that height
	minShares map[types.PublicKey]uint64
}

// pruneChanges examines some changes of the validator set below the earliest block, and reports whether none is left.
// The last of these changes stays, because it has the validators of that block. Backfill needs the changes from the floor on.
func pruneChanges(db store.Store, first *types.ValidatorSet, floor uint64) (done bool, err error) {
	g, err := loadGap(db, first)
	if err != nil {
		return false, err
	}

	earliest := min(db.EarliestHeight(), floor)
	changes, err := blockmeta.LoadValidatorSetChanges(db, g.next, maxStepEntries)
	changes = slices.DeleteFunc(changes, func(c blockmeta.ValidatorSetChange) bool { return c.Header.Height >= earliest })
	if err != nil || len(changes) < 2 {
		return true, err
	}

	var writes []store.Change
	for i, c := range changes[:len(changes)-1] {
		if g.absorb(c, changes[i+1]) {
			writes = append(writes, store.Change{Key: blockmeta.ValidatorSetChangeKey(c.Header.Height)})
		}
	}
	writes = append(writes, store.Change{Key: []byte{blockmeta.KeyPrunedChanges}, Value: g.encode()})

	return len(changes) < maxStepEntries, db.PutMeta(writes...)
}

// absorb adds a change to the gap if verifiers can skip it, and reports whether it did. Otherwise a new gap starts
// after the change. State sync can bring the gaps of a peer, whose sets are unknown. The changes around them stay.
func (g *gap) absorb(c, next blockmeta.ValidatorSetChange) bool {
	isConsecutive := c.Header.Validators == g.set && next.Header.Validators == c.Validators.Hash()
	g.next = c.Header.Height + 1
	g.set = c.Validators.Hash()

	shares := sharesOf(c.Validators)
	for key, share := range g.minShares {
		g.minShares[key] = min(share, shares[key])
	}
	if isConsecutive && validation.Endorses(next.Certificate, g.minShares, wholeShare) {
		return true
	}

	g.minShares = shares
	return false
}

// KeepChangesAfter returns the write that lowers the mark of pruned changes, so that the blocks after a stored change count as
// proven. There is no write if the mark is low enough.
//
// The mark falls to the genesis, because only there are the sets before it known. The next collection examines all stored
// changes again, and keeps those around a gap.
func (p *Pruner) KeepChangesAfter(height uint64) ([]store.Change, error) {
	key := []byte{blockmeta.KeyPrunedChanges}
	raw, isMarked, err := p.store.Meta(key)
	if err != nil || !isMarked || types.NewDecoder(raw).Uint64() <= height {
		return nil, err
	}

	return []store.Change{{Key: key}}, nil
}

func sharesOf(set *types.ValidatorSet) map[types.PublicKey]uint64 {
	shares := make(map[types.PublicKey]uint64, set.Len())
	for _, v := range set.List() {
		high, low := bits.Mul64(v.Stake, wholeShare)
		shares[v.Key], _ = bits.Div64(high, low, set.Total())
	}

	return shares
}

func (g *gap) encode() []byte {
	keys := slices.SortedFunc(maps.Keys(g.minShares), func(a, b types.PublicKey) int { return bytes.Compare(a[:], b[:]) })

	e := types.NewEncoder("", 0)
	e.Uint64(g.next) // chain.History.LastUnprovenHeight reads it, too
	e.Fixed(g.set[:])
	e.Uint32(uint32(len(keys)))
	for _, key := range keys {
		e.Fixed(key[:])
		e.Uint64(g.minShares[key])
	}

	return e.Data()
}

// loadGap returns the stored gap, or that which starts with the validators of the genesis.
func loadGap(db store.Store, first *types.ValidatorSet) (*gap, error) {
	key := []byte{blockmeta.KeyPrunedChanges}
	raw, ok, err := db.Meta(key)
	if err != nil || !ok {
		return &gap{next: 1, set: first.Hash(), minShares: sharesOf(first)}, err
	}

	d := types.NewDecoder(raw)
	g := &gap{next: d.Uint64(), minShares: map[types.PublicKey]uint64{}}
	d.Fixed(g.set[:])
	for range d.Count(len(types.PublicKey{})+8, types.MaxValidators) {
		var validator types.PublicKey
		d.Fixed(validator[:])
		g.minShares[validator] = d.Uint64()
	}

	if err := d.Finish(); err != nil {
		return nil, corruptError(key, err)
	}
	return g, nil
}
