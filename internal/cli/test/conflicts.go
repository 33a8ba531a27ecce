package test

import (
	"cmp"
	"math"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
)

// checkFiles requires a file, unless the tests are built in.
func (f *laptopFlags) checkFiles() error {
	switch {
	case len(f.Files) > 0 || f.conformance:
	case !f.Command.IsGiven():
		return usage.Errorf("there is no %s here: write one with posnet init, name a file with -f, or give a command after --",
			admin.DefaultManifest)
	case f.random:
		return errNoFiles
	}
	return nil
}

// checkConflicts refuses flags that do not fit together. So no driver and no source gets a flag that it would ignore.
func (f *laptopFlags) checkConflicts(flags *pflag.FlagSet) error {
	return cmp.Or(f.checkSimulation(flags), f.checkConformance(), f.checkExperiment(flags), f.checkGeneratedTests(flags))
}

func (f *laptopFlags) checkSimulation(flags *pflag.FlagSet) error {
	switch {
	case f.seeds < 1:
		return usage.Errorf("--seeds is %d: it must be at least 1", f.seeds)
	case uint64(f.seeds-1) > math.MaxUint64-f.seed:
		return usage.Errorf("--seed %d is too large for --seeds %d: the last seed must be below 2^64", f.seed, f.seeds)
	case f.simulate && f.Command.IsGiven():
		return usage.Errorf("a command cannot be combined with --simulate: simulated nodes have no address")
	case f.simulate && len(f.nodes) > 0:
		return usage.Errorf("--node cannot be combined with --simulate: simulated nodes are a part of posnet: " +
			`to simulate your change, run "make posnet", then "bin/posnet test --simulate"; see "posnet manual change-rule"`)
	case f.simulate && len(f.portArgs()) > 0:
		return usage.Errorf("%s cannot be combined with --simulate: simulated nodes have no ports", f.portArgs()[0])
	case f.seeds > 1 && !f.simulate:
		return usage.Errorf("--seeds requires --simulate: to repeat a test with real nodes, use --runs")
	case f.seed != defaultSeed && !f.simulate && !f.random:
		return usage.Errorf("--seed requires --simulate or --random")
	case flags.Changed("latency") && !f.simulate:
		return usage.Errorf("--latency requires --simulate: to slow real nodes, give a step of the test a delay")
	}
	return nil
}

func (f *laptopFlags) checkConformance() error {
	switch {
	case !f.conformance:
	case len(f.nodes) == 0:
		return usage.Errorf("--conformance requires the node to test, as in --node dave=bin/node")
	case f.random:
		return usage.Errorf("--conformance cannot be combined with --random: use one after the other")
	case len(f.settings.specs) > 0:
		return usage.Errorf("--conformance cannot be combined with --spec, because it has its own network: " +
			"select features with a manifest and -f")
	case f.Command.IsGiven():
		return usage.Errorf("--conformance cannot be combined with a command: use one after the other")
	}
	return nil
}

func (f *laptopFlags) checkExperiment(flags *pflag.FlagSet) error {
	hasRuns, hasFactors := flags.Changed("runs"), len(f.experiment.vary) > 0
	hasRows := f.experiment.areSet(flags) || (f.simulate && flags.Changed("seeds"))

	switch {
	case hasRuns && f.simulate:
		return usage.Errorf("--runs cannot be combined with --simulate, where one seed always gives the same run: use --seeds")
	case hasRuns && f.conformance:
		return usage.Errorf("--runs cannot be combined with --conformance, because that measures nothing")
	case f.reports.CSV != "" && !hasRows:
		return usage.Errorf("--csv requires --vary, --runs, or --simulate with --seeds")
	case hasFactors && f.random:
		return usage.Errorf("--vary cannot be combined with --random, because each seed would have other steps")
	case hasFactors && f.conformance:
		return usage.Errorf("--vary cannot be combined with --conformance, because that has its own network")
	case hasFactors && f.simulate && f.dir != "":
		return usage.Errorf("--dir has no effect with --vary and --simulate: for the log of a run, give it to its replay command")
	}
	return nil
}

func (f *laptopFlags) checkGeneratedTests(flags *pflag.FlagSet) error {
	switch {
	case !f.random && !f.conformance:
	case flags.Changed("rate"):
		return usage.Errorf("--rate cannot be combined with --random or --conformance, because they choose their own load")
	case len(f.settings.loads) > 0:
		return usage.Errorf("--load cannot be combined with --random or --conformance, because they choose their own load")
	case len(f.settings.steps) > 0:
		return usage.Errorf("--step cannot be combined with --random or --conformance, because they choose their own steps")
	}
	return nil
}

// checkDesign refuses factors that do not fit the other flags.
func (f *laptopFlags) checkDesign(d design) error {
	switch {
	case d.variesPrograms() && len(f.nodes) > 0:
		return usage.Errorf("--vary %s cannot be combined with --node, because each program runs all nodes", programFactor)
	case d.variesPrograms() && f.Command.IsGiven():
		return usage.Errorf("--vary %s cannot be combined with a command after --: run the test with each program in turn", programFactor)
	case !f.simulate:
		return d.checkForRealNodes()
	}
	return nil
}
