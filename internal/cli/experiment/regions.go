package experiment

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/transfers"
)

// RegionsPerTable keeps a table with a column for each region as narrow as a terminal.
const RegionsPerTable = 6

// RegionLatency is what a client of a region's nodes sees in a step. The latencies are absent if none was measured.
type RegionLatency struct {
	Committed       int64   `json:"committed"`
	P50Seconds      float64 `json:"p50Seconds,omitempty"`
	P50IsLowerBound bool    `json:"p50IsLowerBound"`
	P99Seconds      float64 `json:"p99Seconds,omitempty"`
	P99IsLowerBound bool    `json:"p99IsLowerBound"`
}

func (r *Row) setRegions(all []v1alpha1.TestRegionLatency) {
	if len(all) == 0 {
		return
	}

	r.LatencyByRegion = map[string]RegionLatency{}
	for _, l := range all {
		r.regions = append(r.regions, l.Region)
		r.LatencyByRegion[l.Region] = RegionLatency{
			Committed:  l.Committed,
			P50Seconds: l.P50.Seconds(), P50IsLowerBound: l.P50IsLowerBound,
			P99Seconds: l.P99.Seconds(), P99IsLowerBound: l.P99IsLowerBound,
		}
	}
}

// regionsOf returns the regions of some rows, in the order of their first appearance.
func regionsOf(rows []Row) (regions []string) {
	for _, r := range rows {
		for _, region := range r.regions {
			if !slices.Contains(regions, region) {
				regions = append(regions, region)
			}
		}
	}

	return regions
}

func regionColumns(rows []Row) (all []column) {
	for _, region := range regionsOf(rows) {
		add := func(name string, value func(RegionLatency) any) {
			all = append(all, column{"latencyByRegion." + region + "." + name, func(r Row) string {
				if l, exists := r.LatencyByRegion[region]; exists {
					return fmt.Sprint(value(l))
				}
				return ""
			}})
		}

		add("committed", func(l RegionLatency) any { return l.Committed })
		add("p50Seconds", func(l RegionLatency) any { return latencyCell(l.P50Seconds) })
		add("p50IsLowerBound", func(l RegionLatency) any { return l.P50IsLowerBound })
		add("p99Seconds", func(l RegionLatency) any { return latencyCell(l.P99Seconds) })
		add("p99IsLowerBound", func(l RegionLatency) any { return l.P99IsLowerBound })
	}

	return all
}

// inRegion returns p50 or p99 for one region. It reads the region's latency as if it were that of the whole load.
func (m measure) inRegion(region string) measure {
	ofWholeLoad := m.of
	m.isOptional = true
	m.of = func(c *Combination, r Row) (sample, bool) {
		l := r.LatencyByRegion[region]
		r.Load = &Load{
			P50Seconds: l.P50Seconds, P50IsLowerBound: l.P50IsLowerBound, P99Seconds: l.P99Seconds, P99IsLowerBound: l.P99IsLowerBound,
			GeneratorFellBehind: r.generatorFellBehind(),
		}
		return ofWholeLoad(c, r)
	}

	return m
}

// RegionTables have a column for each region, and two lines for each combination and step.
func (e *Experiment) RegionTables() (tables []Table) {
	for regions := range slices.Chunk(regionsOf(e.Rows("")), RegionsPerTable) {
		t := Table{Title: "Latency by region", Header: append(header(e.Factors, "LATENCY"), regions...)}
		for i := range e.Combinations {
			t.Lines = append(t.Lines, e.Combinations[i].regionLines(regions)...)
		}

		t.Legend = []string{"From when a transfer is due until the node that got it has committed it."}
		if t.hasLowerBound(len(regions)) {
			t.Legend = append(t.Legend, lowerBoundLegend)
		}
		if slices.ContainsFunc(t.Lines, func(l Line) bool { return slices.Contains(l.Cells[len(e.Factors)+2:], noValue) }) {
			t.Legend = append(t.Legend, e.explainEmptyRegions())
		}
		tables = append(tables, t)
	}

	return tables
}

// ExplainEmptyRegion says why a region has no latency in a step with a number of regions.
func ExplainEmptyRegion(regions int) string {
	if regions > transfers.MaxSenders {
		return fmt.Sprintf("%s: not measured. The load reaches only %d regions at a time, which it picks at random.", noValue, transfers.MaxSenders)
	}
	return noValue + ": the region got no transfer in this step. It had no validator, or none that ran, or the load was too short to reach it."
}

func (e *Experiment) explainEmptyRegions() string {
	most, isBehind := 0, false
	for _, r := range e.Rows("") {
		most = max(most, len(r.regions))
		isBehind = isBehind || r.generatorFellBehind()
	}

	if isBehind {
		return ExplainEmptyRegion(most) + " A run whose generator fell behind has no latencies either."
	}
	return ExplainEmptyRegion(most)
}

func (c *Combination) regionLines(regions []string) (lines []Line) {
	for step, row := range c.steps() {
		if row.isFinal {
			continue
		}

		for _, m := range []measure{p50, p99} {
			cells := slices.Concat(c.Levels, []string{row.Step, m.header})
			for _, region := range regions {
				cells = append(cells, c.cell(m.inRegion(region), step))
			}
			lines = append(lines, Line{Cells: cells})
		}
	}

	return lines
}

// RegionPanels is like Panels, but each line is a region. So only the first factor changes within a panel.
func (e *Experiment) RegionPanels() (panels []Panel, omitted int) {
	if len(e.Factors) == 0 {
		return nil, 0
	}

	x := newAxis(e.Factors[0])
	regions := regionsOf(e.Rows(""))

	for step, row := range e.steps() {
		for _, levels := range Combine(e.Factors[1:]) {
			title := strings.TrimSuffix(row.Step+" by region, "+Describe(e.Factors[1:], levels), ", ")
			d := drawing{x, []series{{combinations: e.combinationsWith(levels, x)}}, step}

			for some := range slices.Chunk(regions, len(colors)) {
				switch {
				case row.isFinal || d.isEmpty():
				case len(panels) == maxPanels:
					omitted++
				default:
					panels = append(panels, d.regionPanel(title, some))
				}
			}
		}
	}

	return panels, omitted
}

// regionPanel requires a drawing with one series.
func (d drawing) regionPanel(title string, regions []string) Panel {
	p := Panel{Title: title, Values: d.x.keys}
	for i, region := range regions {
		p.Lines = append(p.Lines, Key{Color: colors[i], Label: region})
	}

	for _, m := range []measure{p50, p99} {
		var measures []measure
		for _, region := range regions {
			measures = append(measures, m.inRegion(region))
		}

		c := d.drawAxes(m.title, measures)
		for i, regional := range measures {
			c.Left = shiftedLeft(i, len(measures))
			drawSeries(c, colors[i], d.marks(regional, d.lines[0]))
		}
		p.Charts = append(p.Charts, Chart{m.title, c.Bytes(), d.showsDifference(measures...)})
	}

	return p
}
