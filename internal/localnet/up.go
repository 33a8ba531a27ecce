// Package localnet runs the network of a manifest on one host, as posnet up does. Each validator is a process with its
// own data directory and ports, and connects to the others over TCP, like the pods of a cluster.
//
// Up joins the parts: package supervisor runs the processes, package commands changes them, and package screen shows
// them. The tests of an application need only package posnettest.
package localnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/commands"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/screen"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// RunOptions configure a run.
type RunOptions struct {
	supervisor.Options
	Screen      bool           // a live screen on a terminal, instead of a line for each block
	Out         io.Writer      // receives the screen or the lines
	Err         io.Writer      // receives warnings, unless there is a screen
	UntilHeight uint64         // stop when all running nodes have this height; 0: run until stopped
	Timeout     time.Duration  // for UntilHeight, where 0 is none; or until Use is called
	File        *manifest.File // of the manifest, whose changes are applied; nil: it does not change
	// AllowedHosts are added to those of the manifest.
	AllowedHosts []string
	// Notices are shown as warnings at the start, see manifest.Input.
	Notices []string
	// OnStart, if set, is called before other processes can change the network. An error ends the run.
	OnStart func(*supervisor.Supervisor) error
	// Use is called with the URL of the client API when all nodes are ready and a quorum votes. Its return
	// ends the run. It must return when ctx ends. nil: not needed.
	Use func(ctx context.Context, url string) error
	// RunCommand, if set, is offered to the processes that can change the network.
	RunCommand admin.CommandFunc
}

// warningBufferSize limits the warnings that wait to be shown. Others are only in the logs.
const warningBufferSize = 64

// Up runs a network until ctx ends, the user stops it, UntilHeight is reached, or a validator
// cannot start. It returns the manifest with the final status after all nodes have stopped.
// Without a manifest, it runs the built-in network dev.
func Up(ctx context.Context, o RunOptions) (*v1alpha1.PosNetwork, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	start, err := o.startOptions()
	if err != nil {
		return nil, err
	}
	if start.Manifest.Spec.Hibernate {
		return hibernatedNetwork(start.Manifest), nil
	}

	warnings := make(chan logs.Warning, warningBufferSize+len(o.Notices))
	start.Warn = func(w logs.Warning) {
		select {
		case warnings <- w:
		default:
		}
	}
	watcher := watch.New(time.Now())
	network, err := supervisor.Start(start)
	if err != nil {
		return nil, err
	}
	network.Journal.Notice(network.Name, o.Notices...)

	if o.OnStart != nil {
		if err := o.OnStart(network); err != nil {
			return nil, errors.Join(err, network.Close())
		}
	}

	c := commands.Start(ctx, network, o.source())
	handlers := c.Handlers()
	handlers.Down = cancel
	handlers.Command = o.RunCommand
	stopCommands, err := serve(ctx, network, c, handlers)
	if err != nil {
		return nil, errors.Join(err, network.Close())
	}

	m := &networkMonitor{options: o, network: network, watcher: watcher, warnings: warnings}
	lines := screen.NewLineWriter(network.Dir.Path(), o.Out, o.Err)
	if !o.Screen {
		showPrograms(network, lines)
	}
	used := make(chan error, 1)
	go func() { used <- o.use(ctx, network, c, cancel) }()

	if o.Screen {
		err = m.runScreen(ctx, commands.NewScreenControl(c))
	} else {
		err = m.run(ctx, lines)
	}
	cancel()

	err = cmp.Or(err, <-used)
	err = errors.Join(err, stopCommands())
	if errors.As(err, new(validator.StartError)) {
		watcher.Close()
		return nil, errors.Join(err, network.Close())
	}
	last := m.poll(context.WithoutCancel(ctx))
	if err == nil && !o.Screen {
		err = lines.Show(last) // the newest blocks
	}
	watcher.Close()
	warnOfShutdown(network, lines)

	result := last.Manifest.DeepCopy()
	result.Status = last.Status
	return result, errors.Join(err, network.Close())
}

// use calls Use when the network is ready, and then stop.
func (o *RunOptions) use(ctx context.Context, n *supervisor.Supervisor, c *commands.Commands, stop func()) error {
	if o.Use == nil {
		return nil
	}
	defer stop()

	// This does not wait for changes of stake, because their blocks can take until the user mines them.
	if err := n.Await(ctx, readiness.NewWait(""), cmp.Or(o.Timeout, supervisor.ReadyTimeout), func(error) {}); err != nil {
		return err
	}

	return o.Use(ctx, c.Info().URL)
}

func showPrograms(n *supervisor.Supervisor, v view) {
	for _, node := range n.State().Nodes {
		if node.Program != "" {
			v.Warn(logs.Warning{Node: node.Name, Time: time.Now(), Info: true, Text: "runs " + node.Program})
		}
	}
}

// warnOfShutdown reports the records that Close is about to drop. By then, notices are only logged.
func warnOfShutdown(n *supervisor.Supervisor, v view) {
	if records := supervisor.CountPending(n.State().Nodes); records > 0 {
		text := admin.DescribeDropped("the shutdown", records)
		n.Journal.Notice(n.Name, text)
		v.Warn(logs.Warning{Node: n.Name, Time: time.Now(), Text: text})
	}
}

