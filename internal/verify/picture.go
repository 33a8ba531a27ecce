package verify

import (
	"fmt"
	"math"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/internal/basics/plot"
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

// Colors of the charts.
const (
	black = "#000"
	blue  = "#1f5fa8"
	red   = "#c0392b"
	shade = "#d6e4f2" // where a fair lottery's result is expected
)

// resultColor is the color of a test result, which is expected or not.
func resultColor(expected bool) string {
	if expected {
		return blue
	}
	return red
}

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
	s := plot.New(pictureWidth, testsTop+testsHeight)
	r.drawCounts(s, rows)
	const width, height = pictureWidth/2 - 70, testsHeight - 90
	r.drawUniformity(&plot.Chart{Picture: s, Left: 50, Top: testsTop + 30, Width: width, Height: height, XMax: 1, YMax: 1})
	r.drawSerialCorrelation(&plot.Chart{Picture: s, Left: pictureWidth/2 + 40, Top: testsTop + 30, Width: width, Height: height, YMax: 1.1})
	return s.Bytes()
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

func (r *Report) drawCounts(s *plot.Picture, rows []message.ParticipantStats) {
	f, verdict := &r.Fairness, lotteryVerdict(r.Fairness)
	draws := printable.Count(f.Draws, "draw")
	s.Text(pictureWidth/2, 22, "middle", 15, fmt.Sprintf("%s: %s, %s (p = %.3g)", r.Network.Name, draws, verdict, f.PValue))
	s.Text(pictureWidth/2, 42, "middle", 12, fmt.Sprintf("fit p = %.3g, uniformity p = %.3g, serial correlation p = %.3g", f.GoodnessOfFit.PValue, f.Uniformity.PValue, f.Serial.PValue))
	c := &plot.Chart{Picture: s, Top: rowsTop, Height: float64(rowHeight * max(len(rows), 1)), XMax: 1, YMin: float64(max(len(rows), 1))}
	longest := 0
	for _, p := range rows {
		longest = max(longest, len(p.Name))
		c.XMax = max(c.XMax, 1.03*float64(max(p.Observed, rangeOfLuck(p, f.Confidence).high))) // no bar ends at the edge
	}
	c.Left = 20 + nameWidth*float64(longest)
	c.Width = pictureWidth - 20 - c.Left
	c.Axis(fmt.Sprintf("draws: dot, drawn; cross, expected by stake; bar, range of luck (%g%%)", 100*f.Confidence))
	for i, p := range rows {
		y := float64(i) + 0.5
		s.Text(c.Left-8, c.Y(y)+4, "end", 12, p.Name)
		luck := rangeOfLuck(p, f.Confidence)
		color := resultColor(luck.contains(p.Observed))
		c.Line(color, 4, plot.At(float64(luck.low), y), plot.At(float64(luck.high), y))
		s.Circle(c.X(float64(p.Observed)), c.Y(y), 6, color)
		s.Cross(c.X(p.Expected), c.Y(y), 6, black)
	}
}

// drawUniformity compares the distribution of the draws with the diagonal of a fair lottery.
func (r *Report) drawUniformity(c *plot.Chart) {
	f := &r.Fairness
	c.Title(fmt.Sprintf("Distribution of the draws: Kolmogorov-Smirnov p = %.3g", f.Uniformity.PValue))
	if f.Draws > 0 {
		band := audit.UniformityBand(f.Draws)
		c.Area(shade, plot.At(0, 0), plot.At(0, band), plot.At(1-band, 1), plot.At(1, 1), plot.At(1, 1-band), plot.At(band, 0))
		c.Line(plot.Gray, 1, plot.At(0, 0), plot.At(1, 1))
		curve := make([]plot.Point, len(r.distribution))
		for i, y := range r.distribution {
			curve[i] = plot.At(float64(i)/float64(len(r.distribution)-1), y)
		}
		c.Line(resultColor(f.Uniformity.Statistic <= band), 2, curve...)
	}
	c.Axis(fmt.Sprintf("draw / total stake; band: %g%% of fair lotteries", 100*audit.Confidence))
}

// quantile is the number of standard deviations on each side of the mean that contain
// audit.Confidence of a normal distribution.
var quantile = math.Sqrt2 * math.Erfinv(audit.Confidence)

// drawSerialCorrelation compares the correlation of each draw with the next one to its
// normal distribution in a fair lottery.
func (r *Report) drawSerialCorrelation(c *plot.Chart) {
	f := &r.Fairness
	deviation := 1 / math.Sqrt(max(float64(f.Draws)-1, 1))
	inside := quantile * deviation
	c.XMax = 1.15 * max(4*deviation, math.Abs(f.Serial.Statistic))
	c.XMin = -c.XMax
	c.Title(fmt.Sprintf("Each draw and the next: serial correlation p = %.3g", f.Serial.PValue))
	c.Area(shade, plot.At(-inside, 0), plot.At(-inside, c.YMax), plot.At(inside, c.YMax), plot.At(inside, 0))
	var bell []plot.Point
	for i := range 201 {
		x := c.XMin + (c.XMax-c.XMin)*float64(i)/200
		bell = append(bell, plot.At(x, math.Exp(-x*x/(2*deviation*deviation))))
	}
	c.Line(plot.Gray, 1, bell...)
	if f.Draws > 1 {
		c.Line(resultColor(math.Abs(f.Serial.Statistic) <= inside), 4, plot.At(f.Serial.Statistic, 0), plot.At(f.Serial.Statistic, 1))
	}
	c.Axis(fmt.Sprintf("correlation; band: %g%% of fair lotteries", 100*audit.Confidence))
}
