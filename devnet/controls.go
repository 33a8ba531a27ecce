package devnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/node/genesis"
)

// manifestPollInterval is how often the manifest is read. A change is applied when it is unchanged
// for one interval.
const manifestPollInterval = 500 * time.Millisecond

const saveTimeout = time.Minute

// controls change a running network on behalf of the user, and report what they do. They are safe
// for concurrent use.
type controls struct {
	*Network
	options RunOptions
	faults  *faultDriver
	ctx     context.Context          // ends with the network
	notices atomic.Pointer[[]string] // about the files of the last reset

	mu    sync.Mutex // held from reading the files until they are applied
	saved string     // path of the last snapshot; empty: none

	stopServer func() error
	cancel     context.CancelFunc
	wg         sync.WaitGroup
}

// startControls starts watching the manifest, and the server for posnet stop, start, set, reset and down.
func startControls(ctx context.Context, n *Network, o RunOptions, down func()) (*controls, error) {
	c := &controls{Network: n, options: o, faults: newFaultDriver(n)}
	c.ctx, c.cancel = context.WithCancel(ctx)

	var err error
	handlers := localnet.Handlers{
		Stop: c.Stop, Start: c.Start, Reset: c.Reset, Set: c.Set, Info: c.info, Down: down, Faults: c.faults,
		Mine: newMiner(c.ctx, n).mine, Checkpoints: newCheckpointDriver(c), Command: o.RunCommand,
	}
	if c.stopServer, err = localnet.Serve(ctx, n.dir, handlers); err != nil {
		c.cancel()
		return nil, err
	}

	c.wg.Go(func() { c.faults.run(c.ctx) })
	if o.File != nil {
		c.wg.Go(func() { wait.UntilWithContext(c.ctx, c.checkManifest, manifestPollInterval) })
	}

	return c, nil
}

func (c *controls) close() error {
	c.cancel()
	c.wg.Wait()
	return c.stopServer()
}

