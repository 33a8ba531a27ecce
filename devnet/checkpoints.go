package devnet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/devnet/internal/plan"
	"github.com/posnet/posnet/devnet/internal/readiness"
	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/devnet/validator"
	"github.com/posnet/posnet/devnet/watch"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
)

// checkpointDriver saves and restores the checkpoints of a running network. It implements localnet.Checkpoints, and is
// safe for concurrent use: each method holds the lock of the controls, as edits and resets do.
type checkpointDriver struct {
	controls *controls
	network  *Network
	store    checkpoint.Store

	// hosts has the addresses at each checkpoint of this run. Those of an earlier run depend on its flags.
	hosts map[string]map[string]topology.HostConfig
}

func newCheckpointDriver(c *controls) *checkpointDriver {
	return &checkpointDriver{
		controls: c, network: c.Network, store: checkpoint.NewStore(c.dir), hosts: map[string]map[string]topology.HostConfig{},
	}
}

func (d *checkpointDriver) List(context.Context) (localnet.CheckpointList, error) {
	d.controls.mu.Lock()
	defer d.controls.mu.Unlock()

	return d.store.List(), nil
}

func (d *checkpointDriver) Delete(_ context.Context, name string) error {
	d.controls.mu.Lock()
	defer d.controls.mu.Unlock()

	delete(d.hosts, name)
	return d.store.Delete(name)
}

func (d *checkpointDriver) Save(_ context.Context, name string) (saved localnet.CheckpointResult, err error) {
	d.controls.mu.Lock()
	defer d.controls.mu.Unlock()

	draft, err := d.store.Begin(name)
	if err != nil {
		return saved, err
	}
	defer draft.Discard()

	n := d.network
	var moment lifecycle.CheckpointMoment
	d.awaitVoters(&moment)

	var hosts map[string]topology.HostConfig
	err = d.controls.faults.holdDuring(func(faults lifecycle.FaultState) error {
		moment.Faults = faults

		return n.exclusive(func() (err error) {
			hosts = maps.Clone(n.hosts)
			moment.Network = n.Targets()
			moment.HasRestarted, err = d.copyFiles(draft)
			return err
		})
	})
	if err != nil {
		return saved, err
	}

	saved, err = draft.Commit(checkpoint.Nodes{
		Network: moment.ID, Stopped: moment.StoppedByUser(), Stock: moment.StockNodes(), IsPaused: moment.Manifest.Spec.Paused,
	})
	if err != nil {
		return saved, err
	}
	d.hosts[saved.Name] = hosts
	n.report(n.Name(), fmt.Sprintf("saved checkpoint %s at height %d", saved.Name, saved.Height))

	saved.Warnings = append(saved.Warnings, moment.Warnings()...)
	if !moment.HasRestarted {
		return saved, nil
	}

	if err := d.awaitReady(); err != nil {
		return saved, fmt.Errorf("checkpoint %s is saved, but %w", saved.Name, err)
	}
	return saved, nil
}

// votersTimeout is the time for a validator to begin voting. One that has just joined needs under a second.
const votersTimeout = 2 * time.Second

// awaitVoters observes the nodes until all vote. After a wipe or an edit, one may not yet. A validator that is saved in this state
// takes its votes for lost after each revert.
func (d *checkpointDriver) awaitVoters(moment *lifecycle.CheckpointMoment) {
	ctx := d.controls.ctx
	poller := newStatePoller()
	defer poller.Close()

	for start := time.Now(); ; {
		moment.Observe(poller.Poll(ctx, pollTargets(d.network.Targets())).Statuses())
		if len(moment.NotVoting) == 0 || time.Since(start) >= votersTimeout || !pause.For(ctx, confirmInterval) {
			return
		}
	}
}

// copyFiles stops the nodes only if they never rest, because a restart ends their connections and empties their pools.
func (d *checkpointDriver) copyFiles(draft *checkpoint.Draft) (hasRestarted bool, err error) {
	if err := draft.CopyAtRest(); !errors.Is(err, checkpoint.ErrBusy) {
		return false, err
	}

	n := d.network
	interruptAll(n.validators, validator.ErrKill)
	for _, v := range n.validators {
		_ = n.halt(v, validator.ErrKill) // a node survives a kill, and also a failure just before it
	}

	return true, errors.Join(draft.CopyAtRest(), n.runAll(false))
}

