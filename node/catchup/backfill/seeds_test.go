package backfill

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/errdefs"
)

func tamperSeeds(change func(content []byte) []byte) func(statesync.Piece, []byte) []byte {
	return func(p statesync.Piece, content []byte) []byte {
		if p.Kind != statesync.KindSeeds {
			return content
		}
		return change(bytes.Clone(content))
	}
}

func editSeeds(edit func([]lottery.Seed) []lottery.Seed) func([]byte) []byte {
	return func(content []byte) []byte {
		seeds, _ := statesync.DecodeSeeds(content)
		return statesync.EncodeSeeds(edit(seeds))
	}
}

var olderRelease = tamperSeeds(func([]byte) []byte { return []byte{} })

func TestSeedsFollowTheirBlocks(t *testing.T) {
	for name, upgradePeer := range map[string]func(*fixture){
		"it reconnects": func(f *fixture) { f.OnDisconnect(onlyPeer) },
		"it waits":      func(f *fixture) { f.work(minRetryDelay) },
		"it restarts":   func(f *fixture) { f.restart(archive) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, archive)
			draw := errdefs.Missing{Height: 5, IsDraw: true}
			f.tamperPiece = olderRelease
			f.run()
			f.expect(1)
			f.expectDraws(firstExecuted)
			if s := f.status(); s.Active || s.Obstacle != "" || f.WillHave(draw) || f.invalid > 0 {
				t.Errorf("with an older peer, the status is %+v, and %d responses are invalid", s, f.invalid)
			}

			f.tamperPiece = nil
			upgradePeer(f)
			f.run()
			f.expectDraws(1)
		})
	}
}

func TestMissingSeedsCountAsBackfill(t *testing.T) {
	f := newFixture(t, archive)
	f.tamperPiece = olderRelease
	f.run()

	f.connect(otherPeer, 9)
	s := f.status()
	willHave := func(height uint64) bool { return f.WillHave(errdefs.Missing{Height: height, IsDraw: true}) }
	if !s.Active || s.Remaining == 0 || !willHave(9) {
		t.Errorf("the status is %+v", s)
	}

	for range 9 - 1 {
		_, err := f.served.Prune(1)
		f.must(err)
	}
	f.run()
	f.work(minRetryDelay)
	f.run()
	if _, err := f.chain.Seed(9); err != nil || willHave(8) {
		t.Errorf("the seed of the oldest block of the peer: %v", err)
	}
}

func TestRejectsWrongSeeds(t *testing.T) {
	type seeds = []lottery.Seed

	for name, c := range map[string]struct {
		forge func([]byte) []byte
		first uint64
	}{
		"the first is wrong":  {editSeeds(func(s seeds) seeds { s[0][0] ^= 1; return s }), firstExecuted},
		"the fourth is wrong": {editSeeds(func(s seeds) seeds { s[3][31] ^= 1; return s }), firstExecuted - 3},
		"one is omitted":      {editSeeds(func(s seeds) seeds { return s[1:] }), firstExecuted},
		"there are too many":  {editSeeds(func(s seeds) seeds { return append(s, s...) }), firstExecuted},
		"there are none":      {editSeeds(func(seeds) seeds { return nil }), firstExecuted},
		"a byte is missing":   {func(b []byte) []byte { return b[1:] }, firstExecuted},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, archive)
			f.tamperPiece = tamperSeeds(c.forge)
			f.run()
			f.expect(1)
			if first, err := f.chain.FirstSeedHeight(); first != c.first || f.invalid != 1 {
				t.Errorf("the seeds begin at %d, after %d invalid responses: %v", first, f.invalid, err)
			}

			f.connect(otherPeer, 1)
			f.run()
			f.expectDraws(1)
		})
	}
}

func TestBlocksWaitForEachPageOfSeeds(t *testing.T) {
	f := newFixture(t, archive)
	f.seeds.pageSize = 5
	f.OnStored = func(int) {
		if first, err := f.chain.FirstSeedHeight(); first != f.db.EarliestHeight() {
			t.Errorf("the blocks begin at %d, and their seeds at %d: %v", f.db.EarliestHeight(), first, err)
		}
	}

	f.run()
	f.expectDraws(1)
}

func TestFewSeedsDoNotSlowTheBlocks(t *testing.T) {
	f := newFixture(t, archive)
	f.tamperPiece = tamperSeeds(editSeeds(func(s []lottery.Seed) []lottery.Seed { return s[:1] }))

	f.run()
	f.expect(1)
	if f.pieces > 1 {
		t.Errorf("the blocks have waited for %d requests", f.pieces)
	}
}

func TestWithheldSeedsDelayTheBlocksOnce(t *testing.T) {
	f := newFixture(t, archive)
	f.tamperPiece = tamperSeeds(func([]byte) []byte { return nil })
	f.run()

	f.work(requestTimeout)
	f.expect(1)
}

// No piece stops the node, or gets anything stored that is not genuine.
func FuzzPiece(f *testing.F) {
	f.Add(statesync.KindSeeds, statesync.EncodeSeeds([]lottery.Seed{source().Blocks[firstExecuted-2].Seed}))
	f.Add(statesync.KindSetChanges, statesync.EncodeSetChanges(storedForm(source(), 5, 9)))

	f.Fuzz(func(t *testing.T, kind uint8, payload []byte) {
		n := newFixture(t, archive)
		n.pruneChanges()
		n.tamperPiece = func(p statesync.Piece, content []byte) []byte {
			if p.Kind == kind {
				return append([]byte{}, payload...)
			}
			return content
		}
		n.run()

		earliest := n.db.EarliestHeight()
		n.expect(earliest)
		for _, b := range source().Blocks[earliest-1:] {
			if seed, err := n.chain.Seed(b.Header.Height); err == nil && seed != b.Seed {
				t.Errorf("the seed of block %d differs", b.Header.Height)
			}
		}
	})
}
