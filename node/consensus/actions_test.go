package consensus

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/types"
)

// These tests check the fields that a transcript does not show.

func runScript(t *testing.T, commands ...string) *scriptedDriver {
	s := &scriptedDriver{t: t}
	for _, command := range commands {
		s.run(command)
	}
	return s
}

func isSameProposal(m types.SignedMessage, want *types.Proposal) bool {
	p, ok := m.(*types.Proposal)
	return ok && p.Height == want.Height && p.Round == want.Round && p.ValidRound == want.ValidRound &&
		p.Header == want.Header && p.Validator == want.Validator && slices.Equal(p.RecordIDs, want.RecordIDs)
}

func TestProposalKeepsItsRecordsInLaterRound(t *testing.T) {
	s := runScript(t, "core a a:1 b:1 c:1 d:1", "height 7 a,a")
	records := []types.Hash{{2}, {1}}
	header := s.header("X", 0)

	request, _ := findAction[BuildBlock](s.core.Step(CandidateReady{Ready: true}))
	built := BlockBuilt{Height: request.Height, Round: request.Round, Block: &header, RecordIDs: records}
	first, _ := findAction[Sign](s.core.Step(built))

	want := &types.Proposal{Height: 7, ValidRound: types.NoRound, Header: header, RecordIDs: records, Validator: s.self}
	if !isSameProposal(first.Message, want) {
		t.Fatalf("round 0: got %+v, want %+v", first.Message, want)
	}

	s.core.Step(MessageReceived{types.AssumeVerified(first.Message)})
	for _, command := range []string{"checked X valid", "prevote 0 X b c d", "prevote 1 nil b", "prevote 1 nil c"} {
		s.run(command)
	}

	want.Round = 1
	want.ValidRound = 0
	if second := s.pendingOwnMessages[len(s.pendingOwnMessages)-1]; !isSameProposal(second, want) {
		t.Errorf("round 1: got %+v, want %+v", second, want)
	}
}

func TestCertificateHasSignaturesForItsBlockSortedByKey(t *testing.T) {
	s := runScript(t, "core o a:1 b:1 c:1 d:1", "height 1 b", "precommit 0 nil c")

	var decision Decide
	for _, name := range []string{"d", "a", "b"} {
		vote := &types.Vote{Kind: types.Precommit, Height: 1, Block: s.hash("X"), Validator: testKey(name)}
		vote.Signature = types.Signature{name[0]}
		decision, _ = findAction[Decide](s.core.Step(MessageReceived{types.AssumeVerified(vote)}))
	}

	want := []types.CertificateSignature{
		{Validator: testKey("a"), Signature: types.Signature{'a'}},
		{Validator: testKey("b"), Signature: types.Signature{'b'}},
		{Validator: testKey("d"), Signature: types.Signature{'d'}},
	}
	if got := decision.Certificate.Signatures; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
