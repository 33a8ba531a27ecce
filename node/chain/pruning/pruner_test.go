package pruning

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/chaintest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// stakingGenesis has rewards that change the validator set with each epoch of four blocks.
func stakingGenesis(version uint32) *genesis.Genesis {
	g := testchain.StakingGenesis()
	g.ProtocolVersion = version

	return g
}

func TestStoreStopsGrowing(t *testing.T) {
	const period = 60                // blocks
	const maxEventEntries = 3*11 + 1 // of three epochs that change four weights, and the covered heights

	for _, version := range []uint32{2, 3} {
		f := newFixture(t, stakingGenesis(version), config.Storage{KeepBlocks: 12})

		var peaks [3]int
		for i := range len(peaks) * period {
			f.commit()
			f.prune()

			// The size of an event depends on the number of winners in its epoch.
			events := f.entries([]byte(eventlog.Prefix)...)
			if len(events) > maxEventEntries {
				t.Fatalf("version %d: the events have %d entries after block %d", version, len(events), i+1)
			}

			size := f.storedBytes() - sizeOf(events)
			if version == 2 { // its proofs need all changes
				size -= sizeOf(f.entries(blockmeta.KeyValidatorSetChange)) + sizeOf(f.entries(blockmeta.KeyValidatorSet))
			}
			peaks[i/period] = max(peaks[i/period], size)
		}

		if peaks[2] > peaks[1] {
			t.Errorf("version %d: the store grows: %v bytes", version, peaks)
		}

		made := len(f.source.ValidatorSetChanges(math.MaxInt))
		kept := len(f.entries(blockmeta.KeyValidatorSetChange))
		if made < len(peaks)*period/5 || version == 2 && kept != made {
			t.Errorf("version %d: %d of %d changes are kept", version, kept, made)
		}

		f.checkKeptBlocks()
		f.checkProofs()
	}
}

func TestParticipantsOfEarlierReleasesArePruned(t *testing.T) {
	f := newFixture(t, stakingGenesis(2), config.Storage{KeepBlocks: 4})
	for range 40 {
		f.commit()
		_, err := f.chain.Prune(4)
		f.must(err)
	}
	for i := range 2 * maxStepEntries { // more than one step deletes
		key := blockmeta.ParticipantsKey(types.SumHash([]byte{byte(i)}))
		f.must(f.db.PutMeta(types.Change{Key: key, Value: blockmeta.EncodeParticipants(nil)}))
	}

	f.restart()
	f.prune()

	if n := len(f.entries(blockmeta.KeyParticipants)); n > 2 {
		t.Errorf("%d lists of participants remain for one epoch of blocks", n)
	}
	f.checkKeptBlocks()
}

func TestArchiveKeepsEverything(t *testing.T) {
	f := newFixture(t, stakingGenesis(3), config.Storage{})
	for range 20 {
		f.commit()
	}

	if f.step() {
		t.Error("the pruner has work")
	}
}

// Stakes jump between a few values, so that sets and participants return while they are being collected.
func TestRandomChanges(t *testing.T) {
	for _, seed := range suitetest.Seeds(t, 3, 30) {
		suitetest.RunSeed(t, seed, func(t *testing.T) { testRandomChanges(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func testRandomChanges(t *testing.T, rng *rand.Rand) {
	g := testchain.Genesis(map[string]uint64{"a": 10, "b": 10, "c": 10})
	g.ProtocolVersion = 3
	f := newFixture(t, g, config.Storage{KeepBlocks: 1 + rng.Uint64N(4)})

	for range 80 {
		var records []*types.Record
		if rng.IntN(3) > 0 {
			stake := []uint64{10, 10, 12, 100}[rng.IntN(4)]
			records = append(records, f.source.Stake([]string{"a", "b", "c"}[rng.IntN(3)], stake))
		}
		chaintest.Commit(t, f.chain, withRandomQuorum(rng, f.source.Add(records...)))

		for range rng.IntN(6) {
			f.step()
			f.checkKeptBlocks()
		}
		if rng.IntN(20) == 0 {
			f.restart()
		}
	}

	f.prune()
	f.checkKeptBlocks()
	f.checkProofs()

	made := len(f.source.ValidatorSetChanges(math.MaxInt))
	if kept := len(f.entries(blockmeta.KeyValidatorSetChange)); kept >= made {
		t.Errorf("all %d changes are kept", made)
	}
}

// withRandomQuorum leaves no more signatures in the certificate than a quorum needs.
func withRandomQuorum(rng *rand.Rand, b testchain.Block) testchain.Block {
	b = b.Clone()
	all := b.Certificate.Signatures
	b.Certificate.Signatures = nil

	for _, i := range rng.Perm(len(all)) {
		if b.Certificate.CheckQuorum(b.Set) != nil {
			b.Certificate.Signatures = append(b.Certificate.Signatures, all[i])
		}
	}
	slices.SortFunc(b.Certificate.Signatures, func(x, y types.CertificateSignature) int {
		return slices.Compare(x.Validator[:], y.Validator[:])
	})

	return b
}

// checkProofs checks that a verifier accepts the next stored change from each height, pruned or not, and that the last
// change before each kept block has its validators. Together, that proves each kept block from each earlier one.
func (f *fixture) checkProofs() {
	f.t.Helper()
	changes, err := f.chain.ValidatorSetChanges(1, math.MaxInt)
	f.must(err)

	proven := f.source.Blocks[0].Set
	for _, b := range f.source.Blocks {
		height := b.Header.Height
		if height >= f.db.EarliestHeight() && proven.Hash() != b.Header.Validators {
			f.t.Fatalf("no change has the validators of block %d", height)
		}
		if len(changes) == 0 {
			continue
		}

		next := changes[0]
		tracker := validation.NewValidatorTracker(b.Header.Network, b.Set, height)
		tracker.SetProtocolVersion(f.source.Genesis.Version())
		if err := tracker.Advance(next.Header, next.Certificate, next.Validators); err != nil {
			f.t.Fatalf("from height %d: %v", height, err)
		}

		if next.Header.Height == height {
			proven = next.Validators
			changes = changes[1:]
		}
	}
}
