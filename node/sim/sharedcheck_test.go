package sim

import (
	"strings"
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
		for _, shared := range n.w.shared.messages {
			if m, ok := shared.decoded.(M); ok {
				return m
			}
		}
		n.advance(t, time.Millisecond)
	}

	t.Fatalf("the nodes share no %T", *new(M))
	panic("unreachable")
}

func TestChangeInPlaceIsNamed(t *testing.T) {
	for name, modify := range map[string]func(*testing.T, *Network){
		"an amount":  func(t *testing.T, n *Network) { gossipMint(t, n).Amount-- },
		"a vote":     func(t *testing.T, n *Network) { awaitShared[*types.Vote](t, n).Round++ },
		"a proposal": func(t *testing.T, n *Network) { awaitShared[*types.Proposal](t, n).Round++ },
		"before a consequence": func(t *testing.T, n *Network) {
			gossipMint(t, n).Amount--
			n.w.fail("the chain has forked")
		},
	} {
		n := newTestNetwork(t, 1, nil)
		modify(t, n)

		if err := n.Advance(2 * sharedCheckInterval); err == nil || !strings.Contains(err.Error(), "in place") {
			t.Errorf("%s: got %v", name, err)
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
	shared := sharedValues{ids: map[types.Hash]bool{}}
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
	if s := n.w.shared; len(s.records)+len(s.ids) > 0 || len(s.messages) > messagesOfTwoHeights {
		t.Errorf("%d records, %d ids and %d messages remain", len(s.records), len(s.ids), len(s.messages))
	}
}
