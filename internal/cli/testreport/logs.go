package testreport

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/node/sim"
)

const (
	// maxLogLines limits the lines of a moment. The most severe ones stay, and of those the first.
	maxLogLines = 12
	// maxLineBytes limits a log line, and other lines about a moment.
	maxLineBytes = 256
)

// addLogs adds the lines of the nodes' logs to the moments. A log that cannot be read does not prevent the report.
func (t *timeline) addLogs(r *Run) {
	if len(t.Moments) == 0 {
		return
	}

	var err error
	switch {
	case r.Driver == Cluster:
		t.LogNote = "The logs are in the cluster: " + r.Logs
	case r.Logs == "":
		t.LogNote = "The logs were not kept. Those of one run that passes are kept with --dir."
	case r.Driver == Simulator:
		err = readTrace(r.Logs, t.addLogLine)
	default:
		err = readNodeLogs(r.Logs, t.addLogLine)
	}
	if err != nil {
		t.LogNote = "Cannot read the logs: " + err.Error()
	}

	var all []entry
	for _, m := range t.Moments {
		all = append(all, m.Logs...)
	}
	slices.SortStableFunc(all, func(a, b entry) int { return a.time.Compare(b.time) })
	for i := range t.Moments {
		t.Moments[i].Logs = t.around(i, all)
	}
}

// addLogLine adds a line that begins with its level.
func (t *timeline) addLogLine(at time.Time, text string) {
	var level slog.Level
	word, _, _ := strings.Cut(text, " ")
	_ = level.UnmarshalText([]byte(word)) // an unknown level counts as INFO

	// A panic has the time of the record before it, which can be older than the test.
	if at.After(t.begin.Add(t.length)) || at.Before(t.begin) && level < slog.LevelError {
		return
	}

	m := &t.Moments[t.momentAt(at)]
	i := len(m.Logs)
	for i > 0 && cmp.Or(cmp.Compare(m.Logs[i-1].level, level), at.Compare(m.Logs[i-1].time)) < 0 {
		i--
	}
	if len(m.Logs) == maxLogLines {
		m.MoreLogs++
	}
	if i < maxLogLines {
		e := t.newEntry(at, printable.Line(text, maxLineBytes))
		e.level = level
		m.Logs = slices.Insert(m.Logs[:min(len(m.Logs), maxLogLines-1)], i, e)
	}
}

// readNodeLogs reads the logs in the directory of a network. It holds one in memory, which rotation limits.
func readNodeLogs(dir string, add func(time.Time, string)) error {
	if _, err := os.Stat(dir); err != nil {
		return err
	}

	for _, node := range admin.NodesWithLogs(dir) {
		lines, err := admin.NewLogReader(dir, node).Read(-1)
		if err != nil {
			return err
		}
		for _, l := range lines {
			add(l.Time(), l.Text())
		}
	}
	return nil
}

// traceRecord matches a node's log record in a trace, with its time, level, message, node and other attributes.
var traceRecord = regexp.MustCompile(`^time=(\S+) level=(\S+) msg=("(?:[^"\\]|\\.)*"|\S+) node=(\S+)(.*)`)

// readTrace reads the log records in a trace of the simulator. It skips the messages between the nodes.
func readTrace(path string, add func(time.Time, string)) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()

	for reader := bufio.NewReader(file); ; {
		line, err := reader.ReadString('\n')
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}

		match := traceRecord.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		level, message, node, attributes := match[2], match[3], match[4], match[5]
		if text, err := strconv.Unquote(message); err == nil {
			message = text
		}
		if offset, err := time.ParseDuration(match[1]); err == nil {
			add(sim.StartTime.Add(offset).Std(), fmt.Sprintf("%-5s  %s: %s%s", level, node, message, attributes))
		}
	}
}
