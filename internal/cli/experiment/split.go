package experiment

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/basics/printable"
)

// columnGap is the number of spaces before each column in a terminal.
const columnGap = 2

// Split divides the columns among tables that fit a width. Each table repeats the columns that name a line. The first one has
// the failures, and the last one has the notes and the legend. A table stays whole if no division fits.
func (t Table) Split(maxWidth int) (parts []Table) {
	keys := t.keyColumns()
	widths := t.columnWidths()

	room := maxWidth
	for _, width := range widths[:keys] {
		room -= width
	}
	widths = widths[keys:]
	if len(t.Lines) == 0 || slices.Max(widths) > room {
		return []Table{t}
	}

	from := keys
	for _, size := range packColumns(t.Header[keys:], widths, room) {
		pick := func(cells []string) []string { return slices.Concat(cells[:keys], cells[from:from+size]) }

		part := Table{Title: t.Title, Header: pick(t.Header)}
		for _, line := range t.Lines {
			part.Lines = append(part.Lines, Line{Cells: pick(line.Cells)})
		}
		parts = append(parts, part)
		from += size
	}

	for i, line := range t.Lines {
		parts[0].Lines[i].Failure = line.Failure
	}

	last := &parts[len(parts)-1]
	last.Notes, last.Legend = t.Notes, t.Legend
	return parts
}

// keyColumns counts the factors, the step, and the column after it if that names the measure of a line.
func (t Table) keyColumns() int {
	keys := 1 + slices.Index(t.Header, "STEP")
	if next := t.Header[keys]; next == "MEASURE" || next == "LATENCY" {
		keys++
	}

	return keys
}

// columnWidths include the gap.
func (t Table) columnWidths() []int {
	widths := make([]int, len(t.Header))
	for _, line := range append([]Line{{Cells: t.Header}}, t.Lines...) {
		for i, cell := range line.Cells {
			widths[i] = max(widths[i], columnGap+utf8.RuneCountInString(printable.Escape(cell)))
		}
	}

	return widths
}

// packColumns fills one part after the other, and returns the number of columns in each. A median stays next to its
// 99th percentile, if a part has room for both.
func packColumns(header []string, widths []int, room int) (sizes []int) {
	var left int
	for i, width := range widths {
		needed := width
		precedesP99 := i+1 < len(header) && strings.HasSuffix(header[i+1], p99.header)
		if precedesP99 && width+widths[i+1] <= room {
			needed += widths[i+1]
		}

		if needed > left {
			sizes = append(sizes, 0)
			left = room
		}
		sizes[len(sizes)-1]++
		left -= width
	}

	return sizes
}
