package testreport

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"
	"unicode/utf8"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/nettest"
)

// Progress prints a run while it lasts, and its result. It is safe for concurrent use, but only one goroutine may
// call Show and Finish.
type Progress struct {
	mu   sync.Mutex
	line *output.StatusLine

	printed int // steps
}

// NewProgress returns a Progress that writes to out, unless it is silent.
func NewProgress(out io.Writer, silent bool) *Progress {
	if silent {
		out = io.Discard
	}
	return &Progress{line: output.NewStatusLine(out)}
}

// WithPrefix returns a Progress for one of several runs at the same time. Its lines begin with the prefix, and it prints its
// state as a line from time to time.
func (p *Progress) WithPrefix(prefix string) *Progress {
	return NewProgress(prefixedLines{p, prefix}, false)
}

// prefixedLines prints whole lines.
type prefixedLines struct {
	progress *Progress
	prefix   string
}

func (w prefixedLines) Write(text []byte) (int, error) {
	for line := range strings.Lines(string(text)) {
		w.progress.Print("%s", strings.TrimRight(w.prefix+line, " \n"))
	}
	return len(text), nil
}

// Print prints a line that stays.
func (p *Progress) Print(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.line.Print(format, args...)
}

// Update shows the current state.
func (p *Progress) Update(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.line.Update(format, args...)
}

// outputPrefix marks the output of the user's command.
const outputPrefix = "  | "

// ShowPrompt shows an incomplete line of the user's command instead of the state, until PrintOutput completes it.
func (p *Progress) ShowPrompt(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.line.ShowPrompt(outputPrefix + text)
}

// PrintOutput prints a line of the user's command.
func (p *Progress) PrintOutput(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.line.EndPrompt()
	p.line.Print("%s", outputPrefix+line)
}

// Show prints the steps that have ended, and shows the current one.
func (p *Progress) Show(s *v1alpha1.PosTestStatus) {
	for ; p.printed < settledSteps(s); p.printed++ {
		step := &s.Steps[p.printed]
		p.Print("  %s", stepLine(step, nameWidth(s)))
		if step.Verdict == v1alpha1.VerdictPassed && step.Message != "" {
			p.Print("          %s", step.Message)
		}
	}

	switch {
	case s.Verdict != "":
	case p.printed < len(s.Steps):
		p.Update("  %s", stepLine(&s.Steps[len(s.Steps)-1], nameWidth(s)))
	default:
		p.Update("  waiting: %s", cmp.Or(finishedMessage(s), "the test has no status yet"))
	}
}

// settledSteps returns the number of steps whose results no longer change. Transfers count for a step until the
// faults of the next one have taken effect.
func settledSteps(s *v1alpha1.PosTestStatus) int {
	count := len(s.Steps)
	switch {
	case s.Verdict != "" || count == 0:
		return count
	case s.Steps[count-1].StartTime == nil:
		return max(0, count-2)
	}
	return count - 1
}

// Finish prints the result. The verdict follows the tables, so that it is still on the screen.
func (p *Progress) Finish(r *Run) {
	s := &r.Test.Status
	p.Show(s)
	p.printed = 0 // an experiment continues with its next run

	for _, name := range s.SkippedSteps {
		p.Print("  skipped %s", name)
	}

	outputLines := failedOutputLines
	if s.Verdict == v1alpha1.VerdictPassed {
		outputLines = passedOutputLines
	}

	for _, line := range append(commandLines(r, outputLines), summary(r, s.Verdict != v1alpha1.VerdictPassed)...) {
		p.Print("%s", line)
	}
}

// minNameWidth is that of the column with the names of steps.
const minNameWidth = 20

func nameWidth(s *v1alpha1.PosTestStatus) int {
	width := minNameWidth
	for _, c := range s.Checks { // which also name the steps that have not begun
		width = max(width, utf8.RuneCountInString(c.Step))
	}
	return width
}

func stepLine(s *v1alpha1.TestStepStatus, nameWidth int) string {
	line := fmt.Sprintf("%-7s %-*s %6s  %s",
		cmp.Or(s.Verdict, "running"), nameWidth, s.Name, s.Duration.Round(100*time.Millisecond), describeHeights(s))
	if s.FailedRounds > 0 {
		line += ", " + describeFailedRounds(s)
	}
	if s.Load != nil {
		line += ", " + describeLoad(s)
	}
	return line
}

// describeHeights also names the blocks that the step does not count.
func describeHeights(s *v1alpha1.TestStepStatus) string {
	text := fmt.Sprintf("height %d to %d", s.FromHeight, s.Height)
	if inFlight := min(s.InFlight, s.Height-s.FromHeight); inFlight > 0 {
		text += fmt.Sprintf(" (%d in flight)", inFlight)
	}
	return text
}

func describeFailedRounds(s *v1alpha1.TestStepStatus) string {
	return printable.Count(s.FailedRounds, "failed round")
}

// describeLoad names the load, because the user's command can send transfers too.
// A span without a rate has its count instead.
func describeLoad(s *v1alpha1.TestStepStatus) string {
	l := s.Load
	text := fmt.Sprintf("load: %d transfers", l.Committed)
	switch rate, isKnown := nettest.CommittedPerSecond(s); {
	case l.Committed == 0:
		text = "load: no transfers"
	case isKnown:
		text = fmt.Sprintf("load: %.1f per second", rate)
	}

	if l.Waiting > l.Committed {
		text += fmt.Sprintf(", %d waiting", l.Waiting)
	}
	if l.P50.Duration > 0 {
		text += fmt.Sprintf(", p50 %s, p99 %s",
			describeLatency(l.P50.Duration, l.P50IsLowerBound), describeLatency(l.P99.Duration, l.P99IsLowerBound))
	}
	return text
}

