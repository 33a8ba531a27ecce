package rounds

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestSurplusVoteCountsAfterTheCommit(t *testing.T) {
	f := newFixture(t)
	late := f.newVote(types.Precommit, 0, f.commit(0), "alice")
	f.begin(2)
	f.Arrived(keyOf("alice"), late, nil)

	if got := f.round(1, 0).Precommits; voters(got) != "[bob carol dave alice?]" || got.BlockStake != 100 {
		t.Errorf("got %+v", got)
	}
}

// alice is faulty. She must not be able to change the row of another validator, or to be accused without proof.
func TestPeerAffectsOnlyItsOwnRow(t *testing.T) {
	alice, carol := keyOf("alice"), keyOf("carol")
	prevote := func(f *fixture, voter string, block byte) *types.Vote {
		return f.newVote(types.Prevote, 0, types.Hash{block}, voter)
	}

	for name, tt := range map[string]struct {
		play func(f *fixture)
		want string
	}{
		"she forges a vote": {func(f *fixture) { f.Arrived(alice, prevote(f, "carol", 1), f.validators) }, "[]"},
		"she relays one":    {func(f *fixture) { f.Verified(alice, prevote(f, "carol", 1), f.validators) }, "[carol']"},
		"a stranger votes":  {func(f *fixture) { f.Arrived(keyOf("eve"), prevote(f, "eve", 1), f.validators) }, "[]"},

		"she sends a damaged copy of a vote": {func(f *fixture) {
			f.Arrived(carol, prevote(f, "carol", 1), f.validators)
			f.Refuted(alice, prevote(f, "carol", 1))
		}, "[carol?]"},
		"her own signature is invalid": {func(f *fixture) {
			f.Arrived(alice, prevote(f, "alice", 1), f.validators)
			f.Refuted(alice, prevote(f, "alice", 1))
		}, "[]"},
		"she retracts a verified vote": {func(f *fixture) {
			f.Verified(alice, prevote(f, "alice", 1), f.validators)
			f.Refuted(alice, prevote(f, "alice", 1))
		}, "[alice]"},
		"two unverified votes": {func(f *fixture) {
			f.Arrived(alice, prevote(f, "alice", 1), f.validators)
			f.Arrived(alice, prevote(f, "alice", 2), f.validators)
		}, "[alice?]"},
		"only the second is verified": {func(f *fixture) {
			f.Arrived(alice, prevote(f, "alice", 1), f.validators)
			f.Verified(alice, prevote(f, "alice", 2), f.validators)
		}, "[alice]"},
		"evidence": {func(f *fixture) {
			f.Arrived(alice, prevote(f, "alice", 1), f.validators)
			f.Equivocated(carol, types.ProposalSignature{Block: types.Hash{1}}, prevote(f, "alice", 2), f.validators)
		}, "[alice alice']"},
		"three verified votes": {func(f *fixture) {
			for block := range byte(3) {
				f.Verified(alice, prevote(f, "alice", block), f.validators)
			}
		}, "[alice alice]"},
	} {
		f := newFixture(t)
		f.start()
		tt.play(f)

		if got := f.round(1, 0).Prevotes; voters(got) != tt.want || got.Stake > 30 {
			t.Errorf("%s: got %s with a stake of %d, want %s", name, voters(got), got.Stake, tt.want)
		}
	}
}

func TestOnlyTheProposerProposes(t *testing.T) {
	f := newFixture(t)
	intrude := func(variant int) {
		p := f.proposal(0, variant)
		p.Validator = keyOf("dave")
		f.receive(p)
		f.receive(&types.Pass{Height: 1, Validator: keyOf("dave")})
	}

	intrude(1) // before the recorder knows the proposer
	f.start()
	intrude(2)
	f.timeOut(consensus.ProposeTimer)
	f.fail(0)

	if r := f.round(1, 0); r.Reason != message.RoundNoProposal || len(r.Proposals) != 0 || r.PassMs != nil || r.Detail != "" {
		t.Errorf("got %+v", r)
	}
}

func TestDroppedVoteIsNotMissing(t *testing.T) {
	f := newFixture(t)
	f.Arrived(keyOf("alice"), &types.Vote{Kind: types.Prevote, Height: 9, Validator: keyOf("alice")}, nil)

	for _, height := range []uint64{9, 10} {
		f.begin(height)
		f.start()
		f.timeOut(consensus.ProposeTimer)
		f.fail(0)
	}

	if r := f.round(10, 0); len(r.Unrecorded) != 0 || r.Reason != message.RoundNoProposal {
		t.Errorf("the next height has %+v", r)
	}

	const far = futureRoundsKept + 2
	f.vote(types.Prevote, far, null, "carol", "dave")
	if r := f.round(10, far); !slices.Equal(slices.Sorted(slices.Values(r.Unrecorded)), []string{"carol", "dave"}) {
		t.Errorf("after a skip, the round has %+v", r)
	}
}

func TestDroppedProposalAccusesNoOne(t *testing.T) {
	f := newFixture(t)
	f.Arrived(keyOf("alice"), &types.Proposal{Height: 9, Validator: keyOf("alice")}, nil)
	f.begin(9)
	f.start()
	f.timeOut(consensus.ProposeTimer)
	f.fail(0)

	if r := f.round(9, 0); r.Reason != message.RoundMissed || !slices.Equal(r.Unrecorded, []string{"alice"}) {
		t.Errorf("got %+v", r)
	}
}
