package testreport

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
)

// maxRegionBars limits the size of a page. It is enough for 50 steps with the built-in regions.
const maxRegionBars = 300

// describeRegion returns p50 and p99, or dashes if the region has no measurement.
func describeRegion(l v1alpha1.TestRegionLatency) (p50, p99 string) {
	if l.P50.Duration == 0 {
		return "-", "-"
	}
	return describeLatency(l.P50.Duration, l.P50IsLowerBound), describeLatency(l.P99.Duration, l.P99IsLowerBound)
}

// regionTables have a column for each region, and two rows for each step. They are empty without regions.
func regionTables(t *v1alpha1.PosTest) (lines []string) {
	var all []string
	for _, s := range ownSteps(t) {
		for _, l := range s.LatencyByRegion {
			if !slices.Contains(all, l.Region) {
				all = append(all, l.Region)
			}
		}
	}

	for regions := range slices.Chunk(all, experiment.RegionsPerTable) {
		var rows [][]any
		for _, s := range ownSteps(t) {
			latencies := map[string]v1alpha1.TestRegionLatency{}
			for _, l := range s.LatencyByRegion {
				if slices.Contains(regions, l.Region) {
					latencies[l.Region] = l
				}
			}
			if len(latencies) == 0 {
				continue
			}

			medians, tails := []any{s.Name, "p50"}, []any{s.Name, "p99"}
			for _, region := range regions {
				p50, p99 := describeRegion(latencies[region])
				medians = append(medians, p50)
				tails = append(tails, p99)
			}
			rows = append(rows, medians, tails)
		}

		lines = append(lines, table(append([]any{"STEP", "LATENCY"}, cells(regions)...), rows)...)
	}
	for _, note := range regionNotes(ownSteps(t)) {
		lines = append(lines, "  "+note)
	}

	return lines
}

// regionNotes say why regions have no latency in some steps.
func regionNotes(steps []v1alpha1.TestStepStatus) (notes []string) {
	for _, s := range steps {
		hasEmpty := slices.ContainsFunc(s.LatencyByRegion, func(l v1alpha1.TestRegionLatency) bool { return l.P50.Duration == 0 })
		if note := experiment.ExplainEmptyRegion(len(s.LatencyByRegion)); hasEmpty && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}

	return notes
}

// regionChart has a bar for each step and region. All bars have one scale, so that steps can be compared.
type regionChart struct {
	Steps        []regionStep
	OmittedSteps int
	Notes        []string
}

type regionStep struct {
	Name string
	Bars []regionBar
}

type regionBar struct {
	Region    string
	Committed int64
	P50, P99  string

	P50Width, TailWidth float64 // in percent; the tail reaches from p50 to p99
}

func newRegionChart(t *v1alpha1.PosTest) (c regionChart) {
	var shown []v1alpha1.TestStepStatus
	var bars int
	longest := time.Millisecond

	for _, s := range ownSteps(t) {
		bars += len(s.LatencyByRegion)
		switch {
		case len(s.LatencyByRegion) == 0:
		case bars > maxRegionBars:
			c.OmittedSteps++
		default:
			shown = append(shown, s)
			for _, l := range s.LatencyByRegion {
				longest = max(longest, l.P99.Duration)
			}
		}
	}

	percent := func(d time.Duration) float64 { return float64(int(1000*d.Seconds()/longest.Seconds())) / 10 }
	for _, s := range shown {
		step := regionStep{Name: s.Name}
		for _, l := range s.LatencyByRegion {
			bar := regionBar{Region: l.Region, Committed: l.Committed}
			bar.P50, bar.P99 = describeRegion(l)
			bar.P50Width = percent(l.P50.Duration)
			bar.TailWidth = percent(l.P99.Duration - l.P50.Duration)
			step.Bars = append(step.Bars, bar)
		}
		c.Steps = append(c.Steps, step)
	}
	c.Notes = regionNotes(shown)

	return c
}
