package client_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// followError returns the error that ends a sequence.
func followError(ctx context.Context, n *client.Network, o client.FollowOptions) error {
	for _, err := range n.Follow(ctx, o) {
		if err != nil {
			return err
		}
	}
	return nil
}

// follow returns a function that reads the next record, and checks its amount.
func follow(t *testing.T, n *client.Network, o client.FollowOptions) func(amount uint64) message.CommittedRecord {
	next, stop := iter.Pull2(n.Follow(t.Context(), o))
	t.Cleanup(stop)

	return func(amount uint64) message.CommittedRecord {
		t.Helper()

		r, err, _ := next()
		if err != nil || r.Record.Amount != amount {
			t.Fatalf("got %+v, %v; want the amount %d", r.Record.Record, err, amount)
		}
		return r
	}
}

func TestFollowAndHistoryAcrossNodes(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 4, atOnce)
	n := connect(t, urls...)

	// The reader falls behind by more than its buffer, and then its node stops.
	read := follow(t, n, client.FollowOptions{Account: shop})
	var want []types.Hash
	for amount := uint64(1); amount <= 12; amount++ {
		want = append(want, pay(t.Context(), n, amount).want(t, client.Committed, "").ID)

		switch amount {
		case 1:
			read(1)
			resultOf(n.Mint(t.Context(), payerAccount, 99)).want(t, client.Committed, "")
		case 10:
			nodes.Nodes[0].Stop()
		}
	}
	for amount := uint64(2); amount <= 12; amount++ {
		read(amount)
	}

	var got []types.Hash
	for page := (client.HistoryArgs{Limit: 5}); got == nil || page.Cursor != ""; {
		history, err := n.History(t.Context(), shop, page)
		if err != nil {
			t.Fatal(err)
		}

		for _, r := range history.Records {
			got = slices.Insert(got, 0, r.ID)
		}
		page.Cursor = history.Next
	}
	if !slices.Equal(got, want) {
		t.Errorf("history: got %v, want %v", got, want)
	}
}

func TestFollowResumesWithinBlock(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)

	account := client.NewAccount(payer, n.ID(), 0)
	nodes.Nodes[0].Dial().Merge(t.Context(), account.Transfer(shop, 1), account.Transfer(shop, 2))
	first := follow(t, n, client.FollowOptions{})(1)
	pay(t.Context(), n, 3)

	read := follow(t, n, client.FollowOptions{From: first.Height, Index: first.Index + 1})
	read(2)
	read(3)

	prunedURL := startRelay(t, urls[0], pruned).url
	follow(t, connect(t, prunedURL, urls[0]), client.FollowOptions{})(1)

	allPruned := connect(t, prunedURL, startRelay(t, urls[0], pruned).url)
	err := followError(t.Context(), allPruned, client.FollowOptions{})
	if e, ok := errors.AsType[*client.Error](err); !ok || e.Status != message.StatusNotFound {
		t.Errorf("pruned: got %v", err)
	}

	go n.Close()
	if err := followError(t.Context(), n, client.FollowOptions{}); !errors.Is(err, client.ErrClosed) {
		t.Errorf("closed: got %v", err)
	}
}

// Without heights, pruning would overtake the stored position of a quiet account.
func TestFollowReportsHeightsWithoutRecords(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)

	pay(t.Context(), n, 1).want(t, client.Committed, "")
	last := resultOf(n.Mint(t.Context(), payerAccount, 1)).want(t, client.Committed, "").Height

	var events []string
	errLast := &client.Error{Status: message.StatusNotFound} // must not be taken for that of a node
	o := client.FollowOptions{Account: shop, OnHeight: func(height uint64) error {
		events = append(events, fmt.Sprint("height ", height))
		if height == last {
			return errLast
		}
		return nil
	}}

	for r, err := range connect(t, urls[0], urls[0]).Follow(t.Context(), o) {
		events = append(events, fmt.Sprint("record ", r.Height, " ", errors.Is(err, errLast)))
	}
	if want := []string{"record 1 false", "height 1", "height 2", "record 0 true"}; !slices.Equal(events, want) {
		t.Errorf("got %q, want %q", events, want)
	}
}

// A node that has lost its peers still responds, and accepts records.
func TestIsolatedNodeIsLeft(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 4, atOnce)
	n := connect(t, urls...)

	read := follow(t, n, client.FollowOptions{})
	pay(t.Context(), n, 1)
	read(1)

	isolated := nodes.Nodes[0].Dial()
	faults := message.Faults{Test: "isolate", Disconnect: nodes.Design.Names()[1:], Duration: message.MaxFaultDuration}
	if _, err := isolated.SetFaults(t.Context(), nodes.Design.Authority, faults); err != nil {
		t.Fatal(err)
	}

	done := startPayment(t.Context(), n, 2)
	read(2)
	paid := (<-done).want(t, client.Committed, "")

	if status, err := isolated.Status(t.Context()); err != nil || status.Height >= paid.Height {
		t.Errorf("the client has waited for the isolated node: height %d, %v", status.Height, err)
	}
}
