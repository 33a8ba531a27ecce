package testcommand

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usercommand"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/nettest"
)

const (
	// commandOvertime is how much longer than the steps a command may take by default.
	commandOvertime = 5 * time.Minute
	// builtInTimeout is the default of --command-timeout in the built-in test. Its faults repeat, and halt the chain for
	// more than half of the time. So a command that usually takes three minutes can take a quarter of an hour.
	builtInTimeout = 30 * time.Minute
	// commandGrace is how long a command may continue when the test can no longer pass.
	commandGrace = 5 * time.Second
	// maxCommandBytes limits the command line in headings. It can be a whole script.
	maxCommandBytes = 200
	// maxNameBytes is the longest command line that a headline repeats. Of a longer one, it names only the program.
	maxNameBytes = 40
	// maxErrorBytes limits the error of a node in a note.
	maxErrorBytes = 200
	// maxRounds limits --repeat, because the steps of all rounds stay in memory. The last round waits for the command.
	maxRounds = 1000
)

var errCommandTimeout = errors.New("the command timed out")

// Check shows the steps of one test, and runs the user's command meanwhile, if there is one.
type Check struct {
	// NetworkDir is the parent of the directory of a local network. A network in a cluster has none.
	NetworkDir string

	options  Options
	timeout  time.Duration
	run      *testreport.Run
	progress *testreport.Progress

	clock        runnerClock
	begin        time.Time                 // of the first round, on the clock of the runner; zero: not known yet
	round        int                       // from 1
	earlierSteps []v1alpha1.TestStepStatus // of the rounds before it
	rejection    error                     // why the result of the command does not count
	isExtraRound bool                      // it began after the exit of the command
	contacts     *contactLog
	nodes        []Node // as the command reaches them
	announceWait func() // prints one line, once

	stop  context.CancelCauseFunc
	ready chan struct{} // closed at the first line that matches --ready-line
	done  chan struct{} // nil: not started. Until it is closed, the fields below belong to execute.

	record   testreport.Command
	check    v1alpha1.TestCheck
	exitCode int // 0 also if it was stopped
	arrivals arrivals

	recordsErr error // why the report lacks some records of the command
}

// NewCheck returns the check of the user's command for a run.
func (o Options) NewCheck(r *testreport.Run, p *testreport.Progress) *Check {
	limit := commandOvertime
	for _, s := range r.Test.Spec.Steps {
		limit += s.For.Duration
	}
	if o.isBuiltIn {
		limit = builtInTimeout
	}
	limit = cmp.Or(o.timeout, limit)

	line := printable.Truncate(shell.Words(redact.Words(o.Args)...), maxCommandBytes)
	name := line
	if len(name) > maxNameBytes {
		name = printable.Line(filepath.Base(o.Args[0]), maxNameBytes)
	}

	return &Check{
		options: o, timeout: limit, run: r, progress: p, round: 1, contacts: newContactLog(),
		announceWait: sync.OnceFunc(func() { p.Print("  waiting for the command, whose time limit is %v", limit) }),
		record:       testreport.Command{Line: line, Name: name},
		check: v1alpha1.TestCheck{
			Name: testreport.CommandCheck, Description: line + " exits with code 0",
			Result: v1alpha1.CheckUnknown, Evidence: "not started: this run did not see the first step begin",
		},
	}
}

// Observe shows the status of the test, which must have just been read.
func (c *Check) Observe() {
	if seen := c.run.Test.Status.Network; seen != nil {
		c.clock.observe(seen.Time.Time, time.Now())
	}
	if start := c.run.Test.Status.StartTime; start != nil && c.begin.IsZero() {
		c.begin = start.Time
	}
	if isClosed(c.done) && c.isPointless(c.contacts.first()) {
		c.record.HasConnected = !c.contacts.isEmpty()
		c.record.HasEndedTest = true
		nettest.Abort(&c.run.Test.Status, c.clock.convert(time.Now()), "the command ended early")
	}
	c.show()

	isStarting := c.done != nil && !isClosed(c.done) && c.contacts.isEmpty()
	if c.options.isBuiltIn && isStarting {
		nettest.ExtendFirstStep(&c.run.Test.Status)
	}

	if c.State() == nettest.CommandRunning && nettest.HasRecovered(&c.run.Test.Status) {
		c.announceWait()
	}
}

// State returns whether the current round must wait for the command.
func (c *Check) State() nettest.CommandState {
	switch {
	case !c.options.IsGiven():
		return nettest.CommandNone
	case isClosed(c.done), c.done == nil && c.haveStepsEnded():
		return nettest.CommandExited
	case c.options.Repeat && c.round < maxRounds:
		return nettest.CommandNone
	}
	return nettest.CommandRunning
}

// Timeout returns the time limit of the command; 0: there is no command.
func (c *Check) Timeout() time.Duration {
	if !c.options.IsGiven() {
		return 0
	}
	return c.timeout
}

