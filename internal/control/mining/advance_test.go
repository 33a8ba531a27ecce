package mining

import (
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const oldTime = types.Time(1000 * time.Hour)

// advanceBy mines one block after an advance, and returns how often that was stored.
func (n *fakeNetwork) advanceBy(t *testing.T, by time.Duration) (stores int, err error) {
	n.advance = &Advance{By: by, MaxAge: 2 * time.Hour, Store: func() (types.Time, error) {
		stores++
		return oldTime.Add(by), nil
	}}
	err = n.run(t.Context(), Progress{Blocks: 1})

	return stores, err
}

func TestAdvanceMinesUntilABlockHasTheNewTime(t *testing.T) {
	withNetwork(t, []uint64{5, 5}, func(t *testing.T, n *fakeNetwork) {
		newTime := message.Timestamp(oldTime.Add(time.Hour))
		n.beforePoll = func(int) {
			for _, node := range n.nodes {
				if node.status.Height == 6 { // that block was proposed before the advance
					node.status.HeadTime = newTime
				}
			}
		}

		stores, err := n.advanceBy(t, time.Hour)
		if last := n.progress[len(n.progress)-1]; err != nil || stores != 1 || last.Target != 7 || last.Time != newTime {
			t.Errorf("after %d stores, the run ends with %+v: %v", stores, last, err)
		}
	})
}

func TestHaltedChainIsNotAdvanced(t *testing.T) {
	withNetwork(t, []uint64{5}, func(t *testing.T, n *fakeNetwork) {
		n.nodes[0].status.Halt = &message.Halt{Reason: message.HaltNoQuorum}

		if stores, err := n.advanceBy(t, time.Hour); err == nil || stores > 0 {
			t.Errorf("%d stores: %v", stores, err)
		}
	})
}

func TestAdvanceExpiresNoWaitingRecord(t *testing.T) {
	mint := func(age time.Duration) *types.Record {
		r := client.Mint(client.AccountOf("shop"), 1)
		r.Time = oldTime.Add(-age)
		r.Finalize()
		return r
	}
	key := types.NewPrivateKey(types.Hash{3})
	signed := client.Transfer(client.AccountOf("shop"), 1, nil)
	signed.Time, signed.Sender = 1000, types.KeyedAccount(key.Public())
	signed.Sign(types.Hash{1}, key)

	for name, c := range map[string]struct {
		pool   []*types.Record
		by     time.Duration
		stores int
	}{
		"a new mint outlasts an hour": {[]*types.Record{signed, mint(0)}, time.Hour, 1},
		"an old one does not":         {[]*types.Record{mint(0), mint(time.Hour)}, time.Hour, 0},
		"none outlasts a day":         {[]*types.Record{mint(0)}, 24 * time.Hour, 0},
	} {
		withNetwork(t, []uint64{5, 5}, func(t *testing.T, n *fakeNetwork) {
			for _, node := range n.nodes {
				node.status.Time, node.status.HeadTime = message.Timestamp(oldTime), message.Timestamp(oldTime.Add(c.by))
			}
			n.nodes[1].setPool(c.pool...)
			n.nodes[1].status.PoolUnsigned = 1

			if stores, err := n.advanceBy(t, c.by); stores != c.stores || (err == nil) != (c.stores == 1) {
				t.Errorf("%s: %d stores: %v", name, stores, err)
			}
		})
	}
}

// In each case, only b has a mint that would expire.
func TestOnlyNodesThatGetBlocksHoldUpAnAdvance(t *testing.T) {
	mint := client.Mint(client.AccountOf("shop"), 1)
	mint.Time = oldTime
	mint.Finalize()

	for name, c := range map[string]struct {
		change func(b *message.Status)
		stores int
	}{
		"it is cut off":           {func(b *message.Status) { b.Halt = &message.Halt{Reason: message.HaltCutOff} }, 1},
		"it stores no blocks":     {func(b *message.Status) { b.VolumeFull = true }, 1},
		"it is stranded":          {func(b *message.Status) { b.Archive = &message.ArchiveStatus{MissingTo: 1} }, 1},
		"it only rejects records": {func(b *message.Status) { b.Warning = "the node rejects records" }, 0},
		"it lags":                 {func(b *message.Status) { b.Height-- }, 0},
	} {
		withNetwork(t, []uint64{5, 5}, func(t *testing.T, n *fakeNetwork) {
			for _, node := range n.nodes {
				node.status.Time, node.status.HeadTime = message.Timestamp(oldTime), message.Timestamp(oldTime.Add(24*time.Hour))
			}
			n.nodes[1].setPool(mint)
			n.nodes[1].status.PoolUnsigned = 1
			c.change(&n.nodes[1].status)

			if stores, err := n.advanceBy(t, 24*time.Hour); stores != c.stores || (err == nil) != (c.stores == 1) {
				t.Errorf("%s: %d stores: %v", name, stores, err)
			}
		})
	}
}
