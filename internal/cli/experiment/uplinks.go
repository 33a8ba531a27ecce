package experiment

import (
	"fmt"
	"maps"
	"slices"
)

// Uplink describes the line of the node that has used the largest share of its bandwidth in a step.
type Uplink struct {
	Node               string  `json:"node"`
	UsedPercent        float64 `json:"usedPercent"`
	LongestWaitSeconds float64 `json:"longestWaitSeconds"`
}

var (
	uplinkUse = measure{
		header: "UPLINK USED %", title: "Use of the busiest uplink, in %", decimals: 1, isOptional: true,
		of: ofUplink(func(u *Uplink) float64 { return u.UsedPercent }),
	}

	uplinkWait = measure{
		header: "UPLINK WAIT MS", title: "Longest wait at that uplink, in ms", isOptional: true,
		of: ofUplink(func(u *Uplink) float64 { return 1000 * u.LongestWaitSeconds }),
	}
)

func ofUplink(value func(*Uplink) float64) func(*Combination, Row) (sample, bool) {
	return func(_ *Combination, r Row) (sample, bool) {
		if !r.hasUplink() {
			return sample{}, false
		}
		return sample{value: value(r.BusiestUplink)}, true
	}
}

func (r Row) hasUplink() bool { return r.BusiestUplink != nil }

// fullUplinkPercent is the use at which the queue of a line grows. A short step ends before its rate shows that.
const fullUplinkPercent = 99

func (r Row) hasFullUplink() bool {
	return r.hasUplink() && r.BusiestUplink.UsedPercent >= fullUplinkPercent
}

// hasBandwidth reports whether a node had one in some run.
func (e *Experiment) hasBandwidth() bool {
	hasUplink := func(run Run) bool { return slices.ContainsFunc(run.Rows, Row.hasUplink) }

	return slices.ContainsFunc(e.Combinations, func(c Combination) bool { return slices.ContainsFunc(c.Runs, hasUplink) })
}

// uplinkMeasures has none without a bandwidth.
func (e *Experiment) uplinkMeasures() []measure {
	if !e.hasBandwidth() {
		return nil
	}
	return []measure{uplinkUse, uplinkWait}
}

// Uplinks has a line for each combination and step in which a node had a bandwidth.
func (e *Experiment) Uplinks() Table {
	t := Table{Title: "Busiest uplink", Header: header(e.Factors, "BUSIEST UPLINK", uplinkUse.header, uplinkWait.header)}

	for i := range e.Combinations {
		c := &e.Combinations[i]
		for step, row := range c.steps() {
			if rows := c.rowsOf(step); !row.isFinal && slices.ContainsFunc(rows, Row.hasUplink) {
				cells := []string{row.Step, busiestNode(rows), c.cell(uplinkUse, step), c.cell(uplinkWait, step)}
				t.Lines = append(t.Lines, Line{Cells: slices.Concat(c.Levels, cells)})
			}
		}
	}
	return t
}

// busiestNode names the node that was the busiest in most runs, as in "dave" or "dave in 3 of 5". Some row must have an uplink.
func busiestNode(rows []Row) string {
	runs := map[string]int{}
	for _, r := range rows {
		if r.hasUplink() {
			runs[r.BusiestUplink.Node]++
		}
	}

	name := slices.MaxFunc(slices.Sorted(maps.Keys(runs)), func(a, b string) int { return runs[a] - runs[b] })
	if runs[name] < len(rows) {
		return fmt.Sprintf("%s in %d of %d", name, runs[name], len(rows))
	}
	return name
}

// uplinkColumns has none without a bandwidth.
func uplinkColumns(rows []Row) []column {
	if !slices.ContainsFunc(rows, Row.hasUplink) {
		return nil
	}

	of := func(name string, cell func(*Uplink) string) column {
		return textColumn("busiestUplink."+name, func(r Row) string {
			if !r.hasUplink() {
				return ""
			}
			return cell(r.BusiestUplink)
		})
	}
	return []column{
		of("node", func(u *Uplink) string { return u.Node }),
		of("usedPercent", func(u *Uplink) string { return formatNumber(u.UsedPercent) }),
		of("longestWaitSeconds", func(u *Uplink) string { return formatNumber(u.LongestWaitSeconds) }),
	}
}
