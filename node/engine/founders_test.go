package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
)

// A quorum of a new network in a cluster says for whom it waits, and that is no warning.
func TestWaitForFoundersIsExplained(t *testing.T) {
	for name, tt := range map[string]struct {
		rule string
		end  func(*testCluster)
	}{
		"the last one starts": {"true", func(w *testCluster) { w.start(3) }},
		"a client pays":       {"true", func(w *testCluster) { w.mint(0, openAccount(w.t, 1), 1) }},
		"the wait times out":  {"true", func(*testCluster) { advanceTime(25 * time.Second) }},
		"no block is due":     {rule: "pool.size >= 1"},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTestCluster(t, []uint64{25, 25, 25, 25}, func(_ *genesis.Genesis, configs []*config.Config) {
					for _, c := range configs {
						c.Builder.When = tt.rule
						c.PeersFile = "peers.json" // as in a cluster
						c.FirstStart = true
					}
				})
				for i := range 3 {
					w.start(i)
				}
				advanceTime(5 * time.Second)

				var awaited []string
				if tt.end != nil {
					awaited = []string{"v3"}
				}
				s, err := w.nodes[0].Status(t.Context())
				if err != nil || s.Height != 0 || !slices.Equal(s.Awaited, awaited) || s.Warning != "" || !s.Ready {
					t.Fatalf("height %d, awaited %q, warning %q, ready %t: %v", s.Height, s.Awaited, s.Warning, s.Ready, err)
				}

				if tt.end != nil {
					tt.end(w)
					w.waitHeight(1, 0)
				}
				if s, err = w.nodes[0].Status(t.Context()); err != nil || s.Awaited != nil {
					t.Errorf("at height %d, it awaits %q: %v", s.Height, s.Awaited, err)
				}
			})
		})
	}
}
