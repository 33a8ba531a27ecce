package network_test

import (
	"context"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation/replay"
)

const (
	maxState     = 100 << 20 // bytes
	blocksBefore = 3         // between two forks
)

// A network is forked again and again under load. Each fork starts with exactly the accounts that the
// original had after the block of the snapshot, and rejects the records of the original.
func TestForksUnderLoad(t *testing.T) {
	t.Parallel()

	d := newSampleDesign(t, "bench")
	d.Spec.Storage.KeepBlocks = new(int64)
	d.Spec.Consensus.MinBlockInterval.Duration = 20 * time.Millisecond // leaves processor time for the forks
	original, ctx := inprocess.Start(t, d, 0), t.Context()
	o := loadgen.Options{Rate: 300}
	for _, v := range original.Nodes {
		o.Nodes = append(o.Nodes, v.Addresses().API)
	}
	var err error
	if o.Keys, err = loadgen.Fund(ctx, o.Nodes[0], 100, 1000); err != nil {
		t.Fatal(err)
	}
	load, err := loadgen.Start(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	snapshots := map[uint64]*genesis.Snapshot{}
	for i := range 5 {
		node := original.Nodes[i%len(original.Nodes)]
		awaitHeight(t, node.Backend().Head()+blocksBefore, node)
		s, _, err := light.FetchSnapshot(ctx, node.Addresses().API, light.SnapshotOptions{Network: original.Genesis.Network(), MaxBytes: maxState})
		if err != nil {
			t.Fatal(err)
		}
		snapshots[s.Height] = s
		t.Run(fmt.Sprint("height ", s.Height), func(t *testing.T) { testFork(t, original, s) })
	}
	if stats, err := load.Stop(context.WithoutCancel(ctx)); err != nil || stats.Committed == 0 {
		t.Errorf("%d records are committed: %v", stats.Committed, err)
	}
	checkSnapshots(t, original, snapshots)
}

// testFork starts a network with the accounts of a snapshot.
func testFork(t *testing.T, original *inprocess.Network, s *genesis.Snapshot) {
	d := newSampleDesign(t, "bench")
	d.Spec.Validators, d.Snapshot = d.Spec.Validators[:1], s
	fork := inprocess.Start(t, d, 0)
	if fork.Genesis.Network() == original.Genesis.Network() {
		t.Fatal("the fork has the id of the original")
	}
	c := fork.Nodes[0].Dial()
	for _, a := range s.Accounts {
		b, err := c.Balance(t.Context(), a.Account)
		if err != nil || b.Balance != a.Balance || b.Nonce != a.Nonce {
			t.Fatalf("account %s has %d tokens and nonce %d, want %+v: %v", a.Account, b.Balance, b.Nonce, a, err)
		}
	}
	rejectRecords(t, c, original, s)
}

// rejectRecords submits the records of the original after the snapshot, and a mint of its time.
func rejectRecords(t *testing.T, c *client.Client, original *inprocess.Network, s *genesis.Snapshot) {
	backend := original.Nodes[0].Backend()
	awaitHeight(t, s.Height+1, original.Nodes[0])
	block, _, err := backend.Block(t.Context(), s.Height+1)
	if err != nil {
		t.Fatal(err)
	}
	mint := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: s.Accounts[0].Account, Amount: 1, Time: s.Time.Add(time.Millisecond)}
	for _, r := range append(block.Records, mint.Finalize()) {
		if err := c.Merge(t.Context(), r); err == nil {
			t.Errorf("the fork accepts record %s of the original: %+v", r.ID(), r)
		}
	}
}

// checkSnapshots re-executes the original, and compares the accounts after each block.
func checkSnapshots(t *testing.T, original *inprocess.Network, snapshots map[uint64]*genesis.Snapshot) {
	chain, err := replay.New(original.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	backend := original.Nodes[0].Backend()
	compared := 0
	for height := uint64(1); height <= backend.Head(); height++ {
		block, certificate, err := backend.Block(t.Context(), height)
		if err != nil {
			t.Fatal(err)
		}
		b := &replay.Block{Block: block, Certificate: certificate}
		if err := chain.Check(b); err != nil {
			t.Fatal(err)
		}
		if err := chain.Add(b); err != nil {
			t.Fatal(err)
		}
		if s := snapshots[height]; s != nil {
			compared++
			if !reflect.DeepEqual(s.Accounts, chain.State().Accounts()) {
				t.Errorf("the snapshot of height %d differs from the chain", height)
			}
		}
	}
	if compared != len(snapshots) {
		t.Errorf("%d snapshots of %d are compared", compared, len(snapshots))
	}
}
