// Package test has the command test, which puts networks under faults and load.
package test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/testdriver"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
)

type testFlags struct {
	Flags
	dir   string
	nodes []string
	specs []string
	steps []string
	rate  int
	experimentFlags
	simulationFlags
	portFlags
	clusterFlags
	hasRepeatFlag, hasRateFlag bool

	errs      io.Writer
	readFiles func() (*manifest.Objects, error) // reads them once, because one can be standard input
	edits     local.SpecEdits                   // of --spec
	programs  map[string]string                 // of nodes
	usedDirs  map[string]bool                   // by the tests so far

	// The flags of a combination of --vary also have its paths.
	settings     []manifest.Setting
	settingsEdit []byte
}

// NewTest returns the command test.
func NewTest() *cobra.Command {
	f := testFlags{usedDirs: map[string]bool{}}
	f.readFiles = sync.OnceValues(func() (*manifest.Objects, error) { return manifest.LoadObjects(f.Files) })

	cmd := &cobra.Command{
		Use:               "test [-f FILE...] [-- COMMAND [ARG...]]",
		Short:             "Test networks on this host: faults, load and a verdict",
		Long:              testHelp,
		Example:           testExamples,
		ValidArgsFunction: usage.CompleteCommand,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.errs = cmd.ErrOrStderr()
			if err := f.applyDefaults(cmd); err != nil { // Run replaces the reports of an earlier run
				return f.Run(cmd, func(*cobra.Command) ([]*testreport.Run, error) { return nil, err })
			}
			return f.Run(cmd, f.runTests)
		},
	}
	f.AddFlags(cmd)
	cmd.Flags().StringVar(&f.dir, "dir", "",
		"keep the chains and logs of all tests in this directory; without it, only failed tests are kept, in a "+
			"temporary directory")
	f.addSettingFlags(cmd.Flags())
	f.addExperimentFlags(cmd.Flags())
	cmd.Flags().StringArrayVar(&f.nodes, "node", nil, validator.ProgramFlagHelp)
	cmd.Flags().BoolVar(&f.conformance, "conformance", false,
		"check that each program of --node keeps the rules of the protocol, instead of running the tests in the files")
	f.addSimulationFlags(cmd.Flags())
	f.addPortFlags(cmd.Flags())
	return cmd
}

// addSettingFlags adds those by which a combination of --vary differs from the files.
func (f *testFlags) addSettingFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&f.specs, "spec", nil,
		"settings to merge into the spec of each network, in YAML or JSON; can be repeated")
	flags.StringArrayVar(&f.steps, "step", nil,
		"NAME.FIELD=VALUE: replace a field of the step with this name in each test, such as slow.delay.by=50ms; can be repeated")
	flags.IntVar(&f.rate, "rate", 0, "transfers per second of the load, instead of spec.load.rate of each test")
}

func (f *testFlags) runTests(cmd *cobra.Command) ([]*testreport.Run, error) {
	f.errs = cmd.ErrOrStderr() // it has a queue by now

	if len(f.Files)+len(f.Command) == 0 && !f.conformance {
		return nil, usage.Errorf("there is no %s here: write one with posnet init, name a file with -f, or give a command after --",
			admin.DefaultManifest)
	}

	err := cmp.Or(
		f.Check(cmd), f.checkSimulationFlags(), f.checkConformanceFlags(), f.checkExperimentFlags(), f.checkRate(),
		f.checkStepFlags(), f.checkPorts(), f.parsePrograms(), f.FindCommand())
	if err != nil {
		return nil, err
	}
	if f.edits, err = local.ParseSpecEdits(f.specs, f.errs); err != nil {
		return nil, err
	}
	if f.isExperiment() {
		return f.runExperiments(cmd)
	}

	cases, err := f.loadCases(cmd.ErrOrStderr())
	if err != nil {
		return nil, err
	}

	f.warnOfOmittedResults()

	var runs []*testreport.Run
	for _, c := range cases {
		r := f.newRun(c.test, f.seed)
		r.Programs = validator.DescribePrograms(c.programs)
		runs = append(runs, r)
	}

	run := f.runProcesses
	if f.simulate {
		run = f.runSimulator
	}
	return runs, f.runEach(cmd, runs, func(i int, p *testreport.Progress) error { return run(cmd.Context(), cases[i], runs[i], p) })
}

