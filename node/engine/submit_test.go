package engine

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// The limit of package loglimit.
const (
	logBurst    = 10
	logInterval = time.Minute
)

// transfer signs a transfer of a keyed account.
func (w *testCluster) transfer(from string, to types.Account, amount, nonce uint64) *types.Record {
	r := &types.Record{
		Type: types.Transfer, Sender: types.KeyedAccount(testKey(from).Public()), Receiver: to, Amount: amount,
		Nonce: nonce, Time: types.TimeOf(time.Now()),
	}
	return r.Sign(w.genesis.Network(), testKey(from))
}

func openTransfer(from, to types.Account, amount uint64) *types.Record {
	return &types.Record{Type: types.Transfer, Sender: from, Receiver: to, Amount: amount}
}

// A client that sends a record again gets no error.
func TestDuplicateRecordsAreAccepted(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withRule("pool.size >= 2"))
		n := w.nodes[0]
		w.mint(0, types.KeyedAccount(testKey("alice").Public()), 10)
		first := w.transfer("alice", openAccount(t, 1), 1, 0)
		for range 2 {
			if err := n.Merge(t.Context(), []*types.Record{first, first}); err != nil {
				t.Errorf("in the pool: %v", err)
			}
			w.waitSettled(0, 1, 2, 3)
		}
		for _, i := range []int{0, 3} {
			if err := w.nodes[i].Merge(t.Context(), []*types.Record{first}); err != nil {
				t.Errorf("in a block: %v", err)
			}
			if r, err := w.nodes[i].Record(t.Context(), first.ID()); err != nil || r.State != message.Committed || r.Height != 1 || r.Index != 1 {
				t.Errorf("its fate: %+v, %v", r, err)
			}
		}
		if b, _ := n.Balance(t.Context(), openAccount(t, 1)); b.Balance != 1 {
			t.Errorf("it was paid %d times", b.Balance)
		}
	})
}

// A record that cannot be paid for is dropped and logged, and its sender can query the reason.
func TestUnpayableRecordIsDropped(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, withRule("pool.size >= 2"))
		n := w.nodes[0]
		poor := openTransfer(openAccount(t, 8), openAccount(t, 1), 5)
		if err := n.Merge(t.Context(), []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 1), poor}); err != nil {
			t.Fatal(err)
		}
		w.waitHeight(1, 0)
		r, err := n.Record(t.Context(), poor.ID())
		if err != nil || r.State != message.Dropped || !strings.Contains(r.Reason, "amount is 5") {
			t.Errorf("its fate: %+v, %v", r, err)
		}
		if lines := n.log.count("record dropped"); lines != 1 || n.pool.DroppedTotal() != 1 {
			t.Errorf("%d lines, and %d records are dropped", lines, n.pool.DroppedTotal())
		}
		if _, err := n.Record(t.Context(), types.Hash{1}); err == nil {
			t.Error("an unknown record has a fate")
		}
		for range 1000 {
			if err := n.Merge(t.Context(), []*types.Record{openTransfer(openAccount(t, 8), openAccount(t, 1), 5)}); err != nil {
				t.Fatal(err)
			}
		}
		advanceTime(time.Second)
		if lines := n.log.count("record dropped"); lines > 2*logBurst {
			t.Errorf("a client wrote %d lines into the log", lines)
		}
	})
}

// A record that cannot be paid for, although the block had room for it, leaves the pools of all
// nodes with that block. Every node reports the reason.
func TestUnpayableRecordLeavesAllPools(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withRule("pool.size >= 4"))
		poor, chained := openTransfer(openAccount(t, 8), openAccount(t, 1), 5), openTransfer(openAccount(t, 1), openAccount(t, 2), 7)
		records := []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 7), poor, chained, openTransfer(openAccount(t, 9), openAccount(t, 1), 1)}
		if err := w.nodes[2].Merge(t.Context(), records); err != nil {
			t.Fatal(err)
		}
		for i, n := range w.nodes {
			w.waitHeight(1, i)
			if s := n.pool.Stats(); s.Size != 0 || s.Queued != 0 {
				t.Errorf("after the block the pool of node %d has %+v", i, s)
			}
			r, err := n.Record(t.Context(), poor.ID())
			if err != nil || r.State != message.Dropped || r.Reason != "amount is 5: the sender has 0" {
				t.Errorf("node %d reports %+v, %v", i, r, err)
			}
			if r, err := n.Record(t.Context(), chained.ID()); err != nil || r.State != message.Committed {
				t.Errorf("node %d reports %+v, %v of a record that the one before it pays for", i, r, err)
			}
		}
	})
}

