// Package test has the commands that put networks under faults and load.
package test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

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
	simulationFlags
	portFlags
	hasRepeatFlag bool

	errs     io.Writer
	edits    local.SpecEdits   // of specs
	programs map[string]string // of nodes
	usedDirs []string          // by the tests so far
}

// NewTest returns the command test.
func NewTest() *cobra.Command {
	var f testFlags
	cmd := &cobra.Command{
		Use:               "test [-f FILE...] [-- COMMAND [ARG...]]",
		Short:             "Test networks on this host: faults, load and a verdict",
		Long:              testHelp,
		Example:           testExamples,
		ValidArgsFunction: usage.CompleteCommand,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.errs = cmd.ErrOrStderr()
			f.applyDefaults(cmd)
			return f.Run(cmd, f.runTests)
		},
	}
	f.AddFlags(cmd)
	cmd.Flags().StringVar(&f.dir, "dir", "",
		"keep the chains and logs of all tests in this directory; without it, only failed tests are kept, in a "+
			"temporary directory")
	cmd.Flags().StringArrayVar(&f.specs, "spec", nil,
		"settings to merge into the spec of each network, in YAML or JSON; can be repeated")
	cmd.Flags().StringArrayVar(&f.nodes, "node", nil, validator.ProgramFlagHelp)
	cmd.Flags().BoolVar(&f.conformance, "conformance", false,
		"check that each program of --node keeps the rules of the protocol, instead of running the tests in the files")
	f.addSimulationFlags(cmd.Flags())
	f.addPortFlags(cmd.Flags())
	return cmd
}

func (f *testFlags) runTests(cmd *cobra.Command) ([]*testreport.Run, error) {
	if len(f.Files)+len(f.Command) == 0 && !f.conformance {
		return nil, usage.Errorf("there is no %s here: write one with posnet init, name a file with -f, or give a command after --",
			admin.DefaultManifest)
	}

	err := cmp.Or(
		f.Check(cmd), f.checkSimulationFlags(), f.checkConformanceFlags(), f.checkPorts(), f.parsePrograms(), f.FindCommand())
	if err != nil {
		return nil, err
	}
	if f.edits, err = local.ParseSpecEdits(f.specs, f.errs); err != nil {
		return nil, err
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
	for i, r := range runs {
		if cmd.Context().Err() != nil {
			return runs, errInterrupted
		}

		p := testreport.NewProgress(cmd.OutOrStdout(), f.Output != "")
		if i > 0 {
			p.Print("")
		}
		if err := run(cmd.Context(), cases[i], r, p); err != nil {
			return runs, fmt.Errorf("test %s: %w", r.Test.Name, err)
		}
	}
	return runs, nil
}

var errInterrupted = errors.New("the test was interrupted")

func (f *testFlags) newRun(t *v1alpha1.PosTest, seed uint64) *testreport.Run {
	r := &testreport.Run{Test: t, Driver: testreport.Processes}

	var flags []string
	if f.simulate {
		r.Driver = testreport.Simulator
		flags = append(flags, "--simulate")
	}
	if f.conformance {
		flags = append(flags, "--conformance")
	}
	if f.random {
		flags = append(flags, "--random")
	}
	if f.simulate || f.random {
		r.Seed = fmt.Sprint(seed)
		flags = append(flags, "--seed", r.Seed)
	}
	flags = append(flags, f.settingArgs()...)
	for _, node := range f.nodes {
		flags = append(flags, "--node", node)
	}
	flags = append(flags, f.portArgs()...)

	r.Replay = "posnet test " + f.ReplayArgs(flags...)
	return r
}

// settingArgs returns the flags that change a network or its timing, which no file records.
func (f *testFlags) settingArgs() (args []string) {
	if f.hasLatencyFlag {
		args = append(args, "--latency", f.latency.String())
	}
	for _, spec := range f.specs {
		args = append(args, "--spec", spec)
	}
	return args
}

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
		nodes = append(nodes, Node{Name: v.Name, URL: v.URL(), Stake: stakes[v.Name]})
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
	for i := 2; slices.Contains(f.usedDirs, dir); i++ { // tests of different networks can have the same name
		dir = filepath.Join(parent, fmt.Sprintf("%s.%d", r.Test.Name, i))
	}
	f.usedDirs = append(f.usedDirs, dir)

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
