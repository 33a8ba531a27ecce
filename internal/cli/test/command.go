package test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usercommand"
	"github.com/posnet/posnet/internal/printable"
)

const (
	// commandOvertime is how much longer than the steps a command may take by default.
	commandOvertime = 5 * time.Minute
	// commandGrace is how long a command may continue when the test can no longer pass.
	commandGrace = 5 * time.Second
	// maxCommandBytes limits the command line in headings. It can be a whole script.
	maxCommandBytes = 200
	// maxRounds limits --repeat, because the steps of all rounds stay in memory. The command then continues alone.
	maxRounds = 1000
)

var errCommandTimeout = errors.New("the command timed out")

// CommandCheck shows the steps of one test, and runs the user's command meanwhile, if there is one.
type CommandCheck struct {
	flags    *Flags
	timeout  time.Duration
	run      *testreport.Run
	progress *testreport.Progress

	clock        runnerClock
	round        int                       // from 1
	earlierSteps []v1alpha1.TestStepStatus // of the rounds before it
	rejection    error                     // why the result of the command does not count

	stop  context.CancelCauseFunc
	ready chan struct{} // closed at the first line that matches --ready-line
	done  chan struct{} // nil: not started. Until it is closed, the fields below belong to execute.

	record testreport.Command
	check  v1alpha1.TestCheck
}

// FindCommand returns an error if the user's command cannot run, before a network is started for it.
func (f *Flags) FindCommand() error {
	if len(f.Command) == 0 {
		return nil
	}
	if _, err := exec.LookPath(f.Command[0]); err != nil {
		return fmt.Errorf("cannot run the command: %w", err)
	}
	return nil
}

// NewCommandCheck returns the check of the user's command for a run.
func (f *Flags) NewCommandCheck(r *testreport.Run, p *testreport.Progress) *CommandCheck {
	limit := commandOvertime
	for _, s := range r.Test.Spec.Steps {
		limit += s.For.Duration
	}

	line := printable.Truncate(output.ShellWords(f.Command...), maxCommandBytes)
	return &CommandCheck{
		flags: f, timeout: cmp.Or(f.commandTimeout, limit), run: r, progress: p, round: 1,
		record: testreport.Command{Line: line},
		check: v1alpha1.TestCheck{
			Name: testreport.CommandCheck, Description: line + " exits with code 0",
			Result: v1alpha1.CheckUnknown, Evidence: "not started: this run did not see the first step begin",
		},
	}
}

// Observe shows the status of the test, which must have just been read.
func (c *CommandCheck) Observe() {
	if seen := c.run.Test.Status.Network; seen != nil {
		c.clock.observe(seen.Time.Time, time.Now())
	}
	c.show()
}

// show passes the steps of all rounds, because a Progress prints only those that follow the ones it has printed.
func (c *CommandCheck) show() {
	status := c.run.Test.Status
	status.Steps = slices.Concat(c.earlierSteps, status.Steps)
	c.progress.Show(&status)
}

// IsDue reports whether the command must start now: the first step has begun, and the last one has not ended.
func (c *CommandCheck) IsDue() bool {
	t := c.run.Test
	hasBegun := len(t.Status.Steps) > 0 && t.Status.Steps[0].StartTime != nil
	hasEnded := t.Status.Verdict != "" || len(t.Status.Steps) > max(1, len(t.Spec.Steps))
	return len(c.flags.Command) > 0 && c.done == nil && hasBegun && !hasEnded
}

// Start starts the command, unless it has been started. There must be at least one node.
func (c *CommandCheck) Start(ctx context.Context, nodes []Node) {
	if c.done != nil {
		return
	}

	var urls []string
	for _, n := range nodes {
		urls = append(urls, n.URL)
	}

	command := exec.Command(c.flags.Command[0], c.flags.Command[1:]...)
	command.Env = append(os.Environ(),
		"POSNET_URL="+steadiestNode(nodes, c.run.Test.Spec.Steps).URL, "POSNET_URLS="+strings.Join(urls, ","))

	ctx, c.stop = context.WithCancelCause(ctx)
	c.ready = make(chan struct{})
	c.done = make(chan struct{})
	go c.execute(ctx, command)
}

