package usercommand

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/redact"
)

// The limits of a transcript keep reports small. Test runners print their summary last, so the tail gets more.
const (
	maxHeadBytes = 16 << 10
	maxTailBytes = 48 << 10
	maxLineBytes = 4 << 10 // longer lines are wrapped
)

// Transcript is a writer that keeps the first and last lines of a command's output as printable text without passwords.
type Transcript struct {
	Passwords redact.Filter

	OnLine           func(string) // receives every line
	OnPrompt         func(string) // optional; receives the incomplete last line after each write, if there is one
	OnUnfilteredLine func(string) // optional; receives every line with its passwords, and must not show it

	line []byte // incomplete

	// A long line can wrap within a password. So each of its parts is held until the next one is complete.
	isWrapped  bool
	held       string
	beforeHeld string

	head      strings.Builder
	tail      []string
	tailBytes int
	omitted   int // lines
}

func (t *Transcript) Write(data []byte) (int, error) {
	for _, b := range data {
		isFull := len(t.line) >= maxLineBytes && utf8.RuneStart(b) || len(t.line) >= maxLineBytes+utf8.UTFMax
		if b == '\n' {
			t.endLine()
			continue
		}

		if isFull {
			t.wrapLine()
		}
		t.line = append(t.line, b)
	}

	if t.OnPrompt != nil && len(t.line) > 0 {
		t.OnPrompt(t.Passwords.Between(t.held, t.printableLine(), ""))
	}
	return len(data), nil
}

func (t *Transcript) printableLine() string {
	line := strings.TrimRight(strings.ToValidUTF8(string(t.line), "\uFFFD"), "\r")
	line = line[strings.LastIndexByte(line, '\r')+1:] // the last state of a progress bar

	return printable.Escape(strings.ReplaceAll(ansi.Strip(line), "\t", "    "))
}

// wrapLine holds the incomplete line, and adds the part that was held before.
func (t *Transcript) wrapLine() {
	part := t.printableLine()
	t.line = t.line[:0]

	if t.isWrapped {
		t.addHeld(part)
	}
	t.isWrapped = true
	t.beforeHeld, t.held = t.held, part
}

func (t *Transcript) endLine() {
	t.wrapLine()
	t.addHeld("")

	t.isWrapped = false
	t.beforeHeld, t.held = "", ""
}

func (t *Transcript) addHeld(next string) {
	line := t.Passwords.Between(t.beforeHeld, t.held, next)
	t.OnLine(line)
	if t.OnUnfilteredLine != nil {
		t.OnUnfilteredLine(t.held)
	}

	line += "\n"
	if len(t.tail) == 0 && t.head.Len()+len(line) <= maxHeadBytes {
		t.head.WriteString(line)
		return
	}

	t.tail = append(t.tail, line)
	t.tailBytes += len(line)
	for t.tailBytes > maxTailBytes {
		t.tailBytes -= len(t.tail[0])
		t.tail = t.tail[1:]
		t.omitted++
	}
}

// Finish completes the last line, and returns the text.
func (t *Transcript) Finish() string {
	if len(t.line) > 0 {
		t.endLine()
	}

	gap := ""
	if t.omitted > 0 {
		gap = fmt.Sprintf("[%d lines omitted]\n", t.omitted)
	}
	return t.head.String() + gap + strings.Join(t.tail, "")
}
