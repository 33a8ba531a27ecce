package rejoin

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/parttest"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// Of four validators, bob is a witness and dave is silent. The reports of carol decide.
func TestWitness(t *testing.T) {
	const head = 5
	voting := func(height uint64) peers.Status { return peers.Status{Height: height, Voting: peers.VotingAllowed} }
	wiped := func(height uint64) peers.Status { return peers.Status{Height: height, Voting: peers.VotingSuspended} }

	for name, c := range map[string]struct {
		reports         []peers.Status
		hasSigned, want bool
	}{
		"silent":                      {},
		"ahead":                       {reports: []peers.Status{voting(head + 1)}},
		"ahead only later":            {reports: []peers.Status{voting(head), voting(head + 9)}, want: true},
		"wiped, with a replayed vote": {reports: []peers.Status{wiped(head)}, hasSigned: true},
		"restored":                    {reports: []peers.Status{wiped(0), voting(head)}, want: true},
		"restored further ahead":      {reports: []peers.Status{wiped(0), voting(head + 1)}},
		"no report of voting":         {reports: []peers.Status{{Height: head}}, hasSigned: true},
	} {
		t.Run(name, func(t *testing.T) {
			parttest.Run(t, func(t *testing.T, n *parttest.Node) {
				r := newFloorRule(floorConfig{Self: n.Self, Peers: n.Peers})
				carol := parttest.Key("carol")

				n.Peers.Report(parttest.Key("bob"), new(voting(head)))
				for _, s := range c.reports {
					n.Peers.Report(carol, &s)
				}
				if c.hasSigned {
					r.ObserveSigned(carol, head+1)
				}

				validators := n.Chain.Next().Validators
				awaited := r.Awaited(nextHeight{Number: head + 1, Validators: validators, Next: validators}, []types.PublicKey{carol})
				if (len(awaited) == 0) != c.want {
					t.Errorf("it waits for %v", awaited)
				}
			})
		})
	}
}

// The validators of the genesis have lost their disks, and begin a second chain without reporting whether they vote. The
// node that has joined since then is silent, or has reported the real chain.
func TestSignersOfASecondChainAreNoWitnesses(t *testing.T) {
	for _, hasReported := range []bool{true, false} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			r := newFloorRule(floorConfig{Self: n.Self, Peers: n.Peers})
			for _, name := range []string{"bob", "carol", "dave"} {
				n.Peers.Report(parttest.Key(name), &peers.Status{})
				r.ObserveSigned(parttest.Key(name), 1)
			}

			joined := parttest.Key("erin")
			if hasReported {
				n.Peers.Report(joined, &peers.Status{Height: 40, Voting: peers.VotingAllowed})
			}

			validators := n.Chain.Next().Validators
			awaited := r.Awaited(nextHeight{Number: 1, Validators: validators, Next: validators}, []types.PublicKey{joined})
			if len(awaited) == 0 {
				t.Errorf("with a report: %v: it waits for no peer", hasReported)
			}
		})
	}
}
