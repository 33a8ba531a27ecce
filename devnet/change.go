package devnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/devnet/internal/plan"
	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/devnet/validator"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/node/genesis"
)

var errClosed = errors.New("the network is stopped")

// exclusive runs a change of the network while no other change and no reconciler runs.
func (n *Network) exclusive(f func() error) error {
	n.change.Lock()
	defer n.change.Unlock()
	if n.closed {
		return errClosed
	}
	n.stopReconciler()
	defer n.startReconciler()
	return f()
}

// Stop kills the process of a validator with SIGKILL, and returns when it has exited. The validator
// is offline until Start. It is no error if it is stopped already.
func (n *Network) Stop(name string) error {
	return n.changeValidator(name, func(v *validatorProcess) error {
		n.report(name, "stopped")
		n.recordLastHeight(v)
		n.setStopped(v, true)
		return n.halt(v, validator.ErrKill)
	})
}

// Start starts a stopped validator, or one that waits for its restart after an exit. It does not
// wait until the validator is ready. It is no error if it runs already.
func (n *Network) Start(name string) error {
	return n.changeValidator(name, func(v *validatorProcess) error {
		action, err := lifecycle.OnStart(&n.setup.manifest.Spec, n.stateOf(v), filesOf(n.dir, name))
		if err != nil {
			return err
		}
		if action == lifecycle.ReplaceKeys {
			return n.update(n.setup.manifest)
		}

		n.report(name, "started")
		n.setStopped(v, false)
		if action == lifecycle.Leave {
			return nil
		}
		return n.restart(v)
	})
}

// Wipe deletes the blocks and votes of a stopped validator, like the loss of its disk. It keeps its keys.
func (n *Network) Wipe(name string) error {
	return n.changeValidator(name, func(v *validatorProcess) error {
		if err := lifecycle.CheckWipe(n.stateOf(v)); err != nil {
			return err
		}
		if err := os.RemoveAll(filepath.Join(n.dir.NodeDir(name), state.DataDir)); err != nil {
			return fmt.Errorf("cannot wipe %s: %w", name, err)
		}
		n.setLastHeight(v, 0)
		n.report(name, "wiped")

		return nil
	})
}

func (n *Network) changeValidator(name string, f func(*validatorProcess) error) error {
	return n.exclusive(func() error {
		if v := n.findValidator(name); v != nil {
			return f(v)
		}
		names := make([]string, len(n.validators))
		for i, v := range n.validators {
			names[i] = v.node.Name
		}
		return fmt.Errorf("network %s has no validator %q: must be one of %s", n.Name(), name, strings.Join(names, ", "))
	})
}

func (n *Network) setStopped(v *validatorProcess, stopped bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	v.node.Stopped = stopped
}

// Apply changes the spec of the running network, with the result of kubectl apply in a cluster. It
// returns when new validators have been started. In the background, validators restart one at a
// time if their configuration has changed, and then the stakes of the chain change; see
// Targets. The spec must have defaults and be valid, see package manifest. If it changes a field
// that no running network can change, the error says so, and nothing changes.
func (n *Network) Apply(spec *v1alpha1.PosNetworkSpec) error {
	if err := plan.CheckRules(n.options.Source, spec); err != nil {
		return err
	}
	return n.exclusive(func() error {
		m := n.withSpec(spec)
		if m.Spec.Paused {
			n.setManifest(m)
			return nil
		}
		return n.update(m)
	})
}

// Reset replaces the network by a new one with the same addresses. It deletes the chain, the keys
// and the logs. All fields of the spec can change; nil: none does. The new network starts with the
// accounts of the snapshot; nil: with those of the spec.
func (n *Network) Reset(spec *v1alpha1.PosNetworkSpec, snapshot *genesis.Snapshot) error {
	return n.exclusive(func() error {
		m := n.setup.manifest
		if spec != nil {
			m = n.withSpec(spec)
		}
		if err := plan.CheckSpec(n.options.Source, &m.Spec); err != nil {
			return err
		}
		return n.replaceChain(m, snapshot)
	})
}

