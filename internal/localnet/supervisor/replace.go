package supervisor

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
)

// replacement is a reset or a revert.
type replacement struct {
	// swap replaces the files of the chain, like state.NetworkDir.Replace.
	swap func(prepare func(next *state.NetworkDir) error, stop func()) error
	// plan plans the network of the next files, before they are installed.
	plan func(next *state.NetworkDir) (*networkSetup, error)
	// keepsProcesses parks the processes, so that they can run the next nodes.
	keepsProcesses bool
}

// replaceChain stops all nodes, and starts those of another chain. The old one is untouched until the files of the new one
// are complete. No fault, and no memory of the control loop, outlasts it.
func (s *Supervisor) replaceChain(r replacement) error {
	var setup *networkSetup
	prepare := func(next *state.NetworkDir) (err error) {
		setup, err = r.plan(next)
		return err
	}

	stop := func() {
		old := s.validators
		if r.keepsProcesses {
			old.interrupt(validator.ErrPark)
		}

		s.loop = nil
		s.publish(s.setup, nil, s.progress)
		if err := s.launcher.closeAll(old); err != nil {
			s.Journal.Error(s.Name, fmt.Errorf("while the old chain stopped: %w", err))
		}
	}
	defer s.killUnusedProcesses()

	if err := r.swap(prepare, stop); err != nil {
		return err
	}

	// After a revert, the file names the same network id, so the new nodes would follow it. Without nodes, this writes nothing.
	_ = s.launcher.faultFiles.set(nil)

	s.planner.noticeSwaps(&s.setup, setup)
	return s.adopt(setup)
}

// killUnusedProcesses ends the parked processes of validators that a checkpoint lacks, or has stopped.
func (s *Supervisor) killUnusedProcesses() {
	var used []string
	for _, v := range s.validators {
		if v.state().IsSupervised {
			used = append(used, s.Dir.NodeDir(v.name))
		}
	}
	s.launcher.runner.KillParked(used...)
}

// NewChain has what a reset changes. Each field is optional.
type NewChain struct {
	Spec      *v1alpha1.PosNetworkSpec
	Snapshot  *genesis.Snapshot   // whose accounts replace those of the spec
	Snapshots *manifest.Snapshots // replace Options.Snapshots
}

// Reset deletes the chain, the keys and the logs, and starts a new network with the same addresses.
func (s *Supervisor) Reset(next NewChain) error {
	return s.exclusive(func() error {
		m := s.setup.manifest
		if next.Spec != nil {
			m = s.withSpec(next.Spec)
		}
		if next.Snapshots != nil {
			s.planner.options.Snapshots = *next.Snapshots
		}

		if err := plan.CheckSpec(s.planner.options.Source, &m.Spec); err != nil {
			return err
		}
		return s.replaceChain(s.reset(m, next.Snapshot))
	})
}

func (s *Supervisor) reset(m *v1alpha1.PosNetwork, snapshot *genesis.Snapshot) replacement {
	return replacement{
		swap: func(prepare func(*state.NetworkDir) error, stop func()) error {
			deleted, err := s.Dir.Replace(prepare, stop)
			if len(deleted) > 0 {
				s.Journal.Report(s.Name, fmt.Sprintf("deleted from %s: %s", s.Dir.Path(), strings.Join(deleted, ", ")))
			}
			return err
		},
		plan: func(next *state.NetworkDir) (*networkSetup, error) {
			return s.planner.plan(next, m, snapshot, s.setup.addresses.ForNewChain(topology.ValidatorNames(&m.Spec)))
		},
	}
}

// Revert takes all nodes back to a checkpoint.
func (s *Supervisor) Revert(name string) (restored admin.Checkpoint, err error) {
	store := checkpoint.NewStore(s.Dir, s.Journal.CommandLines)
	if restored, err = store.Describe(name); err != nil {
		return restored, err
	}

	revert := replacement{
		swap: func(prepare func(*state.NetworkDir) error, stop func()) error {
			_, err := store.Revert(name, s.setup.id, prepare, stop)
			return err
		},
		plan:           func(next *state.NetworkDir) (*networkSetup, error) { return s.planRevert(next, restored) },
		keepsProcesses: true,
	}
	return restored, s.exclusive(func() error { return s.replaceChain(revert) })
}

// planRevert uses the spec of the checkpoint. With the current one, the control loop would repeat later changes of stake.
func (s *Supervisor) planRevert(next *state.NetworkDir, c admin.Checkpoint) (*networkSetup, error) {
	saved, err := stored.Manifest(next)
	if err != nil {
		return nil, err
	}
	m := s.withSpec(&saved.Spec)
	m.Spec.API.AllowedHosts = s.setup.manifest.Spec.API.AllowedHosts // like the addresses, they belong to this run
	m.Spec.Storage.KeepBlocks = stored.WithoutOldDefault(&saved.Spec, &s.setup.manifest.Spec)
	topology.KeepLargerSizes(&m.Spec, &s.setup.manifest.Spec) // the checkpoint's data may exceed the size that it was saved with

	members, err := next.Members()
	if err != nil || len(members) == 0 {
		return nil, errors.Join(fmt.Errorf("checkpoint %s lists no validators", c.Name), err)
	}

	setup, err := s.planner.plan(next, m, nil, s.setup.addresses.WithGateway(firstRunning(members, c.Stopped)))
	if err != nil {
		return nil, err
	}

	setup.isRestored = true
	setup.stopped = c.Stopped
	setup.manifest.Spec.Paused = m.Spec.Paused || c.IsPaused // a pause does not store the manifest

	return setup, nil
}

// firstRunning returns the first validator that is not stopped, or else the first of all.
func firstRunning(names, stopped []string) string {
	runs := func(name string) bool { return !slices.Contains(stopped, name) }

	return names[max(0, slices.IndexFunc(names, runs))]
}
