package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
)

// The first proposer of a large network gets the announcements of the others before the record that caused them.
func TestFirstProposerAwaitsLateRecords(t *testing.T) {
	const validators, proposeTimeout = 26, 3 * time.Second

	for name, c := range map[string]struct {
		delay        time.Duration
		keepsItsTurn bool
	}{
		"the record is late":     {100 * time.Millisecond, true},
		"the record is too late": {time.Second, false},
	} {
		runSynctest(t, func(t *testing.T) {
			w := newTestCluster(t, slices.Repeat([]uint64{1}, validators), func(_ *genesis.Genesis, configs []*config.Config) {
				for _, c := range configs {
					c.Consensus.ProposeTimeout = config.Duration(proposeTimeout)
				}
			})
			drawn := w.nodeByKey(w.nodes[0].chain.Next().Draw.Winner(0))
			sender := w.nodes[(drawn.index+1)%validators]

			sender.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
				isDelayed := to == drawn && kind == p2p.KindRecords
				if isDelayed {
					time.AfterFunc(c.delay, func() { to.handler.Load().Message(sender.key(), kind, payload) })
				}
				return isDelayed
			})

			began := time.Now()
			w.mint(sender.index, openAccount(t, 1), 1)
			winner := w.winnerAt(sender.index, 1)
			if took := time.Since(began); (winner.Round == 0) != c.keepsItsTurn || took > proposeTimeout/4 {
				t.Errorf("%s: the block is from round %d, and took %v", name, winner.Round, took)
			}
			advanceTime(c.delay)
		})
	}
}
