package client_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Clients that share a height tracker have monotonic reads: a node that is behind responds only when it
// has the block that another node has shown.
func TestHeightTracker(t *testing.T) {
	ahead, behind := newFakeBackend(), newFakeBackend()
	behind.balance = func(types.Account) message.Balance {
		return message.Balance{Account: types.Genesis, Head: behind.Head()}
	}
	var seen client.HeightTracker
	first, ctx := dial(t, ahead, client.Options{HeightTracker: &seen})
	second, _ := dial(t, behind, client.Options{HeightTracker: &seen})

	if b, err := second.Balance(ctx, types.Genesis); err != nil || b.Head != 0 {
		t.Fatalf("where nothing was seen, a read sees what there is: %+v, %v", b, err)
	}
	a := newAccount(1)
	r := a.Transfer(newAccount(2).Address(), 1)
	ahead.commit(r)
	ahead.commit()
	if got, err := first.Record(ctx, r.ID()); err != nil || got.Head != 2 || seen.Height() != 2 {
		t.Fatalf("%+v, %v; seen: %d", got, err, seen.Height())
	}
	response := make(chan message.Balance, 1)
	go func() {
		b, err := second.Balance(ctx, types.Genesis)
		if err != nil {
			t.Error(err)
		}
		response <- b
	}()
	behind.commit(r)
	select {
	case b := <-response:
		t.Fatalf("block 2 was seen, and this is as of block %d", b.Head)
	case <-time.After(20 * time.Millisecond): // long enough for most wrong responses
	}
	behind.commit()
	if b := <-response; b.Head != 2 {
		t.Errorf("block 2 was seen, and this is as of block %d", b.Head)
	}
}

// Every response or event with a height advances the height tracker, which never goes back.
func TestHeightTrackerObservesReads(t *testing.T) {
	f := newFakeBackend()
	r := newAccount(1).Transfer(newAccount(2).Address(), 1)
	f.commit(r)
	f.balance = func(types.Account) message.Balance { return message.Balance{Account: types.Genesis, Head: 1} }
	for name, look := range map[string]func(*client.Client) error{
		"balance": func(c *client.Client) error { _, err := c.Balance(t.Context(), types.Genesis); return err },
		"record":  func(c *client.Client) error { _, err := c.Record(t.Context(), r.ID()); return err },
		"proof":   func(c *client.Client) error { _, err := c.Proof(t.Context(), r.ID()); return err },
		"block":   func(c *client.Client) error { _, err := c.Block(t.Context(), -1, client.BlockArgs{}); return err },
		"blocks":  func(c *client.Client) error { _, err := c.Blocks(t.Context(), client.BlocksArgs{}); return err },
		"winners": func(c *client.Client) error { _, err := c.Winners(t.Context(), 1); return err },
	} {
		var seen client.HeightTracker
		c, _ := dial(t, f, client.Options{HeightTracker: &seen})
		if err := look(c); err != nil || seen.Height() != 1 {
			t.Errorf("%s: height %d was seen (%v)", name, seen.Height(), err)
		}
	}

	var seen client.HeightTracker
	c, ctx := dial(t, f, client.Options{HeightTracker: &seen})
	sub, err := c.Subscribe(ctx, message.TopicWinners)
	if err != nil {
		t.Fatal(err)
	}
	f.commit()
	<-sub.Events
	if seen.Observe(1); seen.Height() != 2 {
		t.Errorf("the subscription delivered block 2, but the tracked height is %d", seen.Height())
	}
}
