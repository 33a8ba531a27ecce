package engine

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// stalledDisk blocks the next sync of the database until release is closed.
type stalledDisk struct {
	vfs.FS
	stallNext        chan struct{} // holds one: the next sync is to stall
	stalled, release chan struct{}
}

func newStalledDisk() *stalledDisk {
	return &stalledDisk{FS: vfs.NewMem(), stallNext: make(chan struct{}, 1), stalled: make(chan struct{}), release: make(chan struct{})}
}

func (d *stalledDisk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.Create(name, c)
	if err != nil || !strings.Contains(name, "/chain/") {
		return f, err
	}
	return stalledFile{f, d}, nil
}

type stalledFile struct {
	vfs.File
	disk *stalledDisk
}

func (f stalledFile) wait() {
	select {
	case <-f.disk.stallNext:
		close(f.disk.stalled)
		<-f.disk.release
	default:
	}
}

func (f stalledFile) Sync() error     { f.wait(); return f.File.Sync() }
func (f stalledFile) SyncData() error { f.wait(); return f.File.SyncData() }

// within fails the test if do does not return soon.
func within(t *testing.T, what string, do func()) {
	t.Helper()
	done := make(chan struct{})
	go func() { defer close(done); do() }()
	select {
	case <-done:
	case <-time.After(testTimeout):
		t.Fatalf("%s waits for the disk", what)
	}
}

// While the disk syncs a block, every read returns, and none shows that block.
func TestReadsDoNotWaitForTheDisk(t *testing.T) {
	w := prepareTestCluster(t, []uint64{1}, func(g *genesis.Genesis, _ []*config.Config) {
		g.Accounts = append(g.Accounts, genesis.Account{Account: testchain.Account("alice"), Balance: 100})
	})
	n, disk := w.nodes[0], newStalledDisk()
	var err error
	if n.data, err = store.OpenFS(disk, "/data", store.Identity{Network: w.genesis.Network(), Validator: n.key()}, nil); err != nil {
		t.Fatal(err)
	}
	release := sync.OnceFunc(func() { close(disk.release) })
	t.Cleanup(release) // before the network ends
	w.start(0)
	pay := func(nonce uint64) *types.Record {
		r := w.transfer("alice", testchain.Account("bob"), 10, nonce)
		if err := n.Merge(t.Context(), []*types.Record{r}); err != nil {
			t.Error(err)
		}
		return r
	}
	pay(0)
	if err := n.WaitBlock(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	disk.stallNext <- struct{}{}
	r := pay(1)
	<-disk.stalled

	within(t, "a balance", func() {
		b, err := n.Balance(t.Context(), testchain.Account("alice"))
		if err != nil || b.Head != 1 || b.Balance != 90 || b.Nonce != 1 || b.PendingNonce != 2 {
			t.Errorf("the balance is %+v, %v", b, err)
		}
	})
	within(t, "the status", func() {
		s, err := n.Status(t.Context())
		if err != nil || s.Height != 1 || s.Totals.Records != 1 || s.PoolSize != 1 {
			t.Errorf("the status is %+v, %v", s, err)
		}
	})
	within(t, "a record", func() {
		fate, err := n.Record(t.Context(), r.ID())
		if err != nil || fate.State != message.Pooled || fate.Head != 1 {
			t.Errorf("the record is %+v, %v", fate, err)
		}
	})
	within(t, "the lottery", func() {
		d, err := n.Draw(t.Context(), 0, 1)
		v, wrong := n.Validators(t.Context(), 0)
		if err != nil || wrong != nil || d.Height != 2 || v.Height != 2 {
			t.Errorf("the draw is of height %d and the validators of %d: %v, %v", d.Height, v.Height, err, wrong)
		}
	})
	within(t, "the verification of a vote", func() {
		vote := types.Vote{Validator: n.key(), Height: 3, Kind: types.Prevote}
		if err := n.receive(n.key(), p2p.KindVote, &p2p.Payload{Bytes: vote.Encode()}); err == nil || !strings.Contains(err.Error(), "signature") {
			t.Errorf("a vote without a signature: %v", err)
		}
	})
	within(t, "a new record", func() { pay(2) })
	within(t, "a record that is sent again", func() {
		if err := n.Merge(t.Context(), []*types.Record{r}); err != nil {
			t.Error(err)
		}
	})

	release()
	if err := n.WaitBlock(t.Context(), 3); err != nil {
		t.Fatal(err)
	}
	b, err := n.Balance(t.Context(), testchain.Account("alice"))
	if err != nil || b.Balance != 70 || b.Nonce != 3 {
		t.Errorf("afterwards the balance is %+v, %v", b, err)
	}
}
