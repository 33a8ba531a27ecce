package transfers

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimitsOfRegions(t *testing.T) {
	want := []int{MaxSenders, nettest.MaxLoadRegions, maxInFlight}
	if stated := limitstest.Figures(t, "[latency by region]"); !slices.Equal(stated, want) {
		t.Errorf("the manual states %v, but the limits are %v", stated, want)
	}
}
