package experiment

// If the rate of the load varies with real nodes or a bandwidth, an experiment shows where the network saturates. Below that point,
// it commits what is offered, and the latency stays flat. Above it, the committed rate stops growing, and the latency
// rises with the backlog.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
)

// RateFactor is the name of the factor for the rate of the load.
const RateFactor = "load.rate"

const (
	// sustainedPercent of the offered transfers must be committed in a step, less those of one block, which may be under way.
	sustainedPercent = 95
	// minCreditedBlocks is the number of blocks from which that one block adds at most 5 % to a step.
	minCreditedBlocks = 20
)

// rateOutcome is what one run shows about a rate.
type rateOutcome int

const (
	rateSustained rateOutcome = iota + 1
	rateMissed
	rateNotOffered // the generator fell behind
	stepTooShort
)

// ramp is the combinations that differ only in the rate, from the lowest to the highest.
type ramp struct {
	others       Levels // of the other factors
	combinations []*Combination
	rates        []int
	hasRealNodes bool
}

// ramps returns the other factors, and a ramp for each combination of their values. There is none if nothing limits the rate.
func (e *Experiment) ramps() (others []Factor, all []ramp) {
	position := slices.IndexFunc(e.Factors, func(f Factor) bool { return f.Name == RateFactor })
	if hasLimit := e.HasRealNodes || e.hasBandwidth(); position < 0 || !hasLimit {
		return nil, nil
	}
	others = slices.Delete(slices.Clone(e.Factors), position, position+1)

	var byRate []*Combination
	for i := range e.Combinations {
		byRate = append(byRate, &e.Combinations[i])
	}
	rateOf := func(c *Combination) int {
		rate, _ := manifest.ParseInteger(c.Levels[position]) // the command has checked it
		return rate
	}
	slices.SortStableFunc(byRate, func(a, b *Combination) int { return cmp.Compare(rateOf(a), rateOf(b)) })

	for _, levels := range Combine(others) {
		r := ramp{others: levels, hasRealNodes: e.HasRealNodes}
		for _, c := range byRate {
			if slices.Equal(slices.Delete(slices.Clone(c.Levels), position, position+1), levels) {
				r.combinations = append(r.combinations, c)
				r.rates = append(r.rates, rateOf(c))
			}
		}
		all = append(all, r)
	}

	return others, all
}

// calmSteps returns the positions of the steps that have no faults in any combination.
func (e *Experiment) calmSteps() (steps []int) {
	for step, row := range e.steps() {
		hasFaults := func(c Combination) bool {
			return slices.ContainsFunc(c.rowsOf(step), func(r Row) bool { return r.hasFaults })
		}
		if !row.isFinal && !slices.ContainsFunc(e.Combinations, hasFaults) {
			steps = append(steps, step)
		}
	}

	return steps
}

// judgeRate compares the transfers in the blocks of a step with those that a rate offers in its time.
//
// With few blocks, the outcome can depend on where the step ends between two of them. For example, two blocks of 100 in 10 s
// fit both a network that is full at 20 per second, and one that keeps up with 30 and is about to commit its third block.
func judgeRate(r Row, rate int) rateOutcome {
	committed := r.committedInStep()
	offered := float64(rate) * r.Seconds
	required := offered * sustainedPercent / 100

	isSustained := committed > 0 && committed+r.transfersPerBlock() >= required
	mayBeSustained := isSustained
	if r.Blocks < minCreditedBlocks {
		// The backlog of an earlier step can fill a block at the very start, which adds as much as the credit.
		hasBacklog := float64(r.Load.Waiting) > r.transfersPerBlock()+offered-required
		isSustained = committed >= required && !hasBacklog

		// Without a backlog, such a block is almost empty instead. So the next one can exceed the mean.
		nextBlock := committed / float64(max(1, r.Blocks-1))
		mayBeSustained = committed+nextBlock >= required
	}
	if lacksWholeInterval := r.Blocks < 2 && r.FailedRounds == 0; lacksWholeInterval {
		isSustained, mayBeSustained = false, true
	}

	switch {
	case r.hasFullUplink():
		return rateMissed
	case isSustained:
		return rateSustained
	case r.generatorFellBehind():
		return rateNotOffered
	case mayBeSustained:
		return stepTooShort
	default:
		return rateMissed
	}
}

