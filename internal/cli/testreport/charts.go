package testreport

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
)

const (
	chartHeight = 64.0
	chartGap    = 22.0
)

// series is a value for each period.
type series struct {
	class  string
	values []float64
}

func (t *timeline) series(class string, value func(period) float64) series {
	s := series{class: class}
	for _, p := range t.periods {
		s.values = append(s.values, value(p))
	}
	return s
}

func (t *timeline) drawCharts() {
	if len(t.periods) == 0 {
		return
	}

	number := func(v float64) string { return fmt.Sprintf("%.0f", v) }
	milliseconds := func(v float64) string { return formatDuration(time.Duration(v) * time.Millisecond) }
	first := t.test.Status.Steps[0].FromHeight

	t.drawStake()
	t.drawChart("Failed rounds", "", chartHeight/2, number,
		t.series("rounds", func(p period) float64 { return float64(p.FailedRounds) }))
	t.drawChart("Height", "", chartHeight, func(v float64) string { return number(v + float64(first)) },
		t.series("height", func(p period) float64 { return float64(p.Height - first) }))
	if t.test.Spec.Load == nil {
		return
	}

	t.drawChart("Throughput of the load", "transfers per second", chartHeight, number, t.throughput())
	t.drawChart("Latency of the load", "p50 solid, p99 faint", chartHeight, milliseconds,
		t.series("p99", func(p period) float64 { return 1000 * p.P99.Seconds() }),
		t.series("p50", func(p period) float64 { return 1000 * p.P50.Seconds() }))
}

// throughputWindow is the time over which throughput is averaged. Otherwise, each block is a spike.
const throughputWindow = 4 * time.Second

// throughput averages within steps only, so that the commits of one step do not blur a halt in the next.
func (t *timeline) throughput() series {
	s := series{class: "throughput"}
	for _, p := range t.periods {
		var committed int64
		var window time.Duration
		for _, other := range t.periods {
			if other.middle().Sub(p.middle()).Abs() <= throughputWindow/2 && t.isOneStep(p.middle(), other.middle()) {
				committed += other.Committed
				window += other.Time.Sub(other.from)
			}
		}
		s.values = append(s.values, float64(committed)/max(window, time.Second).Seconds())
	}
	return s
}

func (p period) middle() time.Time { return p.from.Add(p.Time.Sub(p.from) / 2) }

func (t *timeline) isOneStep(a, b time.Time) bool {
	for _, s := range t.test.Status.Steps {
		if s.RequestTime.After(a) != s.RequestTime.After(b) {
			return false
		}
	}
	return true
}

// drawChart draws series as areas with a common scale.
func (t *timeline) drawChart(title, unit string, height float64, format func(float64) string, all ...series) {
	limit := 1.0
	for _, s := range all {
		for _, v := range s.values {
			limit = max(limit, v)
		}
	}
	magnitude := math.Pow(10, max(0, math.Floor(math.Log10(limit))-1)) // of the second digit
	limit = math.Ceil(limit/magnitude) * magnitude

	top := t.y + chartGap
	t.y = top + height
	t.write("name", title, 0, top+height/2, plotLeft)
	t.write("muted", unit, 0, top+height/2+16, plotLeft)
	t.write("muted end", format(limit), plotLeft-8, top+4, plotLeft)
	t.write("muted end", format(0), plotLeft-8, t.y+2, plotLeft)
	t.draw("grid", horizontal(top)+horizontal(t.y))

	for _, s := range all {
		t.drawArea(s, height/limit)
	}
}

// drawArea draws a series above the current row. The scale is in pixels per unit.
func (t *timeline) drawArea(s series, scale float64) {
	path := fmt.Appendf(nil, "M%v %v", plotLeft, pixels(t.y))
	for i, p := range t.periods {
		path = fmt.Appendf(path, "V%vH%v", pixels(t.y-scale*max(0, s.values[i])), pixels(p.left+p.width))
	}
	t.draw(s.class, fmt.Sprintf("%sV%vz", path, pixels(t.y)))
}

// drawStake draws the share of the stake that was connected, and the line that it must exceed.
func (t *timeline) drawStake() {
	if !slices.ContainsFunc(t.periods, func(p period) bool { return p.TotalStake > 0 }) {
		return // the status is from an earlier release
	}

	top := t.y + chartGap
	t.y = top + chartHeight
	quorum := top + chartHeight/3
	t.write("name", "Connected stake", 0, top+chartHeight/2, plotLeft)
	t.write("muted", "of the largest group", 0, top+chartHeight/2+16, plotLeft)
	t.write("muted end", "100%", plotLeft-8, top+4, plotLeft)
	t.write("name end", "2/3", plotLeft-8, quorum+4, plotLeft)
	t.write("muted end", "0", plotLeft-8, t.y+2, plotLeft)
	t.draw("grid", horizontal(top)+horizontal(t.y))

	share := func(withQuorum bool) func(period) float64 {
		return func(p period) float64 {
			if p.TotalStake == 0 || hasQuorum(&p.TestSample) != withQuorum {
				return 0
			}
			return max(0.03, float64(p.ConnectedStake)/float64(p.TotalStake)) // no stake at all stays visible
		}
	}
	t.drawArea(t.series("stake", share(true)), chartHeight)
	if lacking := t.series("no-quorum", share(false)); slices.Max(lacking.values) > 0 {
		t.drawArea(lacking, chartHeight)
		t.explain(legendKey{Class: lacking.class, Text: "no quorum"})
	}
	t.draw("quorum", horizontal(quorum))
}

func hasQuorum(s *v1alpha1.TestSample) bool { return quorum.IsReached(s.ConnectedStake, s.TotalStake) }
