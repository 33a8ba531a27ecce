package backfill

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
)

type changes = []blockmeta.ValidatorSetChange

// storedForm returns copies of the changes after some blocks.
func storedForm(c *testchain.Chain, heights ...uint64) (list changes) {
	for _, height := range heights {
		b := c.Blocks[height-1].Clone()
		list = append(list, blockmeta.ValidatorSetChange{Header: &b.Header, Certificate: b.Certificate, Validators: b.NextSet})
	}
	return list
}

func tamperChanges(edit func(changes) changes) func(statesync.Piece, []byte) []byte {
	return func(p statesync.Piece, content []byte) []byte {
		if p.Kind != statesync.KindSetChanges {
			return content
		}
		list, _ := statesync.DecodeSetChanges(content)
		return statesync.EncodeSetChanges(edit(list))
	}
}

func (f *fixture) changeHeights() (heights []uint64) {
	list, err := f.chain.ValidatorSetChanges(1, len(f.source.Blocks))
	f.must(err)

	for _, c := range list {
		heights = append(heights, c.Header.Height)
	}
	return heights
}

// pruneChanges runs the node with a keepBlocks that it already has, and then as an archive.
func (f *fixture) pruneChanges() {
	f.t.Helper()
	before := f.changeHeights()

	f.restart(config.Storage{KeepBlocks: head - firstExecuted + 1})
	f.work(0)
	if len(f.changeHeights()) == len(before) {
		f.t.Fatal("no change is pruned")
	}
	f.restart(archive)
}

// expectLasting checks that release 0.6.0, which deletes the blocks up to the mark of pruned changes, would keep all.
func (f *fixture) expectLasting() {
	f.t.Helper()

	if unproven, err := f.chain.LastUnprovenHeight(); err != nil || unproven >= f.db.EarliestHeight() {
		f.t.Fatalf("the blocks begin at %d, and count as unproven up to %d: %v", f.db.EarliestHeight(), unproven, err)
	}
}

// turnover returns a chain whose validators are replaced one by one, so that pruning leaves several gaps.
func turnover() *testchain.Chain {
	g := testchain.Genesis(map[string]uint64{"a": 10, "b": 10, "c": 10})
	g.ProtocolVersion = 3
	g.Params.Guests = false

	c := testchain.New(g)
	names := []string{"a", "b", "c", "d", "e", "f", "g", "h", "i"}
	for i, name := range names[3:] {
		c.Add(c.Stake(name, 10))
		c.Add(c.Stake(names[i], 0))
		c.AddUntil(c.State.Height() + 3)
	}
	c.AddUntil(c.State.Height() + 5)
	return c
}

// roundTrip returns a chain whose validators return to an earlier set, so that the gap in its changes does not show.
func roundTrip() *testchain.Chain {
	g := testchain.Genesis(map[string]uint64{"a": 10, "b": 10, "c": 10})
	g.ProtocolVersion = 3
	g.Params.Guests = false

	c := testchain.New(g)
	for _, stake := range []uint64{11, 12, 10, 13} {
		c.Add(c.Stake("a", stake))
		c.AddUntil(c.State.Height() + 3)
	}
	c.AddUntil(head)
	return c
}

func TestFetchesPrunedChanges(t *testing.T) {
	for name, c := range map[string]*testchain.Chain{"rewards": source(), "turnover": turnover(), "round trip": roundTrip()} {
		for _, pageSize := range []int{1, 2, 64} {
			for _, restarts := range []bool{false, true} {
				t.Run(name, func(t *testing.T) {
					f := newFixtureOf(t, c, archive)
					all := f.changeHeights()
					f.pruneChanges()
					f.tamperPiece = tamperChanges(func(list changes) changes { return list[:min(len(list), pageSize)] })

					for f.work(0); len(f.pending) > 0; f.work(0) {
						stored, earliest := len(f.changeHeights()), f.db.EarliestHeight()
						f.respond()
						f.work(0)
						f.expectProofs()
						f.expectLasting()

						if hasWritten := len(f.changeHeights()) > stored || f.db.EarliestHeight() < earliest; restarts && hasWritten {
							f.restart(archive)
						}
					}

					f.expect(1)
					f.expectDraws(1)
					if got := f.changeHeights(); !slices.Equal(got, all) || f.invalid > 0 {
						t.Errorf("the changes are %v after %d invalid responses, want %v", got, f.invalid, all)
					}
				})
			}
		}
	}
}