// A record stays in the pool while another record of the pool pays for it.
func TestRecordFundedByPoolStays(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, withRule(neverRule))
		n := w.nodes[0]
		records := []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 7), openTransfer(openAccount(t, 1), openAccount(t, 2), 7), openTransfer(openAccount(t, 3), openAccount(t, 2), 7)}
		if err := n.Merge(t.Context(), records); err != nil {
			t.Fatal(err)
		}
		if err := n.callAndWait(t.Context(), func() { n.builder.DropUnpayable(&types.Block{}) }); err != nil {
			t.Fatal(err)
		}
		if !n.pool.Has(records[0].ID()) || !n.pool.Has(records[1].ID()) || n.pool.Has(records[2].ID()) {
			t.Errorf("%d of 3 records are left, want the first two", n.pool.Stats().Size)
		}
	})
}

// A node reports at once what keeps a record out of the next block, and all nodes report
// the same.
func TestRecordReportsWaitReason(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withRule(neverRule))
		payable, poor := openTransfer(types.Genesis, openAccount(t, 1), 7), openTransfer(openAccount(t, 8), openAccount(t, 1), 5)
		gap := w.transfer("alice", openAccount(t, 1), 1, 3)
		if err := w.nodes[0].Merge(t.Context(), []*types.Record{payable, poor, gap, w.transfer("alice", openAccount(t, 1), 1, 0)}); err != nil {
			t.Fatal(err)
		}
		advanceTime(time.Second)
		for i, n := range w.nodes {
			for _, c := range []struct {
				record *types.Record
				want   string
			}{
				{payable, ""},
				{poor, "amount is 5: the sender has 0 after block 0"},
				{gap, "nonce is 3: the record waits for one of its signer with nonce 1"},
			} {
				if r, err := n.Record(t.Context(), c.record.ID()); err != nil || r.State != message.Pooled || r.Reason != c.want {
					t.Errorf("node %d reports %+v, %v, want the reason %q", i, r, err, c.want)
				}
			}
		}
	})
}

// Records in the pool are sent to a peer after its link was down.
func TestPoolIsSentToNewPeers(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withRule(neverRule))
		w.setPartitioned([]int{3}, []int{0, 1, 2}, true)
		records := make([]*types.Record, 2007)
		for i := range records {
			records[i] = openTransfer(types.Genesis, openAccount(t, 1), 1)
		}
		if err := w.nodes[0].Merge(t.Context(), records); err != nil {
			t.Fatal(err)
		}
		advanceTime(time.Second)
		if n := w.nodes[3].PoolSize().Records; n != 0 {
			t.Fatalf("%d records crossed a cut", n)
		}
		w.setDisconnected(0, 3, false)
		w.waitFor("the pool has the records", func() bool { return w.nodes[3].PoolSize().Records == len(records) })
	})
}

// Invalid messages are dropped and cause few log lines.
func TestInvalidMessagesDoNotFloodLog(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.stop(3)
		s := &scriptedPeer{}
		w.runScript(3, s)
		kinds := []p2p.Kind{
			p2p.KindProposal, p2p.KindVote, p2p.KindCandidate, p2p.KindPass, p2p.KindRoundStatus, p2p.KindRecords, p2p.KindRecordsRequest,
			p2p.KindRecordsResponse, p2p.KindBlocksRequest, p2p.KindBlocksResponse, p2p.KindStatus,
		}
		for range 100 {
			for _, kind := range kinds {
				s.send(w.nodes[0].key(), kind, []byte("rubbish"))
			}
			far := types.Vote{Kind: types.Prevote, Height: 1, Validator: s.node.key()} // not signed
			s.send(w.nodes[0].key(), p2p.KindVote, far.Encode())
			s.send(w.nodes[0].key(), p2p.KindStatus, (&peers.Status{Height: types.MaxHeight + 1}).Encode())
		}
		w.commitBlocks(3, 0, 1, 2)
		if lines := w.nodes[0].log.count("invalid message"); lines == 0 || lines > logBurst {
			t.Errorf("%d lines were logged", lines)
		}
		if n := testutil.ToFloat64(w.nodes[0].metrics.invalidMessages); n != 1300 {
			t.Errorf("%v messages were counted", n)
		}
		advanceTime(logInterval)
		s.send(w.nodes[0].key(), p2p.KindVote, []byte("rubbish"))
		advanceTime(10 * latency)
		if last := w.nodes[0].log.last(); last["suppressed"] != int64(1300-logBurst) {
			t.Errorf("the next event is %v", last)
		}
	})
}

// A node that is behind refers clients to other nodes.
func TestMergeDuringBlockSync(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(20, 0, 1, 2, 3)
		w.stop(3)
		w.loseDisk(3)
		for _, n := range w.nodes[:3] {
			n.links.setDropMessage(dropKinds([]p2p.Kind{p2p.KindBlocksResponse}, 3))
		}
		w.start(3)
		advanceTime(7 * time.Second)
		err := w.nodes[3].Merge(t.Context(), []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 1)})
		if errdefs.KindOf(err) != errdefs.Unavailable {
			t.Errorf("%v", err)
		}
		for _, n := range w.nodes[:3] {
			n.links.setDropMessage(nil)
		}
		w.waitHeight(20, 3)
		w.mint(3, openAccount(t, 1), 1)
	})
}
