package screen

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// LineWriter prints blocks and problems as lines, and warnings to another writer. It is not safe for
// concurrent use.
type LineWriter struct {
	dir           string // of the network
	out, err      io.Writer
	chain         watch.History // whose addresses were printed
	lastBlockTime types.Time    // of the newest printed block
	lastProblem   string        // printed last; empty: none

	isHaltExplained bool // by lastProblem
}

// NewLineWriter returns a LineWriter that prints blocks and problems to out, and warnings to err. dir is
// the directory of the network.
func NewLineWriter(dir string, out, err io.Writer) *LineWriter {
	return &LineWriter{dir: dir, out: out, err: err}
}

// Show prints the new blocks of a snapshot after the network has started. The first output of a chain
// begins with the addresses of the network.
func (l *LineWriter) Show(s *watch.Snapshot) error {
	if s.Starting {
		return nil
	}
	var text strings.Builder
	if s.History() != l.chain {
		l.chain, l.lastBlockTime, l.lastProblem = s.History(), 0, ""
		l.writeHeader(&text, s)
	}
	for _, b := range s.NewBlocks {
		fmt.Fprintln(&text, FormatBlock(b, l.lastBlockTime))
		l.lastBlockTime = types.Time(b.Time)
	}
	l.writeProblem(&text, s)
	l.isHaltExplained = l.lastProblem != "" && lacksStake(s)
	if text.Len() == 0 {
		return nil
	}
	_, err := io.WriteString(l.out, text.String())
	return err
}

// minProblemDuration is the time that a problem must last to be reported. Short problems are
// normal, such as at the start.
const minProblemDuration = 3 * time.Second

// writeProblem writes a problem once, and a line when it is resolved.
func (l *LineWriter) writeProblem(text *strings.Builder, s *watch.Snapshot) {
	problem, since := worstCondition(s)
	if problem == l.lastProblem || problem != "" && s.Time.Sub(since) < minProblemDuration {
		return
	}
	l.lastProblem = problem
	fmt.Fprintf(text, "%s: %s\n", s.Manifest.Name, cmp.Or(problem, "healthy again"))
}

func (l *LineWriter) writeHeader(text *strings.Builder, s *watch.Snapshot) {
	fullNodes := int64(s.Status.FullNodes)
	nodes := printable.Count(int64(len(s.Nodes))-fullNodes, "validator")
	if fullNodes > 0 {
		nodes += "  " + printable.Count(fullNodes, "full node")
	}
	fmt.Fprintf(text, "network %s  %s  stake %d  at height %d\n", s.Manifest.Name, nodes, s.Status.TotalStake, s.Status.Height)
	fmt.Fprintf(text, "web page http://%s\n", advertisedNode(s).API)
	fmt.Fprintf(text, "chain, keys and logs are in %s; Ctrl-C stops the network\n", l.dir)
	for _, n := range s.Nodes {
		fmt.Fprintf(text, "%s  %s\n", n.Name, strings.Join(nodeEndpoints(n), "  "))
	}
	if accounts := devAccounts(s); accounts != "" {
		fmt.Fprintln(text, accounts)
	}
	if s.Status.HeadTime != nil && len(s.NewBlocks) == 0 {
		l.lastBlockTime = types.TimeOf(s.Status.HeadTime.Time)
	}
}

// FormatBlock describes a block in a line. The line ends with the time since the previous block,
// unless that is 0.
func FormatBlock(w message.Winner, previous types.Time) string {
	line := fmt.Sprintf("height %d  winner %s  round %d  %s  hash %s",
		w.Height, FormatWinner(conditions.WinnerName(w)), w.Round, printable.Count(int64(w.Records), "record"), w.Hash.Short())
	if previous != 0 && w.Height > 1 {
		line += fmt.Sprintf("  %.1fs", types.Time(w.Time).Sub(previous).Seconds())
	}
	return line
}

// Warn prints a warning, unless it repeats the explanation of a halt.
func (l *LineWriter) Warn(w logs.Warning) {
	if l.isHaltExplained && isStall(w) {
		return
	}

	level := "warning"
	switch {
	case w.Error:
		level = "error"
	case w.Info:
		level = "info"
	}
	fmt.Fprintf(l.err, "%s  %s  %s: %s\n", w.Time.Format(time.TimeOnly), level, w.Node, printable.Escape(w.Text))
}
