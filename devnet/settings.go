package devnet

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/devnet/internal/plan"
	"github.com/posnet/posnet/devnet/internal/readiness"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/localnet"
)

// settingsChange is one call of posnet set. It changes no file.
type settingsChange struct {
	controls *controls
	notices  *noticeReader
	report   func(localnet.SetProgress)
}

// Set is a localnet.SetFunc.
func (c *controls) Set(ctx context.Context, s localnet.Settings, report func(localnet.SetProgress)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(c.ctx, cancel)
	defer stop()

	change := settingsChange{controls: c, notices: c.noticeLog.newReader(), report: report}
	if err := change.apply(s); err != nil {
		return err
	}
	applied := c.Manifest()

	change.show("applying the settings")
	if s.NoWait {
		return nil
	}

	if err := change.await(ctx); err != nil {
		return err
	}
	return plan.CheckKept(applied, c.Manifest(), s.Edits, s.Remove)
}

func (s settingsChange) show(state string) {
	s.report(localnet.SetProgress{State: state, Notices: s.notices.next()})
}

func (s settingsChange) apply(settings localnet.Settings) error {
	c := s.controls
	c.mu.Lock()
	defer c.mu.Unlock()

	current := c.Manifest()
	next, err := plan.MergeSettings(current, settings.Edits, settings.Remove)
	if err != nil {
		return err
	}

	if settings.Reset {
		err = c.resetTo(&next.Spec, nil, "new chain with the settings of posnet set")
	} else {
		err = s.applyToChain(current, next)
	}
	if err != nil {
		return err
	}

	for _, name := range plan.AddedValidators(&current.Spec, &next.Spec) { // the name may be a typo
		c.notice(c.Name(), fmt.Sprintf(`%s is a new validator: to undo that, run "posnet set --remove %[1]s"`, name))
	}
	return nil
}

func (s settingsChange) applyToChain(current, next *v1alpha1.PosNetwork) error {
	n := s.controls.Network
	n.mu.Lock()
	g := n.setup.genesis
	n.mu.Unlock()

	if err := plan.CheckSettings(g, current, next); err != nil {
		return err
	}
	if err := s.checkBans(current, next); err != nil {
		return err
	}

	nodes := n.Validators()
	if err := n.Apply(&next.Spec); err != nil {
		return err
	}
	if len(nodes) > 0 && slices.Contains(plan.AddedValidators(&next.Spec, &current.Spec), nodes[0].Name) {
		n.notice(n.Name(), fmt.Sprintf("%s leaves, so the clients of %s need another address", nodes[0].Name, nodes[0].URL()))
	}

	n.report(n.Name(), "applied the settings of posnet set")
	return nil
}

// checkBans accepts an edit if no node responds.
func (s settingsChange) checkBans(current, next *v1alpha1.PosNetwork) error {
	if current.Spec.Staking == nil {
		return nil
	}

	poller := newStatePoller()
	defer poller.Close()

	staking := poller.Poll(s.controls.ctx, pollTargets(s.controls.Targets())).Staking
	if staking == nil {
		return nil
	}
	return plan.CheckBans(&current.Spec, &next.Spec, staking.Validators)
}

// await waits until the network is as in its manifest, and the nodes that were restarted for that are ready. It also
// waits for blocks and for stopped validators, because another command may be about to supply them.
func (s settingsChange) await(ctx context.Context) error {
	n := s.controls.Network
	deadline := time.Now().Add(readyTimeout)

	for progress, isBlocked := n.currentChange(); progress != ""; progress, isBlocked = n.currentChange() {
		s.show(progress)

		switch {
		case isBlocked:
			return fmt.Errorf("the change is blocked, and stays pending: %s", progress)
		case time.Now().After(deadline):
			return fmt.Errorf("the change is not complete after %v, and continues: %s", readyTimeout, progress)
		case !pause.For(ctx, reconcileInterval):
			return errClosed
		}
	}

	s.show("waiting until the nodes are ready")
	if n.Manifest().Spec.Hibernate {
		return nil
	}

	return n.await(ctx, readiness.NewEditWait(), readyTimeout, func(reason error) {
		s.show("waiting until the nodes are ready: " + reason.Error())
	})
}
