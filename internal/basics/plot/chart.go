package plot

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Chart is a rectangle of a picture with a scale. YMin is at the bottom.
type Chart struct {
	*Picture
	Left, Top, Width, Height float64 // in pixels
	XMin, XMax, YMin, YMax   float64
}

// Point is a position on the scale of a chart.
type Point struct{ X, Y float64 }

// At returns a point.
func At(x, y float64) Point { return Point{x, y} }

// X converts a value to pixels.
func (c *Chart) X(v float64) float64 { return c.Left + c.Width*(v-c.XMin)/(c.XMax-c.XMin) }

// Y converts a value to pixels.
func (c *Chart) Y(v float64) float64 { return c.Top + c.Height*(c.YMax-v)/(c.YMax-c.YMin) }

// Title adds a text above the chart.
func (c *Chart) Title(text string) { c.Text(c.Left+c.Width/2, c.Top-10, "middle", 12, text) }

// Line connects points.
func (c *Chart) Line(color string, width float64, points ...Point) {
	c.add(`<polyline points="%s" fill="none" stroke="%s" stroke-width="%g"/>`, c.path(points), color, width)
}

// Area fills a polygon.
func (c *Chart) Area(color string, points ...Point) {
	c.add(`<polygon points="%s" fill="%s"/>`, c.path(points), color)
}

func (c *Chart) path(points []Point) string {
	var b strings.Builder
	for _, p := range points {
		fmt.Fprintf(&b, "%.1f,%.1f ", c.X(p.X), c.Y(p.Y))
	}
	return strings.TrimSpace(b.String())
}

// Tick is a labeled value on an axis.
type Tick struct {
	Value float64
	Label string
}

// RoundTicks returns about five ticks at round numbers. The range must not be empty.
func RoundTicks(low, high float64) (ticks []Tick) {
	step := math.Pow(10, math.Floor(math.Log10((high-low)/2)))
	for (high-low)/step > 8 {
		step *= 2
	}

	for i := math.Ceil(low / step); i*step <= high; i++ {
		value := i*step + 0 // adding 0 turns -0 into 0
		ticks = append(ticks, Tick{value, strconv.FormatFloat(value, 'g', 7, 64)})
	}
	return ticks
}

// Axis adds the horizontal axis, with ticks at round numbers.
func (c *Chart) Axis(label string) { c.AxisWith(label, RoundTicks(c.XMin, c.XMax)) }

// AxisWith adds the horizontal axis.
func (c *Chart) AxisWith(label string, ticks []Tick) {
	bottom := c.Top + c.Height
	c.add(`<path d="M%.1f,%.1fh%.1f" stroke="%s"/>`, c.Left, bottom, c.Width, Gray)

	for _, tick := range ticks {
		c.add(`<path d="M%.1f,%.1fv5" stroke="%s"/>`, c.X(tick.Value), bottom, Gray)
		c.Text(c.X(tick.Value), bottom+18, "middle", 11, tick.Label)
	}
	c.Text(c.Left+c.Width/2, bottom+38, "middle", 12, label)
}

// Grid adds faint horizontal lines at round numbers, with these numbers on their left.
func (c *Chart) Grid() {
	for _, tick := range RoundTicks(c.YMin, c.YMax) {
		c.add(`<path d="M%.1f,%.1fh%.1f" stroke="%s" opacity="0.25"/>`, c.Left, c.Y(tick.Value), c.Width, Gray)
		c.Text(c.Left-6, c.Y(tick.Value)+4, "end", 11, tick.Label)
	}
}
