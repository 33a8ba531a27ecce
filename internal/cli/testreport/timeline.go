package testreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The layout of the timeline, in pixels. page.html repeats pageWidth.
const (
	pageWidth = 1090.0
	plotLeft  = 190.0
	plotWidth = 880.0
	plotRight = plotLeft + plotWidth
	stepsTop  = 22.0 // leaves room for the label of the violation
	rowHeight = 24.0
	maxTicks  = 12

	// The average widths of a letter.
	letterSize      = 6.8
	smallLetterSize = 5.9
)

// timeline is a drawing of a run, built from top to bottom.
type timeline struct {
	Height  pixels
	Shapes  []shape
	Labels  []label
	Legend  []legendKey
	Moments []moment
	LogNote string // why the moments have no log lines, or not all

	test    *v1alpha1.PosTest
	begin   time.Time
	length  time.Duration
	periods []period
	lanes   []lane
	y       float64 // the top of the next row
}

// legendKey explains a class of shapes, or a symbol.
type legendKey struct{ Class, Symbol, Text string }

// shape is an SVG path. One path holds many boxes, which keeps the page small.
type shape struct{ Class, Path, Tooltip string }

type label struct {
	Class, Text string
	X, Y        pixels
}

type pixels float64

func (p pixels) String() string {
	return strconv.FormatFloat(math.Round(float64(p)*10)/10, 'f', -1, 64)
}

// period is a sample with its place on the time axis.
type period struct {
	v1alpha1.TestSample
	from        time.Time
	left, width float64
}

func newTimeline(r *Run) *timeline {
	if len(r.Test.Status.Steps) == 0 {
		return nil
	}
	test := joinRounds(r)
	s := &test.Status

	t := &timeline{test: test, begin: s.Steps[0].RequestTime.Time, y: stepsTop}
	t.length = max(time.Second, stepEnd(&s.Steps[len(s.Steps)-1]).Sub(t.begin))
	if len(s.Timeline) > 0 {
		t.length = max(t.length, s.Timeline[len(s.Timeline)-1].Time.Sub(t.begin))
	}

	from := t.begin
	for _, sample := range s.Timeline {
		left, width := t.span(from, sample.Time.Time)
		t.periods = append(t.periods, period{TestSample: sample, from: from, left: left, width: width})
		from = sample.Time.Time
	}
	t.lanes = t.newLanes()

	t.drawSteps()
	t.drawCommand(r.Command)
	t.drawRecords(r.Command)
	top := t.y
	t.drawLanes()
	t.drawCharts()
	t.drawAxis()
	t.drawViolation()
	t.Height = pixels(t.y + rowHeight)

	t.addMoments(top)
	t.addLogs(r)

	return t
}

func stepEnd(s *v1alpha1.TestStepStatus) time.Time {
	if s.EndTime == nil {
		return s.RequestTime.Add(s.Duration.Duration)
	}
	return s.EndTime.Time
}

// x returns the position of a time, or the nearest end of the axis.
func (t *timeline) x(at time.Time) float64 {
	return plotLeft + plotWidth*min(1, max(0, float64(at.Sub(t.begin))/float64(t.length)))
}

func (t *timeline) span(from, to time.Time) (left, width float64) {
	return t.x(from), t.x(to) - t.x(from)
}

func (t *timeline) draw(class, path string) {
	if path != "" {
		t.Shapes = append(t.Shapes, shape{Class: class, Path: path})
	}
}

// explain adds a key to the legend, in which shapes precede symbols.
func (t *timeline) explain(key legendKey) {
	if slices.Contains(t.Legend, key) {
		return
	}

	t.Legend = append(t.Legend, key)
	slices.SortFunc(t.Legend, func(a, b legendKey) int {
		return cmp.Or(cmp.Compare(a.Symbol, b.Symbol), cmp.Compare(a.Class, b.Class), cmp.Compare(a.Text, b.Text))
	})
}

// write adds a text that is shortened to a width, or omitted if too little of it would remain.
func (t *timeline) write(class, text string, x, y, width float64) {
	size := letterSize
	if strings.HasPrefix(class, "small") {
		size = smallLetterSize
	}

	if letters := int(width / size); letters >= 4 {
		t.Labels = append(t.Labels, label{class, ansi.Truncate(text, letters, "…"), pixels(x), pixels(y)})
	}
}

// box returns the path of a rectangle that is wide enough to be seen.
func box(x, y, width, height float64) string {
	return fmt.Sprintf("M%v %vh%vv%vH%[1]vz", pixels(x), pixels(y), pixels(max(1, width)), pixels(height))
}

func horizontal(y float64) string { return fmt.Sprintf("M%v %vH%v", plotLeft, pixels(y), plotRight) }

func vertical(x, top, bottom float64) string {
	return fmt.Sprintf("M%v %vV%v", pixels(x), pixels(top), pixels(bottom))
}

func (t *timeline) drawSteps() {
	t.write("name", "Steps", 0, t.y+16, plotLeft)
	for _, s := range t.test.Status.Steps {
		t.drawBar(s.Verdict, s.Name, stepLine(&s, minNameWidth), s.RequestTime.Time, stepEnd(&s))
	}
	t.y += rowHeight + 6
}

func (t *timeline) drawCommand(c *Command) {
	checks := t.test.Status.Checks
	i := slices.IndexFunc(checks, isCommandCheck)
	if c == nil || i < 0 {
		return
	}

	t.write("name", "Command", 0, t.y+16, plotLeft)
	t.drawBar(checkVerdicts[checks[i].Result], c.Line, checks[i].Evidence, c.Start, c.End)
	t.y += rowHeight + 6
}

func (t *timeline) drawBar(verdict v1alpha1.Verdict, text, tooltip string, from, to time.Time) {
	left, width := t.span(from, to)
	t.Shapes = append(t.Shapes, shape{"step " + string(verdict), box(left, t.y, width, rowHeight), tooltip})
	t.write("", text, left+6, t.y+16, width-8)
}

func (t *timeline) drawAxis() {
	for _, s := range t.test.Status.Steps {
		t.draw("boundary", vertical(t.x(s.RequestTime.Time), stepsTop+rowHeight, t.y))
	}

	interval := tickInterval(t.length)
	for offset := time.Duration(0); offset <= t.length; offset += interval {
		x := t.x(t.begin.Add(offset))
		t.draw("tick", vertical(x, t.y, t.y+5))
		t.write("muted middle", formatDuration(offset), x, t.y+18, plotWidth)
	}
}

func tickInterval(length time.Duration) time.Duration {
	for _, unit := range []time.Duration{time.Second, time.Minute} {
		for _, count := range []int{1, 2, 5, 10, 15, 30} {
			if interval := time.Duration(count) * unit; length <= maxTicks*interval {
				return interval
			}
		}
	}
	return (length / maxTicks).Truncate(time.Hour) + time.Hour
}

func (t *timeline) drawViolation() {
	c := FirstViolation(&t.test.Status)
	if c == nil || c.Time == nil {
		return
	}

	x := t.x(c.Time.Time)
	t.draw("violation", vertical(x, 2, t.y))

	text := fmt.Sprintf("first violation: %s, at %s", c.Name, formatDuration(c.Time.Sub(t.begin)))
	if x > plotLeft+plotWidth/2 {
		t.write("violation end", text, x-6, 13, plotWidth/2)
	} else {
		t.write("violation", text, x+6, 13, plotWidth/2)
	}
}
