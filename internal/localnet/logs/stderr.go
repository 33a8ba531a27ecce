package logs

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
)

// Warning is a log record of level warn or above, which is shown to the user.
type Warning struct {
	Node  string // or the network
	Time  time.Time
	Error bool // level error or above
	Info  bool // an event that the user has caused, not a problem
	Text  string
	// Record has the parts of Text if it is from the log of a node; otherwise nil.
	Record *Record
}

// Record is a log record. Unlike the text of a warning, it can contain control characters.
type Record struct {
	Message    string
	Attributes map[string]string // without the time, the level and the node
}

const (
	// maxLineBytes limits the buffer for a line. Longer lines are written in parts and not parsed.
	maxLineBytes = 64 << 10
	// maxTextBytes limits the text of warnings and exit reasons.
	maxTextBytes = 2000
)

// StderrWriter receives the standard error of a validator: JSON log records, and other text if
// the process fails. It writes everything to a file and reports warnings. It is not safe for
// concurrent use.
type StderrWriter struct {
	file      io.Writer
	node      string
	onWarning func(Warning)
	line      []byte // the received part of the current line
	reason    string
	isFatal   bool // reason is a panic or the error of main
	isStarted bool
}

// NewStderrWriter returns a writer that also reports warnings. onWarning must not block.
func NewStderrWriter(file io.Writer, node string, onWarning func(Warning)) *StderrWriter {
	return &StderrWriter{file: file, node: node, onWarning: onWarning}
}

// ExitReason returns the first line of a panic or of a fatal error, or else the first line that is not
// a log record. It is empty if there is none. Call it after the process has exited.
func (w *StderrWriter) ExitReason() string {
	w.setReason(w.line)
	return w.reason
}

// IsStarted reports whether the node has logged its start, which it does at the levels debug and info. Call it after
// the process has exited.
func (w *StderrWriter) IsStarted() bool { return w.isStarted }

// Write implements io.Writer. It never fails, because an error would terminate the process:
// a validator must survive a full disk of its log.
func (w *StderrWriter) Write(data []byte) (int, error) {
	for rest := data; len(rest) > 0; {
		end := bytes.IndexByte(rest, '\n') + 1
		if end == 0 {
			end = len(rest)
		}
		w.line = append(w.line, rest[:end]...)
		rest = rest[end:]
		if complete := w.line[len(w.line)-1] == '\n'; complete || len(w.line) > maxLineBytes {
			_, _ = w.file.Write(w.line)
			if complete {
				w.parse(w.line)
			}
			w.line = w.line[:0]
		}
	}
	return len(data), nil
}

func (w *StderrWriter) parse(line []byte) {
	if line[0] != '{' {
		w.setReason(line)
		return
	}
	w.isStarted = w.isStarted || bytes.Contains(line, []byte(`"msg":"node started"`))
	if !bytes.Contains(line, []byte(`"level":"WARN`)) && !bytes.Contains(line, []byte(`"level":"ERROR`)) {
		return
	}
	if warning, ok := parseRecord(line); ok {
		warning.Node, warning.Text = w.node, printable.Line(warning.Text, maxTextBytes)
		if warning.Time.IsZero() {
			warning.Time = time.Now()
		}
		w.onWarning(warning)
	}
}

// fatalLine matches how Go and the node report their end. A changed node may print other lines before.
var fatalLine = regexp.MustCompile(`^(panic|fatal error|Error): `)

func (w *StderrWriter) setReason(line []byte) {
	if isFatal := fatalLine.Match(line); w.reason == "" || isFatal && !w.isFatal {
		w.isFatal = isFatal
		w.reason = printable.Line(strings.TrimPrefix(strings.TrimSpace(string(line)), "Error: "), maxTextBytes)
	}
}

// parseRecord parses a record of slog's JSON handler. The text has the message and the attributes.
func parseRecord(line []byte) (w Warning, ok bool) {
	var attributes map[string]any
	d := json.NewDecoder(bytes.NewReader(line))
	d.UseNumber()
	if d.Decode(&attributes) != nil {
		return w, false
	}
	text := func(key string) string {
		value, _ := attributes[key].(string)
		delete(attributes, key)
		return value
	}
	w.Time, _ = time.Parse(time.RFC3339Nano, text(slog.TimeKey))
	w.Error = strings.HasPrefix(text(slog.LevelKey), slog.LevelError.String())
	w.Text = text(slog.MessageKey)
	delete(attributes, "node") // the same as Warning.Node

	w.Record = &Record{Message: w.Text, Attributes: map[string]string{}}
	for _, key := range slices.Sorted(maps.Keys(attributes)) {
		value := fmt.Sprint(attributes[key])
		w.Record.Attributes[key] = value
		w.Text += " " + key + "=" + value
	}

	return w, true
}
