package nodemonitor_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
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

	const cursor = 2
	n.Ledger.Blocks = cursor + 1
	m := newTestMonitor(t)
	m.Track(alpha, n)

	s := m.awaitSnapshot("there is a poll", func(*nodemonitor.Snapshot) error { return nil })
	if read := uint64(len(s.Ledger.Blocks)); cursor+read < s.Head.Status.Height {
		t.Fatalf("%d blocks were read at height %d", read, s.Head.Status.Height)
	}
	for i, b := range s.Ledger.Blocks {
		if b.Height != uint64(cursor+1+i) || b.Winner == "" || !b.HasEvents || b.Round > 0 && len(b.Missed) == 0 {
			t.Errorf("block %d after the cursor is %+v", i+1, b)
		}
	}
}
