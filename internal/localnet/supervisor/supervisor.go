// Package supervisor owns the processes, the ports and the plan of a network on this host. It knows no commands: package
// commands and the driver of network tests call its methods, each of which is one complete change.
//
// A program that starts a network must call validator.Main first in main, or in TestMain, because validators are child
// processes of the same program.
package supervisor

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/genesis"
)

// Options configure a network.
type Options struct {
	Manifest  *v1alpha1.PosNetwork // with defaults
	Source    string               // path of the manifest, for errors
	Snapshots manifest.Snapshots   // for spec.ledger.snapshot of a new network
	Dir       string               // parent of the network's directory
	Reset     bool                 // delete the existing network first
	Ports     ports.Config
	LogLevel  slog.Level
	Pprof     bool               // serve profiles on the metrics port, even if spec.pprof is false; it is not stored
	Warn      func(logs.Warning) // receives warnings of the validators and of the supervisor; must not block; nil: not needed

	// Seed, if set, determines the draws of each chain that this run creates. An existing chain must have the same one.
	Seed *uint64

	// Programs are the paths of other builds of cmd/node, by the name of the validator that runs them. That
	// validator may join later. Each start runs the file as it is then.
	Programs map[string]string

	// OnConnect is called for each connection to the API, Console or Metrics of a watch.Node, and its result when
	// that ends. Connections to its Address do not count. It is called concurrently; nil: not needed.
	OnConnect func(node string) (onClose func())

	// IsDisposable is for a network that is deleted with its test. Its nodes omit fsync, except for those of Programs.
	IsDisposable bool

	// NeedsHostTime refuses a chain whose time is ahead of the host's clock.
	NeedsHostTime bool
}

// Records are the parts of a network that its supervisor shares with the commands. Each is safe for concurrent use.
type Records struct {
	Name      string
	Dir       *state.NetworkDir
	Journal   *logs.Journal
	Retention *stored.RetentionGuard
}

// Supervisor runs a network. Its methods are safe for concurrent use.
type Supervisor struct {
	Records
	// Suspend is validator.WhileSuspended. Tests replace it, to act as a host that cannot suspend processes.
	Suspend func([]validator.Suspendable, func() error) error

	logFile  *logs.File
	launcher *launcher
	isClosed atomic.Bool

	// change serializes the methods that change the network. While one of them runs, the
	// reconciler is stopped.
	change         sync.Mutex
	planner        *planner
	closeError     error
	stopReconciler func()
	loop           *loopState // of the reconciler; nil: none was needed yet

	// mu guards the fields below, and is held only to copy them. Only the reconciler and methods that hold change modify
	// them, and may read them without mu.
	mu         sync.Mutex
	setup      networkSetup
	validators processList // in the order of the manifest, then those that are leaving
	progress   string      // the change that is being made; empty: none
	isBlocked  bool        // waiting does not complete that change
}

// Start starts the processes of all validators, and does not wait for them: see Await. In the background, processes
// that exit are restarted, and the stakes of the manifest are applied to the chain.
func Start(o Options) (*Supervisor, error) {
	if err := o.complete(); err != nil {
		return nil, err
	}

	dir, err := state.Open(o.Dir, o.Manifest.Name)
	if err != nil {
		return nil, err
	}
	if o.IsDisposable {
		dir.OmitSyncs()
	}

	logFile, err := logs.OpenFile(dir.NetworkLogPath(), logs.MaxFileBytes)
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}

	r := NewRecords(o, dir, logFile)
	relays := ports.NewRelays(o.OnConnect)
	s := &Supervisor{Records: r, logFile: logFile, launcher: newLauncher(o, r, relays), stopReconciler: func() {}}
	s.Suspend = validator.WhileSuspended
	s.launcher.checkChain = s.checkChain
	s.planner = &planner{options: o, journal: r.Journal, ports: ports.NewAllocator(o.Ports), relays: relays}

	if err := stored.WriteGitignore(dir); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot keep the private keys out of git: %w", err), s.Close())
	}
	if err := s.startChain(o); err != nil {
		return nil, errors.Join(err, s.Close())
	}

	spec := &s.setup.manifest.Spec
	s.Journal.Notice(s.Name, stored.UnusedSnapshot(s.setup.genesis, spec, o.Snapshots, s.Journal.CommandLines)...)
	if o.Source == stored.BuiltinSource {
		s.Journal.Notice(s.Name, stored.KeptSettings(s.setup.genesis, spec, s.Journal.CommandLines)...)
	}
	s.startReconciler()

	return s, nil
}

