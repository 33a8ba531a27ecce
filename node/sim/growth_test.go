package sim

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestGrowth lets a random user grow, stop and wipe networks.
func TestGrowth(t *testing.T) {
	testSeeds(t, suitetest.Seeds(t, 4, 15), func(seed, _ uint64) *Scenario { return growthScenario(seed) })
}
