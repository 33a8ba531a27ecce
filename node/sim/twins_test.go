package sim

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestTwins runs all Twins scenarios with up to a number of rounds, on all cores, until one fails.
func TestTwins(t *testing.T) {
	suitetest.FullOnly(t, "large and long simulations")

	var runs atomic.Int64
	first := twinsRounds()
	runParallel(2*len(first), func(n int) bool {
		c := TwinsCase{Rounds: first[n/2 : n/2+1], RegroupBeforePrecommit: n%2 == 1}
		c.explore(*twinRounds, func(c TwinsCase) int {
			if t.Failed() {
				return 0
			}
			r, started := c.Run(nil)
			runs.Add(1)
			if r.Err != nil {
				t.Errorf("%v: %v", c, r.Err)
			}
			return started
		})
		return !t.Failed()
	})
	t.Logf("%d scenarios", runs.Load())
}

// TestLongTwins runs some of the million scenarios of four rounds.
func TestLongTwins(t *testing.T) {
	for _, seed := range suitetest.Seeds(t, 50, 500) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			c := randomTwins(seeded(seed, 4), 4)
			if r, _ := c.Run(nil); r.Err != nil {
				t.Errorf("%v: %v", c, r.Err)
			}
		})
	}
}

func randomTwins(rng *rand.Rand, rounds int) TwinsCase {
	c := TwinsCase{RegroupBeforePrecommit: rng.IntN(2) == 0}
	for range rounds {
		c.Rounds = append(c.Rounds, TwinsRound{rng.IntN(twinsValidators), Sides(rng.IntN(1 << twinsNodes))})
	}
	return c
}
