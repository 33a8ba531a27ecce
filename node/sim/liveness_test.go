package sim

import (
	"cmp"
	"flag"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var (
	livenessSeeds = flag.Int("liveness-seeds", 0, "number of seeds that each part of TestLiveness runs; 0: by tier")
	protocol      = flag.Uint("protocol", 0, "protocol version of TestLiveness with staking; 0: that of new networks")
)

// TestLiveness requires progress of a healthy quorum while all other validators stay faulty.
func TestLiveness(t *testing.T) {
	seeds := cmp.Or(*livenessSeeds, suitetest.ByTier(t, 6, 20))

	t.Run("weights", func(t *testing.T) {
		testSeeds(t, seeds, func(seed, _ uint64) *Scenario { return livenessScenario(seed, false) })
	})

	t.Run("staking", func(t *testing.T) {
		testSeeds(t, seeds, func(seed, _ uint64) *Scenario {
			s := livenessScenario(seed, true)
			s.Engines.protocol = uint32(*protocol)
			return s
		})
	})
}
