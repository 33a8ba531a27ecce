package nettest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// LoadBlock is a block with transfers of the load.
type LoadBlock struct {
	Height    int64
	Committed int64 // in this block and all earlier ones
}

// CommittedPerSecond returns the rate at which a step has committed the transfers of the load. There is none without
// a load, while the step has no duration, and in a status that lacks the count.
//
// Count and time cover the same interval, so the rate of a steady chain is off by less than one block. Blocks in flight
// count, because they were committed in that time. But if they are the only blocks, the chain has halted, and the rate is 0.
func CommittedPerSecond(s *v1alpha1.TestStepStatus) (rate float64, isKnown bool) {
	if s.Load == nil || s.Load.CommittedInStep == nil || s.Duration.Duration <= 0 {
		return 0, false
	}
	if countBlocks(s) == 0 {
		return 0, true
	}
	return float64(*s.Load.CommittedInStep) / s.Duration.Seconds(), true
}

// commitMeter counts each committed transfer for the step whose heights contain its block. Test and generator
// learn of a block at different times, so the time of an observation does not identify that step.
type commitMeter struct{ *view }

// count adds the new transfers up to the current height of the history to their steps, and to a sample.
func (m commitMeter) count(sample *v1alpha1.TestSample) {
	seen := m.status.Network
	totals := loadMeter(m).totals()
	if totals == nil {
		return
	}

	for _, b := range totals.Blocks {
		transfers := b.Committed - seen.Load.Total.Committed
		if transfers <= 0 || b.Height > seen.Height {
			continue
		}

		seen.Load.Total.Committed = b.Committed
		sample.Committed += transfers
		if seen.Overall != nil {
			seen.Overall.Load.Committed += transfers
			countOwnBlock(seen.Overall, b.Height, transfers)
		}

		if s := m.findStep(b.Height); s != nil {
			s.Load.Committed += transfers
			countOwnBlock(s, b.Height, transfers)
		} else {
			seen.Load.BetweenSteps += transfers
		}
	}

	m.countBetweenSteps()
}

// countOwnBlock adds the transfers of a block to the count for a span's rate, unless the block precedes the span.
func countOwnBlock(s *v1alpha1.TestStepStatus, height, transfers int64) {
	if count := s.Load.CommittedInStep; count != nil && height > s.FromHeight {
		*count += transfers
	}
}

// findStep returns the step whose heights contain a block; nil: the block came between two steps.
func (m commitMeter) findStep(height int64) *v1alpha1.TestStepStatus {
	i := slices.IndexFunc(m.status.Steps, func(s v1alpha1.TestStepStatus) bool {
		return s.StartTime != nil && s.Load != nil && s.FromHeight < height && height <= s.Height
	})

	if i < 0 {
		return nil
	}
	return &m.status.Steps[i]
}

// countBetweenSteps gives the transfers that were committed between steps to a step without faults, at its first
// block. So a recovery counts the backlog of a halt, even if the chain resumes just before that step starts. A step
// with faults must not count them, as if they had been committed in spite of its faults.
func (m commitMeter) countBetweenSteps() {
	counters := m.status.Network.Load

	switch current, s := m.step(); {
	case s.StartTime == nil || s.EndTime != nil:
	case len(current.faults) > 0:
		counters.BetweenSteps = 0
	case s.Height > s.FromHeight:
		s.Load.Committed += counters.BetweenSteps
		counters.BetweenSteps = 0
	}
}