// NewRecords returns those of a network in a directory.
func NewRecords(o Options, dir *state.NetworkDir, log io.Writer) Records {
	lines := admin.LinesFor(o.Dir, o.Manifest.Name)

	return Records{
		Name:      o.Manifest.Name,
		Dir:       dir,
		Journal:   logs.NewJournal(log, o.Warn, lines),
		Retention: stored.NewRetentionGuard(dir, o.Manifest, o.Source, lines),
	}
}

// complete checks the options, and adds their defaults.
func (o *Options) complete() (err error) {
	if o.Warn == nil {
		o.Warn = func(logs.Warning) {}
	}
	if err := plan.CheckRules(o.Source, &o.Manifest.Spec); err != nil {
		return err
	}
	if o.Programs, err = validator.ResolvePrograms(o.Programs); err != nil {
		return err
	}

	isStock := func(name string) bool { return o.Programs[name] == "" }
	if slices.ContainsFunc(topology.ValidatorNames(&o.Manifest.Spec), isStock) {
		return validator.CheckMain()
	}
	return nil
}

// startChain starts the nodes of a new chain, or continues the stored one.
func (s *Supervisor) startChain(o Options) error {
	if o.Reset {
		return s.replaceChain(s.reset(o.Manifest, nil))
	}

	m, notices := s.Retention.AtStart(o.Manifest)
	notices = append(notices, stored.ChangedMembers(s.Dir, m, o.Source, s.Journal.CommandLines)...)
	if err := s.update(m); err != nil {
		return err
	}

	s.Journal.Notice(s.Name, notices...)
	return nil
}

// StartErrors receives an error if the first start of a validator fails.
func (s *Supervisor) StartErrors() <-chan error { return s.launcher.startErrors }

// State is a copy of what a supervisor knows.
type State struct {
	watch.Network
	Genesis   *genesis.Genesis // must not be modified
	Processes []ProcessState   // in the order of Nodes
	IsBlocked bool             // waiting does not complete the change in Progress
	IsClosed  bool
}

// State does not wait for a change that is being made.
func (s *Supervisor) State() State {
	s.mu.Lock()
	validators := s.validators
	current := State{Genesis: s.setup.genesis, IsBlocked: s.isBlocked, IsClosed: s.isClosed.Load()}
	current.Network = watch.Network{
		ID: s.setup.id, Manifest: s.setup.manifest, Authority: s.setup.authority, Reverts: s.setup.reverts, Progress: s.progress,
		Links: s.setup.topology.Links,
	}
	s.mu.Unlock()

	for _, v := range validators {
		p := v.state()
		current.Processes = append(current.Processes, p)
		current.Nodes = append(current.Nodes, p.Node)
	}
	return current
}

// Manifest returns a copy of the current manifest.
func (s *Supervisor) Manifest() *v1alpha1.PosNetwork { return s.State().Manifest.DeepCopy() }

// SetFaultFile gives all nodes a fault file, also those that start later. An empty one is deleted.
func (s *Supervisor) SetFaultFile(f faultfile.File) error {
	return s.launcher.faultFiles.set(f.Encode(s.State().ID))
}

// Close stops all validators and unlocks the directory. Further calls return the same result.
func (s *Supervisor) Close() error {
	s.change.Lock()
	defer s.change.Unlock()
	if s.isClosed.Swap(true) {
		return s.closeError
	}

	s.stopReconciler()
	s.closeError = errors.Join(s.launcher.closeAll(s.validators), s.logFile.Close(), s.Dir.Close())
	s.launcher.runner.KillParked()
	s.planner.ports.Close()
	s.planner.relays.Close()

	return s.closeError
}