// runEach runs one test after the other, until one cannot run.
func (f *testFlags) runEach(cmd *cobra.Command, runs []*testreport.Run, run func(int, *testreport.Progress) error) (err error) {
	if f.liveCSV, err = testreport.StartLiveCSV(f.csv); err != nil {
		return err
	}
	defer f.liveCSV.Stop()

	for i, r := range runs {
		if cmd.Context().Err() != nil {
			return errInterrupted
		}

		p := testreport.NewProgress(cmd.OutOrStdout(), f.Output != "")
		if i > 0 {
			p.Print("")
		}
		if err := run(i, p); err != nil {
			return fmt.Errorf("test %s: %w", r.Test.Name, err)
		}
		f.liveCSV.Finish(r)
	}
	return nil
}

var errInterrupted = errors.New("the test was interrupted")

// runProcesses runs a test with a process for each node.
func (f *testFlags) runProcesses(ctx context.Context, c testCase, r *testreport.Run, p *testreport.Progress) error {
	n := c.network
	command := f.NewCommandCheck(r, p)

	var running *supervisor.Supervisor
	o := testdriver.Options{
		Network: supervisor.Options{
			Manifest: n, Source: c.source, Snapshots: manifest.Snapshots{n.Spec.Ledger.Snapshot: c.snapshot},
			Reset: true, Ports: f.ports, Programs: c.programs,
		},
		Test: r.Test, AllowsSlowHost: f.conformance,
		OnStart: func(started *supervisor.Supervisor) {
			running = started
			command.networkDir = filepath.Dir(started.Dir.Path())
			all := started.State().Nodes
			p.Print("test %s: network %s with %d validators, http://%s", r.Test.Name, n.Name, len(all), all[0].API)
			if r.Programs != "" {
				p.Print("  %s", r.Programs)
			}
			if f.isBuiltIn {
				p.Print("  the chain halts until the command has connected; posnet init application writes such a test")
			}
		},
		OnUpdate: func(*v1alpha1.PosTestStatus) {
			command.Observe()
			if command.IsDue() {
				command.Start(ctx, nodesOf(running))
			}
		},
		Command:  command.State,
		OnFinish: func() { command.Collect(ctx) },
	}
	if len(f.Command) > 0 {
		o.Network.OnConnect = command.OnConnect
	}
	if f.Repeat {
		o.Repeat = command.NextRound
	}
	if f.HasReadyLine() {
		o.OnReady = func() {
			command.Start(ctx, nodesOf(running))
			command.AwaitReady()
		}
	}

	defer p.Finish(r)
	return f.inTestDir(r, func(dir string) error {
		o.Network.Dir = dir
		r.Logs = filepath.Join(dir, n.Name)
		local.WarnOfCheckpoints(f.errs, r.Logs)

		err := testdriver.Run(ctx, o)
		if err != nil {
			r.Abort(err.Error())
		}
		command.Finish()
		return err
	})
}

func nodesOf(network *supervisor.Supervisor) []Node {
	stakes := map[string]uint64{}
	for _, v := range topology.Validators(&network.Manifest().Spec) {
		stakes[v.Name] = v.Stake
	}

	var nodes []Node
	for _, v := range network.State().Nodes {
		nodes = append(nodes, Node{Name: v.Name, URL: v.URL(), OwnURL: v.Address, Stake: stakes[v.Name]})
	}
	return nodes
}

// inTestDir calls run with a directory for a test, which has a verdict afterwards. The directory is deleted if the
// test has passed, unless it is in that of --dir.
func (f *testFlags) inTestDir(r *testreport.Run, run func(dir string) error) error {
	var err error
	parent := f.dir
	if parent == "" {
		parent, err = os.MkdirTemp("", "posnet-test-")
	}

	dir := filepath.Join(parent, r.Test.Name)
	for i := 2; f.usedDirs[dir]; i++ { // tests of different networks can have the same name
		dir = filepath.Join(parent, fmt.Sprintf("%s.%d", r.Test.Name, i))
	}
	f.usedDirs[dir] = true

	if err == nil {
		err = os.MkdirAll(dir, 0o755)
	}
	if err == nil {
		err = run(dir)
	}
	if err != nil {
		r.Abort(err.Error())
		return err
	}

	if f.discardsLogs(r.Test.Status.Verdict) {
		r.Logs = ""
		return os.RemoveAll(parent)
	}
	return nil
}
