// Package devnet runs the network of a manifest on one host. Each validator is a process with
// its own data directory and ports, and connects to the others over TCP, like the pods of a
// cluster. Devnet and operator share the planning of the network and the evaluation of its
// status.
//
// Up runs a network with a user interface. Start returns a Network for programs and tests:
//
//	network, err := devnet.Start(devnet.Options{Manifest: manifest, Dir: dir, Ports: devnet.Ports{Host: "127.0.0.1"}})
//	defer network.Close()
//	err = network.WaitReady(ctx)
//	err = network.Stop("bob")   // SIGKILL
//	err = network.Start("bob")
//	err = network.Apply(&spec)  // like kubectl apply
//
// The program that uses this package must call validator.Main first in main, or in TestMain,
// because validators are child processes of the same program. The tests of an application
// need only package posnettest.
package devnet

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/internal/plan"
	"github.com/posnet/posnet/devnet/logs"
	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/devnet/validator"
	"github.com/posnet/posnet/devnet/watch"
	"github.com/posnet/posnet/internal/localnet/nodeprogram"
)

// Options configure a network.
type Options struct {
	Manifest  *v1alpha1.PosNetwork // with defaults
	Source    string               // path of the manifest, for errors
	Snapshots manifest.Snapshots   // for spec.ledger.snapshot of a new network
	Dir       string               // parent of the network's directory
	Reset     bool                 // delete the existing network first
	Ports     Ports
	LogLevel  slog.Level
	Pprof     bool               // serve profiles on the metrics port, even if spec.pprof is false; it is not stored
	Warn      func(logs.Warning) // receives warnings of the validators and of devnet; must not block; nil: not needed

	// Programs are the paths of other builds of cmd/node, by the name of the validator that runs them. That
	// validator may join later. Each start runs the file as it is then.
	Programs map[string]string

	// OnConnect is called for each connection to the API, Console or Metrics of a watch.Node, and its result when
	// that ends. Connections to its Address do not count. It is called concurrently; nil: not needed.
	OnConnect func(node string) (onClose func())

	// IsDisposable is for a network that is deleted with its test. Its nodes omit fsync, except for those of Programs.
	IsDisposable bool
}

// Network is a running network. Its methods are safe for concurrent use.
type Network struct {
	options     Options
	dir         *state.NetworkDir
	lanIP       string     // of this host, for clients on other hosts
	startErrors chan error // buffers the first error
	logFile     *logs.File
	log         *slog.Logger // of changes by the user, and of exits
	faultFiles  faultFiles
	relays      *relays
	runner      validator.Runner
	noticeLog   noticeLog
	commands    commandLines

	// change serializes the methods that change the network. While one of them runs, the
	// reconciler is stopped.
	change         sync.Mutex
	closed         bool
	closeError     error
	stopReconciler func()
	loop           *loopState // of the reconciler; nil: none was needed yet
	// hosts are the addresses of the validators, which they keep.
	hosts     map[string]topology.HostConfig
	reserved  portReservations // of the free ports in hosts
	retention *retentionGuard

	// mu guards the fields below. Only the reconciler and methods that hold change modify them,
	// and may read them without mu.
	mu         sync.Mutex
	setup      *networkSetup
	validators []*validatorProcess // in the order of the manifest, then those that are leaving
	progress   string              // the change that is being made; empty: none
	isBlocked  bool                // waiting does not complete that change
}

// Start starts the processes of all validators, and does not wait: see WaitReady. In the
// background, processes that exit are restarted, and the stakes of the manifest are applied to the
// chain.
func Start(o Options) (*Network, error) {
	if o.Warn == nil {
		o.Warn = func(logs.Warning) {}
	}
	if err := plan.CheckRules(o.Source, &o.Manifest.Spec); err != nil {
		return nil, err
	}

	var err error
	if o.Programs, err = nodeprogram.Resolve(o.Programs); err != nil {
		return nil, err
	}

	isStock := func(name string) bool { return o.Programs[name] == "" }
	if err := validator.CheckMain(); err != nil && slices.ContainsFunc(topology.ValidatorNames(&o.Manifest.Spec), isStock) {
		return nil, err
	}

	dir, err := state.Open(o.Dir, o.Manifest.Name)
	if err != nil {
		return nil, err
	}
	if o.IsDisposable {
		dir.OmitSyncs()
	}

	n := &Network{options: o, dir: dir, startErrors: make(chan error, 1), stopReconciler: func() {}}
	n.commands = commandLines{dir: o.Dir, network: o.Manifest.Name}
	n.retention = newRetentionGuard(o, dir, n.commands)
	n.runner.IsDisposable = o.IsDisposable
	n.reserved = portReservations{}
	n.relays = newRelays(o.OnConnect)
	if ip := net.ParseIP(strings.Trim(o.Ports.Host, "[]")); ip.IsUnspecified() {
		n.lanIP = findLANIP()
	}
	if n.logFile, err = logs.OpenFile(dir.NetworkLogPath(), logs.MaxFileBytes); err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	n.log = slog.New(slog.NewJSONHandler(n.logFile, nil))

	if err := writeGitignore(dir); err != nil {
		n.notice(n.Name(), fmt.Sprintf("git does not ignore the private keys: %v", err))
	}

	if err := n.startChain(); err != nil {
		return nil, errors.Join(err, n.Close())
	}

	n.noticeUnusedSnapshot(o.Snapshots)
	n.noticeKeptSettings()
	n.startReconciler()

	return n, nil
}