// Pruning never examines the changes below its mark.
func TestMarkFallsWithTheFirstPage(t *testing.T) {
	f := newFixture(t, archive)
	f.pruneChanges()
	f.tamperPiece = tamperChanges(func(list changes) changes { return list[:1] })

	for stored := len(f.changeHeights()); len(f.changeHeights()) == stored; f.work(0) {
		f.work(0)
		f.respond()
	}
	if marked, err := f.chain.LastUnprovenHeight(); err != nil || marked > f.changeHeights()[0] {
		t.Errorf("the changes are %v, and the mark is at %d: %v", f.changeHeights(), marked, err)
	}
}

func TestFetchedChangesArePrunedAgain(t *testing.T) {
	f := newFixture(t, archive)
	f.pruneChanges()
	pruned := f.changeHeights()

	storage := config.Storage{KeepBlocks: 8}
	f.restart(storage)
	f.run()
	f.restart(storage)
	f.run()

	f.expect(head - storage.KeepBlocks + 1)
	f.expectLasting()
	if got := f.changeHeights(); len(got) != len(pruned)+1 {
		t.Errorf("the changes are %v, and were %v", got, pruned)
	}
}

func TestFetchesNamesOfFormerValidators(t *testing.T) {
	f := newFixtureOf(t, turnover(), archive)
	f.pruneChanges()
	key := testchain.Key("d").Public()
	f.must(f.db.PutMeta(store.Change{Key: blockmeta.ValidatorNameKey(key)})) // as after a state sync

	f.run()
	if name, _, err := f.chain.StoredName(key); name != "d" {
		t.Errorf("the name is %q: %v", name, err)
	}
}

func TestLyingPeerChangesNothing(t *testing.T) {
	c := source()

	for name, lie := range map[string]func(changes) changes{
		"a wrong signature": func(l changes) changes { l[1].Certificate.Signatures[0].Signature[0] ^= 1; return l },
		"no quorum":         func(l changes) changes { l[0].Certificate.Signatures = l[0].Certificate.Signatures[:2]; return l },
		"another set":       func(l changes) changes { l[0].Validators = l[1].Validators; return l },
		"the wrong order":   func(l changes) changes { slices.Reverse(l); return l },
		"no change":         func(changes) changes { return storedForm(c, 2) },
		"a later change":    func(l changes) changes { return append(l, storedForm(c, head)...) },
		"only the stored":   func(l changes) changes { return l[len(l)-1:] },
		"nothing":           func(changes) changes { return nil },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, archive)
			f.pruneChanges()
			before := f.changeHeights()

			f.tamperPiece = tamperChanges(lie)
			for range maxFailures {
				f.run()
				f.work(retryDelay(maxDoublings))
			}
			f.run()

			f.expect(before[0] + 1)
			f.expectObstacle()
			if got := f.changeHeights(); !slices.Equal(got, before) || f.WillHave(errdefs.Missing{Height: 1}) {
				t.Errorf("the changes are %v, and were %v", got, before)
			}

			f.connect(otherPeer, 1)
			f.run()
			f.expect(1)
		})
	}
}

// The node gets genuine changes that follow from its stored one. But the next stored one may not follow from them.
func TestRunMustLeadToTheStoredChanges(t *testing.T) {
	for name, c := range map[string]*testchain.Chain{"turnover": turnover(), "round trip": roundTrip()} {
		t.Run(name, func(t *testing.T) {
			f := newFixtureOf(t, c, archive)
			all := f.changeHeights()
			f.pruneChanges()

			for _, height := range all {
				f.tamperPiece = tamperChanges(func(changes) changes { return storedForm(c, height) })
				f.work(retryDelay(maxDoublings))
				f.run()
				f.expectProofs()
			}

			f.connect(otherPeer, 1)
			f.run()
			f.expect(1)
		})
	}
}

