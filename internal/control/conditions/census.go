package conditions

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/health/liveness"
)

// census sorts the nodes by their state, and sums up their effective stakes.
type census struct {
	onlineStake   uint64 // of nodes that respond, unless their peers do not count them
	votingStake   uint64 // of those that are connected, and that nothing lasting keeps from voting
	caughtUpStake uint64 // of nodes that respond and have caught up

	// Each validator is in one of these groups, unless it has caught up and is jailed or banned.
	readyNodes   int // that respond and have caught up
	offline      []string
	behind       []string
	silent       []string
	isolated     []*Node
	inconsistent []string // a clause for each validator that reports a false height

	// The state of full nodes has no effect on the quorum.
	fullNodes        int
	unreadyFullNodes []string // that are offline or have not caught up
}

// takeCensus counts the nodes. standings are in their order, and head is nil only if no node responds.
func takeCensus(nodes []Node, standings []liveness.Standing, s stakes, head *Node, pools map[string]v1alpha1.ValidatorStaking) (c census) {
	for i := range nodes {
		switch n := &nodes[i]; {
		case s.isFullNode(n):
			c.addFullNode(n, head)
		case n.Status == nil:
			c.offline = append(c.offline, n.Name)
		default:
			c.addValidator(n, standings[i].State, s.stakeOf(n), head, pools[n.Name])
		}
	}
	return c
}

func (c *census) addFullNode(n, head *Node) {
	c.fullNodes++
	if n.Status == nil || !n.Status.Ready || n.IsIsolated || n.ClaimedHeight > head.Status.Height {
		c.unreadyFullNodes = append(c.unreadyFullNodes, n.Name)
	}
}

// addValidator counts a validator that responds.
func (c *census) addValidator(n *Node, state liveness.State, stake uint64, head *Node, pool v1alpha1.ValidatorStaking) {
	if !state.IsAbsence() {
		c.onlineStake += stake
	}
	if state == liveness.Voting && !n.IsIsolated {
		c.votingStake += stake
	}

	switch {
	case state == liveness.Behind:
		c.behind = append(c.behind, n.Name)
	case state == liveness.Silent:
		c.silent = append(c.silent, n.Name)
	case n.IsIsolated:
		c.isolated = append(c.isolated, n)
	case n.ClaimedHeight > head.Status.Height:
		c.inconsistent = append(c.inconsistent, fmt.Sprintf("%s reports block %d, which no other validator has", n.Name, n.ClaimedHeight))
	case !n.Status.Ready:
		c.behind = append(c.behind, n.Name)
	case isPenalized(pool):
		c.caughtUpStake += stake
	default:
		c.readyNodes++
		c.caughtUpStake += stake
	}
}
