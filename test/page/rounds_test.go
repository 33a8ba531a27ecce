package page_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/test/await"
	"github.com/posnet/posnet/test/inprocess"
)

// maxHeightsUntilDrawn is so large that a fifth of the stake is drawn in all but one of 10^19 runs.
const maxHeightsUntilDrawn = 200

// mintUntilRoundFails makes blocks until the first node has seen round 0 of a proposer fail, and returns that height.
func mintUntilRoundFails(t *testing.T, n *inprocess.Network, proposer string) uint64 {
	t.Helper()

	api := n.Nodes[0].Dial()
	for range maxHeightsUntilDrawn {
		height := n.Nodes[0].Backend().Head() + 1
		mint(t, api)

		var seen message.Rounds
		await.NoError(t, fmt.Sprint("block ", height), func() error {
			return api.Do(t.Context(), message.OpRounds, map[string]any{"height": height, "minHeight": height}, &seen)
		})
		if len(seen.Rounds) > 1 && seen.Rounds[0].Proposer == proposer {
			return height
		}
	}

	t.Fatalf("no round of %s has failed", proposer)
	return 0
}
