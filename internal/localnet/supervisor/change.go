package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/node/config"
)

// ErrClosed is the error of a change or a wait that the end of the network has prevented.
var ErrClosed = errors.New("the network is stopped")

// exclusive runs a change of the network while no other change and no reconciler runs.
func (s *Supervisor) exclusive(f func() error) error {
	s.change.Lock()
	defer s.change.Unlock()
	if s.isClosed.Load() {
		return ErrClosed
	}
	s.stopReconciler()
	defer s.startReconciler()
	return f()
}

// Stop kills a validator, which then stays offline until Start.
func (s *Supervisor) Stop(name string) error {
	return s.changeValidator(name, func(v *process) error {
		s.Journal.Report(name, "stopped")

		// With the height of an archive, posnet status can warn before the other nodes prune its next block.
		if node := v.state().Validator; lifecycle.NeedsLastHeight(node, s.State().Nodes) {
			status, _ := admin.LastStatus(context.Background(), node.Address) // the height stays unknown
			v.setLastHeight(status.Height)
		}

		v.setStopped(true)
		return v.halt(validator.ErrKill)
	})
}

// Start starts a validator unless it runs, and does not wait for it.
func (s *Supervisor) Start(name string) error {
	return s.changeValidator(name, func(v *process) error {
		action, err := lifecycle.OnStart(&s.setup.manifest.Spec, v.state().Validator, stored.Files(s.Dir, name))
		if err != nil {
			return err
		}
		if action == lifecycle.ReplaceKeys {
			return s.update(s.setup.manifest)
		}
		if err := s.checkChain(); err != nil {
			return err
		}

		s.Journal.Report(name, "started")
		v.setStopped(false)
		if action == lifecycle.Leave {
			return nil
		}
		return s.launcher.restart(v)
	})
}

// Wipe deletes the blocks and votes of a stopped validator, like the loss of its disk. It keeps its keys.
func (s *Supervisor) Wipe(name string) error {
	return s.changeValidator(name, func(v *process) error {
		if err := lifecycle.CheckWipe(v.state().Validator); err != nil {
			return err
		}
		if err := os.RemoveAll(s.Dir.DataPath(name)); err != nil {
			return fmt.Errorf("cannot wipe %s: %w", name, err)
		}
		v.setLastHeight(0)
		s.Journal.Report(name, "wiped")

		return nil
	})
}

func (s *Supervisor) changeValidator(name string, f func(*process) error) error {
	return s.exclusive(func() error {
		if v := s.validators.find(name); v != nil {
			return f(v)
		}
		return fmt.Errorf("network %s has no validator %q: must be one of %s", s.Name, name, strings.Join(s.validators.names(), ", "))
	})
}

// Apply changes the spec, and returns when new validators have been started. The reconciler makes the other changes.
// The spec must have defaults and be valid. If it changes a field that no running network can change, nothing changes.
func (s *Supervisor) Apply(spec *v1alpha1.PosNetworkSpec) error {
	if err := plan.CheckRules(s.planner.options.Source, spec); err != nil {
		return err
	}
	return s.exclusive(func() error {
		m := s.withSpec(spec)
		if !m.Spec.Paused {
			return s.update(m)
		}

		paused := s.setup
		paused.manifest = m
		s.publish(paused, s.validators, "")
		return nil
	})
}

func (s *Supervisor) withSpec(spec *v1alpha1.PosNetworkSpec) *v1alpha1.PosNetwork {
	m := s.setup.manifest.DeepCopy()
	m.Spec = *spec.DeepCopy()
	m.Generation++
	return m
}

// update plans the network of a manifest, and starts new validators. Other changes are left to the
// reconciler.
func (s *Supervisor) update(m *v1alpha1.PosNetwork) error {
	setup, err := s.planner.plan(s.Dir, m, nil, s.setup.addresses)
	if err != nil {
		return err
	}

	return s.adopt(setup)
}

