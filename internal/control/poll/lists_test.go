package poll_test

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestFailedListsAreRequestedAgain(t *testing.T) {
	s := newScript(5)
	for _, n := range s.nodes {
		n.listsErr = io.EOF
	}
	if r := s.pollAfter(0); r.IsComplete() || r.Validators != nil {
		t.Fatalf("the result is %+v", r)
	}

	for _, n := range s.nodes {
		n.listsErr = nil
	}
	first := s.pollAfter(time.Second)
	if !first.IsComplete() || first.Validators == nil {
		t.Fatalf("the result is %+v", first)
	}

	if s.pollAfter(time.Second).Validators != first.Validators {
		t.Error("the lists were requested again without a new block")
	}
}

func TestListsGoBackOnlyWithAQuorum(t *testing.T) {
	s := newScript(50)
	s.pollAfter(0)

	for _, n := range s.nodes {
		n.err = io.EOF
	}
	s.heal(0, 7)
	if got := s.pollAfter(time.Second).Validators.Height; got != 51 {
		t.Errorf("a single node that is behind has replaced the lists by those of height %d", got)
	}

	s.heal(1, 7)
	s.heal(2, 7)
	if got := s.pollAfter(time.Second).Validators.Height; got != 8 {
		t.Errorf("after a restore, the lists are those of height %d", got)
	}
}

func TestOnlyValidEvidenceCounts(t *testing.T) {
	accused, other := types.NewPrivateKey(types.Hash{1}), types.NewPrivateKey(types.Hash{2})
	votes := func(round uint32, signer types.PrivateKey) message.Evidence {
		e := message.Evidence{Validator: accused.Public(), Height: 1, Round: round}
		for i, v := range []*types.Vote{&e.First, &e.Second} {
			*v = types.Vote{Kind: types.Prevote, Height: 1, Round: round, Block: types.Hash{byte(i + 1)}}
			v.Validator = e.Validator
			v.Signature = signer.Sign(v.SignBytes(networkID))
		}
		return e
	}

	first, second, forged := votes(0, accused), votes(1, accused), votes(2, other)
	sameVotes, misattributed := first, first
	sameVotes.Second = first.First
	misattributed.Validator = other.Public()

	s := newScript(1)
	for i, step := range []struct{ reported, want []message.Evidence }{
		{[]message.Evidence{forged, first, sameVotes}, []message.Evidence{first}},
		{[]message.Evidence{second, misattributed, forged, first}, []message.Evidence{second, first}},
		{nil, []message.Evidence{second, first}}, // the head has lost its disk
	} {
		for _, n := range s.nodes {
			n.evidence = message.EvidenceList{Evidence: step.reported, Proposals: make([]message.ProposalEvidence, 1)}
		}

		if r := s.pollAfter(time.Second); !slices.Equal(r.Evidence, step.want) || len(r.ProposalEvidence) > 0 {
			t.Errorf("poll %d: the evidence is %+v and %+v", i, r.Evidence, r.ProposalEvidence)
		}
	}
}
