package nettest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// MaxLoadRegions limits the regions that a load measures in a whole test, and thereby its responses and the status.
// A network has at most 38 at one time.
const MaxLoadRegions = 40

// RegionTotals are like the histograms of LoadTotals, for the transfers that were first sent to a node of one region.
// Their latency ends when that node has committed them.
type RegionTotals struct{ Latency, Waiting Histogram }

// measureRegions sets the latencies by region of the current step.
func (m loadMeter) measureRegions(totals *LoadTotals) {
	current, s := m.step()
	counters := m.status.Network.Load

	counters.Regions = nil
	if count := len(totals.Regions); count > 0 && count <= MaxLoadRegions {
		counters.Regions = map[string][]byte{}
		for name, region := range totals.Regions {
			if len(name) <= maxWordBytes { // a node reports it
				counters.Regions[name] = region.Latency.encode()
			}
		}
	}

	// The last transfers of a node that is being stopped or moved would be all that its region has in this step.
	if isChanging := s.StartTime == nil && (len(current.faults) > 0 || current.Apply != nil); isChanging {
		counters.RegionsBeforeStep = counters.Regions
		return
	}

	s.LatencyByRegion = nil
	for _, v := range m.Network.Spec.Validators {
		isListed := slices.ContainsFunc(s.LatencyByRegion, func(l v1alpha1.TestRegionLatency) bool { return l.Region == v.Region })
		if v.Region != "" && !isListed {
			s.LatencyByRegion = append(s.LatencyByRegion, totals.Regions[v.Region].since(v.Region, counters.RegionsBeforeStep[v.Region]))
		}
	}
}

// since returns the percentiles of the transfers that are not in an earlier histogram.
func (t RegionTotals) since(region string, earlier []byte) v1alpha1.TestRegionLatency {
	committed := t.Latency.plus(-1, decodeHistogram(earlier))

	l := v1alpha1.TestRegionLatency{Region: region, Committed: committed.count()}
	l.P50.Duration, l.P50IsLowerBound = committed.percentileWith(t.Waiting, 50)
	l.P99.Duration, l.P99IsLowerBound = committed.percentileWith(t.Waiting, 99)

	return l
}
