package mining_test

import (
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// applyFaults returns a function that orders the faults again, so that they outlast a slow test.
func (n *testNetwork) applyFaults(t *testing.T, node *inprocess.Node, faults message.Faults) (renew func()) {
	c := node.Dial()
	faults.Test = "pools"
	faults.Duration = message.MaxFaultDuration

	renew = func() {
		_, err := c.SetFaults(t.Context(), n.Design.Authority, faults)
		must(t, err)
	}
	renew()

	return renew
}

// mineOne returns the number of records in the new block, which must get this height.
func (n *testNetwork) mineOne(t *testing.T, c *client.Client, height int) int {
	t.Helper()
	must(t, n.mine(t.Context(), 1, func() {}))

	// Mining does not wait for a node that is too slow to respond.
	var block message.Block
	await.NoError(t, "the node has the block", func() (err error) {
		block, err = c.Block(t.Context(), int64(height), client.BlockArgs{})
		return err
	})

	return len(block.Items)
}

func (n *testNetwork) account(i int) *client.Account {
	return client.NewAccount(topology.DevKey(i), n.view.ID, 0)
}

// The last node gets the records. Its stake is so small that another one proposes.
func TestBlockHasAllPooledRecords(t *testing.T) {
	t.Parallel()

	for _, situation := range suitetest.ByTier(t, []string{"delay"}, []string{"delay", "healthy", "stopped node"}) {
		t.Run(situation, func(t *testing.T) {
			t.Parallel()
			n := startValidators(t, 30, 30, 30, 20, 1)
			entry := n.Nodes[4]
			renew := func() {}

			switch situation {
			case "delay":
				delays := map[string]time.Duration{}
				for _, v := range n.Nodes[:4] {
					delays[v.Name] = time.Second
				}
				renew = n.applyFaults(t, entry, message.Faults{Delay: delays})
			case "stopped node":
				n.Nodes[3].Stop()
				n.view.Nodes[3].IsStopped = true
			}

			c, payer := entry.Dial(), n.account(0)
			for round := range suitetest.ByTier(t, 2, 30) {
				renew()
				for range 5 {
					must(t, c.Merge(t.Context(), payer.Transfer(client.AccountOf("shop"), 1)))
				}

				if got := n.mineOne(t, c, round+1); got != 5 {
					t.Fatalf("block %d has %d records, want 5", round+1, got)
				}
			}
		})
	}
}

func TestPoolsDoNotCrossPartition(t *testing.T) {
	suitetest.FullOnly(t, "waits for faults in real time")
	t.Parallel()
	n := startValidators(t, 1000, 1)
	major, minor := n.Nodes[0], n.Nodes[1]

	n.applyFaults(t, major, message.Faults{Disconnect: []string{minor.Name}})
	n.applyFaults(t, minor, message.Faults{Disconnect: []string{major.Name}})
	await.NoError(t, "the link is closed", func() error {
		s, err := minor.Backend().Status(t.Context())
		if err == nil && s.Peers > 0 {
			return errors.New("it is still open")
		}
		return err
	})

	must(t, minor.Dial().Merge(t.Context(), n.account(0).Transfer(client.AccountOf("shop"), 1)))
	if got := n.mineOne(t, major.Dial(), 1); got != 0 {
		t.Errorf("the block has %d records of a node that is cut off", got)
	}
}

// Each node refuses the record of the other, because its own has the nonce. That must not hold up the next record.
func TestRivalRecordsInPools(t *testing.T) {
	suitetest.FullOnly(t, "waits for faults in real time")
	t.Parallel()
	n := startValidators(t, 1000, 1)
	major, minor := n.Nodes[0].Dial(), n.Nodes[1].Dial()
	shop := client.AccountOf("shop")

	for i, other := range []int{1, 0} {
		delay := map[string]time.Duration{n.Nodes[other].Name: time.Second}
		n.applyFaults(t, n.Nodes[i], message.Faults{Delay: delay})
	}

	// On a slow host, one rival arrives first, and the other is rejected at once.
	_ = major.Merge(t.Context(), n.account(0).Transfer(shop, 1))
	_ = minor.Merge(t.Context(), n.account(0).Transfer(shop, 2))
	must(t, minor.Merge(t.Context(), n.account(1).Transfer(shop, 3)))

	if got := n.mineOne(t, major, 1); got != 2 {
		t.Errorf("the block has %d records, want one of the rivals and the third", got)
	}
}
