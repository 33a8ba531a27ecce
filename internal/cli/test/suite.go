package test

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/testreport"
)

// suite is a parsed command line, without its driver: the tests, how they vary, and where their results go.
type suite struct {
	source   source
	settings settings
	design   design

	out, errs io.Writer
	isSilent  bool   // out gets no progress, because -o prints the results there
	csv       string // of --csv
}

// newSuite parses the flags that all drivers have. The result still needs its source.
func (f *Flags) newSuite(cmd *cobra.Command, unparsed settings, e experimentFlags) (s suite, err error) {
	s = suite{
		settings: unparsed,
		out:      cmd.OutOrStdout(), errs: newDistinctWriter(cmd.ErrOrStderr()), isSilent: f.Output != "", csv: f.reports.CSV,
	}
	if err := s.settings.parse(cmd.Flags(), s.errs); err != nil {
		return s, err
	}

	s.design, err = e.parse(cmd.Flags(), s.settings)
	return s, err
}

// runTests runs each test by itself.
func (s suite) runTests(ctx context.Context, d laptopDriver) ([]*testreport.Run, error) {
	cases, err := loadCases(s.source, s.settings, d)
	if err != nil {
		return nil, err
	}

	var runs []*testreport.Run
	for _, c := range cases {
		runs = append(runs, d.newRun(c, 0, nil))
	}

	return s.runEach(ctx, runs, func(i int, p *testreport.Progress, csv *testreport.LiveCSV) error {
		return d.runAlone(ctx, cases[i], runs[i], p, csv)
	})
}

// runExperiments runs each test with each combination, once in each round.
func (s suite) runExperiments(ctx context.Context, d driver) ([]*testreport.Run, error) {
	tests, err := s.loadVariants(d)
	if err == nil {
		err = d.prepare(ctx, s.design.factors, tests)
	}
	if err != nil {
		return nil, err
	}

	var runs []*testreport.Run
	for _, variants := range tests {
		whole := variants[0].testCase
		whole.settings = s.settings // its command has the flags of the user, and not those of the first combination
		runs = append(runs, d.newRun(whole, 0, s.design.args))
	}

	return s.runEach(ctx, runs, func(i int, p *testreport.Progress, csv *testreport.LiveCSV) error {
		return compare(ctx, d, s.design, tests[i], runs[i], p, csv)
	})
}

// runEach runs one test after the other, until one cannot run. It returns the runs, also with an error.
func (s suite) runEach(
	ctx context.Context, runs []*testreport.Run, run func(int, *testreport.Progress, *testreport.LiveCSV) error,
) ([]*testreport.Run, error) {
	csv, err := testreport.StartLiveCSV(s.csv)
	if err != nil {
		return runs, csvError{err}
	}
	defer csv.Stop()

	for i, r := range runs {
		if ctx.Err() != nil {
			return runs, errInterrupted
		}

		p := testreport.NewProgress(s.out, s.isSilent)
		if i > 0 {
			p.Print("")
		}
		if err := run(i, p, csv); err != nil {
			return runs, fmt.Errorf("test %s: %w", r.Test.Name, err)
		}
		csv.Finish(r)
	}
	return runs, nil
}

var errInterrupted = errors.New("the test was interrupted")
