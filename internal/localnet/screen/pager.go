package screen

import "github.com/posnet/posnet/internal/basics/printable"

// The titles of the texts that the pager shows.
const (
	helpTitle     = "help"
	messagesTitle = "messages"
)

const pagerHeaderRows = 2 // the title and a blank line

// pager shows a text that can scroll, instead of the main page. The zero value is closed.
type pager struct {
	title  string
	offset int // index of the first visible line
}

func (p pager) isOpen() bool { return p.title != "" }

// toggle opens a text, or closes it if it is open.
func (p pager) toggle(title string) pager {
	if p.title == title {
		return pager{}
	}
	return pager{title: title}
}

// scrolled moves a window of some rows over a number of lines, and keeps it within them.
func (p pager) scrolled(by, rows, lines int) pager {
	last := max(lines-rows, 0)
	p.offset = max(0, min(min(p.offset, last)+by, last))

	return p
}

func (m Model) pagerText() []string {
	if m.pager.title == helpTitle {
		return m.helpLines()
	}
	return m.messageLines()
}

func (m Model) pagerRows() int {
	return max(m.height-pagerHeaderRows-footerRows-len(m.eventLines()), 1)
}

func (m Model) pagerPage() []string {
	text, rows := m.pagerText(), m.pagerRows()
	from := m.pager.scrolled(0, rows, len(text)).offset // the text or the terminal may have changed
	to := min(from+rows, len(text))

	position := ""
	if to < len(text) {
		position = "↓ " + printable.Count(len(text)-to, "more line")
	}

	return append([]string{m.title(m.pager.title, position), ""}, text[from:to]...)
}
