package admin

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/localnet/state"
)

// LogReader reads the logs of a network. It keeps no file open, because Windows could then neither rotate
// nor delete it.
type LogReader struct {
	path    string
	node    string
	offsets map[logID]int64 // bytes that were read
}

// logID identifies a file by its first line, which has a time. A rotation changes the name of a file, and
// after a reset another file can have the same name and inode.
type logID struct{ source, firstLine string }

// NewLogReader returns a reader for the directory of a network. Without a node, it reads all logs.
func NewLogReader(path, node string) *LogReader {
	return &LogReader{path: path, node: node, offsets: map[logID]int64{}}
}

// Read returns the complete lines since the last call, sorted by time. tail limits them to the newest; -1: all.
func (r *LogReader) Read(tail int) ([]LogLine, error) {
	paths := []string{filepath.Join(r.path, r.node, state.NodeLogFile)}
	if r.node == "" {
		paths = []string{filepath.Join(r.path, state.NetworkLogFile)}
		for _, node := range NodesWithLogs(r.path) {
			paths = append(paths, filepath.Join(r.path, node, state.NodeLogFile))
		}
	}

	var all []LogLine
	for _, path := range paths {
		for _, suffix := range []string{state.RotatedSuffix, ""} {
			lines, err := r.readFile(path + suffix)
			if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, fs.ErrNotExist) {
				return nil, fmt.Errorf("cannot read the log: %w", err)
			}
			all = append(all, newest(lines, tail)...)
		}
	}
	slices.SortStableFunc(all, func(a, b LogLine) int { return a.time.Compare(b.time) })

	return newest(all, tail), nil
}

func newest(lines []LogLine, count int) []LogLine {
	if count < 0 || count > len(lines) {
		return lines
	}

	return lines[len(lines)-count:]
}

// readFile returns the new lines of a file, and the error that ended them.
func (r *LogReader) readFile(path string) (lines []LogLine, err error) {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil, err
	}

	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	id := logID{source: filepath.Base(filepath.Dir(path))}
	if id.firstLine, _, err = readLine(bufio.NewReader(file)); err != nil {
		return nil, err
	}

	// Other text than a record, such as a panic, has the time of the record before it.
	record := struct{ Time time.Time }{info.ModTime()}

	for reader := bufio.NewReader(io.NewSectionReader(file, r.offsets[id], info.Size())); ; {
		text, size, err := readLine(reader)
		if err != nil {
			return lines, err
		}
		r.offsets[id] += size

		isRecord := text[0] == '{' && json.Unmarshal([]byte(text), &record) == nil
		text = strings.TrimRight(text, "\r\n")
		lines = append(lines, LogLine{source: id.source, time: record.Time, text: text, isRecord: isRecord})
	}
}

// maxLogLineBytes is far more than a node logs in one line. A damaged file can have a line of any length.
const maxLogLineBytes = 1 << 20

// readLine returns the first maxLogLineBytes of a line, and the size of all of it. An incomplete line comes with an error.
func readLine(reader *bufio.Reader) (text string, size int64, err error) {
	var line strings.Builder
	for {
		part, err := reader.ReadSlice('\n')
		size += int64(len(part))
		line.Write(part[:min(len(part), maxLogLineBytes-line.Len())])

		if !errors.Is(err, bufio.ErrBufferFull) {
			return line.String(), size, err
		}
	}
}

// LogLine is a line of a log.
type LogLine struct {
	source   string // a node or the network
	time     time.Time
	text     string
	isRecord bool // of slog's JSON handler
}

func (l LogLine) fields() map[string]any {
	fields := map[string]any{slog.TimeKey: l.time, slog.LevelKey: slog.LevelError, slog.MessageKey: l.text}
	if l.isRecord {
		decoder := json.NewDecoder(strings.NewReader(l.text))
		decoder.UseNumber()
		_ = decoder.Decode(&fields) // readFile has parsed it
	}
	fields["node"] = l.source

	return fields
}

// JSON returns an object with time, level, node, msg and the attributes.
func (l LogLine) JSON() string {
	data, _ := json.Marshal(l.fields()) // the values come from JSON

	return string(data)
}

// Time returns when the line was written.
func (l LogLine) Time() time.Time { return l.time }

// String returns the line for people. It can contain any characters.
func (l LogLine) String() string {
	return l.time.Local().Format(time.DateTime+".000") + "  " + l.Text()
}

// Text returns the same without the time. It begins with the level.
func (l LogLine) Text() string {
	fields := l.fields()

	var text strings.Builder
	fmt.Fprintf(&text, "%-5v  %s: %v", fields[slog.LevelKey], l.source, fields[slog.MessageKey])

	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains([]string{slog.TimeKey, slog.LevelKey, slog.MessageKey, "node"}, key) {
			fmt.Fprintf(&text, " %s=%v", key, fields[key])
		}
	}

	return strings.ReplaceAll(text.String(), "\t", "    ") // of stack traces
}
