package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/lab/marks"
	"github.com/posnet/posnet/internal/cli/lab/requirements"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

// class checks one submission after the other, because all listen at the same port.
type class struct {
	checker   *checker
	sheet     *marks.Sheet // nil: there are no files
	reportDir string
	progress  *testreport.Progress

	results   []submission
	runs      []*testreport.Run
	sheetErr  error // of the last student, whose file has all earlier rows too
	reportErr error // of all students
}

// checkClass checks the servers of all students for their teacher.
func (f *checkFlags) checkClass(cmd *cobra.Command, checker *checker, files testreport.Files) error {
	c := f.newClass(cmd, checker)

	submissions, skipped, err := c.find(f.each)
	if err != nil {
		return err
	}
	if err := c.prepare(cmd.Context()); err != nil {
		return usage.Unknown(err)
	}

	total := fmt.Sprint(len(submissions))
	for i, s := range submissions {
		if !c.mark(cmd.Context(), s, fmt.Sprintf("%*d/%s", len(total), i+1, total)) {
			break
		}
	}

	r := checker.newResult(c.summarize(len(submissions), skipped))
	r.Submissions = c.results
	r.Skipped = skipped

	lines := append([]string{"", r.Message}, r.Notes...)
	if c.sheet != nil && len(c.results) > 0 && c.sheetErr == nil {
		lines = append(lines, fmt.Sprintf("The points are in %s, and the reports in %s.", c.sheet.Path, c.reportDir))
	}

	printErr := f.output.Print(cmd, r, strings.Join(lines, "\n"))
	if len(c.runs) == 0 {
		c.runs = append(c.runs, testreport.Unstarted(r.Message))
	}
	return exit(r.Verdict, errors.Join(c.sheetErr, c.reportErr, printErr, files.Write(c.runs)))
}

func (f *checkFlags) newClass(cmd *cobra.Command, checker *checker) *class {
	c := &class{checker: checker, progress: testreport.NewProgress(cmd.OutOrStdout(), f.output != "")}

	if f.csv != "" {
		c.sheet = &marks.Sheet{Path: f.csv, Guide: checker.guide, Notify: func(text string) { checker.status.Print("%s", text) }}
		c.reportDir = filepath.Clean(strings.TrimSuffix(f.csv, filepath.Ext(f.csv)) + "-reports")
	}
	return c
}

func (c *class) find(patterns []string) (submissions []marks.Submission, skipped []string, err error) {
	submissions, paths, err := marks.Find(patterns)
	if err != nil {
		return nil, nil, usage.Errorf("--each %w", err)
	}

	// A pattern such as "*" also matches what earlier runs have written.
	submissions = slices.DeleteFunc(submissions, func(s marks.Submission) bool { return s.Dir == c.reportDir })
	for _, path := range paths {
		if filepath.Ext(path) != ".csv" {
			skipped = append(skipped, marks.Display(path))
		}
	}

	if len(submissions) == 0 {
		return nil, nil, usage.Errorf("--each %q matches no directory: give each student one, and unpack the archives", patterns[0])
	}
	return submissions, skipped, nil
}

// prepare finds what would spoil the checks of all students.
func (c *class) prepare(ctx context.Context) error {
	if obstacle := c.checker.findOccupant(ctx); !obstacle.IsEmpty() {
		return errors.New(obstacle.In(c.checker.options.Language))
	}
	if c.sheet == nil {
		return nil
	}

	if info, err := os.Stat(c.sheet.Path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("--csv %s is invalid: it must be a file, such as marks.csv", c.sheet.Path)
	}
	if err := os.MkdirAll(c.reportDir, 0o755); err != nil {
		return fmt.Errorf("cannot create the directory of the reports: %w", err)
	}
	return nil
}

// mark checks one submission, and reports whether the run continues. An interrupted check gets no row.
func (c *class) mark(ctx context.Context, s marks.Submission, position string) bool {
	o, run := c.checker.check(ctx, s.Dir, position+"  "+s.Student+" ")
	if ctx.Err() != nil {
		return false
	}

	marked := submission{Student: s.Student, Directory: s.Dir, Points: c.checker.guide.Mark(o.Requirements), outcome: o}
	points := c.checker.guide.Describe(marked.Points)
	run.Test.Name = s.Student + ": " + run.Test.Name

	if c.sheet != nil {
		marked.Report = filepath.Join(c.reportDir, s.FileName+".html")
		c.save(marked, run)
	}

	c.results = append(c.results, marked)
	c.runs = append(c.runs, run)
	c.progress.Print("%s  %-6s  %7s  %s%s", position, o.Verdict, points, s.Student, listMistakes(o))

	return true
}

// save does not end the run after an error, because the terminal still gets the points.
func (c *class) save(s submission, run *testreport.Run) {
	report, err := testreport.PrepareFiles(testreport.Paths{HTML: s.Report}, nil)
	if err == nil {
		err = report.Write([]*testreport.Run{run})
	}
	c.reportErr = errors.Join(c.reportErr, err)

	row := marks.Row{Student: s.Student, Verdict: string(s.Verdict), Report: s.Report, Requirements: s.Requirements, Notes: s.Notes}
	if c.sheetErr = c.sheet.Add(row); c.sheetErr != nil {
		c.checker.status.Print("%v", c.sheetErr)
	}
}

func (o outcome) hasConnected() bool {
	return requirements.Outcome{Requirements: o.Requirements}.HasConnected()
}

// listMistakes explains why a server did not start, which is often a slip of the teacher.
func listMistakes(o outcome) string {
	var names []string
	for _, r := range o.Requirements {
		switch {
		case r.IsInconclusive():
			return " (could not check: " + r.Reason + ")"
		case !o.hasConnected():
			return " (" + r.Reason + ")"
		case r.Result == testreport.NotMet:
			names = append(names, r.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}
	return " (not met: " + strings.Join(names, ", ") + ")"
}

// summarize gives the run the verdict Error if any student still lacks points.
func (c *class) summarize(total int, skipped []string) outcome {
	var passed, failed int
	for _, s := range c.results {
		switch _, isMarked := s.Points[marks.Total]; {
		case isMarked && s.Verdict == v1alpha1.VerdictPassed:
			passed++
		case isMarked:
			failed++
		}
	}

	o := outcome{Verdict: v1alpha1.VerdictPassed, Requirements: []testreport.Requirement{}}
	o.Message = fmt.Sprintf("%d of %d submissions marked: %d passed, %d failed", passed+failed, total, passed, failed)
	if len(c.results) < total {
		o.Message += "; the run was interrupted"
	}

	if len(skipped) > 0 {
		o.Notes = append(o.Notes, "These have no row, because they are no directories: "+strings.Join(skipped, ", "))
	}
	if failed > 0 && !slices.ContainsFunc(c.results, submission.hasConnected) {
		o.Notes = append(o.Notes, "No server has started. Check the command, which runs in each student's directory.")
	}

	switch {
	case passed+failed < total:
		o.Verdict = v1alpha1.VerdictError
	case failed > 0:
		o.Verdict = v1alpha1.VerdictFailed
	}
	return o
}