func (c *CommandCheck) execute(ctx context.Context, command *exec.Cmd) {
	defer close(c.done)
	ctx, cancel := context.WithTimeoutCause(ctx, c.timeout, errCommandTimeout)
	defer cancel()

	setReady := sync.OnceFunc(func() { close(c.ready) })
	transcript := &usercommand.Transcript{OnLine: func(line string) {
		c.progress.Print("  | %s", line)
		if c.flags.readyLine != nil && c.flags.readyLine.MatchString(line) {
			setReady()
		}
	}}
	command.Stdout = transcript
	command.Stderr = transcript

	c.record.Start = time.Now()
	code, err := usercommand.RunGroup(ctx, command)
	c.record.End = time.Now()
	c.record.Output = transcript.Finish()

	switch isStopped := errors.Is(err, usercommand.ErrStopped); {
	case isStopped && errors.Is(context.Cause(ctx), errCommandTimeout):
		c.check.Result = v1alpha1.CheckViolated
		c.check.Evidence = fmt.Sprintf("did not exit within the time limit of %v (--command-timeout)", c.timeout)
	case isStopped:
		c.check.Evidence = fmt.Sprintf("%v: %v", err, context.Cause(ctx))
	case err != nil:
		c.check.Evidence = err.Error()
	default:
		c.check.Result = v1alpha1.CheckHeld
		if code != 0 {
			c.check.Result = v1alpha1.CheckViolated
		}
		c.check.Evidence = fmt.Sprintf("exit code %d after %v",
			code, c.record.End.Sub(c.record.Start).Round(time.Millisecond))
	}
}

// AwaitReady waits until the started command has printed its --ready-line. If it ends without that line, the test
// gets the verdict Error.
func (c *CommandCheck) AwaitReady() {
	c.progress.Print("  waiting for a line of the command that matches %q", c.flags.readyLine)
	select {
	case <-c.ready:
	case <-c.done:
	}

	if !isClosed(c.ready) {
		c.rejection = fmt.Errorf("the command printed no line that matches %q (--ready-line): %s",
			c.flags.readyLine, c.check.Evidence)
		c.run.Abort(c.rejection.Error())
	}
}

// Reject stops the command if it has started. Its check stays unknown.
func (c *CommandCheck) Reject(reason error) {
	if c.done != nil {
		c.rejection = reason
		c.stop(reason)
	}
}

// NextRound reports whether the test, which has a verdict, must run again. If so, it clears the status.
func (c *CommandCheck) NextRound() bool {
	status := &c.run.Test.Status
	isRunning := c.done != nil && !isClosed(c.done) && c.rejection == nil
	if !c.flags.Repeat || !isRunning || status.Verdict != v1alpha1.VerdictPassed || c.round == maxRounds {
		return false
	}

	c.round++
	c.earlierSteps = append(c.earlierSteps, status.Steps...)
	*status = v1alpha1.PosTestStatus{}
	c.progress.Print("  round %d", c.round)
	return true
}

// Wait waits for the command after the test has ended. The network should still be reachable.
func (c *CommandCheck) Wait() {
	if c.done == nil {
		return
	}
	defer c.stop(nil)

	if isClosed(c.done) {
		return
	}

	if c.run.Test.Status.Verdict == v1alpha1.VerdictPassed {
		c.progress.Print("  waiting for the command, whose time limit is %v", c.timeout)
	} else {
		timer := time.AfterFunc(commandGrace, func() { c.stop(errors.New("the test had ended without passing")) })
		defer timer.Stop()
	}
	<-c.done
}

// Finish waits for the command, and adds its result to the test, which must have a verdict.
func (c *CommandCheck) Finish() {
	if len(c.flags.Command) == 0 {
		return
	}

	c.show()
	c.Wait()
	if c.done != nil {
		c.judge()
	}
	testrun.AddCheck(&c.run.Test.Status, c.clock.convert(time.Now()), c.check)
}

// judge completes the check and the report of a command that has ended.
func (c *CommandCheck) judge() {
	c.record.Start = c.clock.convert(c.record.Start)
	c.record.End = c.clock.convert(c.record.End)
	c.run.Command = &c.record
	c.check.Time = &metav1.MicroTime{Time: c.record.End}

	if c.rejection != nil {
		c.check.Result = v1alpha1.CheckUnknown
		c.check.Evidence = c.rejection.Error()
		return
	}

	t := c.run.Test
	steps := slices.Concat(c.earlierSteps, t.Status.Steps)
	measureExposure(t.Spec.Steps, steps, c.record.Start, c.record.End).qualify(&c.check)

	switch {
	case c.round > 1:
		c.run.Note = fmt.Sprintf("the test ran %d rounds, and this report shows the last", c.round)
	case c.flags.Repeat:
		c.run.Note = "the test ran 1 round"
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
