package nettest

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// rejects lets witnesses report an invalid proposal.
func (f viewFixture) rejects(proposer string, height uint64, witnesses ...string) viewFixture {
	for _, name := range witnesses {
		s := f.Nodes[name].Status
		s.InvalidProposals = append(s.InvalidProposals, message.InvalidProposal{Name: proposer, Height: height, Reason: "wrong"})
	}
	return f
}

func (f viewFixture) winners(list ...v1alpha1.Winner) viewFixture {
	f.Network.Status.Winners = list
	return f
}

func (f viewFixture) reads(blocks ...Block) viewFixture {
	f.ReadsBlocks = true
	f.Ledger.Blocks = blocks
	return f
}

func accusedProposal(f viewFixture) string { return accusations(f).findInvalidProposal() }

func TestAccusedProposalsBlameTheSideThatAQuorumContradicts(t *testing.T) {
	const (
		proposer = "bob has proposed a block that is invalid for dave: wrong"
		witness  = "dave rejected a block of bob that a quorum has accepted: wrong"
	)
	rejected := func(height uint64) viewFixture { return viewOf("").rejects("bob", height, "dave") }

	viewCases[string]{
		{"no report", viewOf(""), ""},
		{"a report from before the test", rejected(10), ""},
		{"the first height of the test", rejected(11), proposer},
		{"a new network has no past", rejected(10).disposable(), proposer},
		{"an old report hides no new one", rejected(10).rejects("bob", 11, "dave"), proposer},
		{"a node without response hides no report", rejected(11).down("alice"), proposer},

		{"the newest block is decided", rejected(20), proposer},
		{"a minority waits for the decision", rejected(21).advance(5*time.Second-1, 0), ""},
		{"it waits for five seconds", rejected(21).advance(5*time.Second, 0), proposer},
		{"a third of the stake does not wait", rejected(21).rejects("bob", 21, "carol"), "invalid for carol, dave"},

		{"the block is among the winners", rejected(15).winners(v1alpha1.Winner{Height: 15, Validator: "bob"}), witness},
		{"the proposer won another height", rejected(15).winners(v1alpha1.Winner{Height: 16, Validator: "bob"}), proposer},
		{"the driver has read the block", rejected(15).reads(Block{Height: 15, Winner: "bob"}), witness},
		{"it has read other blocks", rejected(15).reads(Block{Height: 15, Winner: "carol"}, Block{Height: 16, Winner: "bob"}), proposer},

		{"the lowest height comes first", rejected(15).rejects("carol", 16, "alice"), proposer},
		{"at one height, the first node decides", rejected(15).rejects("carol", 15, "alice"), "carol has proposed"},
	}.expectText(t, accusedProposal)
}

func TestAccusedProposalsAreExcusedByAnOrder(t *testing.T) {
	const blamed = "bob has proposed a block that is invalid"
	rejected := func(steps string, height uint64) viewFixture {
		return viewOf(steps).rejects("bob", height, "carol", "dave")
	}

	viewCases[string]{
		{"an equivocator", rejected("{equivocate: [bob]}", 15), ""},
		{"a forger", rejected("{forge: [bob]}", 15), ""},
		{"another forger", rejected("{forge: [alice]}", 15), blamed},
		{"throughout the next step", rejected("{forge: [bob]}, {}", 35), ""},
		{"the block in flight at its end", rejected("{}, {forge: [bob]}, {}, {}", 41), ""},
		{"the block after that", rejected("{}, {forge: [bob]}, {}, {}", 42), blamed},
		{"before the order", rejected("{}, {name: later, forge: [bob]}", 11).disposable(), blamed},
		{"in an earlier round of the test", rejected("{}, {name: later, forge: [bob]}", 10).disposable(), ""},
	}.expectText(t, accusedProposal)
}

func TestAccusedVotesCountOnlyWithoutEquivocators(t *testing.T) {
	vote := func(height uint64) func(*message.Status) {
		return func(s *message.Status) {
			s.InvalidVotes = []message.InvalidVote{{Name: "dave", Height: height, Reason: "voted twice"}}
		}
	}

	viewCases[string]{
		{"from before the test", viewOf("").reports("bob", vote(10)), ""},
		{"from the test", viewOf("").down("alice").reports("bob", vote(11)), "dave voted twice (height 11, reported by bob)"},
		{"the first witness counts", viewOf("").reports("bob", vote(12)).reports("carol", vote(11)), "reported by bob"},
		{"after an ordered equivocation", viewOf("{equivocate: [alice]}, {}").reports("bob", vote(25)), ""},
	}.expectText(t, func(f viewFixture) string { return accusations(f).findInvalidVote() })
}
