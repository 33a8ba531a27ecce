package bench

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/genesis"
)

// BenchmarkStaking compares the throughput of networks without and with staking. The order off, on, on, off
// cancels a steady drift of the machine. The last result has the comparison:
//
//	%-with-staking  records/s with staking, of those without
func BenchmarkStaking(b *testing.B) {
	order := []bool{false, true, true, false}
	throughput := map[bool]float64{}
	runs := map[bool]float64{}

	for i, enabled := range order {
		b.Run(fmt.Sprintf("run=%d/staking=%v", i+1, enabled), func(b *testing.B) {
			n := startNetwork(b, func(s *v1alpha1.PosNetworkSpec) {
				s.Validators[0].Stake = 1_000_000 // so that rewards hardly change the shares
				if enabled {
					s.Staking = sampleStaking(b)
				}
			})

			throughput[enabled] += n.measure(saturation()).Throughput()
			runs[enabled]++
			if enabled {
				n.checkUptime()
			}

			if i == len(order)-1 && runs[true] > 0 {
				b.ReportMetric(100*(throughput[true]/runs[true])/(throughput[false]/runs[false]), "%-with-staking")
			}
		})
	}
}

// sampleStaking returns the staking rules of the sample.
func sampleStaking(b *testing.B) *v1alpha1.Staking {
	sample, err := manifest.Load("../config/samples/staking.yaml")
	if err != nil {
		b.Fatal(err)
	}

	return sample.Spec.Staking
}

// checkUptime fails unless blocks have carried the signatures of all validators. Fewer would cost less.
func (n *network) checkUptime() {
	n.b.Helper()

	lowest := 1.0
	for _, p := range n.Nodes {
		lowest = min(lowest, n.metric(n.Nodes[0], fmt.Sprintf("posnet_staking_uptime_ratio{name=%q}", p.Name)))
	}

	n.b.ReportMetric(100*lowest, "%-lowest-uptime")
	if 100*lowest < float64(genesis.DefaultStaking().Downtime.MinSignedPercent) {
		n.b.Errorf("a validator has signed only %.0f %% of the blocks", 100*lowest)
	}
}