func describeLatency(latency time.Duration, isLowerBound bool) string {
	text := latency.Round(time.Millisecond).String()
	if isLowerBound {
		return ">= " + text
	}
	return text
}

// summary returns the lines that follow the steps. Details are what a reader needs to investigate the run.
func summary(r *Run, withDetails bool) []string {
	s := &r.Test.Status

	var lines []string
	if !r.isCommandAtFault() { // the tables would explain nothing, and push its output off the screen
		lines = tables(r, withDetails)
	}

	lines = append(lines, "", fmt.Sprintf("%s: %s", s.Verdict, r.Message()))
	if cause := r.Cause(); cause != "" {
		lines = append(lines, "cause: "+cause)
	}

	for _, f := range r.Facts() {
		isRemark := f.Key == v1alpha1.AnnotationReportNote || f.Key == v1alpha1.AnnotationReportTiming
		isPathOfLogs := f.Key == v1alpha1.AnnotationReportLogs && r.Driver != Cluster
		if withDetails || isRemark || isPathOfLogs {
			lines = append(lines, f.Label+": "+f.Value)
		}
	}
	return lines
}

func tables(r *Run, withDetails bool) []string {
	s := &r.Test.Status
	lines := slices.Concat(checkTable(s), blockLines(r.Test), uplinkLines(r.Test), newMeasureTable(r.Test).lines(), regionTables(r.Test))
	if withDetails {
		lines = append(lines, nodeTable(s.Nodes)...)
	}
	lines = append(lines, stakingTable(s.Nodes)...)
	if s.Verdict != v1alpha1.VerdictPassed {
		lines = append(lines, eventTable(&joinRounds(r).Status)...)
	}
	return lines
}

func checkTable(s *v1alpha1.PosTestStatus) []string {
	var rows [][]any
	for _, c := range commandFirst(s.Checks) {
		if !slices.Contains(s.SkippedSteps, c.Step) {
			rows = append(rows, []any{shownResult(s, &c), cmp.Or(c.Step, "-"), c.Name, c.Evidence})
		}
	}
	return table([]any{"RESULT", "STEP", "CHECK", "EVIDENCE"}, rows)
}

// resultBelow is shown for a load below its rate. The status has Held, because any other result prevents a pass.
const resultBelow v1alpha1.CheckResult = "Below"

// shownResult returns the result of a check for the terminal and the report.
func shownResult(s *v1alpha1.PosTestStatus, c *v1alpha1.TestCheck) v1alpha1.CheckResult {
	if nettest.IsBelowRate(s, c) {
		return resultBelow
	}
	return c.Result
}

func nodeTable(nodes []v1alpha1.TestedNode) []string {
	var rows [][]any
	for _, n := range nodes {
		rows = append(rows, []any{n.Name, n.Stake, n.Height, n.Round, cmp.Or(n.Step, "-"), n.Peers, n.Restarts})
	}
	return table([]any{"NODE", "STAKE", "HEIGHT", "ROUND", "STEP", "PEERS", "RESTARTS"}, rows)
}

// stakingTable is empty on a network without staking.
func stakingTable(nodes []v1alpha1.TestedNode) []string {
	var rows [][]any
	for _, n := range withPool(nodes) {
		s := n.Staking
		rows = append(rows, []any{n.Name, s.State, s.OwnStake, s.DelegatedStake, s.Rewards, s.Slashed})
	}
	return table([]any{"VALIDATOR", "STATE", "OWN", "DELEGATED", "REWARDS", "SLASHED"}, rows)
}

// lastEvents is the number of events in the text, which keeps the tables and the verdict on one screen.
const lastEvents = 5

// eventTable has the last events. Their times count from the first step, as on the timeline.
func eventTable(s *v1alpha1.PosTestStatus) []string {
	if len(s.Steps) == 0 {
		return nil
	}

	var rows [][]any
	for _, e := range s.Events[max(0, len(s.Events)-lastEvents):] {
		at := formatDuration(e.Time.Sub(s.Steps[0].RequestTime.Time))
		rows = append(rows, []any{at, e.Height, cmp.Or(e.Node, "-"), describeEvent(&e)})
	}
	return table([]any{"TIME", "HEIGHT", "NODE", "LAST EVENTS"}, rows)
}

func withPool(nodes []v1alpha1.TestedNode) []v1alpha1.TestedNode {
	return slices.DeleteFunc(slices.Clone(nodes), func(n v1alpha1.TestedNode) bool { return n.Staking.State == "" })
}

// table returns an empty line and an indented table, or nothing without rows.
func table(header []any, rows [][]any) []string {
	if len(rows) == 0 {
		return nil
	}

	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, row := range slices.Insert(rows, 0, header) {
		fmt.Fprintln(w)
		for _, cell := range row {
			fmt.Fprint(w, "\t", printable.Escape(fmt.Sprint(cell)))
		}
	}
	_ = w.Flush() // a strings.Builder does not fail

	return strings.Split(text.String(), "\n")
}
