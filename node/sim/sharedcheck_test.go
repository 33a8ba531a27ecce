package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

// gossipMint returns a mint as the second node has it in its pool. The chain is halted, so that it stays there.
func gossipMint(t *testing.T, n *Network) *types.Record {
	t.Helper()

	n.advance(t, 3*time.Second)
	n.Stop(2)
	n.Stop(3)

	mint := &types.Record{
		Type: types.Transfer, Time: StartTime.Add(n.Now()), Sender: types.Genesis, Receiver: types.KeyedAccount(n.w.Keys[0]), Amount: 7,
	}
	if err := n.Merge(0, mint.Finalize()); err != nil {
		t.Fatal(err)
	}
	n.advance(t, 3*sharedCheckInterval)

	pooled, err := n.Backend(1).Record(t.Context(), mint.ID())
	if err != nil {
		t.Fatal(err)
	}
	return pooled.Record.Record
}

// awaitShared returns a message of a type that nodes share.
func awaitShared[M types.SignedMessage](t *testing.T, n *Network) M {
	t.Helper()

	for range 10_000 {
		for _, value := range n.w.shared.values {
			shared, _ := value.(sharedMessage)
			if m, ok := shared.decoded.(M); ok {
				return m
			}
		}
		n.advance(t, time.Millisecond)
	}

	t.Fatalf("the nodes share no %T", *new(M))
	panic("unreachable")
}

func TestChangeInPlaceIsFound(t *testing.T) {
	for name, modify := range map[string]func(*testing.T, *Network){
		"an amount":  func(t *testing.T, n *Network) { gossipMint(t, n).Amount-- },
		"a vote":     func(t *testing.T, n *Network) { awaitShared[*types.Vote](t, n).Round++ },
		"a proposal": func(t *testing.T, n *Network) { awaitShared[*types.Proposal](t, n).Round++ },
		"an amount and the id": func(t *testing.T, n *Network) {
			mint := gossipMint(t, n)
			mint.Amount--
			mint.Finalize()
		},
	} {
		n := newTestNetwork(t, 1, nil)
		modify(t, n)
		if n.CheckShared() == nil {
			t.Errorf("%s: the change is not found at once", name)
		}

		// The chain may get past the value.
		n.Start(2)
		n.Start(3)
		_ = n.Advance(10 * time.Second)
		if n.CheckShared() == nil {
			t.Errorf("%s: the change is forgotten", name)
		}
	}
}

// The data of a decoded record is a part of its encoding, so both change together.
func TestChangeOfDataIsFound(t *testing.T) {
	key := types.NewPrivateKey([32]byte{1})
	self := types.KeyedAccount(key.Public())
	sent := (&types.Record{Type: types.Transfer, Sender: self, Receiver: self, Data: []byte("order")}).Sign(types.Hash{}, key)

	received, err := types.DecodeRecord(sent.Raw())
	if err != nil {
		t.Fatal(err)
	}
	var shared sharedValues
	shared.add([]*types.Record{received}, nil)

	if err := shared.findChange(); err != nil {
		t.Errorf("before the change: %v", err)
	}
	received.Data[0]++
	if shared.findChange() == nil {
		t.Error("the change is not found")
	}
}

func TestSharedValuesAreForgotten(t *testing.T) {
	n := newTestNetwork(t, 1, nil)
	gossipMint(t, n)
	n.Start(2)
	n.Start(3)
	n.advance(t, 30*time.Second)

	const messagesOfTwoHeights = 2 * 4 * 4
	isRecord := func(v sharedValue) bool { _, ok := v.(sharedRecord); return ok }
	if left := n.w.shared.values; slices.ContainsFunc(left, isRecord) || len(left) > messagesOfTwoHeights {
		t.Errorf("%d values remain: %v", len(left), left)
	}
}
