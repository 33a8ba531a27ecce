package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"gotest.tools/gotestsum/testjson"
)

const module = "github.com/posnet/posnet/"

var errTestsFailed = errors.New("tests failed")

// runSuite runs all jobs, prints a line for each package and each failure at once, and ends with the summary.
func runSuite(ctx context.Context, out io.Writer, s suite) (deferredTests, error) {
	reader, writer := io.Pipe()
	var jobsErr error
	go func() {
		defer writer.Close()
		jobsErr = runStages(ctx, writer, s.stages)
	}()

	formatter := testjson.NewEventFormatter(out, "pkgname-and-test-fails", testjson.FormatOptions{HideEmptyPackages: true})
	handler := &progress{formatter: formatter, out: out, deferred: deferredTests{}}
	execution, err := testjson.ScanTestOutput(testjson.ScanConfig{
		Stdout:                   reader,
		Handler:                  handler,
		IgnoreNonJSONOutputLines: true,
	})
	if err != nil {
		return nil, fmt.Errorf("read the output of go test: %w", err)
	}

	if s.slowest > 0 {
		printSlowest(out, execution, s.slowest)
	}
	printSkipped(out, execution, s.omittedPackages)
	testjson.PrintSummary(out, execution, testjson.SummarizeAll&^testjson.SummarizeSkipped)
	printReplays(out, execution, s)

	switch {
	case len(execution.Failed()) > 0:
		return nil, errTestsFailed
	case jobsErr != nil:
		return nil, jobsErr
	case execution.Total() == len(execution.Skipped()):
		return nil, errors.New("no test ran")
	case len(handler.skippedPackages) > 0:
		return nil, fmt.Errorf("%s: %w", strings.Join(handler.skippedPackages, ", "), errPackageSkipped)
	}
	return handler.deferred, checkSelections(execution, s)
}

// checkSelections fails if a job names a test that has not run, as after a rename. "go test" would pass.
func checkSelections(execution *testjson.Execution, s suite) error {
	isUsersSelection := func(flag string) bool { return strings.HasPrefix(flag, "-run") || strings.HasPrefix(flag, "-skip") }

	for _, j := range slices.Concat(s.stages...) {
		if len(j.tests) == 0 || slices.ContainsFunc(j.flags, isUsersSelection) {
			continue
		}

		path := strings.TrimPrefix(j.packages[0], module)
		cases := execution.Package(path).TestCases()
		for _, name := range j.tests {
			if !slices.ContainsFunc(cases, func(c testjson.TestCase) bool { return c.Test.Name() == name }) {
				return fmt.Errorf("%s has no test %s: correct the name in hack/suite", path, name)
			}
		}
	}
	return nil
}

// runStages writes the output of all jobs to out, in whole lines. A failed job does not prevent the others.
func runStages(ctx context.Context, out *io.PipeWriter, stages [][]job) error {
	var all error
	for _, jobs := range stages {
		errs := make([]error, len(jobs))
		running := make(chan struct{}, secondTierConcurrency)
		var wg sync.WaitGroup
		for i, j := range jobs {
			running <- struct{}{}
			wg.Go(func() {
				errs[i] = runJob(ctx, out, j)
				<-running
			})
		}
		wg.Wait()

		all = errors.Join(all, errors.Join(errs...))
	}
	return all
}

func runJob(ctx context.Context, out io.Writer, j job) error {
	if len(j.packages) == 0 {
		return nil
	}

	if len(j.setup) > 0 {
		setup := j.command(ctx, j.setup[0], j.setup[1:]...)
		setup.Stderr = os.Stderr // its progress
		if err := setup.Run(); err != nil {
			return fmt.Errorf("the tests of %s did not run: %s: %w", strings.Join(j.packages, ", "), strings.Join(j.setup, " "), err)
		}
	}

	cmd := j.goCommand(ctx, j.testArgs()...)

	// The summary has one result for each name, so a package that runs twice needs a second name.
	names := strings.NewReplacer(`"Package":"`+module, `"Package":"`+j.label())
	cmd.Stdout = &lineWriter{out: out, replacer: names}
	cmd.Stderr = &lineWriter{out: out, replacer: names}

	if err := cmd.Run(); err != nil {
		return fmt.Errorf("go test %sin %s: %w", j.label(), j.dir, err)
	}
	return nil
}

// lineWriter writes only whole lines, so that the events of concurrent jobs do not mix.
type lineWriter struct {
	out      io.Writer
	replacer *strings.Replacer
	partial  []byte
}

func (w *lineWriter) Write(data []byte) (int, error) {
	w.partial = append(w.partial, data...)

	end := bytes.LastIndexByte(w.partial, '\n') + 1
	_, err := io.WriteString(w.out, w.replacer.Replace(string(w.partial[:end])))
	w.partial = w.partial[end:]
	return len(data), err
}

// progress prints events, and the messages of the go command.
type progress struct {
	formatter testjson.EventFormatter
	out       io.Writer

	deferred        deferredTests
	skippedPackages []string
}

func (p *progress) Event(event testjson.TestEvent, execution *testjson.Execution) error {
	p.deferred.observe(event)
	if event.PackageEvent() && strings.HasPrefix(event.Output, skippedPackagePrefix) {
		p.skippedPackages = append(p.skippedPackages, event.Package)
	}

	return p.formatter.Format(event, execution)
}

func (p *progress) Err(text string) error {
	_, err := fmt.Fprintln(p.out, text)
	return err
}
