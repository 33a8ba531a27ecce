package chain

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func TestReopen(t *testing.T) {
	want := testchain.FeatureChain()
	db := store.NewMemory().Store
	c := reopen(t, want.Genesis, db)
	records := uint64(0)
	for _, b := range want.Blocks {
		commit(t, c, b)
		records += uint64(len(b.Records))
		again := reopen(t, want.Genesis, db)
		if again.Head() != c.Head() || again.State().Digest() != c.State().Digest() || again.Next().Seed != c.Next().Seed {
			t.Fatalf("height %d: the head is %+v after a restart, and was %+v", b.Header.Height, again.Head(), c.Head())
		}
		if again.PersistedStateHeight() != b.Header.Height-1 || again.View().Head().Records != records {
			t.Fatalf("height %d: the state on disk has height %d", b.Header.Height, again.PersistedStateHeight())
		}
	}
	if c.State().Digest() != want.State.Digest() {
		t.Error("the state differs from that of the original chain")
	}
}

// Readers see neither a block nor what it changes before it is on disk.
func TestReadersSeeDurableBlocksOnly(t *testing.T) {
	want := testchain.New(testchain.Genesis(map[string]uint64{"v": 1}, "alice"))
	payment := want.Transfer("alice", "bob", 10)
	want.Add(payment)
	alice, id := testchain.Account("alice"), payment.ID()

	hook := &commitHook{Store: store.NewMemory().Store, before: func([]store.Commit) {}}
	c := reopen(t, want.Genesis, hook)
	before, next := c.State().Account(alice), make(<-chan struct{})
	check := func(when string, durable bool) {
		t.Helper()
		view := c.View()
		defer view.Close()
		height, _ := c.Height()
		if (view.Head().Height == 1) != durable || (height == 1) != durable || (view.Account(alice) != before) != durable {
			t.Errorf("%s: readers see the head %+v and the account %+v", when, view.Head(), view.Account(alice))
		}
		if !view.HasRecord(id) || (view.PendingRecord(id) == nil) != durable {
			t.Errorf("%s: the record is in no block", when)
		}
	}
	hook.before = func([]store.Commit) {
		_, next = c.Height()
		check("during the write", false)
	}
	advance(t, c, want.Blocks[0])
	check("in memory", false)
	blocks, err := c.Persist(func(blocks []DecidedBlock) {
		select {
		case <-next:
			t.Error("the block is announced before the callback")
		default:
		}
	})
	if err != nil || len(blocks) != 1 {
		t.Fatal(blocks, err)
	}
	<-next
	check("on disk", true)
	if blocks, err := c.Persist(nil); blocks != nil || err != nil {
		t.Errorf("nothing to write: %v, %v", blocks, err)
	}
}

// The names of validators that joined are read after a restart.
func TestLoadNames(t *testing.T) {
	g, key := testchain.Genesis(map[string]uint64{"alice": 1}), testchain.Key("bob").Public()
	db := store.NewMemory().Store
	put := func(key []byte) {
		if err := db.PutMeta(store.Change{Key: key, Value: []byte("bob")}); err != nil {
			t.Fatal(err)
		}
	}
	put(blockmeta.ValidatorNameKey(key))
	if c := reopen(t, g, db); c.Name(key) != "bob" {
		t.Errorf("the name is %q", c.Name(key))
	}
	put(blockmeta.ValidatorNameKey(key)[:32])
	if _, err := Open(g, db); !errors.Is(err, blockmeta.ErrCorrupt) {
		t.Errorf("a truncated key: %v", err)
	}
}

// A state that can be read, but is not the one before the head, is an error.
func TestStoredStateMismatch(t *testing.T) {
	want := testchain.TransferChain(4, 1)
	hook := &commitHook{Store: store.NewMemory().Store, before: func([]store.Commit) {}}
	c := reopen(t, want.Genesis, hook)
	commit(t, c, want.Blocks[:3]...)
	hook.before = func(commits []store.Commit) {
		for i, change := range commits[0].State {
			if string(change.Key) == "m" {
				commits[0].State[i].Value = bytes.Clone(change.Value)
				commits[0].State[i].Value[32+8]++ // of the seed
			}
		}
	}
	commit(t, c, want.Blocks[3])
	_, err := Open(want.Genesis, hook)
	if !errors.Is(err, blockmeta.ErrCorrupt) || !strings.Contains(err.Error(), "the stored state of height 3 does not match block 4") {
		t.Errorf("got %v", err)
	}
}