// startChain starts the nodes of a new chain, or continues the stored one.
func (n *Network) startChain() error {
	if n.options.Reset {
		return n.replaceChain(n.options.Manifest, nil)
	}

	m, notices := n.retention.atStart(n.options.Manifest)
	notices = append(notices, n.memberNotices(m)...)
	if err := n.update(m); err != nil {
		return err
	}

	for _, text := range notices {
		n.notice(n.Name(), text)
	}
	return nil
}

// StartErrors receives an error if the first start of a validator fails after Start.
func (n *Network) StartErrors() <-chan error { return n.startErrors }

// Dir returns the absolute path of the network's directory.
func (n *Network) Dir() string { return n.dir.Path() }

// Name returns the name of the network.
func (n *Network) Name() string { return n.options.Manifest.Name }

// Manifest returns a copy of the current manifest.
func (n *Network) Manifest() *v1alpha1.PosNetwork { return n.Targets().Manifest.DeepCopy() }

// Validators returns the validators with their client addresses, in the order of the manifest.
// Validators that are leaving the chain come last.
func (n *Network) Validators() []watch.Node { return n.Targets().Nodes }

// Targets returns the current state for a watch.Watcher, which determines the status of the network.
// Progress is empty when the manifest has been applied to all validators and to the chain.
func (n *Network) Targets() watch.Network {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := watch.Network{ID: n.setup.id, Manifest: n.setup.manifest, Authority: n.setup.authority, Progress: n.progress}
	w.Reverts = n.setup.reverts
	for _, v := range n.validators {
		w.Nodes = append(w.Nodes, v.node)
	}
	return w
}

// Processes returns the starts and the unexpected exits of each validator. Exits count across starts.
func (n *Network) Processes() map[string]testrun.Process {
	n.mu.Lock()
	defer n.mu.Unlock()

	processes := map[string]testrun.Process{}
	for _, v := range n.validators {
		p := v.history
		if v.node.Stopped {
			p.Instance = ""
		}
		processes[v.node.Name] = p
	}

	return processes
}

// Transitions returns the newest exits and starts of each validator, the oldest first. The lists must not be modified.
func (n *Network) Transitions() map[string][]testrun.Transition {
	n.mu.Lock()
	defer n.mu.Unlock()

	transitions := map[string][]testrun.Transition{}
	for _, v := range n.validators {
		transitions[v.node.Name] = v.transitions
	}

	return transitions
}

// Close stops all validators and unlocks the directory. Further calls return the same result.
func (n *Network) Close() error {
	n.change.Lock()
	defer n.change.Unlock()
	if n.closed {
		return n.closeError
	}
	n.closed = true
	n.stopReconciler()
	n.closeError = errors.Join(n.closeAll(n.validators), n.logFile.Close(), n.dir.Close())
	n.runner.KillParked()
	n.reserved.releaseExcept(nil)
	n.relays.reserved.releaseExcept(nil)
	return n.closeError
}

func (n *Network) findValidator(name string) *validatorProcess {
	i := slices.IndexFunc(n.validators, func(v *validatorProcess) bool { return v.node.Name == name })
	if i < 0 {
		return nil
	}
	return n.validators[i]
}

// report logs and shows an event that the user has caused. name is that of a validator or of the
// network.
func (n *Network) report(name, text string) {
	n.log.Info(text, "name", name)
	n.options.Warn(logs.Warning{Node: name, Time: time.Now(), Info: true, Text: text})
}

// notice logs and shows a warning.
func (n *Network) notice(name, text string) {
	n.log.Warn(text, "name", name)
	n.noticeLog.add(name + ": " + text)
	n.options.Warn(logs.Warning{Node: name, Time: time.Now(), Text: text})
}

// warn logs and shows an error. It can have several lines.
func (n *Network) warn(name string, err error) {
	text := strings.Join(strings.Fields(err.Error()), " ")
	n.log.Error(text, "name", name)
	n.options.Warn(logs.Warning{Node: name, Time: time.Now(), Error: true, Text: text})
}
