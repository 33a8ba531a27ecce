package commands

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// checkpointDriver saves and restores the checkpoints of a running network. It implements admin.Checkpoints.
type checkpointDriver struct {
	*environment
	faults *faultDriver
	source Source
	store  checkpoint.Store

	helpers helperList
}

func (d *checkpointDriver) List(ctx context.Context) (all admin.CheckpointList, err error) {
	err = d.turns.during(ctx, toUseCheckpoints, func() error {
		all = d.store.List()
		return nil
	})
	return all, err
}

func (d *checkpointDriver) Delete(ctx context.Context, name string) error {
	return d.turns.during(ctx, toUseCheckpoints, func() error { return d.store.Delete(name) })
}

func (d *checkpointDriver) Save(ctx context.Context, name string) (saved admin.CheckpointResult, err error) {
	t, err := d.turns.take(ctx, toSaveCheckpoint)
	if err != nil {
		return saved, err
	}
	defer t.end()

	draft, err := d.store.Begin(name)
	if err != nil {
		return saved, err
	}
	defer draft.Discard()

	var moment lifecycle.CheckpointMoment
	d.awaitVoters(t, &moment)
	moment.Faults = d.faults.state
	moment.Faults.Held = slices.Clone(moment.Faults.Held)
	if moment.Network, moment.HasRestarted, err = d.network.CopyTo(draft); err != nil {
		return saved, err
	}
	t.release(theFaults | theConfirmation)

	saved, err = draft.Commit(checkpoint.Nodes{
		Network: moment.ID, Stopped: moment.StoppedByUser(), Stock: moment.StockNodes(), IsPaused: moment.Manifest.Spec.Paused,
	})
	if err != nil {
		return saved, err
	}
	d.Journal.Report(d.Name, fmt.Sprintf("saved checkpoint %s at height %d", saved.Name, saved.Height))

	saved.Warnings = append(saved.Warnings, moment.Warnings()...)
	if !moment.HasRestarted {
		return saved, nil
	}

	if err := d.awaitNodes(); err != nil {
		return saved, fmt.Errorf("checkpoint %s is saved, but %w", saved.Name, err)
	}
	return saved, nil
}

// votersTimeout is the time for a validator to begin voting. One that has just joined needs under a second.
const votersTimeout = 2 * time.Second

// awaitVoters observes the nodes until all vote. After a wipe or an edit, one may not yet. A validator that is saved in this state
// takes its votes for lost after each revert.
func (d *checkpointDriver) awaitVoters(t *turn, moment *lifecycle.CheckpointMoment) {
	for start := time.Now(); ; t.yieldFaults() {
		moment.Observe(d.nodes.poll(d.lifetime, d.network.State().Network).Statuses())
		if len(moment.NotVoting) == 0 || time.Since(start) >= votersTimeout || !pause.For(d.lifetime, confirmInterval) {
			return
		}
	}
}

func (d *checkpointDriver) Revert(ctx context.Context, name string) (admin.CheckpointResult, error) {
	return d.revertIf(ctx, name, (*testProcesses).checkRevert)
}

// revertIf reverts unless check objects. No test process can attach between the two.
func (d *checkpointDriver) revertIf(
	ctx context.Context, name string, check func(*testProcesses) error,
) (restored admin.CheckpointResult, err error) {
	t, err := d.turns.take(ctx, toReplaceChain)
	if err != nil {
		return restored, err
	}
	defer t.end()

	abandoned := d.network.State().Manifest
	err = d.faults.forgetAfter(func() (err error) {
		d.helpers.with(func(p *testProcesses) {
			if err = check(p); err == nil {
				restored.Checkpoint, err = d.network.Revert(name)
			}
		})
		return err
	})
	if err != nil {
		return restored, err
	}
	t.release(theFaults | theConfirmation) // the user may have to stop a node that does not become ready

	d.Journal.Report(d.Name, fmt.Sprintf("reverted to checkpoint %s at height %d", name, restored.Height))
	if _, isOfTest := admin.Host(ctx); !isOfTest { // a test reverts in order to undo its settings
		restored.Warnings = d.describeUndoneEdits(abandoned)
	}

	if err := d.awaitNodes(); err != nil {
		return restored, fmt.Errorf("the network is back at checkpoint %s, but %w", name, err)
	}
	return restored, nil
}

// describeUndoneEdits warns if the network no longer matches a manifest that the user may have edited.
func (d *checkpointDriver) describeUndoneEdits(abandoned *v1alpha1.PosNetwork) []string {
	differences, err := plan.Differences(&abandoned.Spec, &d.network.State().Manifest.Spec)
	if err != nil || len(differences) == 0 {
		return nil
	}

	text := fmt.Sprintf("the spec is that of the checkpoint again (%s)", strings.Join(differences, ", "))
	if d.source.File != nil {
		text += fmt.Sprintf(": %s is unchanged, and applies with its next edit or the next start", d.source.Name)
	}
	return []string{text}
}

func (d *checkpointDriver) awaitNodes() error {
	targets := d.network.State()
	runs := func(node watch.Node) bool { return !node.Stopped }
	if targets.Manifest.Spec.Hibernate || !slices.ContainsFunc(targets.Nodes, runs) {
		return nil
	}

	return d.network.Await(d.lifetime, readiness.NewCheckpointWait(), supervisor.ReadyTimeout, func(error) {})
}