func (c *controls) info() localnet.Info {
	targets := c.Targets()
	info := localnet.Info{Name: c.Name(), ID: targets.ID, Dir: c.Dir(), PID: os.Getpid()}
	info.IsHibernated = targets.Manifest.Spec.Hibernate
	info.Warnings = ptr.Deref(c.notices.Load(), nil)
	if dev := targets.Manifest.Spec.Ledger.DevAccounts; dev != nil {
		info.DevAccounts = int(dev.Count)
	}

	for _, n := range targets.Nodes {
		node := localnet.Node{Name: n.Name, URL: "ws://" + n.Address + "/ws", Running: n.PID != 0, Archive: n.IsArchive}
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

// Faults implements the optional interface of the screen.
func (c *controls) Faults() (context.Context, livefault.Target) { return c.ctx, c.faults }

// Stop kills a validator. It stays stopped, even if a fault had stopped it first.
func (c *controls) Stop(name string) error {
	c.faults.keepStopped(name)

	return c.Network.Stop(name)
}

// Start starts a validator, and waits until it is ready.
func (c *controls) Start(name string) error {
	if err := c.faults.checkStart(name); err != nil {
		return err
	}
	if err := c.Network.Start(name); err != nil {
		return err
	}

	return c.awaitReady(c.ctx, name, readyTimeout)
}

// Reset starts a new chain with the files as they are now, and waits until it is ready. It has the accounts
// of the snapshot in a file; without a file, those of the manifest.
func (c *controls) Reset(file string) error {
	var snapshot *genesis.Snapshot
	what := "new chain"
	if file != "" {
		var err error
		if snapshot, err = manifest.LoadSnapshot(file); err != nil {
			return err
		}
		what = fmt.Sprintf("new chain with the accounts of %s after block %d", snapshot.Name, snapshot.Height)
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	in, err := c.readInput()
	if err == nil {
		err = c.checkName(in.Network)
	}
	if err != nil {
		return fmt.Errorf("%w; the network is unchanged", err)
	}
	if in.Network.Spec.Hibernate {
		in.Notices = append(in.Notices, "the new chain does not run until spec.hibernate is false")
	}
	c.notices.Store(&in.Notices)

	c.change.Lock()
	c.Network.options.Snapshots = in.Snapshots
	c.change.Unlock()

	if err := c.resetTo(&c.options.withAllowedHosts(in.Network).Spec, snapshot, what); err != nil {
		return err
	}
	c.declareRetention(in.Network)

	return nil
}

// resetTo starts a new chain, reports what it is, and waits until it is ready.
func (c *controls) resetTo(spec *v1alpha1.PosNetworkSpec, snapshot *genesis.Snapshot, what string) error {
	if err := c.faults.forgetDuring(func() error { return c.Network.Reset(spec, snapshot) }); err != nil {
		return err
	}
	c.report(c.Name(), what)

	if spec.Hibernate {
		return nil
	}

	return c.awaitReady(c.ctx, "", readyTimeout)
}

// readInput returns the manifest and the snapshots for a new chain.
func (c *controls) readInput() (*manifest.Input, error) {
	if c.options.File != nil {
		return c.options.File.Read()
	}
	if c.options.Manifest != nil {
		return &manifest.Input{Network: c.options.Manifest, Snapshots: c.options.Snapshots}, nil
	}

	m, err := builtinManifest()
	in := &manifest.Input{Network: m}
	if !isMissing(localnet.DefaultManifest) {
		in.Notices = []string{localnet.DefaultManifest + " is not used, because posnet up started without it: " +
			"run " + c.commands.posnet("down", c.Name()) + ", and start it again with --reset"}
	}

	return in, err
}

// Save writes the accounts of the network to a file next to the network's directory.
func (c *controls) Save() error {
	ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
	defer cancel()
	s, err := c.Snapshot(ctx)
	if err != nil {
		return fmt.Errorf("cannot save the accounts: %w", err)
	}
	name := fmt.Sprintf("%s-%d", s.Name, s.Height)
	path := filepath.Join(filepath.Dir(c.Dir()), name+".yaml")
	if err := atomicfile.Write(path, manifest.EncodeSnapshot(name, s), 0o600); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.saved = path
	c.report(s.Name, fmt.Sprintf("saved %d accounts to %s", len(s.Accounts), path))
	return nil
}

// Restore starts a new chain with the accounts that were saved last.
func (c *controls) Restore() error {
	c.mu.Lock()
	path := c.saved
	c.mu.Unlock()
	if path == "" {
		return errors.New("no accounts are saved: save them first")
	}
	return c.Reset(path)
}

func (c *controls) checkManifest(context.Context) {
	c.mu.Lock()
	defer c.mu.Unlock()

	in, err := c.options.File.ReloadInput()
	if in != nil {
		m, notices := forExistingChain(c.options.Dir, in.Network)
		err = c.applySaved(c.options.withAllowedHosts(m))
		c.noticeUnusedSnapshot(in.Snapshots)
		for _, text := range slices.Concat(in.Notices, notices) {
			c.notice(c.Name(), text)
		}
	}
	if err != nil {
		c.warn(c.Name(), fmt.Errorf("%w; the network is unchanged", err))
	}
}

func (c *controls) checkName(m *v1alpha1.PosNetwork) error {
	if m.Name == c.Name() {
		return nil
	}

	return fmt.Errorf("%s: metadata.name was %s and is now %s: revert it, or stop this network with %s, and start the other one",
		c.options.Source, c.Name(), m.Name, c.commands.posnet("down", c.Name()))
}

// apply applies a manifest if it differs from the current one.
func (c *controls) apply(m *v1alpha1.PosNetwork) error {
	if err := c.checkName(m); err != nil {
		return err
	}

	current := c.Manifest()
	if reflect.DeepEqual(m.Spec, current.Spec) {
		c.report(current.Name, "the manifest is unchanged")
		return nil
	}
	err := c.Apply(&m.Spec)
	if err == nil {
		c.report(current.Name, "applied "+c.options.Source)
	}
	return err
}

// applySaved applies a manifest that the user has saved. The caller holds c.mu.
func (c *controls) applySaved(saved *v1alpha1.PosNetwork) error {
	m, notices := c.retention.onSave(saved, c.Manifest())
	if err := c.apply(m); err != nil {
		return err
	}

	for _, text := range notices {
		c.notice(c.Name(), text)
	}
	c.declareRetention(saved)

	return nil
}

// declareRetention records that of a manifest which was just applied. The caller holds c.mu.
func (c *controls) declareRetention(m *v1alpha1.PosNetwork) {
	c.change.Lock()
	defer c.change.Unlock()

	if err := c.retention.declare(m); err != nil {
		c.warn(c.Name(), err)
	}
}
