package verify

import (
	"bytes"
	"fmt"
	"html"
	"math"
	"strconv"
	"strings"
)

// Colors of the charts.
const (
	blue  = "#1f5fa8"
	red   = "#c0392b"
	gray  = "#666"
	shade = "#d6e4f2" // where a fair lottery's result is expected
)

// resultColor is the color of a test result, which is expected or not.
func resultColor(expected bool) string {
	if expected {
		return blue
	}
	return red
}

// svg is an SVG picture. Coordinates are pixels from the top left corner.
type svg struct{ content bytes.Buffer }

func newSVG(width, height float64) *svg {
	s := &svg{}
	s.add(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %g %g" width="%[1]g" height="%[2]g" font-family="sans-serif">`, width, height)
	s.add(`<rect width="100%%" height="100%%" fill="#fff"/>`)
	return s
}

func (s *svg) bytes() []byte { return append(s.content.Bytes(), "</svg>\n"...) }

func (s *svg) add(format string, args ...any) { fmt.Fprintf(&s.content, format+"\n", args...) }

// text adds a line of text. The anchor is start, middle or end.
func (s *svg) text(x, y float64, anchor string, size int, text string) {
	s.add(`<text x="%.1f" y="%.1f" text-anchor="%s" font-size="%d">%s</text>`, x, y, anchor, size, html.EscapeString(text))
}

func (s *svg) circle(x, y, radius float64, color string) {
	s.add(`<circle cx="%.1f" cy="%.1f" r="%g" fill="%s"/>`, x, y, radius, color)
}

func (s *svg) cross(x, y, radius float64) {
	s.add(`<path d="M%.1f,%.1fl%g,%gm0,%gl%g,%g" stroke="#000" stroke-width="1.5"/>`, x-radius, y-radius, 2*radius, 2*radius, -2*radius, -2*radius, 2*radius)
}

// chart is a rectangle of a picture with a scale. yMin is at the bottom.
type chart struct {
	*svg
	left, top, width, height float64 // in pixels
	xMin, xMax, yMin, yMax   float64
}

type point struct{ x, y float64 }

func (c *chart) x(v float64) float64 { return c.left + c.width*(v-c.xMin)/(c.xMax-c.xMin) }
func (c *chart) y(v float64) float64 { return c.top + c.height*(c.yMax-v)/(c.yMax-c.yMin) }

func (c *chart) title(text string) { c.text(c.left+c.width/2, c.top-10, "middle", 12, text) }

func (c *chart) line(color string, width float64, points ...point) {
	c.add(`<polyline points="%s" fill="none" stroke="%s" stroke-width="%g"/>`, c.path(points), color, width)
}

func (c *chart) area(points ...point) {
	c.add(`<polygon points="%s" fill="%s"/>`, c.path(points), shade)
}

func (c *chart) path(points []point) string {
	var b strings.Builder
	for _, p := range points {
		fmt.Fprintf(&b, "%.1f,%.1f ", c.x(p.x), c.y(p.y))
	}
	return strings.TrimSpace(b.String())
}

// axis adds the horizontal axis with its label and about five ticks at round numbers.
func (c *chart) axis(label string) {
	bottom := c.top + c.height
	c.add(`<path d="M%.1f,%.1fh%.1f" stroke="%s"/>`, c.left, bottom, c.width, gray)
	step := math.Pow(10, math.Floor(math.Log10((c.xMax-c.xMin)/2)))
	for (c.xMax-c.xMin)/step > 8 {
		step *= 2
	}
	for i := math.Ceil(c.xMin / step); i*step <= c.xMax; i++ {
		c.add(`<path d="M%.1f,%.1fv5" stroke="%s"/>`, c.x(i*step), bottom, gray)
		c.text(c.x(i*step), bottom+18, "middle", 11, strconv.FormatFloat(i*step, 'g', 4, 64))
	}
	c.text(c.left+c.width/2, bottom+38, "middle", 12, label)
}
