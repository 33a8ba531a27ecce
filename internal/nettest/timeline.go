package nettest

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// maxSamples limits the timeline, because the operator writes the status after each observation.
	maxSamples = 200
	// maxTimelineNames limits the names of nodes in all samples, to 130 kB. Large networks get fewer samples.
	maxTimelineNames = 4000
	// minSamplePeriod is that of a short test. It doubles whenever the timeline would exceed its limit.
	minSamplePeriod = 500 * time.Millisecond
)

// addSample appends an observation to the timeline, and merges the samples that end in the same period.
func addSample(status *v1alpha1.PosTestStatus, sample v1alpha1.TestSample) {
	begin := status.Steps[0].RequestTime.Time
	limit := max(1, min(maxSamples, maxTimelineNames/max(1, len(status.Nodes))))
	period := minSamplePeriod
	index := func(s *v1alpha1.TestSample) int { return int(s.Time.Sub(begin) / period) }
	for index(&sample) >= limit {
		period *= 2
	}

	status.Timeline = append(status.Timeline, sample)
	merged := status.Timeline[:1]
	for _, next := range status.Timeline[1:] {
		if last := &merged[len(merged)-1]; index(last) == index(&next) {
			mergeSample(last, next)
		} else {
			merged = append(merged, next)
		}
	}
	status.Timeline = merged
}

// mergeSample extends a sample by the next one.
func mergeSample(s *v1alpha1.TestSample, next v1alpha1.TestSample) {
	s.Time = next.Time
	s.Height = next.Height
	s.FailedRounds += next.FailedRounds
	s.Committed += next.Committed
	s.P50.Duration = max(s.P50.Duration, next.P50.Duration)
	s.P99.Duration = max(s.P99.Duration, next.P99.Duration)

	for name, won := range next.Won {
		add(&s.Won, name, won)
	}
	if s.TotalStake == 0 || connectedShare(next) < connectedShare(*s) {
		s.ConnectedStake, s.TotalStake = next.ConnectedStake, next.TotalStake
	}

	for _, name := range next.Offline {
		if !slices.Contains(s.Offline, name) {
			s.Offline = append(s.Offline, name)
		}
	}
}

func connectedShare(s v1alpha1.TestSample) float64 {
	return float64(s.ConnectedStake) / float64(max(s.TotalStake, 1))
}