func (n *Network) withSpec(spec *v1alpha1.PosNetworkSpec) *v1alpha1.PosNetwork {
	m := n.setup.manifest.DeepCopy()
	m.Spec = *spec.DeepCopy()
	m.Generation++
	return m
}

func (n *Network) setManifest(m *v1alpha1.PosNetwork) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.setup.manifest, n.progress = m, ""
}

// update plans the network of a manifest, and starts new validators. Other changes are left to the
// reconciler.
func (n *Network) update(m *v1alpha1.PosNetwork) error {
	setup, err := n.planNetwork(n.dir, m, nil, n.hosts)
	if err != nil {
		return err
	}

	return n.adopt(setup)
}

// closeLost stops the validators whose keys are not in a plan, because their directory is lost.
func (n *Network) closeLost(setup *networkSetup) {
	var intact, lost []*validatorProcess
	for _, v := range n.validators {
		if lifecycle.IsPlanned(v.node.Key, setup.topology.Nodes) {
			intact = append(intact, v)
		} else {
			lost = append(lost, v)
		}
	}

	n.mu.Lock()
	n.validators = intact
	n.mu.Unlock()

	_ = n.closeAll(lost) // a node without its files cannot shut down cleanly
}

// adopt makes a plan the current one, and starts its new validators.
func (n *Network) adopt(setup *networkSetup) (err error) {
	isFirstStart := len(n.validators) == 0
	n.hosts = setup.hosts
	n.closeLost(setup)

	if err := n.retention.store(); err != nil {
		n.warn(n.Name(), err)
	}
	if text, isNeeded := n.retention.pruningNotice(setup); isNeeded {
		n.notice(n.Name(), text)
	}

	var validators, added []*validatorProcess
	for _, planned := range setup.topology.Nodes {
		v := n.findValidator(planned.Name)
		if v == nil {
			if v, err = n.newValidator(planned); err != nil {
				return errors.Join(err, n.closeAll(added))
			}
			v.hasNewKeys = slices.Contains(setup.newKeys, planned.Name)
			v.node.Stopped = slices.Contains(setup.stopped, planned.Name)
			added = append(added, v)
		}
		validators = append(validators, v)
	}
	n.mu.Lock()
	for i, v := range validators {
		v.setPlan(setup.topology.Nodes[i], n.lanIP, n.relays)
	}
	n.setup, n.validators = setup, validators
	if n.progress = ""; !isFirstStart {
		n.progress = "applying the manifest"
	}
	n.mu.Unlock()

	n.noticeUnusedPrograms()

	return n.runAll(isFirstStart && !setup.isRestored)
}

// runAll starts the validators that should run, and updates the peers of the others.
func (n *Network) runAll(isFirstStart bool) error {
	if n.setup.manifest.Spec.Hibernate {
		if records := n.countPending(); records > 0 {
			n.notice(n.Name(), localnet.DescribeDropped("hibernation", records))
		}
		interruptAll(n.validators, nil)
	}

	var errs []error
	for _, v := range n.validators {
		switch lifecycle.OnManifest(&n.setup.manifest.Spec, n.stateOf(v)) {
		case lifecycle.Halt:
			errs = append(errs, n.halt(v, nil))
		case lifecycle.UpdatePeers:
			errs = append(errs, n.writePeers(v))
		case lifecycle.Run:
			errs = append(errs, n.run(v, isFirstStart))
		}
	}
	return errors.Join(errs...)
}

// MaxStateBytes limits the size of a state that is saved on this host. In addition to the accounts, it
// contains the ids of recent unsigned records. The largest one needs 4 GB of memory.
const MaxStateBytes = 1 << 30

// Snapshot returns the current accounts of the network. It needs one running validator, and no
// quorum.
func (n *Network) Snapshot(ctx context.Context) (*genesis.Snapshot, error) {
	targets := n.Targets()
	err := errors.New("no validator is running")
	for _, node := range targets.Nodes {
		if node.PID == 0 {
			continue
		}
		var s *genesis.Snapshot
		s, _, err = light.FetchSnapshot(ctx, node.Address, light.SnapshotOptions{Network: targets.ID, MaxBytes: MaxStateBytes})
		if err == nil {
			return s, nil
		}
	}
	return nil, err
}
