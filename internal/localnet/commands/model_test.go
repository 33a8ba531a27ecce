package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// stepTime is how long each change of the model takes, and each wait for its nodes.
const stepTime = 100 * time.Millisecond

// model stands in for the supervisor and the nodes, because processes cannot run in virtual time.
type model struct {
	store   checkpoint.Store
	genesis *genesis.Genesis
	first   *v1alpha1.PosNetwork // a revert returns to it
	changes chan struct{}        // full during a change

	mu       sync.Mutex
	manifest *v1alpha1.PosNetwork
	resets   byte
	reverts  uint32
	chain    chainState
	isDeaf   bool // no node responds
}

// chainState is what a reset or a revert discards.
type chainState struct {
	height     uint64
	advancedTo types.Time // mining waits for a block with this time
	stopped    []string
	wiped      []string
	faultFile  faultfile.File
}

func (m *model) locked(f func()) {
	m.mu.Lock()
	defer m.mu.Unlock()

	f()
}

// change takes effect at its end. Like the supervisor, the model makes one at a time.
func (m *model) change(f func()) error {
	m.changes <- struct{}{}
	time.Sleep(stepTime)
	m.locked(f)
	<-m.changes

	return nil
}

func (m *model) State() (s supervisor.State) {
	m.mu.Lock()
	defer m.mu.Unlock()

	s.Genesis = m.genesis
	s.Network = watch.Network{ID: types.Hash{1, m.resets}, Reverts: m.reverts, Manifest: m.manifest}
	for _, v := range m.manifest.Spec.Validators {
		node := watch.Node{Target: poll.Target{Name: v.Name}, Stopped: slices.Contains(m.chain.stopped, v.Name)}
		if !node.Stopped {
			node.PID = 1
		}
		s.Nodes = append(s.Nodes, node)
	}
	return s
}

func (m *model) Await(ctx context.Context, _ *readiness.Wait, _ time.Duration, _ func(error)) error {
	if !pause.For(ctx, stepTime) {
		return supervisor.ErrClosed
	}
	return nil
}

func (m *model) Stop(name string) error {
	return m.change(func() { m.chain.stopped = append(m.chain.stopped, name) })
}

func (m *model) Start(name string) error {
	return m.change(func() { m.chain.stopped = slices.DeleteFunc(m.chain.stopped, func(s string) bool { return s == name }) })
}

func (m *model) Wipe(name string) (err error) {
	_ = m.change(func() {
		if slices.Contains(m.chain.stopped, name) {
			m.chain.wiped = append(m.chain.wiped, name)
		} else {
			err = fmt.Errorf("%s runs", name)
		}
	})
	return err
}

func (m *model) SetFaultFile(f faultfile.File) error {
	m.locked(func() { m.chain.faultFile = f })
	return nil
}

func (m *model) Apply(spec *v1alpha1.PosNetworkSpec) error {
	return m.change(func() { m.manifest = &v1alpha1.PosNetwork{ObjectMeta: m.first.ObjectMeta, Spec: *spec} })
}

func (m *model) Reset(next supervisor.NewChain) error {
	return m.change(func() {
		m.manifest = &v1alpha1.PosNetwork{ObjectMeta: m.first.ObjectMeta, Spec: *next.Spec}
		m.resets++
		m.chain = chainState{}
	})
}

func (m *model) Revert(name string) (c admin.Checkpoint, err error) {
	_ = m.change(func() {
		if c, err = m.store.Describe(name); err == nil {
			m.manifest = m.first
			m.reverts++
			m.chain = chainState{stopped: c.Stopped}
		}
	})
	return c, err
}

func (m *model) CopyTo(supervisor.Draft) (copied watch.Network, hasRestarted bool, err error) {
	err = m.change(func() {})
	return m.State().Network, false, err
}

func (m *model) nodes() nodeAccess {
	poll := func(ctx context.Context, n watch.Network) *nodemonitor.Snapshot { return m.watch(ctx, n).Polled }

	return nodeAccess{poll: poll, watch: m.watch, mine: m.mine, close: func() {}}
}

// watch finds all nodes healthy that are not stopped.
func (m *model) watch(context.Context, watch.Network) *watch.Snapshot {
	var isDeaf bool
	m.locked(func() { isDeaf = m.isDeaf })

	now := m.State()
	s := &watch.Snapshot{Polled: &nodemonitor.Snapshot{}}
	s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDiverged, Status: metav1.ConditionFalse}}

	for i, n := range now.Nodes {
		polled := conditions.Node{Name: n.Name}
		if !n.Stopped && !isDeaf {
			polled.Status = &message.Status{Voting: true}
		}
		stake := now.Manifest.Spec.Validators[i].Stake

		s.Polled.Nodes = append(s.Polled.Nodes, nodemonitor.Node{Node: polled, IsCaughtUp: !n.Stopped})
		s.Status.ValidatorStatuses = append(s.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{
			Name: n.Name, Online: !n.Stopped, Voting: !n.Stopped, Stake: stake, EffectiveStake: stake, ExecutedFrom: 1,
		})
	}
	return s
}

// mine keeps the contract of mining.Run: its target is a height, and it ends with its chain.
func (m *model) mine(ctx context.Context, p mining.Progress, o mining.Options) error {
	if o.Advance != nil {
		newTime, err := o.Advance.Store()
		if err != nil {
			return err
		}
		m.locked(func() { m.chain.advancedTo = newTime })
	}

	m.locked(func() { p.Target = m.chain.height + p.Blocks })
	if !pause.For(ctx, 2*stepTime) {
		return context.Cause(ctx)
	}

	if now := o.Network(); now.ID != o.Origin.ID || now.Reverts != o.Origin.Reverts {
		return errors.New("the chain was replaced")
	}
	m.locked(func() { m.chain.height = p.Target })
	return nil
}

// String has all that commands can change.
func (m *model) String() string {
	m.mu.Lock()
	defer m.mu.Unlock()

	var stakes, faults, checkpoints []string
	for _, v := range m.manifest.Spec.Validators {
		stakes = append(stakes, fmt.Sprint(v.Stake))
	}
	for _, f := range m.chain.faultFile.Faults {
		faults = append(faults, f.Notice.Fault)
	}
	for _, c := range m.store.List().Checkpoints {
		checkpoints = append(checkpoints, fmt.Sprint(c.Name, " of chain ", c.NetworkID[1], " without ", c.Stopped))
	}
	stopped := slices.Compact(slices.Sorted(slices.Values(m.chain.stopped)))

	return fmt.Sprintf("%d resets, %d reverts, height %d, stakes %v, stopped %v, wiped %v, faults %q, checkpoints %q",
		m.resets, m.reverts, m.chain.height, stakes, stopped, m.chain.wiped, faults, checkpoints)
}
