// Package testdriver runs network tests on this host: it is the driver of package nettest for localnet.
package testdriver

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/testverdict"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/node/config/faultfile"
)

// Options describe a test.
type Options struct {
	Network supervisor.Options
	Test    *v1alpha1.PosTest // with defaults
	// OnStart is called when the network runs, and OnUpdate after each observation.
	OnStart  func(*supervisor.Supervisor)
	OnUpdate func(*v1alpha1.PosTestStatus)
	// OnFinish is called after the verdict, while the network still runs without faults and load. Each of the
	// three can be nil.
	OnFinish func()

	// OnReady is called when the network is ready. The test begins when it returns, unless it has set a verdict.
	OnReady func()
	// Repeat is called after each verdict. If it returns true, the test runs again on the same network, with an
	// empty status. Both can be nil.
	Repeat func() bool

	// Command is called before each observation, and returns the state of the user's command; nil: there is none.
	Command func() nettest.CommandState

	// AllowsSlowHost is for a test of a node's correctness. Its time limits count from the last progress, and a host
	// that is too slow causes the verdict Error.
	AllowsSlowHost bool
}

// Run starts the network, runs the test, and stops the network. It sets the status of the test. An
// error means that the network could not be started or stopped.
func Run(ctx context.Context, o Options) error {
	compiled, errs := nettest.New(o.Test)
	if len(errs) > 0 {
		return errs.ToAggregate()
	}
	for attempt := 1; ; attempt++ {
		err := runOnce(ctx, o, compiled)
		if !testverdict.ShouldRetry(&o.Test.Status, err, attempt) {
			return err
		}
		o.Test.Status = v1alpha1.PosTestStatus{}
	}
}

func runOnce(ctx context.Context, o Options, compiled *nettest.Test) error {
	programs := testverdict.NewProgramCheck(o.Network.Programs)
	o.Network.NeedsHostTime = true
	network, err := supervisor.Start(o.Network)
	if err != nil {
		return err
	}
	stopMining, err := localnet.ServeMining(ctx, network)
	if err != nil {
		return errors.Join(err, network.Close())
	}
	if o.OnStart != nil {
		o.OnStart(network)
	}

	d := &driver{options: o, network: network, watcher: watch.New(time.Now()), compiled: compiled, programs: programs}
	if o.AllowsSlowHost {
		monitorCtx, stopMonitor := context.WithCancel(ctx)
		defer stopMonitor()

		d.host = &hostMonitor{host: testverdict.Host{Programs: o.Network.Programs}}
		go d.host.run(monitorCtx)
	}

	err = d.runRounds(ctx)
	if d.load != nil {
		d.load.Close()
	}
	d.closePrevious()

	if err == nil && o.OnFinish != nil {
		err = d.endFaults(ctx)
		o.OnFinish()
	}
	d.watcher.Close()

	err = errors.Join(err, stopMining())

	return errors.Join(err, testverdict.ShutdownError(&o.Test.Status, network.Close()))
}

type driver struct {
	options  Options
	network  *supervisor.Supervisor
	watcher  *watch.Watcher
	compiled *nettest.Test
	load     *loadgen.Load // nil: it does not run
	orders   nettest.Orders
	programs *testverdict.ProgramCheck
	host     *hostMonitor // nil without Options.AllowsSlowHost

	undecided *v1alpha1.PosTestStatus // with Options.Repeat: the status before the last observation
	previous  *previousRound          // nil: there is none, or the current round has begun
}

func (d *driver) run(ctx context.Context) error {
	status := &d.options.Test.Status
	status.ObservedGeneration = d.options.Test.Generation
	tick := time.NewTicker(watch.PollInterval(len(d.network.State().Nodes)))
	defer tick.Stop()
	for status.Verdict == "" {
		select {
		case <-ctx.Done():
			nettest.Abort(status, time.Now(), "the test was interrupted")
		case err := <-d.network.StartErrors():
			return err
		case <-tick.C:
			if o := d.observe(ctx); o != nil {
				d.update(status, *o)
				if err := d.obey(status); err != nil && status.Verdict == "" {
					nettest.Abort(status, time.Now(), err.Error())
				}
			}
		}
		if status.Verdict != "" {
			d.programs.Finish(status, time.Now())
		}
		if d.options.OnUpdate != nil {
			d.options.OnUpdate(status)
		}
	}
	return nil
}

