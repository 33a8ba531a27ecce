// Package plot draws charts as SVG.
package plot

import (
	"bytes"
	"fmt"
	"html"
)

// Gray is the color of axes.
const Gray = "#666"

// Picture is an SVG picture. Coordinates are pixels from the top left corner.
type Picture struct{ content bytes.Buffer }

// New returns a white picture.
func New(width, height float64) *Picture {
	p := &Picture{}
	p.add(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %g %g" width="%[1]g" height="%[2]g" font-family="sans-serif">`, width, height)
	p.add(`<rect width="100%%" height="100%%" fill="#fff"/>`)
	return p
}

// Bytes returns the finished picture.
func (p *Picture) Bytes() []byte { return append(p.content.Bytes(), "</svg>\n"...) }

func (p *Picture) add(format string, args ...any) { fmt.Fprintf(&p.content, format+"\n", args...) }

// Text adds a line of text. The anchor is start, middle or end.
func (p *Picture) Text(x, y float64, anchor string, size int, text string) {
	p.add(`<text x="%.1f" y="%.1f" text-anchor="%s" font-size="%d">%s</text>`, x, y, anchor, size, html.EscapeString(text))
}

// Circle adds a filled circle.
func (p *Picture) Circle(x, y, radius float64, color string) {
	p.add(`<circle cx="%.1f" cy="%.1f" r="%g" fill="%s"/>`, x, y, radius, color)
}

// Triangle adds a filled triangle that points up.
func (p *Picture) Triangle(x, y, radius float64, color string) {
	p.add(`<polygon points="%.1f,%.1f %.1f,%.1f %.1f,%.1f" fill="%s"/>`, x, y-radius, x+radius, y+radius, x-radius, y+radius, color)
}

// Cross adds a diagonal cross.
func (p *Picture) Cross(x, y, radius float64, color string) {
	size := 2 * radius
	p.add(`<path d="M%.1f,%.1fl%g,%gm0,%gl%g,%g" stroke="%s" stroke-width="1.5"/>`, x-radius, y-radius, size, size, -size, -size, size, color)
}
