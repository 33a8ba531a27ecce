// Package localnet runs the network of a manifest on one host. Each validator is a process with
// its own data directory and ports, and connects to the others over TCP, like the pods of a
// cluster. Devnet and operator share the planning of the network and the evaluation of its
// status.
//
// Up runs a network with a user interface. Start returns a Network for programs and tests:
//
//	network, err := localnet.Start(localnet.Options{Manifest: manifest, Dir: dir, Ports: localnet.Ports{Host: "127.0.0.1"}})
//	defer network.Close()
//	err = network.WaitReady(ctx)
//	err = network.Stop("bob")   // SIGKILL
//	err = network.Start("bob")
//	err = network.Apply(&spec)  // like kubectl apply
//
// The program that uses this package must call validator.Main first in main, or in TestMain,
// because validators are child processes of the same program. The tests of an application
// need only package posnettest.
package localnet

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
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
	Warn      func(logs.Warning) // receives warnings of the validators and of this package; must not block; nil: not needed

	// Programs are the paths of other builds of cmd/node, by the name of the validator that runs them. That
	// validator may join later. Each start runs the file as it is then.
	Programs map[string]string

	// OnConnect is called for each connection to the API, Console or Metrics of a watch.Node, and its result when
	// that ends. Connections to its Address do not count. It is called concurrently; nil: not needed.
	OnConnect func(node string) (onClose func())

	// IsDisposable is for a network that is deleted with its test. Its nodes omit fsync, except for those of Programs.
	IsDisposable bool
}

// Ports configures the listeners of a network. Port 0 stands for any free port.
type Ports struct {
	Host    string // of the client API and the console; p2p and metrics listen on 127.0.0.1
	API     int    // of the first validator; the others have the next ports
	P2P     int    // of the first validator; the others have the next ports
	Console int    // of the first validator, and of any successor if it leaves
	Metrics int    // of the same validator as Console
}

// DefaultPorts returns the documented ports.
func DefaultPorts() Ports {
	return Ports{Host: ports.Loopback, API: 9000, P2P: 9200, Console: 9090, Metrics: 9464}
}

// Network is a running network. Its methods are safe for concurrent use.
type Network struct {
	supervisor *supervisor.Supervisor
}

// Start starts the processes of all validators, and does not wait: see WaitReady. In the
// background, processes that exit are restarted, and the stakes of the manifest are applied to the
// chain.
func Start(o Options) (*Network, error) {
	s, err := supervisor.Start(supervisor.Options{
		Manifest: o.Manifest, Source: o.Source, Snapshots: o.Snapshots, Dir: o.Dir, Reset: o.Reset, Ports: ports.Config(o.Ports),
		LogLevel: o.LogLevel, Pprof: o.Pprof, Warn: o.Warn, Programs: o.Programs, OnConnect: o.OnConnect, IsDisposable: o.IsDisposable,
	})
	if err != nil {
		return nil, err
	}
	return &Network{supervisor: s}, nil
}

// StartErrors receives an error if the first start of a validator fails after Start.
func (n *Network) StartErrors() <-chan error { return n.supervisor.StartErrors() }

// Dir returns the absolute path of the network's directory.
func (n *Network) Dir() string { return n.supervisor.Dir.Path() }

// Name returns the name of the network.
func (n *Network) Name() string { return n.supervisor.Name }

// Manifest returns a copy of the current manifest.
func (n *Network) Manifest() *v1alpha1.PosNetwork { return n.Targets().Manifest.DeepCopy() }

// Validators returns the validators with their client addresses, in the order of the manifest.
// Validators that are leaving the chain come last.
func (n *Network) Validators() []watch.Node { return n.Targets().Nodes }

// Targets returns the current state for a watch.Watcher, which determines the status of the network.
// Progress is empty when the manifest has been applied to all validators and to the chain.
func (n *Network) Targets() watch.Network { return n.supervisor.State().Network }