// endFaults restores the network after the verdict, unless the test was interrupted.
func (d *driver) endFaults(ctx context.Context) error {
	d.orders = nettest.Orders{}
	if d.observe(ctx) == nil {
		return nil
	}

	return d.obey(&d.options.Test.Status)
}

// observe returns nil if ctx has ended.
func (d *driver) observe(ctx context.Context) *nettest.Observation {
	command := nettest.CommandNone
	if d.options.Command != nil {
		command = d.options.Command()
	}

	targets := d.network.State().Network
	targets.Faults = d.orders.Faults
	s := d.watcher.Poll(ctx, targets)
	if s == nil {
		return nil
	}

	o := &nettest.Observation{
		Time: s.Time, Network: s.Manifest.DeepCopy(), Nodes: s.Polled.TestNodes(),
		Processes: processesOf(d.network), Transitions: transitionsOf(d.network), Disposable: true,
		Validators: s.Polled.Validators, Staking: s.Polled.Staking,
		Ledger: d.watcher.PollLedger(ctx, d.orders.Ledger), ReadsBlocks: true,
	}
	o.Network.Status = s.Status
	o.Command = command
	d.programs.AddPoll(s.Polled)
	if d.host != nil {
		o.Host = d.host.observe(s)
	}

	o.Load, o.LoadError = observeLoad(d.load, d.orders)
	return o
}

// processesOf returns the starts and the unexpected exits of each validator. Exits count across starts.
func processesOf(n *supervisor.Supervisor) map[string]nettest.Process {
	processes := map[string]nettest.Process{}
	for _, p := range n.State().Processes {
		if p.Stopped {
			p.History.Instance = ""
		}
		processes[p.Name] = p.History
	}

	return processes
}

// transitionsOf returns the newest exits and starts of each validator, the oldest first. The lists must not be modified.
func transitionsOf(n *supervisor.Supervisor) map[string][]nettest.Transition {
	transitions := map[string][]nettest.Transition{}
	for _, p := range n.State().Processes {
		transitions[p.Name] = p.Transitions
	}

	return transitions
}

// observeLoad returns the state of a load, which can be nil, or why it has not started.
func observeLoad(l *loadgen.Load, orders nettest.Orders) (*nettest.Load, string) {
	if l == nil {
		return nil, ""
	}

	state, err := l.Observe(orders.StopLoad)
	if err != nil {
		return nil, err.Error()
	}
	return state, ""
}

// obey changes the network as ordered. The faults are ordered with the next poll.
func (d *driver) obey(status *v1alpha1.PosTestStatus) error {
	if err := d.network.SetFaultFile(faultfile.FromOrders(d.orders.Faults)); err != nil {
		return err
	}

	if edit := d.orders.Edit; edit != nil {
		edited, err := manifest.Merge(d.network.Manifest(), edit)
		if err == nil {
			err = d.network.Apply(&edited.Spec)
		}
		if err != nil {
			return fmt.Errorf("the edit was rejected: %w", err)
		}
		nettest.RecordEdit(status, d.network.Manifest().Generation)
	}

	if err := d.stopAndStart(); err != nil {
		return err
	}

	for _, name := range d.orders.Wipe {
		if err := d.network.Wipe(name); err != nil {
			return err
		}
		nettest.RecordWipe(status, name)
	}

	if d.orders.Load {
		d.runLoad()
	}

	return nil
}

// runLoad starts the load, or passes it the nodes that an edit has added.
func (d *driver) runLoad() {
	var nodes []string
	for _, v := range d.network.State().Nodes {
		nodes = append(nodes, v.Address)
	}

	if d.load == nil {
		load := d.options.Test.Spec.Load
		d.load = loadgen.StartTest(nodes, int(load.Rate), int(load.DataBytes))
	}
	d.load.AddNodes(nodes)
}

func (d *driver) stopAndStart() error {
	for _, change := range lifecycle.FollowTest(d.network.State().Nodes, d.orders.Stop) {
		if err := change.Apply(d.network); err != nil {
			return err
		}
	}

	return nil
}