// The stored change is endorsed by the genesis, but not by the set before it, which has moved most stake to a newcomer.
func TestUnendorsedChangeWaitsForTheNextPage(t *testing.T) {
	g := testchain.Genesis(map[string]uint64{"a": 10})
	g.ProtocolVersion = 3
	c := testchain.New(g)
	for _, edit := range []struct {
		name  string
		stake uint64
	}{{"b", 100}, {"b", 0}, {"a", 11}} {
		c.Add(c.Stake(edit.name, edit.stake))
		c.AddUntil(c.State.Height() + 3)
	}
	c.Add(c.Stake("a", 12))
	c.AddUntil(head)

	f := newFixtureOf(t, c, archive)
	all := f.changeHeights()
	for _, height := range all[:3] { // as after a state sync from a peer that has omitted them
		f.must(f.db.PutMeta(store.Change{Key: blockmeta.ValidatorSetChangeKey(height)}))
	}
	f.restart(archive)

	f.tamperPiece = tamperChanges(func(list changes) changes { return list[:1] })
	for f.work(0); len(f.pending) > 0; f.work(0) {
		f.expectProofs()
		f.respond()
	}
	f.expect(1)
}

// olderStore is the store as release 0.5.0 sees it.
type olderStore struct{ store.Store }

func (s olderStore) EarliestHeight() uint64 { return s.FirstExecutedHeight() }

func TestRollbackCostsNoBlock(t *testing.T) {
	for name, c := range map[string]*testchain.Chain{"rewards": source(), "turnover": turnover(), "round trip": roundTrip()} {
		t.Run(name, func(t *testing.T) {
			f := newFixtureOf(t, c, archive)
			f.run()

			db := f.db
			f.db = olderStore{db}
			f.pruneChanges()

			f.db = db
			f.restart(archive)
			f.Peers.Disconnect(onlyPeer)
			f.work(0)
			f.expectProofs()
			if s, oldest := f.Status(); db.EarliestHeight() != 1 || oldest == 1 || f.drawsFrom != oldest {
				t.Fatalf("without peers, the blocks begin at %d, and the status is %+v from block %d", db.EarliestHeight(), s, oldest)
			}

			f.tamperPiece = tamperChanges(func(list changes) changes { return list[:1] })
			f.connect(onlyPeer, 1)
			f.work(0)
			f.respond()
			f.work(0)
			f.restart(archive)
			f.expectProofs()
			if marked, err := f.chain.LastUnprovenHeight(); marked+1 < f.FirstProvenHeight() {
				t.Errorf("the blocks are proven from %d on, but verify would begin after %d: %v", f.FirstProvenHeight(), marked, err)
			}

			f.requests = 0
			f.run()
			f.expect(1)
			f.expectDraws(1)
			f.expectLasting()
			if _, oldest := f.Status(); oldest != 1 || f.requests > 0 {
				t.Errorf("the oldest block is %d, after %d requests for blocks", oldest, f.requests)
			}
		})
	}
}

// The cut certificate is enough for a skip. A verifier that has the set of its block needs a quorum.
func TestStoredCertificateIsNotWeakened(t *testing.T) {
	f := newFixture(t, archive)
	f.pruneChanges()
	height := f.changeHeights()[0]

	f.tamperPiece = tamperChanges(func(list changes) changes {
		last := list[len(list)-1]
		last.Certificate.Signatures = last.Certificate.Signatures[:2]
		return changes{list[0], last}
	})
	f.work(0)
	f.respond()
	f.work(0)

	stored, err := f.chain.ValidatorSetChanges(height, 1)
	f.must(err)
	if got, want := stored[0].Certificate.Signatures, source().Blocks[height-1].Certificate.Signatures; !slices.Equal(got, want) {
		t.Errorf("the certificate has %d of %d signatures", len(got), len(want))
	}
}

func TestLeavesOtherPiecesToStateSync(t *testing.T) {
	f := newFixture(t, archive)

	for _, p := range []statesync.Piece{
		{Kind: statesync.KindOffer}, {Kind: statesync.KindChunk, Height: 3, Index: 1},
		{Kind: statesync.KindSetChanges, Height: head + 1, Index: head + 9},
	} {
		if f.HandlePiece(onlyPeer, p.Encode(nil)) {
			t.Errorf("it claims %v", p)
		}
	}
}