// Processes returns the starts and the unexpected exits of each validator. Exits count across starts.
func (n *Network) Processes() map[string]nettest.Process {
	processes := map[string]nettest.Process{}
	for _, p := range n.supervisor.State().Processes {
		if p.Stopped {
			p.History.Instance = ""
		}
		processes[p.Name] = p.History
	}

	return processes
}

// Transitions returns the newest exits and starts of each validator, the oldest first. The lists must not be modified.
func (n *Network) Transitions() map[string][]nettest.Transition {
	transitions := map[string][]nettest.Transition{}
	for _, p := range n.supervisor.State().Processes {
		transitions[p.Name] = p.Transitions
	}

	return transitions
}

// WaitReady waits until all nodes that are not stopped have caught up, and a quorum votes. It fails if such a node
// exits, when ctx ends, and after three minutes in which no node catches up. It does not wait for an archive whose next
// block all nodes have pruned.
func (n *Network) WaitReady(ctx context.Context) error {
	if n.supervisor.State().IsClosed {
		return supervisor.ErrClosed
	}

	err := n.awaitReady(ctx, "", supervisor.ReadyTimeout)
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("network %s is not ready: %w", n.Name(), context.Cause(ctx))
	}
	return err
}

// awaitReady waits as readiness.NewWait does. It does not wait for changes of stake, because their blocks can take until
// the user mines them.
func (n *Network) awaitReady(ctx context.Context, name string, timeout time.Duration) error {
	return n.supervisor.Await(ctx, readiness.NewWait(name), timeout, func(error) {})
}

// Stop kills the process of a validator with SIGKILL, and returns when it has exited. The validator
// is offline until Start. It is no error if it is stopped already.
func (n *Network) Stop(name string) error { return n.supervisor.Stop(name) }

// Start starts a stopped validator, or one that waits for its restart after an exit. It does not
// wait until the validator is ready. It is no error if it runs already.
func (n *Network) Start(name string) error { return n.supervisor.Start(name) }

// Wipe deletes the blocks and votes of a stopped validator, like the loss of its disk. It keeps its keys.
func (n *Network) Wipe(name string) error { return n.supervisor.Wipe(name) }

// Apply changes the spec of the running network, with the result of kubectl apply in a cluster. It
// returns when new validators have been started. In the background, validators restart one at a
// time if their configuration has changed, and then the stakes of the chain change; see
// Targets. The spec must have defaults and be valid, see package manifest. If it changes a field
// that no running network can change, the error says so, and nothing changes.
func (n *Network) Apply(spec *v1alpha1.PosNetworkSpec) error { return n.supervisor.Apply(spec) }

// Reset replaces the network by a new one with the same addresses. It deletes the chain, the keys
// and the logs. All fields of the spec can change; nil: none does. The new network starts with the
// accounts of the snapshot; nil: with those of the spec.
func (n *Network) Reset(spec *v1alpha1.PosNetworkSpec, snapshot *genesis.Snapshot) error {
	return n.supervisor.Reset(supervisor.NewChain{Spec: spec, Snapshot: snapshot})
}

// SetStartFaults sets the faults with which nodes start from now on, by name. It is for the driver of a test, which
// must still order and renew them.
func (n *Network) SetStartFaults(orders map[string]message.Faults) error {
	return n.supervisor.SetFaultFile(faultfile.FromOrders(orders))
}

// MaxStateBytes limits the size of a state that is saved on this host. In addition to the accounts, it
// contains the ids of recent unsigned records. The largest one needs 4 GB of memory.
const MaxStateBytes = supervisor.MaxStateBytes

// Snapshot returns the current accounts of the network. It needs one running validator, and no
// quorum.
func (n *Network) Snapshot(ctx context.Context) (*genesis.Snapshot, error) {
	return supervisor.FetchSnapshot(ctx, n.Targets())
}

// Close stops all validators and unlocks the directory. Further calls return the same result.
func (n *Network) Close() error { return n.supervisor.Close() }
