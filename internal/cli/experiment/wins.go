package experiment

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// maxRivals keeps the table of wins readable. The CSV has all validators.
const maxRivals = 7

// stakeShare is the percentage of the stake that an entry of spec.validators has, with its replicas.
func stakeShare(entry string) measure {
	return measure{decimals: 1, isShare: true, of: func(c *Combination, r Row) (sample, bool) { return c.share(entry, r.Stake) }}
}

// winShare is the percentage of the blocks that it has won.
func winShare(entry string) measure {
	return measure{
		title: fmt.Sprintf("Blocks won by %s, in %%", entry), decimals: 1, isShare: true,
		of: func(c *Combination, r Row) (sample, bool) { return c.share(entry, r.Won) },
	}
}

func (c *Combination) share(entry string, counts map[string]int64) (sample, bool) {
	i := slices.IndexFunc(c.Validators, func(v v1alpha1.Validator) bool { return v.Name == entry })
	if i < 0 {
		return sample{}, false
	}

	var own, total float64
	for _, name := range c.replicaNames(i) {
		own += float64(counts[name])
	}
	for _, count := range counts {
		total += float64(count)
	}

	return sample{value: 100 * own / total, total: total}, total > 0
}

// replicaNames returns the validators of an entry of spec.validators.
func (c *Combination) replicaNames(entry int) []string {
	return topology.ValidatorNames(&v1alpha1.PosNetworkSpec{Validators: c.Validators[entry : entry+1]})
}

// rivals returns the entries of spec.validators that have stake at some time. A single one wins all blocks, so it has no rival.
func (e *Experiment) rivals() (entries []string) {
	for i := range e.Combinations {
		c := &e.Combinations[i]
		for _, v := range c.Validators {
			if !slices.Contains(entries, v.Name) && c.hasStake(v.Name) {
				entries = append(entries, v.Name)
			}
		}
	}

	if len(entries) == 1 {
		return nil
	}
	return entries
}

func (c *Combination) hasStake(entry string) bool {
	for step := range c.steps() {
		if stake, ok := c.spreadOf(stakeShare(entry), step); ok && stake.high > 0 {
			return true
		}
	}

	return false
}

// winsMatter reports whether the experiment can move the wins away from the stakes of the spec. Otherwise they show only luck.
func (e *Experiment) winsMatter() bool {
	isDisturbed := func(c Combination) bool { return c.disturbsWins() }

	return slices.ContainsFunc(e.Factors, Factor.concernsWins) || slices.ContainsFunc(e.Combinations, isDisturbed)
}

// neutralStepFields are the ends of the paths that name no validator. Each other field of a step is a fault or an edit.
var neutralStepFields = []string{".for", ".until", ".always", ".after", ".probe", ".delay.by"}

func (f Factor) concernsWins() bool {
	field, _, _ := strings.Cut(f.Name, ".")
	if field == "steps" {
		return !slices.ContainsFunc(neutralStepFields, func(end string) bool { return strings.HasSuffix(f.Name, end) })
	}

	return slices.Contains([]string{"validators", "builder", "image", "program"}, field)
}

// disturbsWins reports whether a round has failed, or a stake has changed.
func (c *Combination) disturbsWins() bool {
	initial := map[string]int64{}
	for i, v := range c.Validators {
		for _, name := range c.replicaNames(i) {
			initial[name] = v.Stake
		}
	}

	isDisturbed := func(r Row) bool {
		for name, stake := range r.Stake {
			if stake != initial[name] {
				return true
			}
		}
		return r.FailedRounds > 0
	}
	return slices.ContainsFunc(c.Runs, func(run Run) bool { return slices.ContainsFunc(run.Rows, isDisturbed) })
}

// shownRivals returns those whose wins differ most from their stake, in the order of the spec, and the number of the others.
func (e *Experiment) shownRivals() (shown []string, omitted int) {
	if !e.winsMatter() {
		return nil, 0
	}

	rivals := e.rivals()
	if len(rivals) <= maxRivals {
		return rivals, 0
	}

	gaps := map[string]float64{}
	for _, entry := range rivals {
		gaps[entry] = e.largestGap(entry)
	}
	byGap := slices.SortedStableFunc(slices.Values(rivals), func(a, b string) int { return cmp.Compare(gaps[b], gaps[a]) })

	others := byGap[maxRivals:]
	return slices.DeleteFunc(rivals, func(entry string) bool { return slices.Contains(others, entry) }), len(others)
}

// largestGap returns the most percentage points by which the wins of an entry differ from its stake, in any line of the table.
func (e *Experiment) largestGap(entry string) (gap float64) {
	for i := range e.Combinations {
		c := &e.Combinations[i]
		for step, row := range c.steps() {
			stake, hasStake := c.spreadOf(stakeShare(entry), step)
			wins, hasWins := c.spreadOf(winShare(entry), step)
			if hasStake && hasWins && !row.isFinal {
				gap = max(gap, math.Abs(wins.center-stake.center))
			}
		}
	}

	return gap
}

// Wins compares the blocks that the entries of spec.validators have won with their stakes. See shownRivals for its columns.
func (e *Experiment) Wins() Table {
	rivals, omitted := e.shownRivals()
	t := Table{Title: "Stakes and wins", Header: header(e.Factors, rivals...)}
	if len(rivals) == 0 {
		return t
	}

	for i := range e.Combinations {
		c := &e.Combinations[i]
		for step, row := range c.steps() {
			if row.isFinal {
				continue
			}

			cells := slices.Concat(c.Levels, []string{row.Step})
			for _, entry := range rivals {
				cells = append(cells, c.winsCell(entry, step))
			}
			t.Lines = append(t.Lines, Line{Cells: cells})
		}
	}

	t.Legend = []string{"Percent of the stake at the step's end -> percent of its blocks, with replicas, in all runs together."}
	if omitted > 0 {
		const format = "Of %d entries, these differ most from their stake. --csv has all of them."
		t.Legend = append(t.Legend, fmt.Sprintf(format, len(rivals)+omitted))
	}
	return t
}

// winsCell returns a text such as "30.0 (27.1-33.5) -> 28.6 (22.0-35.1)".
func (c *Combination) winsCell(entry string, step int) string {
	if _, ok := c.spreadOf(stakeShare(entry), step); !ok {
		return noValue
	}

	return c.cell(stakeShare(entry), step) + " -> " + c.cell(winShare(entry), step)
}
