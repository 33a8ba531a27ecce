// Package output prints results and progress. Text from nodes cannot control the terminal.
package output

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/term"

	"github.com/posnet/posnet/internal/basics/printable"
)

// TerminalWriter returns a writer for text from nodes. If out is a terminal, characters
// that are not printable are escaped, because they could control the terminal.
func TerminalWriter(out io.Writer) io.Writer {
	if IsTerminal(out) {
		return escapingWriter{out}
	}
	return out
}

// IsTerminal reports whether out is a terminal.
func IsTerminal(out io.Writer) bool {
	file, ok := fileOf(out)
	return ok && term.IsTerminal(int(file.Fd()))
}

// fileOf returns the file of a writer, also behind the filter for passwords.
func fileOf(out io.Writer) (_ *os.File, ok bool) {
	if filter, ok := out.(interface{ Unwrap() io.Writer }); ok {
		out = filter.Unwrap()
	}

	file, ok := out.(*os.File)
	return file, ok
}

// escapingWriter escapes characters that are not printable, except for newlines. A Write
// must not end within a character.
type escapingWriter struct{ out io.Writer }

func (e escapingWriter) Write(text []byte) (int, error) {
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		lines[i] = printable.Escape(line)
	}
	if _, err := io.WriteString(e.out, strings.Join(lines, "\n")); err != nil {
		return 0, err
	}
	return len(text), nil
}

const (
	terminalInterval = 100 * time.Millisecond // between updates on a terminal
	lineInterval     = 5 * time.Second        // between lines elsewhere
)

// StatusLine prints lines, and shows the current state: in the last line of a terminal, elsewhere as a
// line from time to time. Texts can quote a node.
type StatusLine struct {
	out        io.Writer
	isTerminal bool
	lastUpdate time.Time
	shownWidth int // columns of the state on a terminal

	hasPrompt bool
	prompt    string
}

// NewStatusLine returns a status line that writes to out.
func NewStatusLine(out io.Writer) *StatusLine {
	return &StatusLine{out: out, isTerminal: IsTerminal(out) && os.Getenv("TERM") != "dumb", lastUpdate: time.Now()}
}

// Print prints a line that stays.
func (l *StatusLine) Print(format string, args ...any) {
	l.Clear()
	fmt.Fprintln(l.out, printable.Escape(fmt.Sprintf(format, args...)))
	if l.hasPrompt {
		l.overwrite(l.prompt)
	}
}

// ShowPrompt replaces the state on a terminal until EndPrompt, so that no update erases what the user types.
func (l *StatusLine) ShowPrompt(text string) {
	if !l.isTerminal {
		return
	}

	l.hasPrompt = true
	l.prompt = printable.Escape(text)
	l.Clear()
	l.overwrite(l.prompt)
}

// EndPrompt lets the next line or state replace the prompt.
func (l *StatusLine) EndPrompt() { l.hasPrompt = false }

// Update shows the current state if it is time for an update.
func (l *StatusLine) Update(format string, args ...any) {
	switch elapsed := time.Since(l.lastUpdate); {
	case l.hasPrompt:
		return
	case l.isTerminal && elapsed >= terminalInterval:
		l.overwrite(printable.Escape(fmt.Sprintf(format, args...)))
	case !l.isTerminal && elapsed >= lineInterval:
		l.Print(format, args...)
	default:
		return
	}
	l.lastUpdate = time.Now()
}

// Clear removes the current state from a terminal.
func (l *StatusLine) Clear() {
	if l.shownWidth > 0 {
		l.overwrite("")
		fmt.Fprint(l.out, "\r")
	}
}

// overwrite replaces the state. It erases with spaces, because the classic console of Windows prints escape sequences
// as text. It cuts a long text, because a carriage return does not reach the start of a wrapped line.
func (l *StatusLine) overwrite(text string) {
	if file, ok := fileOf(l.out); ok {
		if columns, _, err := term.GetSize(int(file.Fd())); err == nil && columns > 1 {
			text = ansi.Truncate(text, columns-1, "...")
		}
	}

	width := ansi.StringWidth(text)
	fmt.Fprint(l.out, "\r"+text+strings.Repeat(" ", max(0, l.shownWidth-width)))
	l.shownWidth = width
}

// Escaping returns a writer that escapes characters that are not printable, except for newlines.
func Escaping(out io.Writer) io.Writer { return escapingWriter{out} }
