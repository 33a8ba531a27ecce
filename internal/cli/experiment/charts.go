package experiment

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/plot"
	"github.com/posnet/posnet/internal/basics/printable"
)

// Sizes of a chart, in pixels.
const (
	pictureWidth, pictureHeight = 350.0, 250.0
	plotLeft, plotTop           = 50.0, 28.0
	plotWidth, plotHeight       = 285.0, 172.0

	// lineOffset moves each line to the right of the one before it, so that equal results stay visible.
	lineOffset = 3.0
	// margin extends the range of an axis beyond its outer marks.
	margin = 1.05
)

const (
	// maxPanels limits the size of a report. Its tables have the other numbers, too.
	maxPanels = 24
	// maxLabelBytes is the longest name of a factor that fits below a chart.
	maxLabelBytes = 50
)

// colors of the lines differ also for color-blind readers, on light and on dark pages.
var colors = []string{"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#8c6bd1", "#888"}

// Panel has a chart for each measure of one step. The first factor is on the axes, the second one has the lines, and
// any others are the same in the whole panel.
type Panel struct {
	Title  string
	Lines  []Key
	Values []string // explain the labels of the axis
	Charts []Chart
	// Constants stand for the charts in which nothing would change.
	Constants []string

	HasStakes bool // the charts of wins mark them
}

// Key is an entry of a legend.
type Key struct{ Color, Label string }

// Chart is a picture of one measure.
type Chart struct {
	Title string
	SVG   []byte

	ShowsDifference bool // the ranges of two combinations do not overlap
}

// series is one line: the combinations that differ only in the first factor, from left to right.
type series struct {
	Key
	combinations []*Combination
}

// Panels returns the first panels, and the number of those that a report has no room for.
func (e *Experiment) Panels() (panels []Panel, omitted int) {
	if len(e.Factors) == 0 { // repeated runs alone have no axis
		return nil, 0
	}

	x := newAxis(e.Factors[0])
	further := e.Factors[min(2, len(e.Factors)):]

	for step, row := range e.steps() {
		if row.isFinal {
			continue
		}

		for _, levels := range Combine(further) {
			title := strings.TrimSuffix(row.Step+", "+Describe(further, levels), ", ")
			for lines := range slices.Chunk(e.seriesOf(levels, x), len(colors)) {
				switch d := (drawing{x, lines, step}); {
				case d.isEmpty():
				case len(panels) == maxPanels:
					omitted++
				default:
					panels = append(panels, e.newPanel(title, d))
				}
			}
		}
	}

	return panels, omitted
}

// steps returns the rows of the run that has come furthest.
func (e *Experiment) steps() (longest []Row) {
	for i := range e.Combinations {
		if steps := e.Combinations[i].steps(); len(steps) > len(longest) {
			longest = steps
		}
	}

	return longest
}

// seriesOf returns a series for each value of the second factor, with these values of the factors after it.
func (e *Experiment) seriesOf(further Levels, x axis) (all []series) {
	second := e.Factors[1:min(2, len(e.Factors))]

	for i, levels := range Combine(second) {
		key := Key{Color: colors[i%len(colors)], Label: Describe(second, levels)}
		all = append(all, series{key, e.combinationsWith(slices.Concat(levels, further), x)})
	}

	return all
}

// combinationsWith returns those with these values of all factors but the first, from left to right.
func (e *Experiment) combinationsWith(fixed Levels, x axis) (all []*Combination) {
	for i := range e.Combinations {
		if c := &e.Combinations[i]; slices.Equal(c.Levels[1:], fixed) {
			all = append(all, c)
		}
	}

	slices.SortFunc(all, func(a, b *Combination) int { return cmp.Compare(x.positions[a.Levels[0]], x.positions[b.Levels[0]]) })
	return all
}

func (e *Experiment) newPanel(title string, d drawing) Panel {
	p := Panel{Title: title, Values: d.x.keys}
	if len(e.Factors) > 1 {
		for _, s := range d.lines {
			p.Lines = append(p.Lines, s.Key)
		}
	}

	for _, m := range slices.Concat(e.measures(), e.uplinkMeasures()) {
		p.add(d, m)
	}

	rivals, _ := e.shownRivals()
	p.HasStakes = len(rivals) > 0
	for _, entry := range rivals {
		p.add(d, winShare(entry), stakeShare(entry))
	}

	return p
}

// add adds the chart of a measure, or a line if neither it nor what it should be changes.
func (p *Panel) add(d drawing, m measure, expected ...measure) {
	text, isConstant := d.constant(m)
	for _, other := range expected {
		otherText, isOtherConstant := d.constant(other)
		isConstant = isConstant && isOtherConstant
		text += ", for " + otherText + " % of the stake"
	}

	if isConstant {
		p.Constants = append(p.Constants, m.title+": "+text)
	} else {
		p.Charts = append(p.Charts, Chart{m.title, d.draw(m, expected...).Bytes(), d.showsDifference(m)})
	}
}

// drawing is what the charts of a panel have in common.
type drawing struct {
	x     axis
	lines []series
	step  int
}

