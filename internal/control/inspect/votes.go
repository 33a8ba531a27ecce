package inspect

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/types"
)

// witnessesPerPoll is the smallest number with which each validator is described by another node.
const witnessesPerPoll = 2

// readVotes returns the newest height at which peers have received the votes of each node. It has no entry for a node
// without a peer that responds.
func readVotes(ctx context.Context, t Transport, last poll.View) map[string]uint64 {
	witnesses := selectNodes(last, witnessesPerPoll, func(*poll.Node) bool { return true })

	votes := map[string]uint64{}
	for _, witness := range witnesses {
		others := slices.DeleteFunc(slices.Clone(last.Nodes), func(n *poll.Node) bool { return n == witness })

		heights := map[types.PublicKey]uint64{}
		t.Query(ctx, witness, func(ctx context.Context, c poll.Client) {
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
func selectNodes(last poll.View, limit int, matches func(*poll.Node) bool) (selected []*poll.Node) {
	for i := range last.Nodes {
		n := last.Nodes[(last.Turn+i)%len(last.Nodes)]
		if len(selected) < limit && n.Status != nil && !n.HasTimedOut() && matches(n) {
			selected = append(selected, n)
		}
	}

	return selected
}
