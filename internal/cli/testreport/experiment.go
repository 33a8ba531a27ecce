package testreport

import (
	"fmt"
	"html/template"
	"slices"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/experiment"
)

// maxTableLines limits a table in a page. The terminal and the CSV have all lines.
const maxTableLines = 1000

// maxTableWidth is the number of characters beyond which a table in the terminal is split.
const maxTableWidth = 120

// CSV returns the results of all runs as one file.
func CSV(runs []*Run) ([]byte, error) {
	var factors []experiment.Factor
	var rows []experiment.Row
	for _, r := range runs {
		if r.Experiment != nil {
			factors = r.Experiment.Factors
		}
		rows = append(rows, r.Results...)
	}

	return experiment.CSV(factors, rows), nil
}

// FinishExperiment prints the tables of an experiment, and its verdict.
func (p *Progress) FinishExperiment(r *Run) {
	for _, t := range r.Experiment.Tables() {
		for _, part := range t.Split(maxTableWidth) {
			for _, line := range experimentLines(part) {
				p.Print("%s", line)
			}
		}
	}

	p.Print("")
	p.Print("%s: %s", r.Test.Status.Verdict, r.Outcome())
}

// experimentLines returns a table with each failure below its line.
func experimentLines(t experiment.Table) []string {
	var rows [][]any
	for _, line := range t.Lines {
		rows = append(rows, cells(line.Cells))
	}
	texts := table(cells(t.Header), rows)
	headerLines := len(texts) - len(rows)

	lines := append([]string{}, texts[:headerLines]...)
	for i, line := range t.Lines {
		lines = append(lines, texts[headerLines+i])
		if f := line.Failure; f != nil {
			lines = append(lines, "      "+f.Text, "      replay: "+f.Replay)
			if f.Logs != "" {
				lines = append(lines, "      logs: "+f.Logs)
			}
		}
	}

	if len(lines) == 0 { // a table begins with an empty line, also if it has only notes
		lines = []string{""}
	}
	for _, text := range slices.Concat(t.Notes, t.Legend) {
		lines = append(lines, "  "+text)
	}
	return lines
}

func cells(texts []string) (row []any) {
	for _, text := range texts {
		row = append(row, text)
	}

	return row
}

// Outcome counts the runs of an experiment.
func (r *Run) Outcome() string {
	e := r.Experiment
	finished, passed := e.Count()
	planned := len(e.Combinations) * e.Repeats

	switch {
	case finished < planned:
		return fmt.Sprintf("interrupted after %d of %s, of which %d passed", finished, printable.Count(planned, "run"), passed)
	case passed < finished:
		return fmt.Sprintf("%d of %s did not pass", finished-passed, printable.Count(finished, "run"))
	}
	return fmt.Sprintf("%s of %s", printable.Count(finished, "run"), printable.Count(len(e.Combinations), "combination"))
}

// experimentView is an experiment on a page.
type experimentView struct {
	Panels        []experiment.Panel // with the charts that show a difference
	FoldedPanels  []experiment.Panel // with all else
	OmittedPanels int
	Tables        []tableView
}

type tableView struct {
	experiment.Table
	OmittedLines int
}

func newExperimentView(e *experiment.Experiment) *experimentView {
	v := &experimentView{}
	panels, omitted := e.Panels()
	regionPanels, omittedOfRegions := e.RegionPanels()
	for _, p := range slices.Concat(e.SaturationPanels(), panels, regionPanels) {
		v.add(p)
	}
	v.OmittedPanels = omitted + omittedOfRegions

	for _, t := range e.Tables() {
		shown := min(len(t.Lines), maxTableLines)
		omittedLines := len(t.Lines) - shown
		t.Lines = t.Lines[:shown]
		v.Tables = append(v.Tables, tableView{Table: t, OmittedLines: omittedLines})
	}
	return v
}

// add divides a panel into its open and its folded part.
func (v *experimentView) add(p experiment.Panel) {
	open, folded := p, p
	open.Charts, open.Constants, folded.Charts = nil, nil, nil
	for _, c := range p.Charts {
		if c.ShowsDifference {
			open.Charts = append(open.Charts, c)
		} else {
			folded.Charts = append(folded.Charts, c)
		}
	}

	if len(open.Charts) > 0 {
		v.Panels = append(v.Panels, open)
	}
	if len(folded.Charts) > 0 || len(folded.Constants) > 0 {
		v.FoldedPanels = append(v.FoldedPanels, folded)
	}
}

// inlineSVG marks a chart as safe. Package plot has escaped its texts.
func inlineSVG(c experiment.Chart) template.HTML { return template.HTML(c.SVG) }
