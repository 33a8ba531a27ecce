// Package roundtext puts the response of op rounds into words and tables. Its functions are pure. The response is
// untrusted: each of its strings is shortened, and becomes one line of printable characters.
package roundtext

import (
	"fmt"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/types"
)

const (
	// lineWidth is in columns. Only tables with long names, and single long words, exceed it.
	lineWidth = 80
	// maxSentenceBytes leaves room for two names and the reason why a block is invalid.
	maxSentenceBytes = 500
)

// word returns a name or an identifier of a node's response.
func word(text string) string { return printable.Line(text, types.MaxNameBytes) }

func sentence(text string) string { return printable.Line(text, maxSentenceBytes) }

// formatTime has a fixed unit and precision, so that the times of a column can be compared at a glance.
func formatTime(ms float64) string {
	if ms > -0.5 { // it would be "-0.000 s"
		ms = max(ms, 0)
	}
	return fmt.Sprintf("%.3f s", ms/1000)
}

func formatDuration(ms float64) string {
	if ms < 999.5 {
		return fmt.Sprintf("%.0f ms", ms)
	}
	return fmt.Sprintf("%.1f s", ms/1000)
}

// formatRange names the rounds from first to last, inclusive.
func formatRange(first, last uint64) string {
	if first == last {
		return fmt.Sprintf("round %d", first)
	}
	return fmt.Sprintf("rounds %d to %d", first, last)
}

// words splits a text at spaces, but keeps a unit of time with its number.
func words(text string) (all []string) {
	for w := range strings.FieldsSeq(text) {
		if unit := strings.TrimRight(w, ",;"); len(all) > 0 && (unit == "s" || unit == "ms") {
			all[len(all)-1] += " " + w
		} else {
			all = append(all, w)
		}
	}

	return all
}

// wrap breaks a text at spaces. The first line begins with the label, and the others are indented by its width.
// ansi.Wrap would also break at the hyphen of a name or of a negative time.
func wrap(label, text string) []string {
	var lines []string
	line := label
	isEmpty := true

	for _, w := range words(text) {
		switch {
		case isEmpty:
			line += w
		case ansi.StringWidth(line+" "+w) <= lineWidth:
			line += " " + w
		default:
			lines = append(lines, line)
			line = strings.Repeat(" ", len(label)) + w
		}
		isEmpty = false
	}

	return append(lines, line)
}
