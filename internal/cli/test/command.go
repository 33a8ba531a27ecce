// Package test has the command test, which puts networks under faults and load. The plugin's experiments use it, too.
//
// The flags are parsed once, into a suite and a driver:
//
//   - A source has the tests with their networks: those of files, the built-in test, or the conformance test.
//   - The settings change them, as --spec does. Each combination of --vary has its own settings.
//   - The driver checks and runs a test: in the simulator, with processes, or in a cluster.
//   - A sweep runs combinations and seeds. Its collector is the comparison of an experiment, or the search for a failing seed.
//
// internal/nettest/README.md follows a test through the layers below.
package test

import (
	"cmp"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/validator"
)

// laptopFlags are the flags of posnet test.
type laptopFlags struct {
	Flags
	portFlags
	settings   settings
	experiment experimentFlags

	dir         string
	nodes       []string
	conformance bool

	simulate, random bool
	seed             uint64
	seeds            int
}

const defaultSeed = 1

// New returns the command test.
func New() *cobra.Command {
	var f laptopFlags
	cmd := &cobra.Command{
		Use:               "test [-f FILE...] [-- COMMAND [ARG...]]",
		Short:             "Test networks on this host: faults, load and a verdict",
		Long:              testHelp,
		Example:           testExamples,
		ValidArgsFunction: usage.CompleteCommand,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.findDefaultFile(cmd); err != nil { // Run replaces the reports of an earlier run
				return f.Run(cmd, func(*cobra.Command) ([]*testreport.Run, error) { return nil, err })
			}
			return f.Run(cmd, f.runTests)
		},
	}

	f.addFlags(cmd)
	return cmd
}

func (f *laptopFlags) addFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	f.AddFlags(cmd)
	f.addPortFlags(flags)
	f.settings.addFlags(flags)
	f.experiment.addFlags(flags)

	flags.StringVar(&f.dir, "dir", "",
		"keep the chains and logs of all tests in this directory; without it, only failed tests are kept, in a "+
			"temporary directory")
	flags.StringArrayVar(&f.nodes, "node", nil, validator.ProgramFlagHelp)
	flags.BoolVar(&f.conformance, "conformance", false,
		"check that each program of --node keeps the rules of the protocol, instead of running the tests in the files")

	flags.BoolVar(&f.simulate, "simulate", false,
		"run the tests in a simulator with a virtual clock, where a seed decides the order of the messages")
	flags.IntVar(&f.seeds, "seeds", 1, "number of runs; the seed increases by one with each run, and -o adds the numbers of each")
	flags.Uint64Var(&f.seed, "seed", defaultSeed, "seed of the first run")
	flags.DurationVar(&f.settings.latency, "latency", 0,
		"time that each simulated message takes, such as 50ms (default: the seed picks a limit of up to 300ms)")
	flags.BoolVar(&f.random, "random", false,
		"generate a random test for each network, and run only that; the same seed gives the same test")
}

// findDefaultFile selects the manifest of the project if no file is named.
func (f *laptopFlags) findDefaultFile(cmd *cobra.Command) error {
	if len(f.Files) > 0 {
		return nil
	}

	switch path, isFound, err := local.ImpliedManifest(cmd); {
	case err != nil:
		return err
	case isFound:
		f.Files = []string{path}
	default:
		Warn(cmd.ErrOrStderr(), local.UnusedManifests()...)
	}
	return nil
}

func (f *laptopFlags) runTests(cmd *cobra.Command) ([]*testreport.Run, error) {
	s, d, err := f.parse(cmd)
	if err != nil {
		return nil, err
	}

	if s.design.variesPrograms() {
		return s.runWithBuilds(cmd.Context(), d)
	}
	if f.experiment.areSet(cmd.Flags()) {
		return s.runExperiments(cmd.Context(), d)
	}
	return s.runTests(cmd.Context(), d)
}

// parse checks the flags, and only then reads the files.
func (f *laptopFlags) parse(cmd *cobra.Command) (s suite, d laptopDriver, err error) {
	flags := cmd.Flags()
	if err := cmp.Or(f.checkFiles(), f.check(cmd), f.checkConflicts(flags), f.checkPorts()); err != nil {
		return s, nil, err
	}
	if s, err = f.newSuite(cmd, f.settings, f.experiment); err != nil {
		return s, nil, err
	}
	if err := f.checkDesign(s.design); err != nil {
		return s, nil, err
	}

	programs, err := validator.ParsePrograms(f.nodes)
	if err != nil {
		return s, nil, usage.Invalid(err)
	}
	if err := f.Command.Find(); err != nil {
		return s, nil, err
	}

	s.source, err = f.newSource(programs, s.errs)
	return s, f.newDriver(flags, s.errs), err
}

func (f *laptopFlags) newSource(programs map[string]string, errs io.Writer) (source, error) {
	switch {
	case f.conformance:
		return conformanceSource{files: f.Files, programs: programs, errs: errs}, nil
	case len(f.Files) == 0:
		return builtInSource{command: f.Command, programs: programs, errs: errs}, nil
	}

	objects, err := LoadFiles(f.Files)
	return fileSource{objects: objects, command: f.Command, programs: programs, isRandom: f.random, seed: f.seed, errs: errs}, err
}

func (f *laptopFlags) newDriver(flags *pflag.FlagSet, errs io.Writer) laptopDriver {
	common := laptop{files: f.Files, dirs: newTestDirs(f.dir), errs: errs, isRandom: f.random, seed: f.seed}

	if f.simulate {
		writesResults := f.Output != "" || f.reports.CSV != ""
		return simulatorDriver{laptop: common, seeds: f.seeds, wantsResults: writesResults && flags.Changed("seeds")}
	}

	return processDriver{
		laptop: common, runs: f.experiment.runs, ports: f.ports, isConformance: f.conformance,
		args: append(repeatFlag("--node", f.nodes), f.portArgs()...),
	}
}