// OnConnect records a connection of the command to a node. It may be called concurrently.
func (c *Check) OnConnect(node string) (onClose func()) {
	c.contacts.add(node, 1)
	return func() { c.contacts.add(node, -1) }
}

// show passes the steps of all rounds, because a Progress prints only those that follow the ones it has printed.
func (c *Check) show() {
	status := c.run.Test.Status
	status.Steps = slices.Concat(c.earlierSteps, status.Steps)
	c.progress.Show(&status)
}

// IsDue reports whether the command must start now: the first step has begun, and the last one has not ended.
func (c *Check) IsDue() bool {
	t := c.run.Test
	hasBegun := len(t.Status.Steps) > 0 && t.Status.Steps[0].StartTime != nil
	return c.options.IsGiven() && c.done == nil && hasBegun && !c.haveStepsEnded()
}

func (c *Check) haveStepsEnded() bool {
	t := c.run.Test
	return t.Status.Verdict != "" || len(t.Status.Steps) > max(1, len(t.Spec.Steps))
}

// Start starts the command, unless it has been started. There must be at least one node.
func (c *Check) Start(ctx context.Context, nodes []Node) {
	if c.done != nil {
		return
	}

	var urls, names []string
	for _, n := range nodes {
		urls = append(urls, n.URL)
		names = append(names, n.Name)
	}

	command := exec.Command(c.options.Args[0], c.options.Args[1:]...)
	steadiest := steadiestNode(nodes, c.run.Test.Spec.Steps)
	command.Env = append(os.Environ(),
		"POSNET_URL="+steadiest.URL, "POSNET_URLS="+strings.Join(urls, ","),
		"POSNET_VALIDATORS="+strings.Join(names, ","))
	command.Env = append(command.Env, admin.TestDirEnv+"="+c.NetworkDir)

	c.nodes = nodes
	ctx, c.stop = context.WithCancelCause(ctx)
	c.ready = make(chan struct{})
	c.done = make(chan struct{})
	go c.execute(ctx, command, steadiest)
}

func (c *Check) execute(ctx context.Context, command *exec.Cmd, steadiest Node) {
	defer close(c.done)

	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithTimeoutCause(ctx, c.timeout, errCommandTimeout)
	defer cancel()
	watching.Go(func() { c.watchArrivals(ctx, steadiest) })

	setReady := sync.OnceFunc(func() { close(c.ready) })
	transcript := &usercommand.Transcript{
		Passwords: redact.FromContext(ctx),
		OnPrompt:  c.progress.ShowPrompt,
		OnLine:    c.progress.PrintOutput,
		OnUnfilteredLine: func(line string) {
			if c.options.readyLine != nil && c.options.readyLine.MatchString(line) {
				setReady()
			}
		},
	}
	command.Stdout = transcript
	command.Stderr = transcript

	c.record.Start = time.Now()
	code, err := usercommand.RunGroup(ctx, command)
	c.record.End = time.Now()
	c.record.Output = transcript.Finish()

	c.recordExit(code, err, context.Cause(ctx))
}

// watchArrivals begins at the first connection of the command, which can have no records before that.
func (c *Check) watchArrivals(ctx context.Context, node Node) {
	c.arrivals = arrivals{}

	for c.contacts.isEmpty() {
		if !pause.For(ctx, contactResolution) {
			return
		}
	}
	c.arrivals.watch(ctx, node.OwnURL)
}

// AwaitReady waits until the started command has printed its --ready-line. If it ends without that line, the test
// gets the verdict Error.
func (c *Check) AwaitReady() {
	c.progress.Print("  waiting for a line of the command that matches %q", c.options.readyLine)
	select {
	case <-c.ready:
	case <-c.done:
	}

	if !isClosed(c.ready) {
		c.rejection = fmt.Errorf("the command printed no line that matches %q (--ready-line): %s",
			c.options.readyLine, c.check.Evidence)
		c.run.Abort(c.rejection.Error())
	}
}

// Reject stops the command if it has started. Its check stays unknown.
func (c *Check) Reject(reason error) {
	if c.done != nil {
		c.rejection = reason
		c.stop(reason)
	}
}

// NextRound reports whether the test, which has a verdict, must run again. If so, it clears the status.
// A command that exits at the very end of a round gets one more, which sees its last records.
func (c *Check) NextRound() bool {
	status := &c.run.Test.Status
	isNeeded := c.done != nil && c.rejection == nil && !c.isOutlasted()
	if !c.options.Repeat || !isNeeded || status.Verdict != v1alpha1.VerdictPassed || c.round == maxRounds {
		return false
	}

	c.round++
	c.isExtraRound = isClosed(c.done)
	c.earlierSteps = append(c.earlierSteps, status.Steps...)
	c.record.AddRound(status)
	*status = v1alpha1.PosTestStatus{}
	c.progress.Print("  run %d", c.round)
	return true
}

