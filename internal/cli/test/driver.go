package test

import (
	"context"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// driver runs tests in one place: in the simulator, with processes, or in a cluster. All that differs between those places is
// behind this interface. See internal/nettest/README.md for the steps to add one.
type driver interface {
	traits() traits

	// check returns why a test cannot run here. It makes no request.
	check(c testCase) error
	// prepare gets the checked variants of each test before an experiment begins. It may complete or refuse them.
	prepare(ctx context.Context, factors []experiment.Factor, tests [][]variant) error
	// inputs returns what the nodes get from a spec here, and may change the topology for that. If two runs have equal inputs,
	// an experiment cannot find a difference between them. hasEdits is true if a step of the test has the field apply.
	inputs(t *topology.Topology, spec *v1alpha1.PosNetworkSpec, hasEdits bool) []any

	// newRun returns a run with its own copy of the test, and with the command that repeats it. Rounds count from 0.
	// The command of a single combination has no experimentArgs. Those of the run that stands for a whole experiment are never empty.
	newRun(c testCase, round int, experimentArgs []string) *testreport.Run
	// run gives a result of newRun its verdict, which is Error if the test cannot run. It does not search for the cause of a
	// failure. An error means that no further run can be trusted. Up to traits.parallel calls are concurrent.
	run(ctx context.Context, c testCase, round int, r *testreport.Run, p *testreport.Progress) error
}

// laptopDriver also runs tests outside an experiment. In a cluster, those run on an existing network, and need no driver.
type laptopDriver interface {
	driver

	// runAlone is like run, but does all that helps to understand a failure. A test that cannot run is an error.
	runAlone(ctx context.Context, c testCase, r *testreport.Run, p *testreport.Progress, csv *testreport.LiveCSV) error
	// delegate is like run, but leaves the nodes and the checks to another build.
	delegate(c testCase, round int, r *testreport.Run, p *testreport.Progress, run buildRun)
}

// traits are what a sweep must know about its driver.
type traits struct {
	rounds   int // how often each combination runs
	parallel int // how many runs may be concurrent

	hasRealNodes bool   // otherwise, each round has a seed that determines its runs
	firstSeed    uint64 // without real nodes

	place         string // completes "it has no effect"
	networkFormat string // describes the network of an experiment, with %s for its name
}

func (t traits) seed(round int) uint64 { return t.firstSeed + uint64(round) }

func (t traits) roundNoun() string {
	if t.hasRealNodes {
		return "run"
	}
	return "seed"
}
