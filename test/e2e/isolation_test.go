//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
)

// testNetworkIsolation runs two networks with the same validator names. They do not affect each
// other, and a node rejects validators of the other network.
func testNetworkIsolation(t *testing.T, w *suite) {
	first := w.quickstart(t)
	second := w.create(t, "second", fourValidators)
	second.awaitHeight(t, 3)
	second.awaitRunning(t)
	if first.checkSameBlocks(t)[0].Hash == second.checkSameBlocks(t)[0].Hash {
		t.Error("both networks have the same chain")
	}

	const refusals = "posnet_p2p_rejected_connections_total"
	before := first.metric(t, "alice", refusals)
	second.startForeignValidator(t, "alice", first, "alice").awaitRejection(t, "the genesis differs") // another network
	await.NoErrorWithin(t, testTimeout, "alice has counted the rejection", func() error {
		if now := first.metric(t, "alice", refusals); now <= before {
			return fmt.Errorf("alice has rejected %v connections, and %v before", now, before)
		}
		return nil
	})
	first.awaitBlocks(t, "alice", 2)
	second.awaitBlocks(t, "alice", 2)
}
