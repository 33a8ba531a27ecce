package test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/cli/usercommand"
)

const (
	passed  = v1alpha1.VerdictPassed
	failed  = v1alpha1.VerdictFailed
	aborted = v1alpha1.VerdictError
)

func runWith(verdict v1alpha1.Verdict) *testreport.Run {
	r := &testreport.Run{Test: &v1alpha1.PosTest{}}
	r.Test.Name = "check"
	r.Test.Status.Verdict = verdict
	return r
}

func TestExitCode(t *testing.T) {
	for name, tt := range map[string]struct {
		verdicts []v1alpha1.Verdict
		err      error
		want     int
	}{
		"all have passed":            {[]v1alpha1.Verdict{passed, passed}, nil, 0},
		"one has failed":             {[]v1alpha1.Verdict{passed, failed}, nil, usage.ExitFailed},
		"one could not run":          {[]v1alpha1.Verdict{passed, aborted}, nil, usage.ExitUnknown},
		"one has no verdict":         {[]v1alpha1.Verdict{passed, ""}, nil, usage.ExitUnknown},
		"a failure and an error":     {[]v1alpha1.Verdict{aborted, failed}, nil, usage.ExitFailed},
		"an error after the verdict": {[]v1alpha1.Verdict{passed}, errors.New("disk full"), usage.ExitUnknown},
		"invalid flags":              {nil, usage.Errorf("invalid"), usage.ExitUsage},
	} {
		cmd := &cobra.Command{}
		cmd.SetContext(t.Context())

		err := new(Flags).Run(cmd, func(*cobra.Command) (runs []*testreport.Run, _ error) {
			for _, verdict := range tt.verdicts {
				runs = append(runs, runWith(verdict))
			}
			return runs, tt.err
		})

		if (err == nil) != (tt.want == 0) || (err != nil && usage.ExitCode(err) != tt.want) {
			t.Errorf("%s: got %v, want exit code %d", name, err, tt.want)
		}
	}
}

func TestLogsAreKept(t *testing.T) {
	for name, tt := range map[string]struct {
		hasDir  bool
		verdict v1alpha1.Verdict
		err     error
		isKept  bool
	}{
		"passed":                 {false, passed, nil, false},
		"passed, with --dir":     {true, passed, nil, true},
		"failed":                 {false, failed, nil, true},
		"could not run":          {false, aborted, nil, true},
		"an error after passing": {false, passed, errors.New("disk full"), true},
	} {
		t.Setenv("TMPDIR", t.TempDir())
		f := testFlags{usedDirs: map[string]bool{}}
		if tt.hasDir {
			f.dir = t.TempDir()
		}

		var log string
		err := f.inTestDir(runWith(tt.verdict), func(dir string) error {
			log = filepath.Join(dir, "log")
			return errors.Join(tt.err, os.WriteFile(log, nil, 0o600))
		})

		if _, statErr := os.Stat(log); !errors.Is(err, tt.err) || (statErr == nil) != tt.isKept {
			t.Errorf("%s: got %v, and for the log %v", name, err, statErr)
		}
	}
}

// A test resets its network, so a shared directory would lose the chain of the earlier one.
func TestTestsOfOneNameHaveOwnDirs(t *testing.T) {
	f := testFlags{dir: t.TempDir(), usedDirs: map[string]bool{}}

	dirs := map[string]bool{}
	for range 3 {
		f.inTestDir(runWith(failed), func(dir string) error { dirs[dir] = true; return nil })
	}
	if len(dirs) != 3 {
		t.Errorf("got %v", dirs)
	}
}

// exitedCommand returns the check of a command that has started and ended. The network has passed its test.
func exitedCommand() *CommandCheck {
	f := &Flags{Command: []string{"app"}}
	c := f.NewCommandCheck(runWith(passed), testreport.NewProgress(io.Discard, true))
	c.stop = func(error) {}
	c.done = make(chan struct{})
	close(c.done)
	return c
}

func TestVerdictWithCommand(t *testing.T) {
	exits := func(code int, err, cause error) func(*CommandCheck) {
		return func(c *CommandCheck) { c.recordExit(code, err, cause) }
	}
	succeeds := func(change func(*CommandCheck)) func(*CommandCheck) {
		return func(c *CommandCheck) { c.recordExit(0, nil, nil); change(c) }
	}

	for name, tt := range map[string]struct {
		end  func(*CommandCheck)
		want v1alpha1.Verdict
	}{
		"exit code 0":             {exits(0, nil, nil), passed},
		"exit code 1":             {exits(1, nil, nil), failed},
		"just before its timeout": {exits(0, nil, errCommandTimeout), passed},
		"its timeout":             {exits(0, usercommand.ErrStopped, errCommandTimeout), failed},
		"an interrupt":            {exits(0, usercommand.ErrStopped, context.Canceled), aborted},
		"it cannot start":         {exits(0, os.ErrPermission, nil), aborted},
		"it was never started":    {func(c *CommandCheck) { c.done = nil }, aborted},
		"it was rejected":         {succeeds(func(c *CommandCheck) { c.Reject(errors.New("an earlier run")) }), aborted},
		"the network has failed":  {succeeds(func(c *CommandCheck) { c.run.Test.Status.Verdict = failed }), failed},
		"it met no fault": {
			succeeds(func(c *CommandCheck) { c.run.Test.Spec.Steps = []v1alpha1.TestStep{{Stop: []string{"a"}}} }), aborted,
		},
	} {
		c := exitedCommand()
		tt.end(c)
		c.Finish()

		if got := c.run.Test.Status; got.Verdict != tt.want {
			t.Errorf("%s: got %s with %+v", name, got.Verdict, got.Checks)
		}
	}
}

