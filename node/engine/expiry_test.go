package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// withSlowRule sets a builder rule that is evaluated every minute.
func withSlowRule(rule string) func(*genesis.Genesis, []*config.Config) {
	return func(_ *genesis.Genesis, nodes []*config.Config) {
		for _, c := range nodes {
			c.Builder.When, c.Builder.Interval = rule, config.Duration(time.Minute)
		}
	}
}

// A record that was included stays included once when its id has left the state.
func TestUnsignedRecordIsNotReplayed(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withSlowRule("pool.size >= 1"))
		r := openTransfer(types.Genesis, openAccount(t, 1), 5)
		if err := w.nodes[0].Merge(t.Context(), []*types.Record{r}); err != nil {
			t.Fatal(err)
		}
		w.waitHeight(1, 0, 1, 2, 3)
		advanceTime(3 * time.Hour)
		w.mint(0, openAccount(t, 2), 1)
		w.waitHeight(2, 0, 1, 2, 3)
		for i, n := range w.nodes {
			if err := n.Merge(t.Context(), []*types.Record{r}); err != nil {
				t.Errorf("sent again to node %d: %v", i, err)
			}
		}
		w.mint(0, openAccount(t, 2), 1)
		w.waitHeight(3, 0, 1, 2, 3)
		if b, err := w.nodes[0].Balance(t.Context(), openAccount(t, 1)); err != nil || b.Balance != 5 {
			t.Errorf("the balance is %d, want 5: %v", b.Balance, err)
		}
	})
}

// A transfer stays in the pools while the mint that funds it waits for the limit of unsigned
// records per second.
func TestTransferWaitsForItsMint(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, func(g *genesis.Genesis, configs []*config.Config) {
			g.Params.MaxUnsignedPerSecond = 1
			withRule("pool.size >= 1")(g, configs)
		})
		paid := w.transfer("alice", openAccount(t, 2), 5, 0)
		records := []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 1), openTransfer(types.Genesis, paid.Sender, 5), paid}
		if err := w.nodes[0].Merge(t.Context(), records); err != nil {
			t.Fatal(err)
		}
		w.waitHeight(2, 0, 1, 2, 3)
		for i, n := range w.nodes {
			if r, err := n.Record(t.Context(), paid.ID()); err != nil || r.State != message.Committed || r.Height != 2 {
				t.Errorf("node %d reports %+v, %v", i, r, err)
			}
		}
	})
}
