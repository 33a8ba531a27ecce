package proposer

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
	"github.com/posnet/posnet/node/p2p/peers"
)

func TestFirstEmptyBlockWaitsForTheFounders(t *testing.T) {
	reportAll := func(voting peers.Voting) func(*parttest.Node) {
		return func(n *parttest.Node) {
			for _, v := range n.Forged.Genesis.Validators {
				if v.Key != n.Self {
					n.Peers.Report(v.Key, &peers.Status{Voting: voting})
				}
			}
		}
	}

	for name, tt := range map[string]struct {
		event  func(*parttest.Node)
		builds bool
	}{
		"they are starting":     {func(n *parttest.Node) { n.Wait(founderTimeout - time.Second) }, false},
		"they do not vote yet":  {reportAll(peers.VotingSuspended), false},
		"they vote":             {reportAll(peers.VotingAllowed), true},
		"they do not report it": {reportAll(peers.VotingUnknown), true},
		"they never appear":     {func(n *parttest.Node) { n.Wait(founderTimeout) }, true},
		"a client waits":        {func(n *parttest.Node) { n.AddToPool(n.Forged.Transfer("anna", "ben", 1)) }, true},
		"the chain has a block": {func(n *parttest.Node) { n.Commit() }, true},
	} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			start := time.Now()
			var log strings.Builder
			logger := slog.New(slog.NewTextHandler(&log, nil))
			b := newBuilder(n, "true")
			b.Founders = &Founders{
				Self: n.Self, Chain: n.Chain, Peers: n.Peers, Logger: logger, Uptime: func() time.Duration { return time.Since(start) },
			}

			tt.event(n)
			b.Evaluate(true)
			b.Evaluate(true)

			lines := strings.Count(log.String(), "level=INFO")
			if isExplained := lines == 1 && len(b.Founders.Awaited()) > 0; isExplained == tt.builds {
				t.Errorf("%s: it awaits %q, and has logged %q", name, b.Founders.Awaited(), &log)
			}

			// If another validator begins the height, this one must not pass.
			if b.HasCandidate() != tt.builds || !b.ShouldBuildFor(n.Self) {
				t.Errorf("%s: it has a candidate: %t, and would propose: %t", name, b.HasCandidate(), b.ShouldBuildFor(n.Self))
			}
		})
	}
}
