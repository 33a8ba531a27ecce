package voteaudit_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/engine/voteaudit"
	"github.com/posnet/posnet/node/types"
)

var forged = &types.Header{Height: 5}

func key(name byte) types.PublicKey { return types.NewPrivateKey(types.Hash{name}).Public() }

// validators are a, b, c and d. Without a and b, the stake is exactly two thirds, which is no quorum.
func validators(t *testing.T) *types.ValidatorSet {
	var list []types.Validator
	for name, stake := range map[byte]uint64{'a': 1, 'b': 2, 'c': 3, 'd': 3} {
		list = append(list, types.Validator{Name: string(name), Key: key(name), VRFKey: key(name + 10), Stake: stake})
	}

	set, err := types.NewValidatorSet(list)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// observe adds votes at height 5, such as "av0x": validator, pre(v)ote or pre(c)ommit, round, and the block. That is
// nil for "-", and forged for "!".
func observe(a *voteaudit.Auditor, set *types.ValidatorSet, votes string) {
	kinds := map[byte]types.VoteKind{'v': types.Prevote, 'c': types.Precommit}
	blocks := map[byte]types.Hash{'x': {1}, 'y': {2}, '!': forged.Hash()}

	for v := range strings.FieldsSeq(votes) {
		a.Observe(&types.Vote{Validator: key(v[0]), Kind: kinds[v[1]], Height: 5, Round: uint32(v[2] - '0'), Block: blocks[v[3]]}, set)
	}
}

func describe(a *voteaudit.Auditor, set *types.ValidatorSet) (text string) {
	for _, f := range a.Findings() {
		v, _ := set.ByKey(f.Validator)
		text += fmt.Sprintf("%s at %d %s.", v.Name, f.Height, f.Reason)
	}
	return text
}

func TestRules(t *testing.T) {
	const noQuorum = "d at 5 has sent a precommit for a block without a quorum of prevotes: in round 0, 3 of 9 stake has prevoted otherwise."

	for votes, want := range map[string]string{
		"dc0x":                     "",
		"bv0- dc0x":                "",
		"av0- bv0- dc0-":           "",
		"av0- bv0- dv0x":           "",
		"av0- bv0- dc1x":           "",
		"ac0- bc0- dc0x":           "",
		"av0- bv0- av0x dc0x":      "",
		"av0- zv0- dc0x":           "",
		"av0- bv0- dc0x":           noQuorum,
		"av0- av0- bv0y cv0x dc0x": noQuorum,

		"dv0! dc0!":      "d at 5 has sent a prevote for a block with a flaw.",
		"av0- av0x dc1!": "d at 5 has sent a precommit for a block with a flaw.",
	} {
		var a voteaudit.Auditor
		set := validators(t)
		a.AddForged(forged, "a flaw", set)
		observe(&a, set, votes)
		a.Commit(6)

		if got := describe(&a, set); got != want {
			t.Errorf("%s: got %q, want %q", votes, got, want)
		}
	}
}

func TestLateVotesCountForOneBlock(t *testing.T) {
	for head, isFound := range map[uint64]bool{5: true, 6: false} {
		var a voteaudit.Auditor
		set := validators(t)
		observe(&a, set, "av0- bv0-")
		a.Commit(head)
		observe(&a, nil, "dc0x")
		a.Commit(7)

		if got := describe(&a, set); (got != "") != isFound {
			t.Errorf("with a vote after block %d, the findings are %q", head, got)
		}
	}
}

func TestFailedRoundNeedsNoCommit(t *testing.T) {
	var a voteaudit.Auditor
	set := validators(t)
	observe(&a, set, "av0- bv0- dc0x av1-")

	if got := describe(&a, set); !strings.HasPrefix(got, "d at 5 has sent a precommit") {
		t.Errorf("the findings are %q", got)
	}
}
