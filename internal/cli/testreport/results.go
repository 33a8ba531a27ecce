package testreport

import (
	"maps"

	"github.com/posnet/posnet/api/v1alpha1"
)

// StepResult has the numbers of one step with one seed. It is a row of a table, so it repeats the test and the seed,
// and its times are numbers of seconds.
type StepResult struct {
	Test    string           `json:"test"`
	Seed    uint64           `json:"seed"`
	Step    string           `json:"step"`
	Verdict v1alpha1.Verdict `json:"verdict"`

	Seconds             float64 `json:"seconds"`
	Blocks              int64   `json:"blocks"` // as the variable: without those that were in flight
	LongestPauseSeconds float64 `json:"longestPauseSeconds"`
	MaxRound            int64   `json:"maxRound"`

	// Both have an entry for each validator, also if it is 0. A mean would skip a missing entry, and be too high.
	Won    map[string]int64 `json:"won,omitempty"`
	Missed map[string]int64 `json:"missed,omitempty"`

	Load *LoadResult `json:"load,omitempty"`
}

// LoadResult counts the transfers of the load in a step. The latencies are absent if none was measured.
type LoadResult struct {
	Sent       int64   `json:"sent"`
	Committed  int64   `json:"committed"`
	Waiting    int64   `json:"waiting"`
	P50Seconds float64 `json:"p50Seconds,omitempty"`
	P99Seconds float64 `json:"p99Seconds,omitempty"`
}

// ResultsOf returns a result for each step of a test that has begun. A step whose faults never took effect has measured
// nothing, so its numbers are 0.
func ResultsOf(t *v1alpha1.PosTest, seed uint64) []StepResult {
	var results []StepResult
	for i := range t.Status.Steps {
		s := &t.Status.Steps[i]
		result := StepResult{Test: t.Name, Seed: seed, Step: s.Name, Verdict: s.Verdict}
		if s.StartTime != nil {
			result.setNumbers(s)
		}
		results = append(results, result)
	}

	return results
}

func (r *StepResult) setNumbers(s *v1alpha1.TestStepStatus) {
	r.Seconds = s.Duration.Seconds()
	r.Blocks = max(0, s.Height-s.FromHeight-s.InFlight)
	r.LongestPauseSeconds = s.MaxBlockTime.Seconds()
	r.MaxRound = s.MaxRound

	r.Won = s.Won
	r.Missed = map[string]int64{}
	for name := range s.Won {
		r.Missed[name] = 0
	}
	maps.Copy(r.Missed, s.Missed)

	if l := s.Load; l != nil {
		r.Load = &LoadResult{
			Sent: l.Sent, Committed: l.Committed, Waiting: l.Waiting, P50Seconds: l.P50.Seconds(), P99Seconds: l.P99.Seconds(),
		}
	}
}
