package peering

import (
	"testing"

	"github.com/posnet/posnet/internal/basics/clock"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

func TestRecoveryOfDroppedMessagesIsLimited(t *testing.T) {
	var d Dropped
	tracker := peers.NewTracker(clock.System{})
	expect := func(head uint64, wantFetch bool, wantAsked int) {
		t.Helper()
		if fetch, ask := d.Recover(head, tracker); fetch != wantFetch || len(ask) != wantAsked {
			t.Errorf("got fetch=%v and %d peers to ask, want %v and %d", fetch, len(ask), wantFetch, wantAsked)
		}
	}

	for i := range byte(10) {
		peer := types.PublicKey{i}
		tracker.Connect(peer)
		tracker.RaiseHeight(peer, 14)
		if !d.Add(peer, 15) || d.Add(peer, 15) {
			t.Error("only the first message of a height must count as new")
		}
	}
	expect(10, true, 0)

	d.OnCommit(14)
	expect(14, false, maxAskedPeers)
	expect(14, false, 0)
	if d.OnCommit(15) {
		t.Error("messages of a committed height remain")
	}

	liar := types.PublicKey{0}
	d.Add(liar, 1000)
	expect(15, false, 1)
	expect(15, false, 0)

	tracker.RaiseHeight(liar, 999)
	tracker.BlocksFailed(liar)
	expect(15, false, 0)

	d.OnDisconnect(liar)
	if d.OnCommit(16) {
		t.Error("the claim of a disconnected peer remains")
	}
}
