package client_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/types"
)

// offeredTime returns the time that a node hands out for a mint.
func offeredTime(t *testing.T, c *client.Client) types.Time {
	t.Helper()

	status, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	offered, err := types.ParseTime(status.RecordTime)
	if err != nil {
		t.Fatalf("recordTime %v", err)
	}
	return offered
}

func TestEachNodeOffersItsOwnMicroseconds(t *testing.T) {
	t.Parallel()
	const nodes = 3
	network := inprocess.Start(t, newDesign(t, nodes, atOnce), 0)

	owners := map[types.Time]string{}
	for _, node := range network.Nodes {
		c := node.Dial()
		for range 10 {
			remainder := offeredTime(t, c) / types.Time(time.Microsecond) % nodes
			if owner, isTaken := owners[remainder]; isTaken && owner != node.Name {
				t.Fatalf("%s and %s offer times with the remainder %d", owner, node.Name, remainder)
			}
			owners[remainder] = node.Name
		}
	}
}

// A gateway may repeat a merge on a node that lacks the block. After a refusal, the client would send a new mint.
func TestMintOfPrunedBlockIsNoError(t *testing.T) {
	t.Parallel()
	network := inprocess.Start(t, newDesign(t, 1, atOnce), 0)
	node := network.Nodes[0]

	mint := client.Mint(shop, 7)
	mint.Time = offeredTime(t, node.Dial())
	if err := node.Dial().Merge(t.Context(), mint.Finalize()); err != nil {
		t.Fatal(err)
	}
	awaitPool(t, node, 0) // it is in block 1

	network.MintUntil(3)
	node.Stop()
	if err := node.PruneFirstBlock(); err != nil {
		t.Fatal(err)
	}
	node.Start()
	network.AwaitConnected()

	if err := node.Dial().Merge(t.Context(), mint); err != nil {
		t.Fatal(err)
	}
	network.MintUntil(5)
	wantBalance(t, connect(t, node.Addresses().API), shop, 7)
}

// No mint is sent until each has its record, so none can have waited for the requests of another.
func TestConcurrentMintsTakeNoTurns(t *testing.T) {
	t.Parallel()
	const mints = 20
	_, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)

	made := make(chan struct{}, mints)
	release := make(chan struct{})
	options := client.SendOptions{OnPending: func(client.Pending) error {
		made <- struct{}{}
		select {
		case <-release:
		case <-t.Context().Done():
		}
		return nil
	}}

	var calls sync.WaitGroup
	for range mints {
		calls.Go(func() { _, _ = n.Send(t.Context(), client.Mint(shop, 1), options) }) // the balance shows the results
	}
	await.NoError(t, "each call has made its record", func() error {
		if len(made) < mints {
			return fmt.Errorf("%d have", len(made))
		}
		return nil
	})

	close(release)
	calls.Wait()
	wantBalance(t, n, shop, mints)
}
