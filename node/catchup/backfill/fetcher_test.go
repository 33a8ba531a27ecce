package backfill

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/catchup/blocksync"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
)

var archive = config.Storage{}

func TestFetchesWhatItKeepsAndPeersHave(t *testing.T) {
	for _, c := range []struct{ keepBlocks, offered, want uint64 }{{0, 1, 1}, {100, 1, 1}, {15, 1, 6}, {15, 9, 9}, {3, 1, firstExecuted}} {
		f := newFixture(t, config.Storage{KeepBlocks: c.keepBlocks})
		f.must(f.db.PutMeta(store.Change{Key: blockmeta.ValidatorSetKey(source().Blocks[0].Set.Hash())})) // as after a state sync
		f.connect(onlyPeer, c.offered)
		before, _ := f.Status()

		f.run()
		f.expect(c.want)

		if remaining := firstExecuted - c.want; before.Remaining != remaining || before.Active != (remaining > 0) {
			t.Errorf("%+v: the first status is %+v", c, before)
		}
		if s := f.status(); s != (message.Backfill{ExecutedFrom: firstExecuted, DrawsFrom: c.want}) {
			t.Errorf("%+v: the last status is %+v", c, s)
		}
		f.expectDraws(c.want)
	}
}

// This node once had the blocks with their events.
func TestEventsStayMissing(t *testing.T) {
	f := newFixture(t, archive)
	f.connect(onlyPeer, 9)
	f.run()
	if _, err := f.chain.Header(8); errdefs.KindOf(err) != errdefs.Pruned {
		t.Errorf("the header below the blocks: %v", err)
	}

	f.restart(archive)
	f.run()
	f.expect(1)

	if _, err := f.chain.BlockMeta(5); errdefs.KindOf(err) != errdefs.Pruned {
		t.Errorf("the metadata of an executed block: %v", err)
	}
	if s, err := f.chain.Summary(5); err != nil || s.Hash != source().Blocks[4].Header.Hash() || s.Records != 1 {
		t.Errorf("the summary is %+v: %v", s, err)
	}

	events, err := eventlog.Open(eventlog.Config{Genesis: source().Genesis, Store: f.db, Logger: f.Logger})
	f.must(err)
	if s, err := events.Status(head); s != (message.IndexStatus{From: firstExecuted, Head: head}) {
		t.Errorf("the events are %+v: %v", s, err)
	}
}

func TestRejectsForgeries(t *testing.T) {
	const index = 9

	for name, forge := range map[string]func(*testchain.Block){
		"a certified other header": func(b *testchain.Block) { b.Header.Time++; b.Recertify() },
		"other records":            func(b *testchain.Block) { b.Records = source().Blocks[2].Records },
		"a wrong signature":        func(b *testchain.Block) { b.Certificate.Signatures[0].Signature[0] ^= 1 },
		"no quorum":                func(b *testchain.Block) { b.Certificate.Signatures = b.Certificate.Signatures[:1] },
		"another certificate":      func(b *testchain.Block) { b.Certificate = source().Blocks[index+1].Certificate },
		"other validators":         func(b *testchain.Block) { b.Header.Validators[0] ^= 1 },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, archive)
			f.tamper = func(blocks []blocksync.EncodedBlock) []blocksync.EncodedBlock {
				forged := source().Blocks[index].Clone()
				forge(&forged)
				blocks[index] = encode(forged)
				return blocks
			}

			f.run()
			f.expect(firstExecuted)
			f.connect(otherPeer, 1)
			f.run()
			f.expect(1)

			if f.invalid != 1 {
				t.Errorf("%d responses count as invalid", f.invalid)
			}
		})
	}
}

func TestToleratesOddResponses(t *testing.T) {
	type blocks = []blocksync.EncodedBlock

	for name, c := range map[string]struct {
		tamper func(blocks) blocks
		want   uint64
	}{
		"only three blocks fit": {func(b blocks) blocks { return b[:3] }, 1},
		"the peer has just pruned": {func(b blocks) blocks {
			if len(b) > head-2 {
				return nil
			}
			return b
		}, 3},
		"the signatures are not sorted": {func(b blocks) blocks {
			first := source().Blocks[0].Clone()
			slices.Reverse(first.Certificate.Signatures)
			return append(blocks{encode(first)}, b[1:]...)
		}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, archive)
			f.tamper = c.tamper
			f.run()
			f.expect(c.want)
		})
	}
}

func TestSilentPeer(t *testing.T) {
	f := newFixture(t, archive)
	f.work(0)

	for failures := range maxFailures {
		f.work(requestTimeout - 1)
		if s, _ := f.Status(); !s.Active {
			t.Errorf("after %d failures: %+v", failures, s)
		}

		f.work(1)
		f.work(minRetryDelay<<failures - 1)
		early := f.requests
		f.work(1)
		if early != failures+1 || f.requests != early+1 {
			t.Fatalf("%d requests before retry %d, and %d with it", early, failures+1, f.requests)
		}
	}
	f.expectObstacle()

	f.work(requestTimeout)
	f.run() // a late response counts
	f.expect(1)
}

