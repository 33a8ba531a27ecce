package test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

const (
	// buildCheckTimeout ends a check by a program that is no posnet, and waits for something else.
	buildCheckTimeout = 20 * time.Second
	maxRefusalBytes   = 1000
)

// buildDriver runs an experiment with "--vary program". A build runs the nodes and judges the run, so that a changed rule meets
// its own copy. All else is as with the driver that it wraps, which also validates the manifest.
type buildDriver struct {
	laptopDriver
	dir    string           // has the copies
	builds map[string]build // by the value of the factor
}

// buildRun lets a build run a request, and gives the run its verdict.
type buildRun func(request caseRequest)

// runWithBuilds is like runExperiments, for a design that has the factor program.
func (s suite) runWithBuilds(ctx context.Context, place laptopDriver) ([]*testreport.Run, error) {
	dir, err := os.MkdirTemp("", "posnet-programs-")
	if err != nil {
		return nil, err
	}
	defer processgroup.RemoveIfKilled(dir)()
	defer func() { _ = os.RemoveAll(dir) }() // the results matter more than a copy that stays

	d := buildDriver{laptopDriver: place, dir: dir, builds: map[string]build{}}
	factor, _ := s.design.factor(programFactor)
	if err := d.copyBuilds(factor); err != nil {
		return nil, err
	}
	return s.runExperiments(ctx, d)
}

// copyBuilds also gives the factor their hashes.
func (d buildDriver) copyBuilds(factor *experiment.Factor) error {
	for i, path := range factor.Values {
		b, err := copyBuild(path, d.dir)
		if err != nil {
			return invalidBuild(path, err)
		}

		if equal := slices.IndexFunc(factor.Values[:i], func(other string) bool { return d.builds[other].hash == b.hash }); equal >= 0 {
			return usage.Errorf("--vary %s: %.200q and %.200q are the same program: after your edit, run make posnet again",
				programFactor, factor.Values[equal], path)
		}

		d.builds[path] = b
		factor.Hashes = append(factor.Hashes, b.shortHash())
	}
	return nil
}

func invalidBuild(path string, err error) error {
	return usage.Errorf("--vary %s: cannot use %.200q: %v", programFactor, path, err)
}

// prepare lets each build check its combinations.
func (d buildDriver) prepare(ctx context.Context, factors []experiment.Factor, tests [][]variant) error {
	if err := d.laptopDriver.prepare(ctx, factors, tests); err != nil {
		return err
	}

	group, checking := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, v := range slices.Concat(tests...) {
		group.Go(func() error { return d.checkWithBuild(checking, factors, v) })
	}

	err := group.Wait()
	if ctx.Err() != nil {
		return errInterrupted
	}
	return err
}

func (d buildDriver) checkWithBuild(ctx context.Context, factors []experiment.Factor, v variant) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, buildCheckTimeout)
	defer cancel()

	path := v.settings.program
	response, log, err := d.builds[path].call(ctx, newCaseRequest(v.testCase))

	switch {
	case ctx.Err() != nil:
		return invalidBuild(path, fmt.Errorf("it has not responded within %v: give a build of posnet", buildCheckTimeout))
	case errors.Is(err, os.ErrPermission):
		return invalidBuild(path, fmt.Errorf("its copy cannot run in %s: set TMPDIR to a directory that allows programs", os.TempDir()))
	case err != nil:
		return invalidBuild(path, fmt.Errorf("it does not respond like posnet %s (%w; it printed %.200q): build it with make posnet",
			release.Version, err, log))
	case response.Version != release.Version:
		return invalidBuild(path, fmt.Errorf("it is posnet %.50q, which measures differently from %s: build both from one release",
			response.Version, release.Version))
	case response.Refusal != "":
		return usage.Errorf("--vary with %.300s: test %s: %s",
			experiment.Describe(factors, v.levels), v.test.Name, printable.Line(response.Refusal, maxRefusalBytes))
	}
	return nil
}

// run returns no error, because the crash of a build does not affect the next run.
func (d buildDriver) run(ctx context.Context, c testCase, round int, r *testreport.Run, p *testreport.Progress) error {
	d.delegate(c, round, r, p, func(request caseRequest) {
		response, log, err := d.builds[c.settings.program].call(ctx, request)
		if err == nil && response.isResult() {
			r.Test.Status = response.Status
			return
		}

		err = cmp.Or(err, errors.New("its output is no result"))
		if ctx.Err() == nil {
			err = errors.Join(err, keepLog(r, request, log))
		}
		r.Abort(fmt.Sprintf("the program %s has failed: %v", c.settings.program, err))
	})
	return nil
}

// keepLog stores the output of a build next to the logs of its nodes. A simulation has none, and gets a temporary directory.
func keepLog(r *testreport.Run, request caseRequest, log []byte) (err error) {
	var dir string
	if request.Processes != nil {
		dir = request.Processes.Dir
	} else if dir, err = os.MkdirTemp("", "posnet-test-"); err != nil {
		return err
	}

	r.Logs = filepath.Join(dir, "program.log")
	return os.WriteFile(r.Logs, log, 0o600)
}