// mark is the spread of a measure at a position on the axis.
type mark struct {
	x float64
	spread
}

func (d drawing) marks(m measure, s series) (marks []mark) {
	for _, c := range s.combinations {
		if spread, ok := c.spreadOf(m, d.step); ok {
			marks = append(marks, mark{d.x.positions[c.Levels[0]], spread})
		}
	}

	return marks
}

// showsDifference reports whether the ranges of two combinations do not overlap in one of the measures.
func (d drawing) showsDifference(measures ...measure) bool {
	return slices.ContainsFunc(measures, func(m measure) bool {
		var marks []mark
		for _, s := range d.lines {
			marks = append(marks, d.marks(m, s)...)
		}
		return m.hasGap(marks)
	})
}

// hasGap reports whether one range lies above another. A range with a lower bound has no upper end, and a gap that only
// hidden decimals reveal does not count. The decimals of a user's measure all count, because its scale is unknown.
func (m measure) hasGap(marks []mark) bool {
	gap := spread{low: math.Inf(1), high: math.Inf(-1)}
	for _, one := range marks {
		gap.high = max(gap.high, one.low)
		if !one.isLowerBound {
			gap.low = min(gap.low, one.high)
		}
	}

	return gap.low < gap.high && (m.isOwn || m.hasRange(gap))
}

// isEmpty reports whether no run has measured the step.
func (d drawing) isEmpty() bool {
	return !slices.ContainsFunc(d.lines, func(s series) bool { return len(d.marks(blocks, s)) > 0 })
}

// constant returns the value of a measure as a table shows it, and whether all runs of all combinations have that one.
func (d drawing) constant(m measure) (text string, isConstant bool) {
	var texts []string
	var extremes []float64
	for _, s := range d.lines {
		for _, c := range s.combinations {
			if spread, ok := c.spreadOf(m, d.step); ok && m.hasRange(spread) {
				return "", false
			} else if ok {
				extremes = append(extremes, spread.low, spread.high)
			}
			if len(c.rowsOf(d.step)) > 0 {
				texts = append(texts, c.cell(m, d.step))
			}
		}
	}

	hasHiddenChange := m.isOwn && len(slices.Compact(extremes)) > 1 // in digits that a table does not show
	texts = slices.Compact(texts)

	return texts[0], len(texts) == 1 && !hasHiddenChange
}

// draw returns the chart of a measure. The values that it should have, if there are any, appear as crosses.
func (d drawing) draw(m measure, expected ...measure) *plot.Chart {
	c := d.drawAxes(m.title, append(expected, m))
	for i, s := range d.lines {
		c.Left = shiftedLeft(i, len(d.lines))
		drawSeries(c, s.Color, d.marks(m, s))
		for _, other := range expected {
			for _, mark := range d.marks(other, s) {
				c.Cross(c.X(mark.x), c.Y(mark.center), 6, s.Color)
			}
		}
	}

	return c
}

// shiftedLeft returns the left edge for one of some lines. See lineOffset.
func shiftedLeft(line, lines int) float64 {
	return plotLeft + lineOffset*(float64(line)-float64(lines-1)/2)
}

// drawAxes returns an empty chart with room for some measures.
func (d drawing) drawAxes(title string, measures []measure) *plot.Chart {
	c := newChart()
	c.XMin, c.XMax = d.x.low, d.x.high
	c.YMin, c.YMax = d.limits(measures)
	c.Title(title)
	c.Grid()
	c.AxisWith(printable.Truncate(d.x.label, maxLabelBytes), d.x.ticks)

	return c
}

func newChart() *plot.Chart {
	return &plot.Chart{Picture: plot.New(pictureWidth, pictureHeight), Left: plotLeft, Top: plotTop, Width: plotWidth, Height: plotHeight}
}

// limits returns the vertical range of a chart.
func (d drawing) limits(measures []measure) (low, high float64) {
	var marks []mark
	for _, m := range measures {
		for _, s := range d.lines {
			marks = append(marks, d.marks(m, s)...)
		}
	}

	return verticalRange(marks, measures[0].decimals)
}

// verticalRange includes 0, and leaves room for the outer marks. It spans at least two units of the last decimal, so that no
// tick has more decimals than the values.
func verticalRange(marks []mark, decimals int) (low, high float64) {
	high = 2 * math.Pow10(-decimals)
	for _, m := range marks {
		low = min(low, m.low)
		high = max(high, m.high)
	}

	return margin * low, margin * high
}

// drawSeries connects the centers, and draws the range of the runs as a vertical bar.
func drawSeries(c *plot.Chart, color string, marks []mark) {
	var centers []plot.Point
	for _, m := range marks {
		centers = append(centers, plot.At(m.x, m.center))
		c.Line(color, 1, plot.At(m.x, m.low), plot.At(m.x, m.high))

		if m.isLowerBound {
			c.Triangle(c.X(m.x), c.Y(m.center), 6, color)
		} else {
			c.Circle(c.X(m.x), c.Y(m.center), 3.5, color)
		}
	}

	c.Line(color, 2, centers...)
}
