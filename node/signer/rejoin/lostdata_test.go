package rejoin

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/parttest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

func aliceAndBob(t *testing.T, alice, bob uint64) *types.ValidatorSet {
	t.Helper()
	set, err := testchain.Genesis(map[string]uint64{"alice": alice, "bob": bob}).ValidatorSet()
	if err != nil {
		t.Fatal(err)
	}

	return set
}

func TestFindBlockLoss(t *testing.T) {
	const head = 5

	for name, c := range map[string]struct {
		self          string
		stake, signed uint64 // the stake of alice, of 99
		want          BlockLoss
	}{
		"it has never signed":          {"alice", 67, 0, NoLoss},
		"it signed at the next height": {"alice", 67, head + 1, NoLoss},
		"a quorum signed above":        {"alice", 67, head + 2, PermanentLoss},
		"two thirds signed above":      {"alice", 66, head + 2, RecoverableLoss},
		"a later validator did":        {"carol", 67, head + 2, RecoverableLoss},
	} {
		if got := FindBlockLoss(parttest.Key(c.self), aliceAndBob(t, c.stake, 99-c.stake), head, c.signed); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestMayHaveLostChain(t *testing.T) {
	bob := []types.PublicKey{parttest.Key("bob")}

	for name, c := range map[string]struct {
		self    string
		head    uint64
		awaited []types.PublicKey
		want    bool
	}{
		"a validator waits for a peer": {"alice", 1, bob, true},
		"it waits for none":            {"alice", 0, nil, false},
		"a full node without blocks":   {"carol", 0, bob, true},
		"a full node with blocks":      {"carol", 1, bob, false},
	} {
		if got := mayHaveLostChain(parttest.Key(c.self), aliceAndBob(t, 1, 1), c.head, c.awaited); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestIsBelowFloor(t *testing.T) {
	for name, c := range map[string]struct {
		message types.SignedMessage
		want    bool
	}{
		"a vote below":            {&types.Vote{Round: 2}, true},
		"a vote at the floor":     {&types.Vote{Round: 3}, false},
		"a proposal below":        {&types.Proposal{Round: 2}, true},
		"a proposal at the floor": {&types.Proposal{Round: 3}, false},
		"a candidate":             {&types.Candidate{}, false},
	} {
		if got := isBelowFloor(c.message, signer.Floor{Height: 1, Round: 3}); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
