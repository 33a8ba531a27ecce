package testreport

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The timeline shows earlier rounds as far as it stays within the size of the largest single test.
const (
	maxTimelineSteps   = 51        // with the final check
	maxTimelineSamples = 200 * 100 // summed over the nodes
)

// AddRound keeps the status of a round of --repeat for the timeline. The status must not change afterwards.
func (c *Command) AddRound(status *v1alpha1.PosTestStatus) {
	c.rounds = append(c.rounds, *status)
	if len(c.rounds) > maxTimelineSteps {
		c.rounds = slices.Delete(c.rounds, 0, 1)
	}
}

// joinRounds returns a test whose steps, samples and events begin with those of earlier rounds. A command can fail in
// the last round because of what it sent in the first.
func joinRounds(r *Run) *v1alpha1.PosTest {
	if r.Command == nil || len(r.Test.Status.Steps) == 0 {
		return r.Test
	}

	joined := *r.Test
	s := &joined.Status
	for _, round := range slices.Backward(r.Command.rounds) {
		isShown := len(round.Steps) == 0 || !round.Steps[0].RequestTime.Before(&s.Steps[0].RequestTime)
		if isShown { // the result is that of the round before if the last one had no step yet
			continue
		}

		samples := (len(s.Timeline) + len(round.Timeline)) * len(s.Nodes)
		if len(s.Steps)+len(round.Steps) > maxTimelineSteps || samples > maxTimelineSamples {
			break
		}

		specs := make([]v1alpha1.TestStep, len(round.Steps)) // the final check has no spec, and no faults
		copy(specs, r.Test.Spec.Steps)
		joined.Spec.Steps = slices.Concat(specs, joined.Spec.Steps)

		s.Steps = slices.Concat(round.Steps, s.Steps)
		s.Timeline = slices.Concat(round.Timeline, s.Timeline)
		s.Events = slices.Concat(round.Events, s.Events)
	}
	return &joined
}
