package screen

import (
	"strings"
	"time"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/internal/basics/printable"
)

// These limit the part of the main page that a long message takes.
const (
	maxMessageRows = 8 // of an event
	maxNoteRows    = 3 // of the faults, and of the jail terms
)

// wrap breaks a text into lines that fit between the margins.
func (m Model) wrap(text string) []string {
	width := max(m.width-2, 1)

	var lines []string
	for line := range strings.SplitSeq(ansi.Wrap(text, width, " "), "\n") {
		// Wrap lets hyphens exceed the width, such as those of a flag.
		lines = append(lines, strings.Split(ansi.Hardwrap(line, width, false), "\n")...)
	}

	return lines
}

// wrapMessage returns all lines of a message, and none for an empty one.
func (m Model) wrapMessage(style lipgloss.Style, text string) []string {
	if text == "" {
		return nil
	}

	lines := m.wrap(text)
	for i := range lines {
		lines[i] = " " + style.Render(lines[i])
	}

	return lines
}

// shorten limits a message to a number of rows. The whole message must be a part of messageLines.
func shorten(lines []string, rows int) []string {
	if len(lines) <= rows {
		return lines
	}

	return append(lines[:rows-1], faintStyle.Render(" (press m for the whole message)"))
}

func (m Model) faultLines() []string {
	if m.snap.Head.Faults == nil {
		return nil
	}

	return m.wrapMessage(warningStyle, printable.Line(m.snap.Head.Faults.String(), maxSentenceBytes))
}

// messageLines returns the current problems and the latest events in their full length.
func (m Model) messageLines() []string {
	var lines []string
	add := func(message []string) {
		if len(lines) > 0 && len(message) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, message...)
	}

	if m.snap != nil {
		add(m.faultLines())
		add(m.problemLines())
		add(m.jailLines())
	}
	for _, e := range m.past().events {
		add(m.wrapMessage(e.style(), e.Time.Format(time.TimeOnly)+"  "+e.sentence))
	}

	if len(lines) == 0 {
		return []string{" There are no messages."}
	}
	return lines
}