// A further round clears the verdict, and in a cluster deletes the PosTest.
func TestNextRound(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*CommandCheck)
		want   bool
	}{
		"the command still runs":     {func(c *CommandCheck) { c.done = make(chan struct{}) }, true},
		"it has just exited":         {func(*CommandCheck) {}, true},
		"one more round has seen it": {func(c *CommandCheck) { c.isExtraRound = true }, false},
		"no --repeat":                {func(c *CommandCheck) { c.flags.Repeat = false }, false},
		"it was never started":       {func(c *CommandCheck) { c.done = nil }, false},
		"it was rejected":            {func(c *CommandCheck) { c.Reject(errors.New("an earlier run")) }, false},
		"the round has failed":       {func(c *CommandCheck) { c.run.Test.Status.Verdict = failed }, false},
		"the round could not run":    {func(c *CommandCheck) { c.run.Test.Status.Verdict = aborted }, false},
		"before the last round":      {func(c *CommandCheck) { c.round = maxRounds - 1 }, true},
		"the last round":             {func(c *CommandCheck) { c.round = maxRounds }, false},
	} {
		c := exitedCommand()
		c.flags.Repeat = true
		tt.change(c)

		if got := c.NextRound(); got != tt.want || (c.run.Test.Status.Verdict == "") != tt.want {
			t.Errorf("%s: got %v with the verdict %q", name, got, c.run.Test.Status.Verdict)
		}
	}
}

func TestExposureTo(t *testing.T) {
	const ms = time.Millisecond
	start := time.Unix(1e9, 0)
	between := func(from, to time.Duration) period { return period{start.Add(from), start.Add(to)} }
	always := between(-time.Hour, time.Hour)

	for name, tt := range map[string]struct {
		step     time.Duration // it stops the node a, and was requested a second before its start
		lifetime period
		node     string
		contact  period
		want     exposure
	}{
		"it runs for a second":         {time.Minute, between(0, time.Second), "b", always, exposureMet},
		"it runs for less":             {time.Minute, between(0, 999*ms), "b", always, exposureMissed},
		"half of a short step":         {100 * ms, between(0, 50*ms), "b", always, exposureMet},
		"less of a short step":         {100 * ms, between(0, 49*ms), "b", always, exposureMissed},
		"a contact at the start":       {time.Minute, always, "b", between(-ms, 0), exposureMet},
		"a contact before the start":   {time.Minute, always, "b", between(-2*ms, -ms), exposureUnconnected},
		"a contact after a short step": {100 * ms, always, "b", between(time.Second, time.Hour), exposureMet},
		"a contact long after it":      {100 * ms, always, "b", between(1001*ms, time.Hour), exposureUnconnected},
		"the stop breaks the contact":  {time.Minute, always, "a", between(-time.Hour, -time.Second), exposureMet},
		"it has used the stopped node": {time.Minute, always, "a", between(-time.Hour, -1001*ms), exposureNodeDown},
	} {
		a := activity{tt.lifetime, map[string][]period{tt.node: {tt.contact}}}
		ran := &v1alpha1.TestStepStatus{StartTime: &metav1.MicroTime{Time: start}, Duration: metav1.Duration{Duration: tt.step}}
		ran.RequestTime.Time = start.Add(-time.Second)

		if got := a.exposureTo(&v1alpha1.TestStep{Stop: []string{"a"}}, ran); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, exposurePhrases[got], exposurePhrases[tt.want])
		}
	}
}

func TestStepsAreSkippedOnlyAfterAnEarlyEnd(t *testing.T) {
	for name, tt := range map[string]struct {
		isOwnTest, hasConnected bool
		connectedFor            time.Duration
		command                 v1alpha1.CheckResult
		network, want           v1alpha1.Verdict
	}{
		"failure":            {command: v1alpha1.CheckViolated, want: v1alpha1.VerdictFailed},
		"exit code 0":        {command: v1alpha1.CheckHeld, want: v1alpha1.VerdictError},
		"interrupt":          {command: v1alpha1.CheckUnknown},
		"after a connection": {command: v1alpha1.CheckViolated, hasConnected: true, connectedFor: quickFailure},
		"a quick failure":    {command: v1alpha1.CheckViolated, hasConnected: true, want: v1alpha1.VerdictFailed},
		"a quick success":    {command: v1alpha1.CheckHeld, hasConnected: true},
		"the user's test":    {command: v1alpha1.CheckViolated, isOwnTest: true},
		"a node has crashed": {command: v1alpha1.CheckHeld, network: v1alpha1.VerdictFailed},
	} {
		c := CommandCheck{flags: &Flags{isBuiltIn: !tt.isOwnTest}, run: &testreport.Run{Test: &v1alpha1.PosTest{}}}
		c.run.Test.Status.Verdict = tt.network
		c.check.Result = tt.command

		var got v1alpha1.Verdict
		if c.isPointless(c.record.End.Add(-tt.connectedFor), tt.hasConnected) {
			got = earlyVerdict(tt.command)
		}
		if got != tt.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestWorstRunDoesNotDependOnTheOrder(t *testing.T) {
	bestFirst := []v1alpha1.Verdict{v1alpha1.VerdictPassed, v1alpha1.VerdictError, v1alpha1.VerdictFailed}

	for i, a := range bestFirst {
		for k, b := range bestFirst {
			if isWorse(a, 1, b, 2) != (i >= k) || isWorse(a, 2, b, 1) != (i > k) {
				t.Errorf("%s and %s have the wrong order", a, b)
			}
		}
	}
}
