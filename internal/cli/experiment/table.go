package experiment

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
)

// lowerBoundMark precedes a latency that is the age of a waiting transfer.
const lowerBoundMark = ">="

const lowerBoundLegend = lowerBoundMark + " marks a lower bound: the age of transfers that still wait."

// generatorMark is in the cells of runs whose load generator fell behind by its own fault.
const generatorMark = "generator behind"

const generatorLegend = generatorMark + ": it could not offer the rate, so the load figures omit that run. " +
	"Raise spec.load.resources in a cluster, or lower the rate on a laptop."

// noValue fills the cell of a measure that no run has.
const noValue = "-"

// skipped is the verdict of a step that a run has not reached.
const skipped v1alpha1.Verdict = "Skipped"

// Table summarizes the seeds of each combination.
type Table struct {
	Title  string
	Header []string
	Lines  []Line
	Notes  []string // results that need no columns
	Legend []string
}

// Line is a row of a table.
type Line struct {
	Cells   []string
	Failure *Failure // only in the last line of a combination
}

// Failure describes the first run of a combination that has not passed.
type Failure struct{ Text, Replay, Logs string }

// Tables returns those that have lines or notes.
func (e *Experiment) Tables() []Table {
	all := slices.Concat([]Table{e.Table(), e.Uplinks()}, e.RegionTables(), []Table{e.Wins(), e.Baseline(), e.SustainedRates()})

	return slices.DeleteFunc(all, func(t Table) bool { return len(t.Lines) == 0 && len(t.Notes) == 0 })
}

// Table has a line for each combination and step. The final check has one only if it has not passed.
func (e *Experiment) Table() Table {
	measures := e.measures()

	t := Table{Title: "Results", Header: header(e.Factors, "VERDICT"), Notes: e.programNotes()}
	for _, m := range measures {
		t.Header = append(t.Header, m.header)
	}

	for i := range e.Combinations {
		if c := &e.Combinations[i]; len(c.Runs) > 0 {
			t.Lines = append(t.Lines, e.linesOf(c, measures)...)
		}
	}

	if e.Repeats > 1 {
		t.Legend = append(t.Legend, "Each number is the median of the runs, with their range in parentheses.")
	}
	if t.hasLowerBound(len(measures)) {
		t.Legend = append(t.Legend, lowerBoundLegend)
	}
	if e.hasLateGenerator() {
		t.Legend = append(t.Legend, generatorLegend)
	}
	return t
}

func (e *Experiment) hasLateGenerator() bool {
	return slices.ContainsFunc(e.Rows(""), func(r Row) bool { return !r.isFinal && r.generatorFellBehind() })
}

// generatorNote returns a text such as " (generator behind in 2)", or an empty one if all generators kept up.
func (e *Experiment) generatorNote(rows []Row) string {
	switch late := slices.DeleteFunc(rows, func(r Row) bool { return r.isFinal || !r.generatorFellBehind() }); {
	case len(late) == 0:
		return ""
	case e.Repeats == 1:
		return " (" + generatorMark + ")"
	default:
		return fmt.Sprintf(" (%s in %d)", generatorMark, len(late))
	}
}

func header(factors []Factor, more ...string) []string {
	var names []string
	for _, factor := range factors {
		names = append(names, factor.Name)
	}

	return slices.Concat(names, []string{"STEP"}, more)
}

func (e *Experiment) linesOf(c *Combination, measures []measure) (lines []Line) {
	hasNotPassed := func(r Row) bool { return r.Verdict != v1alpha1.VerdictPassed }

	for step, row := range c.steps() {
		if row.isFinal && !slices.ContainsFunc(c.rowsOf(step), hasNotPassed) {
			continue
		}

		cells := slices.Concat(c.Levels, []string{row.Step, e.count(c.verdictsOf(step)) + e.generatorNote(c.rowsOf(step))})
		for _, m := range measures {
			cells = append(cells, c.cell(m, step))
		}
		lines = append(lines, Line{Cells: cells})
	}

	if len(lines) == 0 { // no run has reached its first step
		verdicts := map[v1alpha1.Verdict]int{}
		for _, run := range c.Runs {
			verdicts[run.Verdict]++
		}

		cells := slices.Concat(c.Levels, []string{noValue, e.count(verdicts)}, slices.Repeat([]string{noValue}, len(measures)))
		lines = []Line{{Cells: cells}}
	}

	lines[len(lines)-1].Failure = c.failure()
	return lines
}

// verdictsOf returns the number of runs with each verdict of a step.
func (c *Combination) verdictsOf(step int) map[v1alpha1.Verdict]int {
	rows := c.rowsOf(step)
	counts := map[v1alpha1.Verdict]int{skipped: len(c.Runs) - len(rows)}
	for _, row := range rows {
		counts[row.Verdict]++
	}

	return counts
}

// count returns a text such as "7 Passed, 3 Failed".
func (e *Experiment) count(counts map[v1alpha1.Verdict]int) string {
	var texts []string
	for _, verdict := range []v1alpha1.Verdict{v1alpha1.VerdictPassed, v1alpha1.VerdictFailed, v1alpha1.VerdictError, skipped} {
		switch {
		case counts[verdict] == 0:
		case e.Repeats == 1:
			texts = append(texts, string(verdict))
		default:
			texts = append(texts, fmt.Sprintf("%d %s", counts[verdict], verdict))
		}
	}
	return strings.Join(texts, ", ")
}

// cell returns a text such as "216 (204-231)".
func (c *Combination) cell(m measure, step int) string {
	s, ok := c.spreadOf(m, step)
	if !ok {
		return noValue
	}

	text := m.format(s.center)
	if s.isLowerBound {
		text = lowerBoundMark + text
	}

	switch {
	case !m.hasRange(s):
	case s.low < 0: // a hyphen would look like a minus sign
		text += fmt.Sprintf(" (%s to %s)", m.format(s.low), m.format(s.high))
	default:
		text += fmt.Sprintf(" (%s-%s)", m.format(s.low), m.format(s.high))
	}

	// The runs without a value can be the extreme ones, as after a division by zero.
	if runs := len(c.rowsOf(step)); m.isOptional && s.count < runs {
		text += fmt.Sprintf(" in %d of %d", s.count, runs)
	}
	return text
}

func (c *Combination) failure() *Failure {
	i := slices.IndexFunc(c.Runs, func(r Run) bool { return r.Verdict != v1alpha1.VerdictPassed })
	if i < 0 {
		return nil
	}

	run := c.Runs[i]
	text := fmt.Sprintf("%s: %s", run.Verdict, run.Message)
	if run.Seed != nil {
		text = fmt.Sprintf("%s with seed %d: %s", run.Verdict, *run.Seed, run.Message)
	}
	return &Failure{Text: text, Replay: run.Replay, Logs: run.Logs}
}

// hasLowerBound looks at the last columns only, because a setting can begin with the mark, too.
func (t Table) hasLowerBound(measures int) bool {
	isMarked := func(cell string) bool { return strings.HasPrefix(cell, lowerBoundMark) }

	return slices.ContainsFunc(t.Lines, func(l Line) bool { return slices.ContainsFunc(l.Cells[len(l.Cells)-measures:], isMarked) })
}
