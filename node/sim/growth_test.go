package sim

import (
	"cmp"
	"flag"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var growthSeeds = flag.Int("growth-seeds", 0, "number of seeds that TestGrowth runs; 0: by tier")

// TestGrowth lets a random user grow, stop and wipe networks.
func TestGrowth(t *testing.T) {
	testSeeds(t, cmp.Or(*growthSeeds, suitetest.ByTier(t, 4, 15)), func(seed, _ uint64) *Scenario { return growthScenario(seed) })
}
