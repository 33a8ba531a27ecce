package commands

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/health/catchup"
)

// progressInterval is how often posnet set looks at the progress of its change.
const progressInterval = 100 * time.Millisecond

// settingsChange is one call of posnet set. It changes no file.
type settingsChange struct {
	*editor
	notices  *logs.NoticeReader
	report   func(admin.SetProgress)
	isOfTest bool
}

// set is an admin.SetFunc.
func (e *editor) set(ctx context.Context, s admin.Settings, report func(admin.SetProgress)) error {
	ctx, cancel := e.untilShutdown(ctx)
	defer cancel()

	change := settingsChange{editor: e, notices: e.Journal.FollowNotices(), report: report, isOfTest: s.IsOfTest}
	applied, err := change.apply(ctx, s)
	if err != nil {
		return err
	}

	change.show("applying the settings")
	if s.NoWait {
		return nil
	}

	if err := change.await(ctx); err != nil {
		return err
	}
	return plan.CheckKept(applied, e.network.State().Manifest, s.Edits, s.Remove, e.Journal.CommandLines)
}

func (s settingsChange) show(state string) {
	s.report(admin.SetProgress{State: state, Notices: s.notices.Next()})
}

// apply returns the manifest that the network then has.
func (s settingsChange) apply(ctx context.Context, settings admin.Settings) (*v1alpha1.PosNetwork, error) {
	needs := toSet
	if settings.Reset {
		needs = toReplaceChain
	}
	t, err := s.turns.take(ctx, needs)
	if err != nil {
		return nil, err
	}
	defer t.end()

	current := s.network.State()
	next, err := plan.MergeSettings(current.Manifest.DeepCopy(), settings.Edits, settings.Remove)
	if err != nil {
		return nil, err
	}

	if settings.Reset {
		err = s.resetTo(t, supervisor.NewChain{Spec: &next.Spec}, "new chain with the settings of posnet set")
	} else {
		err = s.applyToChain(current, next)
	}
	if err != nil {
		return nil, err
	}

	for _, name := range plan.AddedValidators(&current.Manifest.Spec, &next.Spec) { // the name may be a typo
		advice := fmt.Sprintf(`to undo that, run "%s"`, s.Journal.Command("set", "--remove", name))
		if s.isOfTest {
			advice = "to change one of the others, correct the name"
		}
		s.Journal.Notice(s.Name, fmt.Sprintf("%s is a new validator: %s", name, advice))
	}
	return s.network.State().Manifest, nil
}

func (s settingsChange) applyToChain(before supervisor.State, next *v1alpha1.PosNetwork) error {
	current := before.Manifest
	if err := plan.CheckSettings(before.Genesis, current, next); err != nil {
		return err
	}
	if err := s.checkBans(current, next); err != nil {
		return err
	}

	nodes := before.Nodes
	if err := s.network.Apply(&next.Spec); err != nil {
		return err
	}
	if len(nodes) > 0 && slices.Contains(plan.AddedValidators(&next.Spec, &current.Spec), nodes[0].Name) {
		s.Journal.Notice(s.Name, fmt.Sprintf("%s leaves, so the clients of %s need another address", nodes[0].Name, nodes[0].URL()))
	}

	s.Journal.Report(s.Name, "applied the settings of posnet set")
	return nil
}

// checkBans accepts an edit if no node responds. The supervisor then warns as soon as one does.
func (s settingsChange) checkBans(current, next *v1alpha1.PosNetwork) error {
	if current.Spec.Staking == nil {
		return nil
	}

	staking := s.nodes.poll(s.lifetime, s.network.State().Network).Staking
	if staking == nil {
		return nil
	}
	return plan.CheckBans(&current.Spec, &next.Spec, staking.Validators, s.Journal.CommandLines)
}

// startTimeout is the time in which another thread of a test can start a validator that a change needs. Nothing else ends that
// wait, whereas a change that is only slow gets the whole supervisor.ReadyTimeout.
const startTimeout = 30 * time.Second

// describeWait returns the progress, and whether it depends on a validator that the user has stopped.
func (s settingsChange) describeWait(ctx context.Context, now supervisor.State) (progress string, needsStart bool) {
	runs := func(node watch.Node) bool { return !node.Stopped }
	if len(now.Nodes) == 0 || slices.ContainsFunc(now.Nodes, runs) {
		return now.Progress, plan.WaitsForStart(now.Progress)
	}

	// Without a running node, the progress names no validator.
	_ = s.turns.during(ctx, toUpdateFaults, func() error { // it fails only at the end of ctx, which the caller notices
		needsStart = len(s.faults.state.Held) == 0 // otherwise the end of a fault starts one
		return nil
	})
	return fmt.Sprintf("%s: no node is running, so start %s", now.Progress, now.Nodes[0].Name), needsStart
}

// heightInterval is how often a change looks for nodes that catch up. Most changes end before the first look.
const heightInterval = 5 * time.Second

// await waits until the network is as in its manifest, and the nodes that were restarted for that are ready. It also
// waits for blocks and for stopped validators, because another command may be about to supply them.
func (s settingsChange) await(ctx context.Context) error {
	deadline := catchup.NewDeadline(supervisor.ReadyTimeout, time.Now())
	couldContinueAt := time.Now()
	polledAt := time.Now()

	for now := s.network.State(); now.Progress != ""; now = s.network.State() {
		s.show(now.Progress)
		if time.Since(polledAt) >= heightInterval {
			deadline.Observe(s.nodes.poll(ctx, now.Network).Heights(), time.Now())
			polledAt = time.Now()
		}

		progress, needsStart := s.describeWait(ctx, now)
		if !needsStart {
			couldContinueAt = time.Now()
		}

		switch {
		case s.isOfTest && time.Since(couldContinueAt) > startTimeout:
			return fmt.Errorf("the change has waited %v for a stopped validator, and stays pending: %s", startTimeout, progress)
		case now.IsBlocked:
			return fmt.Errorf("the change is blocked, and stays pending: %s", now.Progress)
		case deadline.IsOver(time.Now()):
			return fmt.Errorf("the change is not complete after %v, and continues: %s", supervisor.ReadyTimeout, now.Progress)
		case !pause.For(ctx, progressInterval):
			return supervisor.ErrClosed
		}
	}

	s.show("waiting until the nodes are ready")
	if s.network.State().Manifest.Spec.Hibernate {
		return nil
	}

	if err := s.awaitNodes(ctx); err != nil || s.network.State().Manifest.Spec.Staking == nil {
		return err
	}
	return s.awaitLastBlock(ctx)
}

// lastBlockTimeout limits the wait for a record that usually takes a tenth of a second. The settings are in effect without it.
const lastBlockTimeout = 10 * time.Second

// awaitLastBlock waits until all nodes have the block that ends the maintenance of a rollout. A test that has switched to
// manual blocks expects no further one.
func (s settingsChange) awaitLastBlock(ctx context.Context) error {
	for start := time.Now(); lifecycle.IsEndingMaintenance(s.nodes.poll(ctx, s.network.State().Network)); {
		if time.Since(start) > lastBlockTimeout {
			s.Journal.Notice(s.Name, "a restarted validator is still in maintenance, whose end will take another block")
			s.show("waiting until the nodes are ready")
			break
		}
		if !pause.For(ctx, confirmInterval) {
			return supervisor.ErrClosed
		}
	}

	return s.awaitNodes(ctx)
}

func (s settingsChange) awaitNodes(ctx context.Context) error {
	return s.network.Await(ctx, readiness.NewEditWait(), supervisor.ReadyTimeout, func(reason error) {
		s.show("waiting until the nodes are ready: " + reason.Error())
	})
}
