package guests

import (
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/chaintest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

var errDisk = errors.New("disk full")

// failingStore fails to write while fail is set.
type failingStore struct {
	store.Store
	fail bool
}

func (s *failingStore) PutMeta(changes ...store.Change) error {
	if s.fail {
		return errDisk
	}
	return s.Store.PutMeta(changes...)
}

// fixture is the manager of the only validator of a network with two places for guests.
type fixture struct {
	*Manager
	t      *testing.T
	blocks *testchain.Chain
	store  failingStore
	failed error // that stopped the node
}

func run(t *testing.T, test func(t *testing.T, f *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		g := testchain.Genesis(map[string]uint64{"v": 1_000_000})
		g.Time, g.Params.MaxGuests = types.TimeOf(time.Now()), 2
		f := &fixture{t: t, blocks: testchain.New(g), store: failingStore{Store: store.NewMemory().Store}}
		f.restart(chaintest.Open(t, g))
		test(t, f)
	})
}

// restart replaces the manager as after a restart of the node. The pool is empty then.
func (f *fixture) restart(c *chain.Chain) {
	f.t.Helper()
	last := types.Time(0)
	f.Manager = NewManager(Config{
		Host: testchain.Key("v").Public(), Chain: c, Pool: pool.New(f.blocks.Genesis.Authority, c.AccountNonce), Store: &f.store,
		Peers: peers.NewTracker(clock.System{}), Clock: clock.System{}, Logger: slog.New(slog.DiscardHandler),
		NextTimestamp: func() types.Time { last = max(last+1, types.TimeOf(time.Now())); return last },
		Gossip:        func([]byte) {}, Fail: func(err error) { f.failed = err },
	})
	if err := f.Restore(); err != nil {
		f.t.Fatal(err)
	}
}

// commit commits a block of the validator with all records of the pool.
func (f *fixture) commit() { f.commitFor(testchain.Key("v").Public(), f.Pool.Oldest(100)...) }

// commitFor commits a block of a winner.
func (f *fixture) commitFor(winner types.PublicKey, records ...*types.Record) {
	f.t.Helper()
	time.Sleep(time.Second)
	round := uint32(0)
	for next, _ := f.blocks.Next.ProposerAt(round); next != winner; next, _ = f.blocks.Next.ProposerAt(round) {
		round++
	}
	b := f.blocks.AddWithOptions(testchain.BlockOptions{Round: round}, records...)
	chaintest.Commit(f.t, f.Chain, b)
	f.Pool.Commit(b.Block, types.TimeOf(time.Now()))
	f.OnCommit([]chain.DecidedBlock{{ExecutedBlock: &validation.ExecutedBlock{Block: b.Block}}})
}

func (f *fixture) enter(guest string, bpm uint64) {
	f.t.Helper()
	if err := f.Enter(testchain.Key(guest), 1, bpm); err != nil {
		f.t.Fatal(err)
	}
}

// storedKeys returns the number of guests whose keys are on disk.
func (f *fixture) storedKeys() int {
	f.t.Helper()
	entries, err := f.store.MetaRange([]byte{blockmeta.KeyGuestSession}, nil, 100)
	if err != nil {
		f.t.Fatal(err)
	}
	return len(entries)
}

// A guest enters, wins with its newest reading, and leaves.
func TestGuest(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		guest := testchain.Key("guest").Public()
		f.enter("guest", 70)
		f.enter("guest", 71)
		if records := f.Pool.Oldest(10); len(records) != 1 || records[0].Type != types.Entry || records[0].BPM != 70 || f.storedKeys() != 1 {
			t.Fatalf("the pool has %v", records)
		}
		f.commit()
		f.commit() // the guest is in the draw of the next height
		if !f.NeedBlock() || !f.HasReading(guest) {
			t.Error("the reading is no reason for a block")
		}
		f.enter("guest", 72) // while the chain holds an unused reading, there is no new entry
		if f.Pool.Stats().Size != 0 {
			t.Errorf("the pool has %d records", f.Pool.Stats().Size)
		}
		execution := f.Chain.State().NewExecution(f.Chain.Next().Height, types.TimeOf(time.Now()), guest, f.Host)
		reading, err := f.ApplyReading(guest, execution)
		if err != nil || reading.Record().BPM != 72 {
			t.Fatalf("the reading is %v, %v", reading.Record(), err)
		}
		f.commitFor(guest, reading.Record())
		if f.NeedBlock() || f.HasReading(guest) {
			t.Error("the reading is used twice")
		}
		f.Leave(guest)
		if err := f.Enter(testchain.Key("guest"), 1, 73); !errors.Is(err, errSessionLeft) {
			t.Errorf("a guest that has left enters again: %v", err)
		}
		for range 3 {
			f.commit()
		}
		if _, entered := f.Chain.State().Guest(guest); entered || f.storedKeys() != 0 {
			t.Errorf("the guest is still there: %d keys", f.storedKeys())
		}
	})
}

