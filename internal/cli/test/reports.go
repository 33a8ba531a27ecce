package test

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

// csvError is a failure to begin the file of --csv. A second attempt would only repeat it.
type csvError struct{ error }

// Run calls runTests, and writes the reports however that ends. runTests returns all tests that it knows, also with
// an error. Run returns an error unless all tests have passed and all reports are written.
func (f *Flags) Run(cmd *cobra.Command, runTests func(*cobra.Command) ([]*testreport.Run, error)) error {
	output.QueueWrites(cmd, output.Results)

	files, err := testreport.PrepareFiles(f.reports, f.Files)
	if err != nil {
		return err
	}

	passwords := redact.FromContext(cmd.Context())
	if f.Output == "" { // the text consists of messages
		cmd.SetOut(passwords.Writer(cmd.OutOrStdout()))
	}

	runs, err := runTests(cmd)
	isRefused := len(runs) == 0 // the measurements of an earlier command can have taken hours
	if _, isUnwritable := errors.AsType[csvError](err); isRefused || isUnwritable {
		files = files.WithoutCSV()
	}

	isUsageError := usage.ExitCode(err) == usage.ExitUsage
	if err != nil {
		runs = recordError(runs, err)
	}
	for _, r := range runs {
		hidePasswords(r, passwords)
	}

	err = errors.Join(err, files.Write(runs))
	if isUsageError {
		return err
	}

	if f.Output != "" {
		err = errors.Join(err, f.Output.PrintObject(cmd.OutOrStdout(), testreport.Object(runs)))
	}
	if err != nil {
		return usage.Unknown(err)
	}
	return verdictError(runs)
}

// hidePasswords filters the texts of a run that can repeat an argument. CI publishes them with its reports.
func hidePasswords(r *testreport.Run, passwords redact.Filter) {
	status := &r.Test.Status
	for i := range status.Conditions {
		status.Conditions[i].Message = passwords.String(status.Conditions[i].Message)
	}
	for i := range status.Steps {
		status.Steps[i].Message = passwords.String(status.Steps[i].Message)
	}
	for i := range status.Checks {
		status.Checks[i].Evidence = passwords.String(status.Checks[i].Evidence)
	}

	status.Cause = passwords.String(status.Cause)
	r.Logs = passwords.String(r.Logs)
}

// recordError gives each test a verdict, and makes sure that the reports show the error.
func recordError(runs []*testreport.Run, err error) []*testreport.Run {
	isShown := false
	for _, r := range runs {
		r.Abort("posnet ended before this test: " + err.Error())
		isShown = isShown || r.Test.Status.Verdict == v1alpha1.VerdictError
	}

	if isShown {
		return runs
	}
	return append(runs, testreport.Unstarted(err.Error()))
}