func (d *checkpointDriver) Revert(_ context.Context, name string) (restored localnet.CheckpointResult, err error) {
	d.controls.mu.Lock()
	defer d.controls.mu.Unlock()

	n := d.network
	abandoned := n.Manifest()
	err = d.controls.faults.forgetDuring(func() error {
		return n.exclusive(func() (err error) {
			restored.Checkpoint, err = d.replaceChain(name)
			return err
		})
	})
	if err != nil {
		return restored, err
	}

	n.report(n.Name(), fmt.Sprintf("reverted to checkpoint %s at height %d", name, restored.Height))
	restored.Warnings = d.describeUndoneEdits(abandoned)

	if err := d.awaitReady(); err != nil {
		return restored, fmt.Errorf("the network is back at checkpoint %s, but %w", name, err)
	}
	return restored, nil
}

// replaceChain is like that of a reset. The caller runs exclusively.
func (d *checkpointDriver) replaceChain(name string) (localnet.Checkpoint, error) {
	n := d.network

	var setup *networkSetup
	prepare := func(next *state.NetworkDir) (err error) {
		setup, err = d.plan(next, name)
		return err
	}
	park := func() {
		interruptAll(n.validators, validator.ErrPark)
		n.dropValidators()
	}
	defer d.killUnusedProcesses()

	restored, err := d.store.Revert(name, n.setup.id, prepare, park)
	if err != nil {
		return restored, err
	}

	// The file names the same network id, so the new nodes would follow it. Without nodes, this writes nothing.
	_ = n.faultFiles.set(nil)

	setup.isRestored = true
	setup.stopped = restored.Stopped
	setup.manifest.Spec.Paused = setup.manifest.Spec.Paused || restored.IsPaused // a pause does not store the manifest

	return restored, n.adopt(setup)
}

// killUnusedProcesses ends the parked processes of validators that the checkpoint lacks, or has stopped.
func (d *checkpointDriver) killUnusedProcesses() {
	n := d.network

	var used []string
	for _, v := range n.validators {
		if current := n.stateOf(v); current.IsSupervised {
			used = append(used, n.dir.NodeDir(current.Name))
		}
	}
	n.runner.KillParked(used...)
}

// plan uses the spec of the checkpoint. With the current one, the control loop would repeat later changes of stake.
func (d *checkpointDriver) plan(next *state.NetworkDir, name string) (*networkSetup, error) {
	n := d.network

	saved, err := loadLastManifest(next)
	if err != nil {
		return nil, err
	}
	m := n.withSpec(&saved.Spec)
	m.Spec.API.AllowedHosts = n.Manifest().Spec.API.AllowedHosts // like the addresses, they belong to this run

	hosts, isOfThisRun := d.hosts[name]
	if !isOfThisRun {
		members, err := next.Members()
		if err != nil || len(members) == 0 {
			return nil, errors.Join(fmt.Errorf("checkpoint %s lists no validators", name), err)
		}
		hosts = n.inheritHosts(members)
	}

	return n.planNetwork(next, m, nil, hosts)
}

// describeUndoneEdits warns if the network no longer matches a manifest that the user may have edited.
func (d *checkpointDriver) describeUndoneEdits(abandoned *v1alpha1.PosNetwork) []string {
	differences, err := plan.Differences(&abandoned.Spec, &d.network.Manifest().Spec)
	if err != nil || len(differences) == 0 {
		return nil
	}

	text := fmt.Sprintf("the spec is that of the checkpoint again (%s)", strings.Join(differences, ", "))
	if o := d.controls.options; o.File != nil {
		text += fmt.Sprintf(": %s is unchanged, and applies with its next edit or the next start", o.Source)
	}
	return []string{text}
}

func (d *checkpointDriver) awaitReady() error {
	targets := d.network.Targets()
	runs := func(node watch.Node) bool { return !node.Stopped }
	if targets.Manifest.Spec.Hibernate || !slices.ContainsFunc(targets.Nodes, runs) {
		return nil
	}

	return d.network.await(d.controls.ctx, readiness.NewCheckpointWait(), readyTimeout, func(error) {})
}
