package nodemonitor_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/test/await"
)

// The poller of a restarted operator ends the faults of its predecessor, and reports the blocks that it missed.
func TestNewPollerContinuesTest(t *testing.T) {
	t.Parallel()
	const blocks = 15
	n := monitoredNetwork(startNetwork(t, "true"))
	n.IsTested = true
	n.Faults = map[string]message.Faults{"dave": {Test: "test", Equivocate: true}}

	first := newTestPoller(t)
	await.NoError(t, "there is evidence of both kinds", func() error {
		s := first.Poll(t.Context(), n)
		if len(s.Evidence) == 0 || len(s.ProposalEvidence) == 0 {
			return fmt.Errorf("%d pieces of votes, and %d of proposals", len(s.Evidence), len(s.ProposalEvidence))
		}
		return hasHeight(blocks)(s)
	})

	n.Faults = nil
	if dave := newTestPoller(t).Poll(t.Context(), n).TestNodes()["dave"]; dave.Status == nil || dave.Faults != nil {
		t.Errorf("after the first poll, dave is %+v", dave)
	}

	await.NoError(t, "a first poll reports the missed blocks", func() error {
		second := newTestPoller(t)
		defer second.Close()

		s := second.Poll(t.Context(), n)
		if len(s.Head.Winners) < blocks {
			return fmt.Errorf("there are %d winners", len(s.Head.Winners))
		}
		return hasHeight(blocks)(s)
	})
}
