package verify

import (
	"fmt"
	"math"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/lottery/audit"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	maxRows     = 100 // participants drawn one by one: those with the highest expected number of draws
	curvePoints = 512 // of the distribution of the draws; one per pixel is enough

	// Sizes in pixels.
	pictureWidth = 760
	rowHeight    = 28
	rowsTop      = 64 // title
	testsHeight  = 320
	nameWidth    = 7.5 // of one character in a row's name
)

// CheckPicture returns an error if no picture can be written to a file of this name.
func CheckPicture(path string) error {
	if filepath.Ext(path) != ".svg" {
		return fmt.Errorf("picture file %q: the name must end in .svg", path)
	}
	return nil
}

// Picture writes the result of the fairness tests to an SVG file. The upper chart
// compares the draws of each participant with the expected number. The lower charts
// show the distribution of the draws and their serial correlation.
func (r *Report) Picture(path string) error {
	if err := CheckPicture(path); err != nil {
		return err
	}
	if err := os.WriteFile(path, r.picture(), 0o644); err != nil {
		return fmt.Errorf("cannot write the picture: %w", err)
	}
	return nil
}

func (r *Report) picture() []byte {
	rows := r.rows()
	testsTop := float64(rowsTop + rowHeight*max(len(rows), 1) + 60)
	s := newSVG(pictureWidth, testsTop+testsHeight)
	r.drawCounts(s, rows)
	const width, height = pictureWidth/2 - 70, testsHeight - 90
	r.drawUniformity(&chart{svg: s, left: 50, top: testsTop + 30, width: width, height: height, xMax: 1, yMax: 1})
	r.drawSerialCorrelation(&chart{svg: s, left: pictureWidth/2 + 40, top: testsTop + 30, width: width, height: height, yMax: 1.1})
	return s.bytes()
}

// rows are the participants shown, from top to bottom.
func (r *Report) rows() []message.ParticipantStats {
	rows := r.Fairness.Participants[:min(len(r.Fairness.Participants), maxRows)]
	if o := r.Fairness.Others; o.Heights > 0 {
		o.Name = "others"
		rows = append(rows[:len(rows):len(rows)], o)
	}
	return rows
}

func (r *Report) drawCounts(s *svg, rows []message.ParticipantStats) {
	f, verdict := &r.Fairness, lotteryVerdict(r.Fairness)
	draws := printable.Count(f.Draws, "draw")
	s.text(pictureWidth/2, 22, "middle", 15, fmt.Sprintf("%s: %s, %s (p = %.3g)", r.Network.Name, draws, verdict, f.PValue))
	s.text(pictureWidth/2, 42, "middle", 12, fmt.Sprintf("fit p = %.3g, uniformity p = %.3g, serial correlation p = %.3g", f.GoodnessOfFit.PValue, f.Uniformity.PValue, f.Serial.PValue))
	c := &chart{svg: s, top: rowsTop, height: float64(rowHeight * max(len(rows), 1)), xMax: 1, yMin: float64(max(len(rows), 1))}
	longest := 0
	for _, p := range rows {
		longest = max(longest, len(p.Name))
		c.xMax = max(c.xMax, 1.03*float64(max(p.Observed, rangeOfLuck(p, f.Confidence).high))) // no bar ends at the edge
	}
	c.left = 20 + nameWidth*float64(longest)
	c.width = pictureWidth - 20 - c.left
	c.axis(fmt.Sprintf("draws: dot, drawn; cross, expected by stake; bar, range of luck (%g%%)", 100*f.Confidence))
	for i, p := range rows {
		y := float64(i) + 0.5
		s.text(c.left-8, c.y(y)+4, "end", 12, p.Name)
		luck := rangeOfLuck(p, f.Confidence)
		color := resultColor(luck.contains(p.Observed))
		c.line(color, 4, point{float64(luck.low), y}, point{float64(luck.high), y})
		s.circle(c.x(float64(p.Observed)), c.y(y), 6, color)
		s.cross(c.x(p.Expected), c.y(y), 6)
	}
}

// drawUniformity compares the distribution of the draws with the diagonal of a fair lottery.
func (r *Report) drawUniformity(c *chart) {
	f := &r.Fairness
	c.title(fmt.Sprintf("Distribution of the draws: Kolmogorov-Smirnov p = %.3g", f.Uniformity.PValue))
	if f.Draws > 0 {
		band := audit.UniformityBand(f.Draws)
		c.area(point{0, 0}, point{0, band}, point{1 - band, 1}, point{1, 1}, point{1, 1 - band}, point{band, 0})
		c.line(gray, 1, point{0, 0}, point{1, 1})
		curve := make([]point, len(r.distribution))
		for i, y := range r.distribution {
			curve[i] = point{float64(i) / float64(len(r.distribution)-1), y}
		}
		c.line(resultColor(f.Uniformity.Statistic <= band), 2, curve...)
	}
	c.axis(fmt.Sprintf("draw / total stake; band: %g%% of fair lotteries", 100*audit.Confidence))
}

// quantile is the number of standard deviations on each side of the mean that contain
// audit.Confidence of a normal distribution.
var quantile = math.Sqrt2 * math.Erfinv(audit.Confidence)

// drawSerialCorrelation compares the correlation of each draw with the next one to its
// normal distribution in a fair lottery.
func (r *Report) drawSerialCorrelation(c *chart) {
	f := &r.Fairness
	deviation := 1 / math.Sqrt(max(float64(f.Draws)-1, 1))
	inside := quantile * deviation
	c.xMax = 1.15 * max(4*deviation, math.Abs(f.Serial.Statistic))
	c.xMin = -c.xMax
	c.title(fmt.Sprintf("Each draw and the next: serial correlation p = %.3g", f.Serial.PValue))
	c.area(point{-inside, 0}, point{-inside, c.yMax}, point{inside, c.yMax}, point{inside, 0})
	var bell []point
	for i := range 201 {
		x := c.xMin + (c.xMax-c.xMin)*float64(i)/200
		bell = append(bell, point{x, math.Exp(-x * x / (2 * deviation * deviation))})
	}
	c.line(gray, 1, bell...)
	if f.Draws > 1 {
		c.line(resultColor(math.Abs(f.Serial.Statistic) <= inside), 4, point{f.Serial.Statistic, 0}, point{f.Serial.Statistic, 1})
	}
	c.axis(fmt.Sprintf("correlation; band: %g%% of fair lotteries", 100*audit.Confidence))
}
