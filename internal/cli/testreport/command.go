package testreport

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The lines of a command's output that the result in a terminal repeats. Test runners print their summary last.
const (
	failedOutputLines = 20
	passedOutputLines = 3
)

// Command is a run of the user's command. All its texts are printable.
type Command struct {
	Line       string
	Name       string // a short form of the line
	Outcome    string // follows the name, as in "failed with exit code 1"
	Start, End time.Time
	Output     string
	Records    []Record // in the order of the chain

	// NetworkVerdict is the verdict of the test without the check of the command.
	NetworkVerdict v1alpha1.Verdict
	HasNoFaults    bool // no step of the test has one
	HasEndedTest   bool // the steps were skipped, because the command ended before it connected, or failed right afterwards
	HasConnected   bool // when it ended the test

	rounds []v1alpha1.PosTestStatus // the newest of those before the last, the oldest first
}

// networkSentences describe the verdicts of a network.
var networkSentences = map[v1alpha1.Verdict]string{
	v1alpha1.VerdictPassed: "The network passed its checks.",
	v1alpha1.VerdictFailed: "A check of the network failed.",
	v1alpha1.VerdictError:  "The checks of the network did not finish.",
}

// Headline states the results of the command and of the network; empty: no command has run.
// For a check of a server, it states the points.
func (r *Run) Headline() string {
	c := r.Command
	if len(r.Requirements) > 0 {
		return r.Points
	}
	if c == nil {
		return ""
	}

	rest := networkSentences[c.NetworkVerdict]
	if c.HasEndedTest && c.HasConnected {
		rest = "It failed as soon as it had connected, so the remaining faults were skipped."
	} else if c.HasEndedTest {
		rest = "It never reached the network."
	}
	if c.HasNoFaults {
		rest += " No fault was applied."
	}

	return fmt.Sprintf("%s %s. %s", c.Name, c.Outcome, rest)
}

// isCommandAtFault reports whether only the command has kept a run from passing.
func (r *Run) isCommandAtFault() bool {
	isHealthy := r.Command != nil && (r.Command.NetworkVerdict == v1alpha1.VerdictPassed || r.Command.HasEndedTest)
	return isHealthy && r.Test.Status.Verdict != v1alpha1.VerdictPassed
}

// commandLines returns the start of a result: the headline, the last lines of the output, and the equal payments.
func commandLines(r *Run, outputLines int) []string {
	if r.Command == nil {
		return nil
	}

	lines := []string{"", r.Headline()}
	output := slices.Collect(strings.Lines(r.Command.Output))
	if omitted := len(output) - outputLines; omitted > 0 {
		output = append([]string{"…"}, output[omitted:]...)
	}
	for _, line := range output {
		lines = append(lines, "  | "+strings.TrimSuffix(line, "\n"))
	}

	if payments := r.Command.EqualPayments(); len(payments) > 0 {
		lines = append(lines, "", "Equal payments in the blocks:")
		for _, sentence := range payments {
			lines = append(lines, "  "+sentence)
		}
	}
	return lines
}

// commandFirst returns the checks, beginning with that of the command.
func commandFirst(checks []v1alpha1.TestCheck) []v1alpha1.TestCheck {
	i := slices.IndexFunc(checks, isCommandCheck)
	if i < 0 {
		return checks
	}
	return slices.Concat(checks[i:i+1], checks[:i], checks[i+1:])
}

func isCommandCheck(c v1alpha1.TestCheck) bool { return c.Name == CommandCheck }