// highestSustained returns a text such as "200, but not 400" or "at least 400". All lower rates are sustained, too.
func (r ramp) highestSustained(step int) string {
	hasUplink := func(c *Combination) bool { return slices.ContainsFunc(c.rowsOf(step), Row.hasUplink) }
	if hasLimit := r.hasRealNodes || slices.ContainsFunc(r.combinations, hasUplink); !hasLimit {
		return noValue
	}

	highest := noValue
	for i, c := range r.combinations {
		rows := slices.DeleteFunc(c.rowsOf(step), func(row Row) bool { return !row.hasRate() })
		rate := r.rates[i]

		has := func(o rateOutcome) bool {
			return slices.ContainsFunc(rows, func(row Row) bool { return judgeRate(row, rate) == o })
		}
		mayBeCutShort := slices.ContainsFunc(rows, func(row Row) bool { return row.Verdict != v1alpha1.VerdictPassed })
		isUnknown := len(rows) == 0 || len(rows) < len(c.Runs) || mayBeCutShort

		switch {
		case has(rateMissed) && i == 0:
			return fmt.Sprint("below ", rate)
		case has(rateMissed):
			return fmt.Sprintf("%d, but not %d", r.rates[i-1], rate)
		case has(rateNotOffered):
			return fmt.Sprintf("%s (%s at %d)", highest, generatorMark, rate)
		case isUnknown:
			return highest
		case has(stepTooShort):
			return fmt.Sprintf("%s (%d needs a longer step, with %d blocks)", highest, rate, minCreditedBlocks)
		}

		highest = fmt.Sprint("at least ", rate)
	}

	return highest
}

// SustainedRates names the highest sustained rate of each step without faults. It has no lines unless that rate varies.
func (e *Experiment) SustainedRates() Table {
	others, ramps := e.ramps()
	t := Table{Title: "Highest sustained rate", Header: header(others, "SUSTAINED PER SECOND")}

	steps, calm := e.steps(), e.calmSteps()
	for _, r := range ramps {
		for _, step := range calm {
			t.Lines = append(t.Lines, Line{Cells: slices.Concat(r.others, []string{steps[step].Step, r.highestSustained(step)})})
		}
	}

	const format = "A rate is sustained if each run commits %d %% of it and of all lower rates. A step with %d blocks may lack one more."
	t.Legend = []string{fmt.Sprintf(format, sustainedPercent, minCreditedBlocks)}
	if e.hasBandwidth() {
		t.Legend = append(t.Legend, fmt.Sprintf("No rate is sustained that uses %d %% of an uplink.", fullUplinkPercent))
	}
	return t
}

// SaturationPanels draws the latency against the committed rate, for each step without faults.
func (e *Experiment) SaturationPanels() (panels []Panel) {
	others, ramps := e.ramps()

	steps := e.steps()
	for _, step := range e.calmSteps() {
		for lines := range slices.Chunk(ramps, len(colors)) {
			p := Panel{Title: steps[step].Step + ", latency against the committed rate"}
			for i, r := range lines {
				label := "highest sustained rate: " + r.highestSustained(step)
				if len(others) > 0 {
					label = Describe(others, r.others) + ", " + label
				}
				p.Lines = append(p.Lines, Key{Color: colors[i], Label: label})
			}

			for _, m := range []measure{p50, p99} {
				p.Charts = append(p.Charts, saturationChart(lines, m, step))
			}
			panels = append(panels, p)
		}
	}

	return panels[:min(len(panels), maxPanels)]
}

func saturationChart(lines []ramp, m measure, step int) Chart {
	marks := make([][]mark, len(lines))
	highestRate := 1.0
	for i, r := range lines {
		for _, c := range r.combinations {
			committed, hasRate := c.spreadOf(perSecond, step)
			if latency, hasLatency := c.spreadOf(m, step); hasRate && hasLatency {
				marks[i] = append(marks[i], mark{committed.center, latency})
				highestRate = max(highestRate, committed.center)
			}
		}
	}

	c := newChart()
	c.XMax = margin * highestRate
	c.YMin, c.YMax = verticalRange(slices.Concat(marks...), m.decimals)
	c.Title(m.title)
	c.Grid()
	c.Axis(perSecond.title)

	for i := range lines {
		drawSeries(c, colors[i], marks[i])
	}
	return Chart{m.title, c.Bytes(), m.hasGap(slices.Concat(marks...))}
}
