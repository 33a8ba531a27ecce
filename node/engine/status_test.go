package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
)

// The further peers do not run. They only set the pace.
func TestStatusesOfAnIdleChain(t *testing.T) {
	for peers, want := range map[int]int{1: 60, 49: 15, 74: 20, 99: 15} {
		runSynctest(t, func(t *testing.T) {
			w := newTestCluster(t, []uint64{1, 1}, func(_ *genesis.Genesis, configs []*config.Config) {
				for c := configs[0]; len(c.Peers) < peers; {
					name := fmt.Sprint("absent-", len(c.Peers))
					c.Peers = append(c.Peers, config.Peer{Name: name, Key: testKey(name).Public(), Address: "-"})
				}
			})
			sent := func() int {
				links := w.nodes[0].links
				links.mu.Lock()
				defer links.mu.Unlock()

				return links.sent[p2p.KindStatus]
			}

			advanceTime(20*time.Second + 500*time.Millisecond)
			before := sent()
			advanceTime(time.Minute)

			if got := sent() - before; got != want {
				t.Errorf("a node with %d peers sent %d statuses in a minute, want %d", peers, got, want)
			}
		})
	}
}