// A chain that continues from a snapshot has no older blocks, and finds its head again after
// a restart.
func TestInstallSnapshot(t *testing.T) {
	want := testchain.TransferChain(4, 1)
	source := reopen(t, want.Genesis, store.NewMemory().Store)
	commit(t, source, want.Blocks[:3]...) // the state on disk is that of height 2
	db := store.NewMemory().Store
	c := reopen(t, want.Genesis, db)
	commit(t, c, want.Blocks[0])
	err := source.store.State(func(key, value []byte) error {
		return db.StageSnapshot(store.Change{Key: bytes.Clone(key), Value: bytes.Clone(value)})
	})
	if err != nil {
		t.Fatal(err)
	}
	header, digest := &want.Blocks[1].Header, want.Blocks[2].Header.State
	installed := false
	if err := c.InstallSnapshot(header, digest, func() { installed = true }); err != nil || !installed {
		t.Fatal(err)
	}
	for _, c := range []*Chain{c, reopen(t, want.Genesis, db)} {
		if height, _ := c.Height(); height != 2 || c.Head().Height != 2 || c.EarliestHeight() != 3 {
			t.Errorf("the head has height %d and %d, the earliest block %d", height, c.Head().Height, c.EarliestHeight())
		}
		if h, err := c.Header(2); err != nil || h.Hash() != want.Blocks[1].Header.Hash() {
			t.Errorf("the header of the snapshot: %v, %v", h, err)
		}
		if _, _, err := c.Block(1); errdefs.KindOf(err) != errdefs.Pruned {
			t.Errorf("a block below the snapshot: %v", err)
		}
		if _, err := c.BlockMeta(1); errdefs.KindOf(err) != errdefs.Pruned {
			t.Errorf("the metadata of a block below the snapshot: %v", err)
		}
	}
	commit(t, c, want.Blocks[2:]...)
	if c.State().Digest() != want.State.Digest() {
		t.Error("the state differs from that of the original chain")
	}
	digest[0]++
	if err := c.InstallSnapshot(header, digest, func() { t.Error("it was installed") }); err == nil {
		t.Error("a state with another digest is accepted")
	}
}

func TestHistory(t *testing.T) {
	want := testchain.FeatureChain()
	c := reopen(t, want.Genesis, store.NewMemory().Store)
	commit(t, c, want.Blocks...)
	for _, b := range want.Blocks {
		height := b.Header.Height
		for _, read := range []func(uint64) (*types.Block, *types.Certificate, error){c.Block, c.History.Block} {
			if got, certificate, err := read(height); err != nil || got.Header.Hash() != b.Header.Hash() || certificate.Block != b.Header.Hash() {
				t.Fatalf("block %d: %v", height, err)
			}
		}
		meta, err := c.BlockMeta(height)
		if err != nil || meta.Hash != b.Header.Hash() || meta.Seed != b.Seed {
			t.Errorf("the metadata of block %d: %+v, %v", height, meta, err)
		}
		if list, err := c.Participants(meta.Participants); err != nil || len(list) != len(b.Participants) {
			t.Errorf("the participants of block %d: %v, %v", height, list, err)
		}
		if set, err := c.ValidatorSet(b.Header.Validators); err != nil || set.Hash() != b.Set.Hash() {
			t.Errorf("the validators of block %d: %v", height, err)
		}
	}
	if _, _, err := c.Block(want.Next.Height); errdefs.KindOf(err) != errdefs.NotFound {
		t.Errorf("the next block: %v", err)
	}
	if _, err := c.ValidatorSet(types.Hash{1}); errdefs.KindOf(err) != errdefs.NotFound {
		t.Errorf("unknown validators: %v", err)
	}
	changes, err := c.ValidatorSetChanges(1, 100)
	if err != nil || len(changes) != len(want.ValidatorSetChanges(want.Next.Height)) {
		t.Errorf("%d changes of the validators, %v", len(changes), err)
	}
}

// A data directory that has lost the file with its first blocks, which Pebble does not detect,
// is not a pruned one.
func TestMissingFirstBlocks(t *testing.T) {
	want := testchain.TransferChain(5, 1)
	db := store.NewMemory().Store
	c := reopen(t, want.Genesis, db)
	commit(t, c, want.Blocks...)
	meta, err := c.BlockMeta(1)
	if err != nil {
		t.Fatal(err)
	}
	if err := db.PutMeta(store.Change{Key: blockmeta.ParticipantsKey(meta.Participants)}); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(want.Genesis, db); !errors.Is(err, blockmeta.ErrCorrupt) {
		t.Errorf("got %v", err)
	}
}
