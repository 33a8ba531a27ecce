package poll

import (
	"context"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// witnessesPerPoll is the smallest number with which each validator is described by another node.
const witnessesPerPoll = 2

// readVotes returns the newest height at which peers have received the votes of each node. It has no entry for a node
// without a peer that responds.
func (p *Poller) readVotes(ctx context.Context, t Transport) map[string]uint64 {
	witnesses := p.selectNodes(witnessesPerPoll, func(*Node) bool { return true })

	votes := map[string]uint64{}
	for _, witness := range witnesses {
		others := slices.DeleteFunc(slices.Clone(p.nodes), func(n *Node) bool { return n == witness })

		heights := map[types.PublicKey]uint64{}
		t.Query(ctx, witness, func(ctx context.Context, c Client) {
			list, _ := c.Validators(ctx, 0) // after an error, it has seen no votes
			for _, v := range list.Validators {
				heights[v.Key] = v.VoteHeight
			}
		})

		for _, n := range others {
			votes[n.Name] = max(votes[n.Name], heights[n.Key])
		}
	}

	return votes
}

// selectNodes returns some of the nodes that have responded and match. They take turns from poll to poll.
func (p *Poller) selectNodes(limit int, matches func(*Node) bool) (selected []*Node) {
	for i := range p.nodes {
		n := p.nodes[(p.turn+i)%len(p.nodes)]
		if len(selected) < limit && n.Status != nil && n.timeouts == 0 && matches(n) {
			selected = append(selected, n)
		}
	}

	return selected
}
