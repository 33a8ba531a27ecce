package lab

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/marks"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/lab/requirements"
	"github.com/posnet/posnet/internal/cli/lab/server"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// minStartTimeout is the time that a command gets to listen, even with a shorter --timeout. It may compile first.
const minStartTimeout = 30 * time.Second

// result is the output of the command check. With --each, the requirements are in the submissions.
type result struct {
	Server string `json:"server"`
	Span   string `json:"span,omitempty"`
	Seed   uint64 `json:"seed"`
	outcome
	Submissions []submission `json:"submissions,omitempty"`
	Skipped     []string     `json:"skipped,omitempty"` // the matches of --each that are no directories
}

// outcome is the result of one server.
type outcome struct {
	Verdict      v1alpha1.Verdict         `json:"verdict"`
	Message      string                   `json:"message"`
	Notes        []string                 `json:"notes,omitempty"`
	IsNode       bool                     `json:"posnetNode,omitempty"` // the server is not a student's
	Requirements []testreport.Requirement `json:"requirements"`
}

type submission struct {
	Student   string       `json:"student"`
	Directory string       `json:"directory"`
	Points    marks.Points `json:"points"`
	Report    string       `json:"report,omitempty"`
	outcome
}

// checker checks the servers at some URLs. If it has a command, it runs that for the time of each check.
type checker struct {
	isSecondLab bool

	urls    []*url.URL // the second lab has none if it has a command
	command []string
	options requirements.Options
	guide   marks.Guide
	status  *output.StatusLine

	hidesWaits bool
}

func (c *checker) newResult(o outcome) result {
	r := result{Server: c.describeServers().String(), Seed: c.options.Seed, outcome: o}
	if c.options.Span > 0 {
		r.Span = c.options.Span.String()
	}
	return r
}

// check runs the command in dir, and shows its progress after the label.
func (c *checker) check(ctx context.Context, dir, label string) (outcome, *testreport.Run) {
	defer c.status.Clear()

	options := c.options
	options.OnWait = func(what string, left time.Duration) {
		if !c.hidesWaits {
			c.status.Update("%s... %s (%v left)", label, what, left.Round(time.Second))
		}
	}

	start := time.Now()
	name, play := phrase.Of("lab"), c.run
	switch {
	case c.isSecondLab:
		name, play = phrase.Of("second lab"), c.runServers
	case options.Span > 0:
		name = phrase.Of("lab homework with a span of %v", options.Span)
	}

	checked, command := play(ctx, dir, options)
	run := testreport.FromRequirements(name.In(options.Language), start, checked.Requirements, options.Language)
	run.Server = c.describeServers().In(options.Language)
	run.Seed = fmt.Sprint(options.Seed)
	run.Note = strings.Join(checked.Notes, "; ")
	run.Command = command
	if isPartial := c.isSecondLab && len(c.command) == 0; !isPartial {
		c.addPoints(run)
	}

	return outcome{
		Verdict: run.Test.Status.Verdict, Message: run.Message(),
		Notes: checked.Notes, IsNode: checked.IsNode, Requirements: checked.Requirements,
	}, run
}

func (c *checker) addPoints(run *testreport.Run) {
	run.Points = phrase.Of("%s points", c.guide.Describe(c.guide.Mark(run.Requirements))).In(run.Language)

	for i, r := range run.Requirements {
		if share, hasShare := c.guide.DescribeShare(r, run.Requirements); hasShare {
			run.Requirements[i].Points = share
		}
	}
}

func (c *checker) run(ctx context.Context, dir string, options requirements.Options) (requirements.Outcome, *testreport.Command) {
	options.Dial = dialogue.NewDialer(c.urls[0].String(), options.Timeout)
	if len(c.command) == 0 {
		return requirements.Check(ctx, options), nil
	}
	if obstacle := c.findOccupant(ctx); !obstacle.IsEmpty() {
		return requirements.Skip(options, obstacle), nil
	}

	// Most servers can listen at a port that lingers, and waiting for it would take a minute for each student.
	lingered := c.port().Lingers()
	checked, command := c.startAndCheck(ctx, dir, options)
	if !lingered || checked.HasConnected() {
		return checked, command
	}

	options.OnWait("waiting for the system to release the port", time.Minute)
	if !c.port().AwaitRelease(ctx) {
		return requirements.Skip(options, phrase.Of("the system does not release the port %s: check again later", c.port())), command
	}
	return c.startAndCheck(ctx, dir, options)
}

func (c *checker) startAndCheck(ctx context.Context, dir string, options requirements.Options) (requirements.Outcome, *testreport.Command) {
	command := c.newCommand()
	process := server.Start(dir, c.command, redact.FromContext(ctx))

	options.Failure = process.Failure
	options.StartTimeout = max(options.StartTimeout, minStartTimeout)
	checked := requirements.Check(ctx, options)

	command.Output = process.Stop()
	command.End = time.Now()

	return checked, command
}

func (c *checker) newCommand() *testreport.Command {
	return &testreport.Command{Line: printable.Escape(shell.Words(redact.Words(c.command)...)), Start: time.Now()}
}

func (c *checker) port() server.Port {
	defaults := map[string]int{"ws": 80, "http": 80, "wss": 443, "https": 443}
	number, _ := strconv.Atoi(c.urls[0].Port()) // the URL is valid, but may have no port

	return server.Port{Host: c.urls[0].Hostname(), Number: cmp.Or(number, defaults[c.urls[0].Scheme])}
}

// findOccupant returns why the command cannot listen at the URL; empty: it can.
func (c *checker) findOccupant(ctx context.Context) phrase.Text {
	if c.isSecondLab || !c.port().IsTaken(ctx) { // several servers get free ports
		return phrase.Text{}
	}
	return phrase.Of("another program listens at %s: stop it; for a posnet network, run posnet down", c.port())
}
