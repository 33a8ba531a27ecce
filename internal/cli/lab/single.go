package lab

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

const (
	// maxLineBytes limits a response on the terminal. It leaves room for the newest block.
	maxLineBytes = 1100
	// maxOutputLines limits the server's output on the terminal. It leaves room for a traceback.
	maxOutputLines = 20
)

// checkOne checks a server for its author.
func (f *checkFlags) checkOne(cmd *cobra.Command, c *checker, files testreport.Files) error {
	o, run := c.check(cmd.Context(), "", "")

	l := run.Language
	lines := describeRequirements(o.Requirements, l)
	hasOwnOutput := c.isSecondLab // each of its mistakes has that of its servers
	if run.Command != nil && o.Verdict != v1alpha1.VerdictPassed && !hasOwnOutput {
		lines = append(lines, describeOutput(run.Command.Output, l)...)
	}

	lines = append(lines, "")
	for _, note := range o.Notes {
		lines = append(lines, phrase.Of("note: %s", note).In(l))
	}
	if run.Points != "" {
		lines = append(lines, run.Points)
	}
	lines = append(lines, fmt.Sprintf("%s: %s", testreport.Label(string(o.Verdict), l), o.Message))

	printErr := f.output.Print(cmd, c.newResult(o), strings.Join(lines, "\n"))
	return exit(o.Verdict, errors.Join(printErr, files.Write([]*testreport.Run{run})))
}

// describeRequirements states an obstacle, such as a taken port, once below the list, because it can affect all rows.
func describeRequirements(requirements []testreport.Requirement, l phrase.Language) (lines []string) {
	var obstacles []string

	for _, r := range requirements {
		text := r.Description
		switch {
		case r.BlockedBy != "":
			text = "(" + r.Reason + ")"
		case r.IsInconclusive() && !slices.Contains(obstacles, r.Reason):
			obstacles = append(obstacles, r.Reason)
		}
		lines = append(lines, fmt.Sprintf("%-11s  %-9s  %s", testreport.Label(string(r.Result), l), r.Name, text))

		if r.Result == testreport.NotMet {
			for _, line := range r.Transcript() {
				lines = append(lines, "    "+dialogue.Excerpt(line, maxLineBytes))
			}
			lines = append(lines, "    "+phrase.Of("problem: %s", r.Reason).In(l), "    "+phrase.Of("hint: %s", r.Hint).In(l))
		}
	}

	for _, reason := range obstacles {
		lines = append(lines, "", phrase.Of("could not check: %s", reason).In(l))
	}
	return lines
}

func describeOutput(output string, l phrase.Language) []string {
	if output == "" {
		return nil
	}

	lines := strings.Split(strings.TrimSuffix(output, "\n"), "\n")
	lines = lines[max(0, len(lines)-maxOutputLines):]
	for i, line := range lines {
		lines[i] = "    " + dialogue.Excerpt(line, maxLineBytes)
	}
	return append([]string{"", phrase.Of("The server's output ends with:").In(l)}, lines...)
}

// exit returns the error for the exit code. err is that of writing the results.
func exit(verdict v1alpha1.Verdict, err error) error {
	switch {
	case err != nil:
		return usage.Unknown(err)
	case verdict == v1alpha1.VerdictPassed:
		return nil
	case verdict == v1alpha1.VerdictFailed:
		return usage.ExitError{Code: usage.ExitFailed}
	}
	return usage.ExitError{Code: usage.ExitUnknown}
}