// closeLost stops the validators whose keys are not in a plan, because their directory is lost.
func (s *Supervisor) closeLost(setup *networkSetup) {
	var intact, lost processList
	for _, v := range s.validators {
		if lifecycle.IsPlanned(v.state().Key, setup.topology.Nodes) {
			intact = append(intact, v)
		} else {
			lost = append(lost, v)
		}
	}

	s.publish(s.setup, intact, s.progress)
	_ = s.launcher.closeAll(lost) // a node without its files cannot shut down cleanly
}

// adopt makes a plan the current one, and starts its new validators.
func (s *Supervisor) adopt(setup *networkSetup) error {
	isFirstStart := len(s.validators) == 0
	s.closeLost(setup)

	if err := s.Retention.Store(); err != nil {
		s.Journal.Error(s.Name, err)
	}
	if text, isNeeded := s.Retention.PruningNotice(&setup.manifest.Spec, setup.topology.Nodes); isNeeded {
		s.Journal.Notice(s.Name, text)
	}

	progress := "applying the manifest"
	if isFirstStart {
		progress = ""
	}
	if err := s.setPlan(setup, progress); err != nil {
		return err
	}
	s.launcher.noticeUnusedPrograms(setup)

	return s.runAll(isFirstStart && !setup.isRestored)
}

// setPlan replaces the list of validators by that of a plan. It starts and stops none.
func (s *Supervisor) setPlan(setup *networkSetup, progress string) error {
	var validators, added processList
	for _, planned := range setup.topology.Nodes {
		v := s.validators.find(planned.Name)
		if v == nil {
			log, err := logs.OpenFile(s.Dir.LogPath(planned.Name), logs.MaxFileBytes)
			if err != nil {
				return errors.Join(err, s.launcher.closeAll(added))
			}

			v = &process{name: planned.Name, log: log, hasNewKeys: slices.Contains(setup.newKeys, planned.Name)}
			v.setStopped(slices.Contains(setup.stopped, planned.Name))
			added = append(added, v)
		}
		validators = append(validators, v)
	}

	for i, v := range validators {
		s.launcher.assign(v, setup.topology.Nodes[i], setup.topology.Links)
	}
	s.publish(*setup, validators, progress)

	return nil
}

func (s *Supervisor) publish(setup networkSetup, validators processList, progress string) {
	s.noticeAllowedHosts(setup.manifest)

	s.mu.Lock()
	defer s.mu.Unlock()

	s.setup = setup
	s.validators = validators
	s.progress = progress
}

// noticeAllowedHosts warns at the start, and when a change adds a risk. The flag, the file and posnet set all end here.
func (s *Supervisor) noticeAllowedHosts(next *v1alpha1.PosNetwork) {
	if warnings := hostWarnings(next); !slices.Equal(warnings, hostWarnings(s.setup.manifest)) {
		s.Journal.Notice(s.Name, warnings...)
	}
}

func hostWarnings(m *v1alpha1.PosNetwork) []string {
	if m == nil { // before the first plan
		return nil
	}

	return config.HostWarnings(m.Spec.API.AllowedHosts)
}

// runAll starts the validators that should run, and updates the peers of the others.
func (s *Supervisor) runAll(isFirstStart bool) error {
	if s.setup.manifest.Spec.Hibernate {
		if records := CountPending(s.State().Nodes); records > 0 {
			s.Journal.Notice(s.Name, admin.DescribeDropped("hibernation", records))
		}
		s.validators.interrupt(nil)
	}

	actionOf := func(v *process) lifecycle.Action {
		return lifecycle.OnManifest(&s.setup.manifest.Spec, v.state().Validator)
	}
	if slices.ContainsFunc(s.validators, func(v *process) bool { return actionOf(v) == lifecycle.Run }) {
		if err := s.checkChain(); err != nil {
			return err
		}
	}

	var errs []error
	for _, v := range s.validators {
		switch actionOf(v) {
		case lifecycle.Halt:
			errs = append(errs, v.halt(nil))
		case lifecycle.UpdatePeers:
			errs = append(errs, s.launcher.writePeers(v))
		case lifecycle.Run:
			errs = append(errs, s.launcher.run(v, isFirstStart))
		}
	}
	return errors.Join(errs...)
}
