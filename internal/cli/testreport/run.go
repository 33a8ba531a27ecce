// Package testreport describes runs of network tests: as text, Kubernetes objects, JUnit and a web page.
package testreport

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/nettest"
)

// Driver is what runs the nodes of a test.
type Driver string

// The drivers.
const (
	Processes Driver = "processes"
	Simulator Driver = "simulator"
	Cluster   Driver = "cluster"
)

// CommandCheck is the name of the check of the user's command.
const CommandCheck = "command"

// Run is a test with its status, and what only the command line knows about it. Empty fields do not apply.
type Run struct {
	Test   *v1alpha1.PosTest
	Driver Driver

	Programs string // which validators run a build of the user

	Seed   string
	Timing string // how the seed slows the simulated network
	Replay string // a shell command
	Logs   string // a path, or for a network that stays in a cluster a shell command
	Note   string // qualifies the verdict

	Results    []experiment.Row       // of all seeds of --seeds, and all combinations of --vary
	Experiment *experiment.Experiment // of --vary

	Experiments string // how the search for the cause went
	finding     string // their result, with which the cause ends

	Shrunk       string // the file of the smallest test that fails in the same way
	ShrunkReplay string // the shell command that runs it

	Command *Command

	// A check of a server has requirements instead of a network and steps.
	Server       string
	Points       string // such as "55.0/65 points"
	Requirements []Requirement
	Language     phrase.Language // of all its texts
}

// Unstarted returns a run that stands for the tests when none is known, for example because a file is invalid.
func Unstarted(reason string) *Run {
	r := &Run{Test: &v1alpha1.PosTest{}}
	r.Test.Name = "posnet"
	nettest.Abort(&r.Test.Status, time.Now(), reason)
	return r
}

// Abort gives a run the verdict Error, unless it has a verdict.
func (r *Run) Abort(reason string) {
	status := &r.Test.Status
	if status.Verdict != "" {
		return
	}
	if compiled, errs := nettest.New(r.Test); len(errs) == 0 {
		compiled.Plan(status)
	}

	now := time.Now()
	if status.Network != nil {
		now = status.Network.Time.Time // simulator and cluster have their own clocks
	}
	nettest.Abort(status, now, reason)
}

// Message explains the verdict.
func (r *Run) Message() string { return finishedMessage(&r.Test.Status) }

// AddFinding appends the result of experiments to the facts in the cause.
func (r *Run) AddFinding(finding string) {
	r.finding = finding
	r.Test.Status.Cause = strings.TrimPrefix(r.Test.Status.Cause+"; "+finding, "; ")
}

// Cause returns the cause, without what the headline or the message contain.
func (r *Run) Cause() string {
	if r.Test.Status.Cause == r.Headline() {
		return ""
	}
	if facts := strings.TrimSuffix(r.Test.Status.Cause, "; "+r.finding); strings.Contains(r.Message(), facts) {
		return r.finding
	}
	return r.Test.Status.Cause
}

func finishedMessage(s *v1alpha1.PosTestStatus) string {
	if c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionFinished); c != nil {
		return c.Message
	}
	return ""
}

// Duration is the time from the start of the test to its verdict, on the clock of its driver.
func (r *Run) Duration() time.Duration {
	s := &r.Test.Status
	if s.StartTime == nil || s.CompletionTime == nil {
		return 0
	}
	return s.CompletionTime.Sub(s.StartTime.Time)
}

// Fact is a field of a run. Key is its annotation in a report, and Label its name for people.
type Fact struct{ Key, Label, Value string }

// Facts returns the fields that apply.
func (r *Run) Facts() []Fact {
	logs := map[Driver]string{Processes: "logs and chains", Simulator: "messages and logs", Cluster: "logs"}
	facts := []Fact{
		{v1alpha1.AnnotationReportExperiments, "experiments", r.Experiments},
		{v1alpha1.AnnotationReportNote, "note", r.Note},
		{v1alpha1.AnnotationReportDriver, "driver", string(r.Driver)},
		{v1alpha1.AnnotationReportServer, "server", r.Server},
		{v1alpha1.AnnotationReportPrograms, "programs", r.Programs},
		{v1alpha1.AnnotationReportSeed, "seed", r.Seed},
		{v1alpha1.AnnotationReportTiming, "timing of this seed", r.Timing},
		{v1alpha1.AnnotationReportReplay, "replay", r.Replay},
		{v1alpha1.AnnotationReportLogs, logs[r.Driver], r.Logs},
		{v1alpha1.AnnotationReportShrunk, "smallest failing test", r.Shrunk},
		{v1alpha1.AnnotationReportShrunkReplay, "run it with", r.ShrunkReplay},
	}
	return slices.DeleteFunc(facts, func(f Fact) bool { return f.Value == "" })
}

// FirstViolation returns the check that was violated first; nil: none was.
func FirstViolation(s *v1alpha1.PosTestStatus) *v1alpha1.TestCheck {
	var first *v1alpha1.TestCheck
	for i := range s.Checks {
		c := &s.Checks[i]
		if c.Result == v1alpha1.CheckViolated && (first == nil || c.Time.Before(first.Time)) {
			first = c
		}
	}
	return first
}
