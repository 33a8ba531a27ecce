package index

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	modelAccounts      = 4
	modelSegmentBlocks = 3
)

// At any moment, the index equals a scan of the blocks that it claims to cover. A chain that grows while the
// index does nothing is also what a release without an index leaves behind.
func TestIndexEqualsScan(t *testing.T) {
	for _, seed := range suitetest.SeedsFrom(t, suitetest.Seed(t), 12, 40) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			disk := store.NewMemoryDisk()
			f := &fixture{t: t, db: disk.Open().Store}

			commit := func() {
				var records []*types.Record
				for range random.IntN(4) {
					records = append(records, transfer(random.IntN(modelAccounts), random.IntN(modelAccounts), random.IntN(1e9)))
				}
				f.commit(records...)
			}
			restart := func() {
				disk.Crash(random.IntN(2) == 0)
				f.db = disk.Open().Store
				f.open()
				f.segmentBlocks = modelSegmentBlocks
			}

			for range random.IntN(25) {
				commit()
			}
			restart()

			for range 120 {
				switch n := random.IntN(100); {
				case n < 20:
					commit()
				case n < 25:
					restart()
				case n < 45 && seed%2 == 0:
					f.pruneBlock()
				case n == 45 && seed%3 == 0:
					f.must(f.db.InstallSnapshot(store.InstalledSnapshot{Height: f.Head() + 1 + random.Uint64N(5)}))
				case n >= 97 && seed%4 != 0:
					f.prepend(1 + random.IntN(10))
				default:
					f.work()
				}
				f.compareWithScan(1 + random.IntN(6))
			}

			f.catchUp()
			f.compareWithScan(5)
			earliest := f.db.EarliestHeight()
			if s := f.Status(); s.From != earliest || s.Head != f.Head() || s.Building || s.Complete != (earliest == 1) {
				t.Errorf("the index of blocks %d to %d is %+v", earliest, f.Head(), s)
			}

			entries, err := f.db.MetaRange([]byte(postingsPrefix), nil, 1e6)
			f.must(err)
			for _, entry := range entries {
				if p, _ := decodePostings(entry); p.first+modelSegmentBlocks <= earliest {
					t.Fatalf("the segment of block %d remains, and the earliest block is %d", p.first, earliest)
				}
			}
		})
	}
}

func (f *fixture) compareWithScan(limit int) {
	const format = "height %d time %d index %d id %x previous %x"
	status := f.Status()
	want := map[types.Account][]string{}
	var nonEmpty []uint64

	for height := status.Head; height >= status.From; height-- {
		b, _, err := f.Block(f.t.Context(), height)
		f.must(err)

		if got, err := f.BlockHeight(b.Header.Hash()); got != height {
			f.t.Fatalf("the hash of block %d leads to %d, %v", height, got, err)
		}
		if len(b.Records) > 0 {
			nonEmpty = append(nonEmpty, height)
		}

		ids := append([]types.Hash{{}}, b.IDs()...)
		for i, r := range slices.Backward(b.Records) {
			for _, a := range slices.Compact([]types.Account{r.Sender, r.Receiver}) {
				want[a] = append(want[a], fmt.Sprintf(format, height, b.Header.Time, i, ids[i+1][:4], ids[i][:4]))
			}
		}
	}

	for n := range modelAccounts {
		var got []string
		records, _ := f.readAll(account(n), limit)
		for _, r := range records {
			got = append(got, fmt.Sprintf(format, r.Height, r.Time, r.Index, r.ID[:4], r.Record.PrevRecordID[:4]))
		}
		if !slices.Equal(got, want[account(n)]) {
			f.t.Fatalf("account %d in %+v:\ngot  %q\nwant %q", n, status, got, want[account(n)])
		}
	}

	got, err := f.NonEmptyBlocks(status.Head, 1000)
	if (err != nil) != status.Building || err == nil && !slices.Equal(got, nonEmpty) {
		f.t.Fatalf("blocks with records in %+v: got %v, %v, want %v", status, got, err, nonEmpty)
	}
}

func TestBlocksReturnAfterTheirDeletion(t *testing.T) {
	for name, deleteBlocks := range map[string]func(*fixture){
		"pruning":               func(f *fixture) { f.pruneBlocks(8) },
		"pruning and a restart": func(f *fixture) { f.pruneBlocks(8); f.open() },
		"state sync": func(f *fixture) {
			f.must(f.db.InstallSnapshot(store.InstalledSnapshot{Height: 14}))
			f.work() // the old segments remain
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, store.NewMemory().Store)
			f.segmentBlocks = modelSegmentBlocks
			for i := range 10 {
				f.commit(transfer(0, 1, i))
			}
			f.catchUp()

			deleteBlocks(f)
			f.commit()
			f.prepend(100)
			for f.work() {
				f.compareWithScan(3)
			}

			if s := f.Status(); !s.Complete {
				t.Errorf("the index is %+v", s)
			}
		})
	}
}

func TestWait(t *testing.T) {
	f := newFixture(t, store.NewMemory().Store)
	f.commit()

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := f.Wait(ended); errdefs.KindOf(err) != errdefs.Unavailable {
		t.Errorf("an index that is behind: %v", err)
	}

	done := make(chan error)
	go func() { done <- f.Wait(t.Context()) }()
	f.catchUp()
	f.must(<-done)
}

type fullDisk struct{ store.Store }

func (fullDisk) PutMeta(...store.Change) error { return errors.New("no space") }

func TestRunRecoversFromWriteError(t *testing.T) {
	f := &fixture{t: t, db: store.NewMemory().Store}
	f.commit(transfer(0, 1, 0))
	f.open()

	var log bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&log, nil))

	f.store = fullDisk{f.db}
	f.Run(t.Context(), logger)
	if s := f.Status(); s.Complete || !s.Building || !strings.Contains(log.String(), "no space") {
		t.Errorf("after the error: %+v, log %q", s, &log)
	}

	f.store = f.db
	f.Run(t.Context(), logger)
	if records, _ := f.readAll(account(0), 5); len(records) != 1 || !f.Status().Complete {
		t.Errorf("after the retry: %d records, %+v", len(records), f.Status())
	}
}

// Corrupt entries cause errors, or at least no panic or endless loop.
func FuzzStoredEntries(f *testing.F) {
	f.Add([]byte{0, 0, 0, 9})
	f.Add([]byte{1})
	f.Add(make([]byte, 24))
	f.Add(encodeRange(5, 1).Value)

	f.Fuzz(func(t *testing.T, value []byte) {
		if first, last, err := decodeRange(value); err == nil && !bytes.Equal(encodeRange(first, last).Value, value) {
			t.Errorf("range %d to %d", first, last)
		}

		x := newFixture(t, store.NewMemory().Store)
		x.segmentBlocks = 1
		id := x.commit(transfer(0, 1, 0)).Records[0].ID()
		x.catchUp()

		entries, _ := x.db.MetaRange([]byte("x"), nil, 100)
		for _, entry := range entries {
			x.must(x.db.PutMeta(store.Change{Key: entry.Key, Value: value}))
		}

		if page, _ := x.History(account(0), "", 1); len(page.Records) > 0 && page.Records[0].ID != id {
			t.Errorf("an unknown record: %+v", page)
		}
		x.prune(2)
		types.NewSplitBlock(value)
	})
}
