// Package lab has the commands for the lab of docs/lab.md, in which students write a ledger server.
package lab

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/requirements"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
)

const (
	// maxDuration limits --span and --timeout. A check takes a multiple of both.
	maxDuration = time.Hour
	// maxLineBytes limits a response on the terminal. It leaves room for the newest block.
	maxLineBytes = 1100
)

// result is the output of the command check.
type result struct {
	Server       string                   `json:"server"`
	Span         string                   `json:"span,omitempty"`
	Verdict      v1alpha1.Verdict         `json:"verdict"`
	Message      string                   `json:"message"`
	Requirements []testreport.Requirement `json:"requirements"`
}

type checkCommand struct {
	span, timeout time.Duration
	junit, html   string
	output        output.Format[result]
}

// New returns the command lab.
func New() *cobra.Command {
	cmd := usage.NewGroup("lab", "Check a student's ledger server")
	cmd.AddCommand(newCheck())
	return cmd
}

func newCheck() *cobra.Command {
	var c checkCommand
	cmd := &cobra.Command{
		Use:   "check URL",
		Short: "Check a server against the requirements of the lab",
		Long: `Send the requests of the lab in docs/lab.md to the websocket at URL, and list
each requirement as met, not met or not checked. A requirement that is not met
comes with its requests, the responses and a hint.

The check adds about 25 records to the ledger. They use new accounts, so you
can repeat it without restarting the server. No other client should send
records meanwhile.

It waits for seven blocks, so the homework takes at least seven times as long as
its --span. Set the same short span in the server and here.

The exit code is 0 if all requirements are met, 1 if one is not met, and 3 if
the check could not finish. The extra does not count.`,
		Example: `  posnet lab check ws://localhost:9000/ws              # blocks of three records
  posnet lab check ws://localhost:9000/ws --span 5s    # the homework`,
		ValidArgsFunction: cobra.NoFileCompletions,
		Args:              cobra.MatchAll(usage.Args("URL"), c.checkFlags),
		RunE:              c.run,
	}

	c.output.AddFlag(cmd)
	flags := cmd.Flags()
	flags.DurationVar(&c.span, "span", 0, "expect a block when the oldest and the newest record are this far apart")
	flags.DurationVar(&c.timeout, "timeout", 10*time.Second, "time to wait for a response, or for a block that is late")
	flags.StringVar(&c.junit, "junit", "", "write a JUnit report to this file")
	flags.StringVar(&c.html, "report", "", "write an HTML report to this file")

	return cmd
}

func (c *checkCommand) checkFlags(cmd *cobra.Command, _ []string) error {
	if cmd.Flags().Changed("span") && (c.span < requirements.MinSpan || c.span > maxDuration) {
		return usage.Errorf("--span %v is invalid: must be %v to %v, such as 5s",
			c.span, requirements.MinSpan, maxDuration)
	}
	if c.timeout > maxDuration {
		return usage.Errorf("--timeout %v is invalid: must be at most %v", c.timeout, maxDuration)
	}
	return usage.CheckTimeout(c.timeout)
}

func (c *checkCommand) run(cmd *cobra.Command, args []string) error {
	url, err := nodeurl.Parse(args[0])
	if err != nil {
		return usage.Errorf("URL %.200q is invalid: %w", nodeurl.Redact(args[0]), err)
	}
	files, err := testreport.PrepareFiles(c.junit, c.html, nil)
	if err != nil {
		return err
	}

	run := c.check(cmd, url.String())
	r := result{
		Server: run.Server, Verdict: run.Test.Status.Verdict, Message: run.Message(), Requirements: run.Requirements,
	}
	if c.span > 0 {
		r.Span = c.span.String()
	}

	printErr := c.output.Print(cmd, r, fmt.Sprintf("\n%s: %s", r.Verdict, r.Message))
	if err := errors.Join(printErr, files.Write([]*testreport.Run{run})); err != nil {
		return usage.Unknown(err)
	}

	switch r.Verdict {
	case v1alpha1.VerdictPassed:
		return nil
	case v1alpha1.VerdictFailed:
		return usage.ExitError{Code: usage.ExitFailed}
	}
	return usage.ExitError{Code: usage.ExitUnknown}
}

// check prints each requirement as soon as it is decided. Progress goes to standard error.
func (c *checkCommand) check(cmd *cobra.Command, url string) *testreport.Run {
	status := output.NewStatusLine(cmd.ErrOrStderr())
	table := testreport.NewProgress(cmd.OutOrStdout(), c.output != "")

	start := time.Now()
	checked := requirements.Check(cmd.Context(), requirements.Options{
		URL: url, Span: c.span, Timeout: c.timeout,
		OnWait: func(what string, left time.Duration) {
			status.Update("... %s (%v left)", what, left.Round(time.Second))
		},
		OnResult: func(r testreport.Requirement) {
			status.Clear()
			printRequirement(table, r)
		},
	})

	name := "lab"
	if c.span > 0 {
		name = fmt.Sprintf("lab homework with a span of %v", c.span)
	}
	run := testreport.FromRequirements(name, start, checked)
	run.Server = nodeurl.Redact(url)

	return run
}

func printRequirement(table *testreport.Progress, r testreport.Requirement) {
	text := r.Description
	if r.Result == testreport.NotChecked {
		text = "(" + r.Reason + ")"
	}
	table.Print("%-11s  %-9s  %s", r.Result, r.Name, text)
	if r.Result != testreport.NotMet {
		return
	}

	for _, line := range r.Transcript() {
		table.Print("    %s", dialogue.Excerpt(line, maxLineBytes))
	}
	table.Print("    problem: %s", r.Reason)
	table.Print("    hint: %s", r.Hint)
}
