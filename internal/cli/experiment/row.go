package experiment

import (
	"maps"
	"slices"
	"strconv"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// Row has the numbers of one step of one run. It is a row of a table, so it repeats the test and the seed, and its
// times are numbers of seconds.
type Row struct {
	Test     string            `json:"test"`
	Settings map[string]string `json:"settings,omitempty"`
	Seed     *uint64           `json:"seed,omitempty"` // processes have none
	Run      int               `json:"run,omitempty"`  // counts the runs of a combination from 1
	Step     string            `json:"step"`
	Verdict  v1alpha1.Verdict  `json:"verdict"`

	Seconds             float64 `json:"seconds"`
	Blocks              int64   `json:"blocks"` // as the variable: without those that were in flight
	LongestPauseSeconds float64 `json:"longestPauseSeconds"`
	MaxRound            int64   `json:"maxRound"`
	FailedRounds        int64   `json:"failedRounds"`

	// These are absent in a step with too few blocks.
	BlockTimeSeconds *float64  `json:"blockTimeSeconds,omitempty"`
	Finality         *Finality `json:"finality,omitempty"`

	// These have an entry for each validator, also if it is 0. A mean would skip a missing entry, and be too high.
	Stake  map[string]int64 `json:"stake,omitempty"`
	Won    map[string]int64 `json:"won,omitempty"`
	Missed map[string]int64 `json:"missed,omitempty"`

	Load *Load `json:"load,omitempty"`

	// LatencyByRegion has an entry for each region with a validator.
	LatencyByRegion map[string]RegionLatency `json:"latencyByRegion,omitempty"`

	// BusiestUplink is absent if no node has a bandwidth.
	BusiestUplink *Uplink `json:"busiestUplink,omitempty"`

	// Measures are the results of spec.measures. One that had an error is absent.
	Measures map[string]float64 `json:"measures,omitempty"`

	ProgramHash string `json:"programHash,omitempty"` // see Factor.Hashes

	RunVerdict v1alpha1.Verdict `json:"runVerdict,omitempty"`
	Replay     string           `json:"replay,omitempty"`
	Logs       string           `json:"logs,omitempty"`

	isMeasured   bool // the faults of the step have taken effect
	isFinal      bool // it is posnet's own last step
	hasFaults    bool
	measureNames []string // all of spec.measures, sorted
	regions      []string // the keys of LatencyByRegion, in the order of the network's spec
}

// Finality is the time from the header of a step's blocks to their first commit.
type Finality struct {
	P50Seconds float64 `json:"p50Seconds"`
	P99Seconds float64 `json:"p99Seconds"`
}

// Load counts the transfers of the load in a step. The latencies are absent if none was measured.
type Load struct {
	Sent      int64 `json:"sent"`
	Committed int64 `json:"committed"`
	Waiting   int64 `json:"waiting"`

	PerSecond *float64 `json:"perSecond,omitempty"` // in the step's own blocks; a step of length 0 has none

	// GeneratorFellBehind marks numbers that describe the generator, and not the network.
	GeneratorFellBehind bool `json:"generatorFellBehind,omitempty"`

	P50Seconds      float64 `json:"p50Seconds,omitempty"`
	P50IsLowerBound bool    `json:"p50IsLowerBound"`
	P99Seconds      float64 `json:"p99Seconds,omitempty"`
	P99IsLowerBound bool    `json:"p99IsLowerBound"`
}

func (r Row) hasRate() bool { return r.Load != nil && r.Load.PerSecond != nil }

func (r Row) generatorFellBehind() bool { return r.Load != nil && r.Load.GeneratorFellBehind }

// committedInStep counts the transfers in the step's own blocks.
func (r Row) committedInStep() float64 {
	if !r.hasRate() {
		return 0
	}
	return *r.Load.PerSecond * r.Seconds
}

func (r Row) transfersPerBlock() float64 { return r.committedInStep() / float64(max(1, r.Blocks)) }

// RowsOf returns a row for each step of a test that has begun. A step whose faults never took effect has measured
// nothing, so its numbers are 0.
func RowsOf(t *v1alpha1.PosTest, seed *uint64) []Row {
	ownSteps := max(1, len(t.Spec.Steps)) // a test without steps gets one
	measureNames := slices.Sorted(maps.Keys(t.Spec.Measures))

	var rows []Row
	for i := range t.Status.Steps {
		s := &t.Status.Steps[i]
		row := Row{Test: t.Name, Seed: seed, Step: s.Name, Verdict: s.Verdict, isFinal: i == ownSteps, measureNames: measureNames}
		row.Stake = s.Stake
		row.hasFaults = i < len(t.Spec.Steps) && len(testfault.Of(&t.Spec.Steps[i])) > 0
		if s.StartTime != nil {
			row.setNumbers(s)
		}
		rows = append(rows, row)
	}

	return rows
}

func (r *Row) setNumbers(s *v1alpha1.TestStepStatus) {
	r.isMeasured = true
	r.Seconds = s.Duration.Seconds()
	r.Blocks = max(0, s.Height-s.FromHeight-s.InFlight)
	r.LongestPauseSeconds = s.MaxBlockTime.Seconds()
	r.MaxRound = s.MaxRound
	r.FailedRounds = s.FailedRounds

	if mean, isKnown := nettest.MeanBlockTime(s); isKnown {
		r.BlockTimeSeconds = new(mean.Seconds())
	}
	if p50, p99, isKnown := nettest.Finality(s); isKnown {
		r.Finality = &Finality{P50Seconds: p50.Seconds(), P99Seconds: p99.Seconds()}
	}

	r.Won = s.Won
	r.Missed = map[string]int64{}
	for name := range s.Won {
		r.Missed[name] = 0
	}
	maps.Copy(r.Missed, s.Missed)

	if l := s.Load; l != nil {
		r.Load = &Load{
			Sent: l.Sent, Committed: l.Committed, Waiting: l.Waiting, GeneratorFellBehind: l.GeneratorFellBehind,
			P50Seconds: l.P50.Seconds(), P50IsLowerBound: l.P50IsLowerBound,
			P99Seconds: l.P99.Seconds(), P99IsLowerBound: l.P99IsLowerBound,
		}
	}
	if rate, isKnown := nettest.CommittedPerSecond(s); isKnown {
		r.Load.PerSecond = &rate
	}

	r.setRegions(s.LatencyByRegion)
	if u := s.BusiestUplink; u != nil {
		r.BusiestUplink = &Uplink{Node: u.Node, UsedPercent: nettest.UsedPercent(u), LongestWaitSeconds: u.LongestWait.Seconds()}
	}

	r.Measures = map[string]float64{}
	for name, text := range s.Measures {
		if value, err := strconv.ParseFloat(text, 64); err == nil {
			r.Measures[name] = value
		}
	}
}
