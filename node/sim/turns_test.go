package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// turnPace is the idle time of the rule in TestTimedRuleCostsNoTurns. A restarted node is back within it.
const turnPace = 8 * time.Second

// newPacedNetwork returns a network with a rule that compares idle, in which all messages are late by a delay.
func newPacedNetwork(t *testing.T, seed uint64, delay time.Duration) *Network {
	n := newTestNetwork(t, seed, nil)
	for i, node := range n.w.engineNodes {
		c := *node.Config
		c.Builder.When = fmt.Sprintf("idle >= duration('%v')", turnPace)
		c.Consensus.ProposeTimeout = config.Duration(3 * time.Second)

		n.Stop(i)
		n.SetConfig(i, &c)
		n.Start(i)
	}

	forEachLink(n, func(from, to int) { n.SetLink(from, to, false, delay) })
	n.advance(t, 2*turnPace)
	return n
}

// Validator 1 does not commit some blocks itself: it fetches them, or finds them on its disk. It then counts idle from
// the header, which is earlier than the commits of the others by three message delays.
func TestTimedRuleCostsNoTurns(t *testing.T) {
	const blocks = 20
	delays := []time.Duration{200 * time.Millisecond, 0, 50 * time.Millisecond, 400 * time.Millisecond}

	restart := func(n *Network) {
		n.After(2*time.Second, func() {
			n.Stop(1)
			n.Start(1)
		})
	}
	cut := func(n *Network) { n.SetCut(0, 1, true) }

	for name, afterCommit := range map[string]func(*Network){"no fault": func(*Network) {}, "cut": cut, "restarts": restart} {
		for _, delay := range suitetest.ByTier(t, delays[:1], delays) {
			t.Run(fmt.Sprintf("%s/delay=%v", name, delay), func(t *testing.T) {
				t.Parallel()
				for seed := range suitetest.ByTier[uint64](t, 1, 5) {
					n := newPacedNetwork(t, seed, delay)

					var rounds []uint32
					n.OnCommit(func(b *types.Block) {
						rounds = append(rounds, b.Header.Round)
						afterCommit(n)
					})
					n.advance(t, blocks*turnPace)

					if len(rounds) < blocks*3/4 || len(rounds) > blocks || slices.Max(rounds) > 0 {
						t.Errorf("seed %d: the blocks have the rounds %v, want nearly %d blocks of round 0", seed, rounds, blocks)
					}
				}
			})
		}
	}
}
