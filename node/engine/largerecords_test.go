package engine

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// newDataCluster returns three validators that allow the most data. The first two are a quorum.
func newDataCluster(t *testing.T, when string, maxBytes int) *testCluster {
	return newTestCluster(t, []uint64{40, 40, 20}, func(g *genesis.Genesis, configs []*config.Config) {
		g.Params.MaxDataBytes = types.MaxDataBytes
		g.ProtocolVersion = g.Params.LowestVersion()
		g.Accounts = []genesis.Account{{Account: testchain.Account("notary"), Balance: 1}}

		for _, c := range configs {
			c.Builder.When = when
			c.Builder.MaxRecords = types.MaxBlockRecords
			c.Builder.MaxBytes = maxBytes
		}
	})
}

// mergeLargeRecords submits transfers with the most data to the first node.
func (w *testCluster) mergeLargeRecords(count int) {
	w.t.Helper()
	key, network := testKey("notary"), w.genesis.Network()

	records := make([]*types.Record, count)
	for i := range records {
		r := &types.Record{
			Type: types.Transfer, Sender: types.KeyedAccount(key.Public()), Receiver: openAccount(w.t, 1),
			Time: w.genesis.Time, Nonce: uint64(i), Data: make([]byte, types.MaxDataBytes),
		}
		records[i] = r.Sign(network, key)
	}

	for batch := range slices.Chunk(records, 100) {
		if err := w.nodes[0].Merge(w.t.Context(), batch); err != nil {
			w.t.Fatal(err)
		}
	}
}

func TestRecordLargerThanBuilderLimit(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newDataCluster(t, "pool.size >= 1", types.MaxRecordBytes)
		w.mergeLargeRecords(3)

		if head := w.waitSettled(0, 1, 2); head != 3 {
			t.Errorf("three records took %d blocks", head)
		}
	})
}

// The largest block passes through record fetch, the lock and block sync. The links check the size of each message.
func TestFullBlockOfLargeRecords(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newDataCluster(t, "pool.size >= 2000", types.MaxBlockBytes)
		w.stop(2)
		w.nodes[0].setLostKind(p2p.KindRecords)

		w.mergeLargeRecords(2000)
		w.waitHeight(1, 0, 1)
		w.start(2)
		w.waitHeight(1, 2)

		lock, err := w.nodes[1].data.SignState.Load(store.LastLock)
		if err != nil || len(lock) < types.MaxBlockBytes || len(lock) > store.MaxSignBytes {
			t.Errorf("the lock has %d bytes: %v", len(lock), err)
		}
	})
}