// isOutlasted reports whether the checks of the finished round have continued beyond the exit of the command.
func (c *Check) isOutlasted() bool {
	return c.isExtraRound || isClosed(c.done) && nettest.HasAwaitedCommand(&c.run.Test.Status)
}

// Collect waits for the command after the test has ended, and reads its records. The network must still be reachable.
func (c *Check) Collect(ctx context.Context) {
	c.show()
	c.wait()
	c.contacts.seal()
	if c.done == nil || c.contacts.isEmpty() || ctx.Err() != nil {
		return
	}

	t := c.run.Test
	lifetime := period{c.clock.convert(c.record.Start), c.clock.convert(c.record.End)}
	reader := newRecordReader(&t.Spec, slices.Concat(c.earlierSteps, t.Status.Steps), lifetime, &c.clock, c.arrivals)

	c.recordsErr = reader.read(ctx, mostAdvancedNode(c.nodes, t).URL, cmp.Or(c.begin, lifetime.start))
	c.record.Records = reader.records
}

func (c *Check) wait() {
	if c.done == nil {
		return
	}
	defer c.stop(nil)

	if isClosed(c.done) {
		return
	}

	if c.run.Test.Status.Verdict == v1alpha1.VerdictPassed {
		c.announceWait()
	} else {
		timer := time.AfterFunc(commandGrace, func() { c.stop(errors.New("the test had ended without passing")) })
		defer timer.Stop()
	}
	<-c.done
}

// Finish waits for the command, and adds its result to the test, which must have a verdict.
func (c *Check) Finish() {
	if !c.options.IsGiven() {
		return
	}

	c.show()
	c.wait()
	if c.done != nil {
		c.judge()
	}

	status := &c.run.Test.Status
	c.record.NetworkVerdict = status.Verdict
	nettest.AddCheck(status, c.clock.convert(time.Now()), c.check)
	if c.record.HasEndedTest {
		nettest.Restore(status, c.clock.convert(time.Now()), earlyVerdict(c.check.Result), c.check.Name+": "+c.check.Evidence)
	}

	isDecisive := c.record.HasEndedTest || status.Verdict != c.record.NetworkVerdict
	if c.done != nil && isDecisive {
		status.Cause = c.run.Headline()
	}
}

// judge completes the check and the report of a command that has ended.
func (c *Check) judge() {
	c.record.Start = c.clock.convert(c.record.Start)
	c.record.End = c.clock.convert(c.record.End)
	c.run.Command = &c.record
	c.check.Time = &metav1.MicroTime{Time: c.record.End}

	if c.rejection != nil {
		c.check.Result = v1alpha1.CheckUnknown
		c.check.Evidence = c.rejection.Error()
		c.record.Outcome = "was not tested"
		return
	}

	t := c.run.Test
	steps := slices.Concat(c.earlierSteps, t.Status.Steps)
	seen := activity{period{c.record.Start, c.record.End}, c.contacts.read(&c.clock)}
	c.record.HasNoFaults = len(seen.groupSteps(t.Spec.Steps, steps)) == 0
	hasSucceeded := c.check.Result == v1alpha1.CheckHeld
	seen.qualify(&c.check, t.Spec.Steps, steps)
	if hasSucceeded && c.check.Result != v1alpha1.CheckHeld {
		c.record.Outcome = "exited with code 0, but met no fault"
	}

	if c.exitCode != 0 && t.Status.Verdict != v1alpha1.VerdictPassed {
		nettest.AddCommandFailure(&t.Status, c.record.End, c.exitCode)
	}
	c.run.Note = strings.Join(c.notes(), "; ")
}

// notes returns what the report does not cover.
func (c *Check) notes() (notes []string) {
	steps := c.run.Test.Status.Steps
	isEarlier := func(s v1alpha1.TestStepStatus) bool { return s.RequestTime.Equal(&steps[0].RequestTime) }

	switch {
	case len(steps) > 0 && slices.ContainsFunc(c.earlierSteps, isEarlier):
		notes = append(notes, fmt.Sprintf("the test ran %d times, and the last run had no step yet: "+
			"the checks are those of the run before", c.round))
	case c.round > 1:
		notes = append(notes, fmt.Sprintf("the test ran %d times, and the checks are those of the last run", c.round))
	case c.options.Repeat && !c.options.isBuiltIn:
		notes = append(notes, "the test ran once")
	}

	if c.round > 1 && c.run.Driver == testreport.Cluster {
		notes = append(notes, "nothing was checked between the runs")
	}
	if c.run.Test.Status.Verdict == v1alpha1.VerdictPassed && !c.isOutlasted() {
		notes = append(notes, "the checks of the network did not wait for the command, and can have missed its last "+
			"records: check that you may patch postests")
	}
	if c.recordsErr != nil {
		notes = append(notes, "the report lacks records of the command: "+printable.Line(c.recordsErr.Error(), maxErrorBytes))
	}
	return notes
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
