package test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/cli/testcommand"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/testdriver"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// processDriver runs a process for each node, one test at a time.
type processDriver struct {
	laptop

	runs          int
	ports         ports.Config
	isConformance bool
	args          []string // the flags for programs and ports
}

func (d processDriver) traits() traits {
	return traits{rounds: d.runs, parallel: 1, hasRealNodes: true, place: "outside a cluster", networkFormat: "network %s"}
}

func (d processDriver) inputs(t *topology.Topology, spec *v1alpha1.PosNetworkSpec, hasEdits bool) []any {
	return append(d.laptop.inputs(t, spec, hasEdits), spec.Console.Enabled)
}

func (d processDriver) newRun(c testCase, _ int, experimentArgs []string) *testreport.Run {
	r := &testreport.Run{Test: c.test.DeepCopy(), Driver: testreport.Processes, Programs: validator.DescribePrograms(c.programs)}

	var flags []string
	switch {
	case d.isConformance:
		flags = []string{"--conformance"}
	case d.isRandom:
		r.Seed = fmt.Sprint(d.seed)
		flags = d.seedArgs(r.Seed)
	}

	r.Replay = replayCommand(d.files, c, slices.Concat(flags, c.settings.args(), experimentArgs, d.args))
	return r
}

// run returns no error, because the next run has its own processes and its own directory.
func (d processDriver) run(ctx context.Context, c testCase, _ int, r *testreport.Run, p *testreport.Progress) error {
	if err := d.runNodes(ctx, c, r, p); err != nil {
		r.Abort(err.Error())
	}
	return nil
}

func (d processDriver) runAlone(ctx context.Context, c testCase, r *testreport.Run, p *testreport.Progress, _ *testreport.LiveCSV) error {
	return d.runNodes(ctx, c, r, p)
}

func (d processDriver) delegate(c testCase, _ int, r *testreport.Run, p *testreport.Progress, run buildRun) {
	p.Print("test %s: network %s", r.Test.Name, c.network.Name)
	p.Update("  running")

	_ = d.withDir(c, r, p, func(dir string) error { // after an error, the run has the verdict Error
		request := newCaseRequest(c)
		request.Processes = &processRun{Dir: dir, Ports: d.ports}

		run(request)
		return nil
	})
}

func (d processDriver) runNodes(ctx context.Context, c testCase, r *testreport.Run, p *testreport.Progress) error {
	return d.withDir(c, r, p, func(dir string) error { return d.runNodesIn(ctx, dir, c, r, p) })
}

// withDir gives a run its directory, and prints the result.
func (d processDriver) withDir(c testCase, r *testreport.Run, p *testreport.Progress, run func(dir string) error) error {
	defer p.Finish(r)

	return d.dirs.runIn(r, func(dir string) error {
		r.Logs = filepath.Join(dir, c.network.Name)
		local.WarnOfCheckpoints(d.errs, r.Logs)

		return run(dir)
	})
}

// runNodesIn runs a test on a new network, and the user's command meanwhile.
func (d processDriver) runNodesIn(ctx context.Context, dir string, c testCase, r *testreport.Run, p *testreport.Progress) error {
	n := c.network.DeepCopy() // later rounds need it unchanged
	command := c.command.NewCheck(r, p)

	var running *supervisor.Supervisor
	o := testdriver.Options{
		Network: supervisor.Options{
			Manifest: n, Source: c.networkFile, Snapshots: manifest.Snapshots{n.Spec.Ledger.Snapshot: c.snapshot()},
			Dir: dir, Reset: true, Ports: d.ports, Programs: c.programs,
		},
		Test: r.Test, AllowsSlowHost: d.isConformance,
		OnStart: func(started *supervisor.Supervisor) {
			running = started
			command.NetworkDir = filepath.Dir(started.Dir.Path())
			all := started.State().Nodes
			p.Print("test %s: network %s with %d validators, http://%s", r.Test.Name, n.Name, len(all), all[0].API)
			if r.Programs != "" {
				p.Print("  %s", r.Programs)
			}
			if c.command.IsInBuiltInTest() {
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
	if c.command.IsGiven() {
		o.Network.OnConnect = command.OnConnect
	}
	if c.command.Repeat {
		o.Repeat = command.NextRound
	}
	if c.command.HasReadyLine() {
		o.OnReady = func() {
			command.Start(ctx, nodesOf(running))
			command.AwaitReady()
		}
	}

	err := testdriver.Run(ctx, o)
	if err != nil {
		r.Abort(err.Error())
	}
	command.Finish()

	return err
}

func nodesOf(network *supervisor.Supervisor) []testcommand.Node {
	stakes := map[string]uint64{}
	for _, v := range topology.Validators(&network.Manifest().Spec) {
		stakes[v.Name] = v.Stake
	}

	var nodes []testcommand.Node
	for _, v := range network.State().Nodes {
		nodes = append(nodes, testcommand.Node{Name: v.Name, URL: v.URL(), OwnURL: v.Address, Stake: stakes[v.Name]})
	}
	return nodes
}
