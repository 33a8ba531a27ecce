package sim

import (
	"flag"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var protocol = flag.Uint("protocol", 0, "protocol version of TestLiveness with staking; 0: that of new networks")

// TestLiveness requires progress of a healthy quorum while all other validators stay faulty.
func TestLiveness(t *testing.T) {
	seeds := suitetest.Seeds(t, 6, 20)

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
