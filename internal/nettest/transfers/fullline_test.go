package transfers

import (
	"testing"
	"time"
)

func TestOnlyAFullLineMakesRequestsSmall(t *testing.T) {
	for refusal, want := range map[Result]int{LineFull: 2, Overloaded: 100} {
		c := newFundedChain(Options{Rate: 100, DataBytes: 4000, Nodes: 1, FaucetMax: tokens})
		c.respond(c.after(time.Second), refusal)

		for range 3 {
			r := c.after(time.Second)
			if got := min(len(r.Records), 100); got < want-1 || got > want {
				t.Errorf("after result %d, a request has %d transfers, want %d", refusal, len(r.Records), want)
			}
			c.respond(r, Accepted)
			c.block()
		}
	}
}

func TestSenderStaysAtAFullLineWhileItsTransfersCommit(t *testing.T) {
	k := tracker{ring: []int{0, 1}, commitTimeout: CommitTimeout}
	start := time.Unix(1000, 0)
	now := start.Add(2 * CommitTimeout)

	for name, c := range map[string]struct {
		lastFullLine, lastCommit time.Time
		node                     int
	}{
		"commits":          {start, now.Add(-time.Second), 0},
		"no commits":       {start, now.Add(-CommitTimeout), 1},
		"no refusal since": {now.Add(-fullLineMemory), now, 1},
	} {
		s := &sender{pending: []*transfer{{firstSent: start}}, lastFullLine: c.lastFullLine, lastCommit: c.lastCommit}
		if k.takeRetries(s, 1, now); s.node != c.node {
			t.Errorf("%s: the sender is at node %d", name, s.node)
		}
	}
}