func TestDisconnectEndsTheWait(t *testing.T) {
	f := newFixture(t, archive)
	f.work(0)
	f.pending = nil

	f.Peers.Disconnect(onlyPeer)
	f.OnDisconnect(onlyPeer)
	f.connect(otherPeer, 1)
	f.run()
	f.expect(1)
}

func TestLeavesOtherResponsesToBlockSync(t *testing.T) {
	f := newFixture(t, archive)
	f.work(0)
	old, recent := blocksync.EncodeResponse(blocksFrom(1)), blocksync.EncodeResponse(blocksFrom(head))

	got := []bool{
		f.HandleBlocks(otherPeer, old), f.HandleBlocks(onlyPeer, recent), f.HandleBlocks(onlyPeer, old), f.HandleBlocks(onlyPeer, old),
	}
	if want := []bool{false, false, true, false}; !slices.Equal(got, want) {
		t.Errorf("it claims %v, want %v", got, want)
	}
}

type fullVolume struct{ Retention }

func (fullVolume) HasSpareSpace(int) (bool, error) { return false, nil }

func TestYields(t *testing.T) {
	f := newFixture(t, archive)
	f.isBehind = true
	f.run()
	if s := f.status(); f.requests > 0 || !s.Active {
		t.Errorf("%d requests during block sync, and the status %+v", f.requests, s)
	}

	f.isBehind = false
	f.Retention = fullVolume{f.pruner}
	f.run()
	f.work(time.Hour)
	f.expect(firstExecuted)
	f.expectObstacle()

	f.Retention = f.pruner
	f.work(0)
	f.expect(1)
}

func TestStaysWithinMaxBytes(t *testing.T) {
	storage := config.Storage{KeepBlocks: 100, MaxBytes: 25_000}
	f := newFixture(t, storage)
	f.run()

	earliest := f.db.EarliestHeight()
	if s := f.status(); earliest == 1 || earliest == firstExecuted || s.Remaining > 0 {
		t.Fatalf("the earliest block is %d, and the status %+v", earliest, s)
	}

	f.restart(storage)
	f.OnStored = func(int) { t.Error("it stores blocks that do not fit") }
	f.run()
	f.expect(earliest)
}

func TestStateSyncOvertakesAResponse(t *testing.T) {
	f := newFixture(t, archive)
	f.work(0)
	f.must(f.db.InstallSnapshot(store.InstalledSnapshot{Height: head + 1}))

	f.tamper = func(blocks []blocksync.EncodedBlock) []blocksync.EncodedBlock { return append(blocks, blocks[0]) }
	f.run()
	if earliest := f.db.EarliestHeight(); earliest != head+2 || f.invalid > 0 {
		t.Errorf("the earliest block is %d, after %d invalid responses", earliest, f.invalid)
	}
}

func TestTellsNotYetFromNever(t *testing.T) {
	f := newFixture(t, config.Storage{KeepBlocks: 15})
	expect := func(when string, first uint64) {
		t.Helper()
		for height := range uint64(firstExecuted) {
			if got := f.WillHave(errdefs.Missing{Height: height}); got != (height >= first) {
				t.Errorf("%s: it will have block %d: %v", when, height, got)
			}
		}
	}

	expect("with an archive", 6)
	f.connect(onlyPeer, 9)
	expect("with a peer that has pruned", 9)

	f.Peers.Disconnect(onlyPeer)
	expect("without peers", firstExecuted)
	f.isConnecting = true
	expect("right after a start", 6)

	f.isConnecting = false
	f.connect(onlyPeer, 9)
	f.Retention = fullVolume{f.pruner}
	f.run()
	expect("with a full volume", firstExecuted)

	f.Retention = f.pruner
	f.run()
	expect("if the blocks have arrived since the request", 9)
}

// No response stops the node, or gets a block stored that is not the committed one.
func FuzzResponse(f *testing.F) {
	f.Add(blocksync.EncodeResponse(blocksFrom(firstExecuted - 1)[:1]))
	f.Add(blocksync.EncodeResponse([]blocksync.EncodedBlock{{}}))

	f.Fuzz(func(t *testing.T, payload []byte) {
		n := newFixture(t, archive)
		n.connect(onlyPeer, firstExecuted-1)
		n.work(0)
		n.respond() // with the seed
		n.HandleBlocks(onlyPeer, payload)
		n.work(0)

		earliest := n.db.EarliestHeight()
		if block, _, err := n.db.Block(earliest); string(block) != string(source().Blocks[earliest-1].Encode()) {
			t.Errorf("block %d differs: %v", earliest, err)
		}
	})
}
