package nettest_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// addStatuses gives each node that responds a status with its height.
func addStatuses(n *network, o *nettest.Observation) {
	for _, v := range n.Status.ValidatorStatuses {
		if node, responds := o.Nodes[v.Name]; responds {
			node.Status = &message.Status{Height: uint64(v.Height), Voting: true, StartedAt: 1}
			o.Nodes[v.Name] = node
		}
	}
}

func expectVerdict(t *testing.T, name string, n *network, want string) {
	t.Helper()

	if got := n.run(t); !strings.HasPrefix(got, want) {
		t.Errorf("%s: %s\nwant %s", name, got, want)
	}
}

// The witnesses reject bob's proposal for height 4, from before that is decided.
func TestInvalidProposalNamesTheMinorityFirst(t *testing.T) {
	const failed = `Failed: step "run": `

	for name, tt := range map[string]struct{ witnesses, winner, want string }{
		"accepted":             {"dave", "bob", failed + "dave rejected a block of bob that a quorum has accepted: wrong"},
		"replaced":             {"dave", "alice", failed + "bob has proposed a block that is invalid for dave: wrong"},
		"rejected by too many": {"alice dave", "bob", failed + "bob has proposed a block that is invalid for alice, dave: wrong"},
	} {
		n := newNetwork(t, `steps: [{name: run, until: "blocks >= 10"}]`)
		n.observe = func(n *network, o *nettest.Observation) {
			addStatuses(n, o)
			if n.Status.Height >= 4 {
				o.Network.Status.Winners = []v1alpha1.Winner{{Height: 4, Validator: tt.winner}}
			}

			for witness := range strings.FieldsSeq(tt.witnesses) {
				if n.Status.Height >= 3 {
					o.Nodes[witness].Status.InvalidProposals = []message.InvalidProposal{{Name: "bob", Height: 4, Reason: "wrong"}}
				}
			}
		}

		expectVerdict(t, name, n, tt.want)
	}
}

func TestInvalidVotes(t *testing.T) {
	for height, want := range map[uint64]string{
		0: "Passed", // from before the test
		2: `Failed: step "run": dave has cheated (height 2, reported by bob)`,
	} {
		n := newNetwork(t, `steps: [{name: run, until: "blocks >= 5"}]`)
		n.observe = func(n *network, o *nettest.Observation) {
			addStatuses(n, o)
			o.Disposable = true
			o.Nodes["bob"].Status.InvalidVotes = []message.InvalidVote{{Name: "dave", Height: height, Reason: "has cheated"}}
		}

		expectVerdict(t, "vote", n, want)
	}
}

func TestLostBlocks(t *testing.T) {
	for height, want := range map[uint64]string{
		3: "Passed",
		2: `Failed: step "back": dave has lost blocks in its restart: it had height 3, and now has 2`,
	} {
		n := newNetwork(t, `steps: [{name: run, until: "height >= 3"}, {name: stop, stop: [dave], for: 5s}, {name: back, for: 5s}]`)
		n.observe = func(n *network, o *nettest.Observation) {
			addStatuses(n, o)
			o.Disposable = true

			if dave := o.Nodes["dave"].Status; dave != nil && n.test.Status.Step == "back" {
				dave.Height = height
			}
		}

		expectVerdict(t, "restart", n, want)
	}
}

func TestForgedProposalsAreExcused(t *testing.T) {
	for height, want := range map[uint64]string{
		5: "Passed",
		9: `Failed: step "later": bob has proposed a block that is invalid for alice`,
	} {
		n := newNetwork(t, `steps: [{name: forge, forge: [bob], until: "height >= 3"}, {name: next, until: "height >= 5"}, `+
			`{name: later, until: "height >= 12"}]`)
		n.observe = func(n *network, o *nettest.Observation) {
			addStatuses(n, o)
			if n.orders.Faults["bob"].Forge {
				o.Nodes["bob"].Faults.Forge = &message.FaultEffect{Proposals: 1, LastHeight: 3}
			}
			if n.Status.Height >= int64(height) {
				o.Nodes["alice"].Status.InvalidProposals = []message.InvalidProposal{{Name: "bob", Height: height}}
			}
		}

		expectVerdict(t, "forge", n, want)
	}
}

func TestForgeryOfEarlierRound(t *testing.T) {
	n := newNetwork(t, `steps: [{name: warm up, for: 3s}, {name: forge, forge: [bob], for: 3s}]`)
	n.Status.Height = 10
	n.observe = func(n *network, o *nettest.Observation) {
		addStatuses(n, o)
		o.Disposable = true
		o.Nodes["alice"].Status.InvalidProposals = []message.InvalidProposal{{Name: "bob", Height: 8}}
		if n.orders.Faults["bob"].Forge {
			o.Nodes["bob"].Faults.Forge = &message.FaultEffect{Proposals: 1, LastHeight: 100}
		}
	}

	expectVerdict(t, "second round", n, "Passed")
}
