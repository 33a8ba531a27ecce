package poll_test

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestFailedListsAreRequestedAgain(t *testing.T) {
	for list, setError := range map[string]func(*polltest.Node, error){
		"validators": func(n *polltest.Node, err error) { n.ListsErr = err },
		"fairness":   func(n *polltest.Node, err error) { n.FairnessErr = err },
		"evidence":   func(n *polltest.Node, err error) { n.EvidenceErr = err },
		"staking":    func(n *polltest.Node, err error) { n.StakingErr = err },
	} {
		t.Run(list, func(t *testing.T) {
			s := polltest.NewNetwork(5)
			s.ChangeAll(func(n *polltest.Node) {
				polltest.EnableStaking(n)
				n.Evidence.Proposals = []message.ProposalEvidence{doubleProposal(0)}
				setError(n, io.EOF)
			})
			if r := s.PollAfter(0); r.IsComplete() || r.Validators != nil {
				t.Fatalf("the result is %+v", r)
			}

			s.ChangeAll(func(n *polltest.Node) { setError(n, nil) })
			first := s.PollAfter(time.Second)
			if !first.IsComplete() || first.Fairness == nil || first.Staking == nil || len(first.ProposalEvidence) != 1 {
				t.Fatalf("the result is %+v", first)
			}

			if s.PollAfter(time.Second).Validators != first.Validators {
				t.Error("the lists were requested again without a new block")
			}
		})
	}
}

func TestOnlyATrustedNetworkKeepsTheParticipantsOfTheAudit(t *testing.T) {
	for _, isTrusted := range []bool{false, true} {
		s := polltest.NewNetwork(5)
		s.IsTrusted = isTrusted

		if r := s.PollAfter(0); (r.Fairness.Participants != nil) != isTrusted || r.Staking != nil {
			t.Errorf("trusted is %v: the audit is %+v, and the pools without staking are %+v", isTrusted, r.Fairness, r.Staking)
		}
	}
}

func TestSingleNodeUpdatesTheListsUnlessItIsBehind(t *testing.T) {
	for height, want := range map[uint64]int{49: 0, 50: 1} {
		s := polltest.NewNetwork(50)
		s.PollAfter(0)

		s.ChangeAll(func(n *polltest.Node) { n.Err = io.EOF })
		s.Heal(0, height).Evidence.Proposals = []message.ProposalEvidence{doubleProposal(0)}
		if got := s.PollAfter(time.Second).ProposalEvidence; len(got) != want {
			t.Errorf("at height %d, the evidence is %+v, want %d entries", height, got, want)
		}
	}
}

func TestListsGoBackOnlyWithAQuorum(t *testing.T) {
	s := polltest.NewNetwork(50)
	s.PollAfter(0)

	for _, n := range s.Nodes {
		n.Err = io.EOF
	}
	s.Heal(0, 7)
	if got := s.PollAfter(time.Second).Validators.Height; got != 51 {
		t.Errorf("a single node that is behind has replaced the lists by those of height %d", got)
	}

	s.Heal(1, 7)
	s.Heal(2, 7)
	if got := s.PollAfter(time.Second).Validators.Height; got != 8 {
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
			v.Signature = signer.Sign(v.SignBytes(polltest.NetworkID))
		}
		return e
	}

	first, second, forged := votes(0, accused), votes(1, accused), votes(2, other)
	sameVotes, misattributed := first, first
	sameVotes.Second = first.First
	misattributed.Validator = other.Public()

	s := polltest.NewNetwork(1)
	for i, step := range []struct{ reported, want []message.Evidence }{
		{[]message.Evidence{forged, first, sameVotes}, []message.Evidence{first}},
		{[]message.Evidence{second, misattributed, forged, first}, []message.Evidence{second, first}},
		{nil, []message.Evidence{second, first}}, // the head has lost its disk
	} {
		for _, n := range s.Nodes {
			n.Evidence = message.EvidenceList{Evidence: step.reported, Proposals: make([]message.ProposalEvidence, 1)}
		}

		if r := s.PollAfter(time.Second); !slices.Equal(r.Evidence, step.want) || len(r.ProposalEvidence) > 0 {
			t.Errorf("poll %d: the evidence is %+v and %+v", i, r.Evidence, r.ProposalEvidence)
		}
	}
}

// doubleProposal returns valid evidence of two proposals in a round.
func doubleProposal(round uint32) (e message.ProposalEvidence) {
	key := types.NewPrivateKey(types.Hash{1})
	e.Validator = key.Public()
	e.Height = 1
	e.Round = round

	for i, signature := range []*types.ProposalSignature{&e.First, &e.Second} {
		p := types.Proposal{Height: 1, Round: round, Header: types.Header{Records: uint32(i)}}
		*signature = types.ProposalSignature{Block: p.Block(), Signature: key.Sign(p.SignBytes(polltest.NetworkID))}
	}

	return e
}

func TestEvidenceIsReplacedOnlyByMore(t *testing.T) {
	first, second := doubleProposal(0), doubleProposal(1)

	s := polltest.NewNetwork(1)
	for i, step := range []struct{ reported, want []message.ProposalEvidence }{
		{[]message.ProposalEvidence{first}, []message.ProposalEvidence{first}},
		{[]message.ProposalEvidence{second, {}, {}}, []message.ProposalEvidence{first}},
		{[]message.ProposalEvidence{second, first}, []message.ProposalEvidence{second, first}},
	} {
		s.ChangeAll(func(n *polltest.Node) { n.Evidence.Proposals = step.reported })

		if got := s.PollAfter(time.Second).ProposalEvidence; !slices.Equal(got, step.want) {
			t.Errorf("poll %d: the evidence is %+v", i, got)
		}
	}
}