func (o *RunOptions) startOptions() (start supervisor.Options, err error) {
	start = o.Options
	if start.Manifest == nil {
		start.Source = stored.BuiltinSource
		if start.Manifest, err = stored.DevManifest(o.Dir, o.Reset); err != nil {
			return start, err
		}
	}
	if !o.Reset {
		var notices []string
		start.Manifest, notices = stored.ForExistingChain(o.Dir, start.Manifest)
		o.Notices = slices.Concat(o.Notices, notices)
	}
	start.Manifest = o.source().WithAllowedHosts(start.Manifest)

	m := start.Manifest
	return start, validator.CheckProgramNames(start.Programs, m.Name, topology.ValidatorNames(&m.Spec))
}

func (o *RunOptions) source() commands.Source {
	return commands.Source{Name: o.Source, File: o.File, Manifest: o.Manifest, Snapshots: o.Snapshots, AllowedHosts: o.AllowedHosts}
}

// hibernatedNetwork returns the manifest with the status of a network without running nodes.
func hibernatedNetwork(m *v1alpha1.PosNetwork) *v1alpha1.PosNetwork {
	o := conditions.Observation{Time: time.Now(), Generation: m.Generation, Hibernated: true, Links: new(topology.LinksOf(&m.Spec))}
	for _, v := range topology.Validators(&m.Spec) {
		o.Nodes = append(o.Nodes, conditions.Node{Name: v.Name, Stake: v.Stake})
	}
	result := m.DeepCopy()
	result.Status = conditions.Status(o, v1alpha1.PosNetworkStatus{})
	return result
}

// networkMonitor polls and shows a running network.
type networkMonitor struct {
	options  RunOptions
	network  *supervisor.Supervisor
	watcher  *watch.Watcher
	warnings <-chan logs.Warning
	last     *watch.Snapshot // nil: there was no poll yet
}

// view is where the network is shown.
type view interface {
	Show(*watch.Snapshot) error
	Warn(logs.Warning)
}

// runScreen is like run with the live screen, on which the user can also stop the network.
func (m *networkMonitor) runScreen(ctx context.Context, c screen.Control) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	live := screen.NewLive(ctx, m.network.Name, m.network.Dir.Path(), c, m.options.Out)
	result := make(chan error, 1)
	go func() {
		defer cancel()
		result <- m.run(ctx, live)
	}()
	err := live.Run()
	cancel()
	return errors.Join(<-result, err)
}

// run polls the network and updates the view until the run ends. The end of ctx is no error.
func (m *networkMonitor) run(ctx context.Context, v view) error {
	var timeout <-chan time.Time
	if m.options.Timeout > 0 && m.options.Use == nil {
		timeout = time.After(m.options.Timeout)
	}
	goal := readiness.HeightGoal{Height: m.options.UntilHeight}

	for next := time.After(0); ; {
		select {
		case <-ctx.Done():
			return nil
		case err := <-m.network.StartErrors():
			return err
		case <-timeout:
			if goal.WasReached() {
				return nil
			}
			return m.timeoutError()
		case w := <-m.warnings:
			v.Warn(w)
		case <-next:
			if m.network.Dir.IsLost() {
				return fmt.Errorf("network %s has stopped, because its directory %s was deleted or moved",
					m.network.Name, m.network.Dir.Path())
			}

			if !m.needsStatus() {
				next = time.After(dirCheckInterval)
				continue
			}

			s := m.poll(ctx)
			if s == nil {
				return nil
			}
			m.last = s
			if err := v.Show(s); err != nil {
				return fmt.Errorf("cannot write the output: %w", err)
			}
			if goal.Observe(s, time.Now()) {
				return nil
			}
			next = time.After(pollInterval(s))
		}
	}
}

// dirCheckInterval is how soon a network that shows nothing notices that its directory is gone.
const dirCheckInterval = time.Second

// needsStatus reports whether the results of polls have any use. They cost more than the idle nodes do.
func (m *networkMonitor) needsStatus() bool {
	o := &m.options
	isSilent := !o.Screen && o.Out == io.Discard

	return !isSilent || o.Use == nil || o.UntilHeight > 0
}

// poll returns a snapshot in which the advice of the conditions selects the network.
func (m *networkMonitor) poll(ctx context.Context) *watch.Snapshot {
	state := m.network.State()

	targets := state.Network
	targets.Flags = m.network.Journal.Flags()
	if state.Genesis != nil {
		targets.Origin = state.Genesis.Origin
	}

	return m.watcher.Poll(ctx, targets)
}

func pollInterval(s *watch.Snapshot) time.Duration {
	if s.Starting && !s.Manifest.Spec.Hibernate {
		return supervisor.PollInterval(len(s.Nodes))
	}

	return watch.PollInterval(len(s.Nodes))
}

func (m *networkMonitor) timeoutError() error {
	reason := "no validator has started"
	if m.last != nil {
		reason = fmt.Sprintf("the chain is at height %d", m.last.Status.Height)
		if ready := meta.FindStatusCondition(m.last.Status.Conditions, v1alpha1.ConditionReady); ready != nil && ready.Status != metav1.ConditionTrue {
			reason += ": " + ready.Message
		}
	}
	return fmt.Errorf("timeout of %v for height %d: %s%s",
		m.options.Timeout, m.options.UntilHeight, reason, m.network.ProgramNote())
}
