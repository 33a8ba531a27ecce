package testcommand

import (
	"context"
	"errors"
	"io"
	"os"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usercommand"
)

const (
	passed  = v1alpha1.VerdictPassed
	failed  = v1alpha1.VerdictFailed
	aborted = v1alpha1.VerdictError
)

// exitedCommand returns the check of a command that has started and ended. The network has passed its test.
func exitedCommand() *Check {
	r := &testreport.Run{Test: &v1alpha1.PosTest{Status: v1alpha1.PosTestStatus{Verdict: passed}}}
	c := Options{Args: []string{"app"}}.NewCheck(r, testreport.NewProgress(io.Discard, true))
	c.stop = func(error) {}
	c.done = make(chan struct{})
	close(c.done)
	return c
}

func TestVerdictWithCommand(t *testing.T) {
	exits := func(code int, err, cause error) func(*Check) {
		return func(c *Check) { c.recordExit(code, err, cause) }
	}
	succeeds := func(change func(*Check)) func(*Check) {
		return func(c *Check) { c.recordExit(0, nil, nil); change(c) }
	}

	for name, tt := range map[string]struct {
		end  func(*Check)
		want v1alpha1.Verdict
	}{
		"exit code 0":             {exits(0, nil, nil), passed},
		"exit code 1":             {exits(1, nil, nil), failed},
		"just before its timeout": {exits(0, nil, errCommandTimeout), passed},
		"its timeout":             {exits(0, usercommand.ErrStopped, errCommandTimeout), failed},
		"an interrupt":            {exits(0, usercommand.ErrStopped, context.Canceled), aborted},
		"it cannot start":         {exits(0, os.ErrPermission, nil), aborted},
		"it was never started":    {func(c *Check) { c.done = nil }, aborted},
		"it was rejected":         {succeeds(func(c *Check) { c.Reject(errors.New("an earlier run")) }), aborted},
		"the network has failed":  {succeeds(func(c *Check) { c.run.Test.Status.Verdict = failed }), failed},
		"it met no fault": {
			succeeds(func(c *Check) { c.run.Test.Spec.Steps = []v1alpha1.TestStep{{Stop: []string{"a"}}} }), aborted,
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
		change func(*Check)
		want   bool
	}{
		"the command still runs":     {func(c *Check) { c.done = make(chan struct{}) }, true},
		"it has just exited":         {func(*Check) {}, true},
		"one more round has seen it": {func(c *Check) { c.isExtraRound = true }, false},
		"no --repeat":                {func(c *Check) { c.options.Repeat = false }, false},
		"it was never started":       {func(c *Check) { c.done = nil }, false},
		"it was rejected":            {func(c *Check) { c.Reject(errors.New("an earlier run")) }, false},
		"the round has failed":       {func(c *Check) { c.run.Test.Status.Verdict = failed }, false},
		"the round could not run":    {func(c *Check) { c.run.Test.Status.Verdict = aborted }, false},
		"before the last round":      {func(c *Check) { c.round = maxRounds - 1 }, true},
		"the last round":             {func(c *Check) { c.round = maxRounds }, false},
	} {
		c := exitedCommand()
		c.options.Repeat = true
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
		c := Check{options: Options{isBuiltIn: !tt.isOwnTest}, run: &testreport.Run{Test: &v1alpha1.PosTest{}}}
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
