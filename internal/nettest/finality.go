package nettest

import (
	"cmp"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

// MeanBlockTime returns the mean time between the blocks of a step. There is none with fewer than two.
//
// The gaps between the blocks miss a halt before the first one and after the last one. So the result is at least the mean that
// counts those two pauses as whole gaps. On a steady chain they are shorter, and the gaps give the exact time.
//
// For example, blocks after 1, 2 and 3 s have the mean 1 s in a step of 3.5 s, and 5 s in a step of 20 s.
func MeanBlockTime(s *v1alpha1.TestStepStatus) (mean time.Duration, isKnown bool) {
	blocks := countBlocks(s)
	if blocks < 2 || s.Duration.Duration <= 0 {
		return 0, false
	}

	ofGaps := s.BlockSpan.Duration / time.Duration(blocks-1)
	withPauses := s.Duration.Duration / time.Duration(s.InFlight+blocks+1)

	return max(ofGaps, withPauses), true
}

// Finality returns the percentiles of the time from the header of a step's blocks to their first commit. There are none if
// no node has reported a commit, or if the clocks of the nodes contradict each other.
func Finality(s *v1alpha1.TestStepStatus) (p50, p99 time.Duration, isKnown bool) {
	f := s.Finality
	if f == nil || f.ClocksDiffer {
		return 0, 0, false
	}
	return f.P50.Duration, f.P99.Duration, true
}

// addFinality counts the finality of one block for a span.
func addFinality(s *v1alpha1.TestStepStatus, finality time.Duration) {
	f := cmp.Or(s.Finality, &v1alpha1.TestFinality{})
	s.Finality = f
	f.Blocks++

	// No block is committed before it is built. So the clocks differ, and the other samples are wrong by an unknown time, too.
	if finality < 0 || f.ClocksDiffer {
		*f = v1alpha1.TestFinality{Blocks: f.Blocks, ClocksDiffer: true}
		return
	}

	h := decodeHistogram(f.Histogram)
	h.Add(finality, 1)
	f.Histogram = h.encode()
	f.P50.Duration, f.P99.Duration = h.percentile(50), h.percentile(99)
}

// closeFinality removes the histogram of a span that has ended, to keep the status small. s can be nil.
func closeFinality(s *v1alpha1.TestStepStatus) {
	if s != nil && s.Finality != nil {
		s.Finality.Histogram = nil
	}
}
