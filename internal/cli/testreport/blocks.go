package testreport

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// newBlockTable returns the block time and the finality of each of the user's steps that has blocks.
func newBlockTable(t *v1alpha1.PosTest) stepTable {
	blocks := stepTable{Title: "Block time and finality", Header: []any{"Block time", "Finality p50", "Finality p99"}}

	for _, s := range ownSteps(t) {
		blockTime := "-"
		mean, hasMean := nettest.MeanBlockTime(&s)
		if hasMean {
			blockTime = describeLatency(mean, false)
		}

		if hasMean || s.Finality != nil {
			p50, p99 := describeFinality(&s)
			blocks.Rows = append(blocks.Rows, []any{s.Name, blockTime, p50, p99})
		}
	}
	return blocks
}

func blockLines(t *v1alpha1.PosTest) []string {
	return table([]any{"STEP", "BLOCK TIME", "FINALITY P50", "FINALITY P99"}, newBlockTable(t).Rows)
}

func describeFinality(s *v1alpha1.TestStepStatus) (p50, p99 string) {
	switch median, tail, isKnown := nettest.Finality(s); {
	case isKnown:
		return describeLatency(median, false), describeLatency(tail, false)
	case s.Finality != nil && s.Finality.ClocksDiffer:
		return "clocks differ", "clocks differ"
	}
	return "-", "-"
}