// A guest with a repeated reading can win consecutive heights without any help from its client.
func TestRepeatReading(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		guest := testchain.Key("guest").Public()
		f.enter("guest", 70)
		f.RepeatReading(guest)
		f.commit()
		f.commit()

		for win := range 3 {
			records := f.Pool.Oldest(10)
			execution := f.Chain.State().NewExecution(f.Chain.Next().Height, types.TimeOf(time.Now()), guest, f.Host)
			for _, r := range records {
				if err := execution.Apply(types.AssumeRecordVerified(r)); err != nil {
					t.Fatal(err)
				}
			}

			reading, err := f.ApplyReading(guest, execution)
			if err != nil || !f.HasReading(guest) {
				t.Fatalf("no reading after %d wins: %v", win, err)
			}
			f.commitFor(guest, append(records, reading.Record())...)
		}

		f.Leave(guest)
		for range 4 {
			f.commit()
		}
		if f.NeedBlock() || f.storedKeys() != 0 {
			t.Error("the guest is still there")
		}
	})
}

func TestGuestLimit(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.enter("a", 70)
		f.enter("b", 70)
		f.commit()
		if err := f.Enter(testchain.Key("c"), 1, 70); errdefs.KindOf(err) != errdefs.ResourceExhausted {
			t.Errorf("a third guest: %v", err)
		}
	})
}

// Entries that are in no block yet take places, too.
func TestGuestLimitBeforeTheBlock(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.enter("a", 70)
		f.enter("b", 70)

		err := f.Enter(testchain.Key("c"), 1, 70)
		if errdefs.KindOf(err) != errdefs.ResourceExhausted || f.storedKeys() != 2 {
			t.Errorf("a third guest: %v, with %d keys", err, f.storedKeys())
		}
	})
}

// Other hosts can fill the draw after this one has admitted a guest.
func TestGuestLosesTheLastPlace(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.enter("a", 70)
		f.enter("b", 70)
		faster := f.Pool.Oldest(2)

		f.restart(f.Chain)
		f.enter("late", 70)
		f.commitFor(f.Host, faster...)
		f.Pool = pool.New(f.blocks.Genesis.Authority, f.Chain.AccountNonce) // the proposer drops the entry

		if err := f.Enter(testchain.Key("late"), 1, 71); errdefs.KindOf(err) != errdefs.ResourceExhausted {
			t.Errorf("its next reading: %v", err)
		}
	})
}

// After a restart the clients are gone, and their guests leave.
func TestRestore(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.enter("guest", 70)
		f.commit()
		f.restart(f.Chain)
		for range 4 {
			f.commit()
		}
		if f.storedKeys() != 0 || len(f.Chain.State().Guests()) != 0 {
			t.Errorf("the guest is still there: %d keys", f.storedKeys())
		}
	})
}

// The key of a guest is kept for a while if its entry may still be in the pool of a peer.
func TestOrphanedGuest(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.enter("guest", 70)
		f.restart(f.Chain)
		f.OnCommit(nil)
		if f.storedKeys() != 1 {
			t.Error("the key is deleted too early")
		}
		time.Sleep(orphanedGuestTTL + 1)
		f.OnCommit(nil)
		if f.storedKeys() != 0 {
			t.Error("the key is never deleted")
		}
	})
}

// A guest whose key is not on disk does not enter.
func TestDiskFailure(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.store.fail = true
		if err := f.Enter(testchain.Key("guest"), 1, 70); !errors.Is(err, errDisk) || !errors.Is(f.failed, errDisk) || f.Pool.Stats().Size != 0 {
			t.Errorf("got %v, and the node stops with %v", err, f.failed)
		}
	})
}
