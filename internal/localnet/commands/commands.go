// Package commands changes a running network on behalf of the user, and reports what it does. It serves posnet stop, start,
// set, reset, fault, mine, checkpoint and revert, the keys of the live screen, and the manifest that the user saves.
//
// A command takes its turn, changes the network through a Supervisor, and waits for the effect. turns.go says which
// commands exclude each other.
package commands

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/config/faultfile"
)

// Supervisor is what commands need of a supervisor.Supervisor.
type Supervisor interface {
	State() supervisor.State
	Await(ctx context.Context, w *readiness.Wait, timeout time.Duration, report func(reason error)) error

	Stop(name string) error
	Start(name string) error
	Wipe(name string) error
	SetFaultFile(faultfile.File) error

	Apply(*v1alpha1.PosNetworkSpec) error
	Reset(supervisor.NewChain) error
	Revert(name string) (admin.Checkpoint, error)
	CopyTo(supervisor.Draft) (copied watch.Network, hasRestarted bool, err error)
}

// nodeAccess has the requests that commands send to the nodes themselves.
type nodeAccess struct {
	poll  func(context.Context, watch.Network) *nodemonitor.Snapshot
	watch func(context.Context, watch.Network) *watch.Snapshot // also orders the faults; it needs theFaults
	mine  func(context.Context, mining.Progress, mining.Options) error
	close func()
}

// environment is what all commands share.
type environment struct {
	supervisor.Records
	network  Supervisor
	nodes    nodeAccess
	turns    *turns
	lifetime context.Context // ends with the network
}

// awaitReady waits until clients can use the node with a name. See readiness.NewWait.
func (e *environment) awaitReady(ctx context.Context, name string) error {
	return e.network.Await(ctx, readiness.NewWait(name), supervisor.ReadyTimeout, func(error) {})
}

// untilShutdown returns a context that also ends with the network.
func (e *environment) untilShutdown(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(e.lifetime, func() { cancel(errors.New("the network was stopped")) })

	return ctx, func() {
		stop()
		cancel(nil)
	}
}

// Commands are those of one network. They are safe for concurrent use.
type Commands struct {
	env    *environment
	faults *faultDriver
	editor *editor
	miner  *miner

	cancel context.CancelFunc
	wg     sync.WaitGroup
}

// Start begins to watch the manifest, and to renew faults. The commands end with ctx. The caller must close them.
func Start(ctx context.Context, s *supervisor.Supervisor, source Source) *Commands {
	watcher := watch.New(time.Now())
	nodes := nodeAccess{poll: supervisor.Poll, watch: watcher.Poll, mine: mining.Run, close: watcher.Close}

	return start(ctx, &environment{Records: s.Records, network: s, nodes: nodes}, source)
}

func start(ctx context.Context, env *environment, source Source) *Commands {
	ctx, cancel := context.WithCancel(ctx)
	env.lifetime = ctx
	env.turns = &turns{lifetime: ctx, network: env.network}

	c := &Commands{env: env, faults: newFaultDriver(env), miner: &miner{environment: env}, cancel: cancel}
	c.editor = &editor{environment: env, source: source, faults: c.faults}

	c.wg.Go(c.faults.run)
	if source.File != nil {
		c.wg.Go(func() { wait.UntilWithContext(ctx, c.editor.checkManifest, manifestPollInterval) })
	}
	return c
}

// Close ends the commands that run, and returns when none changes the network.
func (c *Commands) Close() {
	c.cancel()
	c.wg.Wait()

	last := c.env.turns.enqueue(theSpec | theFaults | theConfirmation | theMiner)
	<-last.granted
	defer last.end()

	c.env.nodes.close()
	c.miner.connections.Close()
}

// Handlers returns the commands for admin.Serve.
func (c *Commands) Handlers() admin.Handlers {
	store := checkpoint.NewStore(c.env.Dir, c.env.Journal.CommandLines)
	checkpoints := &checkpointDriver{environment: c.env, faults: c.faults, source: c.editor.source, store: store}
	attachments := &attachmentDriver{checkpoints: checkpoints}

	return admin.Handlers{
		Lines:       c.env.Journal.CommandLines,
		Info:        c.Info,
		Stop:        c.faults.stopValidator,
		Start:       c.faults.startValidator,
		Faults:      c.faults,
		Reset:       c.editor.reset,
		Set:         c.editor.set,
		Mine:        c.miner.mine,
		Advance:     c.miner.advance,
		Checkpoints: checkpoints,
		Attach:      attachments.attach,
		Exits:       c.exits,
	}
}

// exits is an admin.ExitsFunc.
func (c *Commands) exits() map[string]string {
	reasons := map[string]string{}
	for _, p := range c.env.network.State().Processes {
		if p.IsSupervised && p.LastCrash != nil {
			reasons[p.Name] = p.LastCrash.Error()
		}
	}
	return reasons
}

// Info describes the network.
func (c *Commands) Info() admin.Info {
	targets := c.env.network.State()
	info := admin.Info{Name: c.env.Name, ID: targets.ID, Dir: c.env.Dir.Path(), PID: os.Getpid()}
	info.IsHibernated = targets.Manifest.Spec.Hibernate
	info.Warnings = ptr.Deref(c.editor.resetNotices.Load(), nil)
	if dev := targets.Manifest.Spec.Ledger.DevAccounts; dev != nil {
		info.DevAccounts = int(dev.Count)
	}

	for _, n := range targets.Nodes {
		node := admin.Node{Name: n.Name, URL: "ws://" + n.Address + "/ws", Running: n.PID != 0, Archive: n.IsArchive}
		if n.Stopped {
			node.LastHeight = n.LastHeight
		}

		info.Nodes = append(info.Nodes, node)
		if node.Running && info.URL == "" {
			info.URL = node.URL
		}
	}

	return info
}
