package nodemonitor_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.uber.org/goleak"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/timingtest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/types"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var alpha = apitypes.NamespacedName{Namespace: "test", Name: "alpha"}

// testMonitor is a running monitor that records which networks changed.
type testMonitor struct {
	*nodemonitor.Monitor
	t       *testing.T
	clock   *timingtest.Clock
	changes chan apitypes.NamespacedName
}

// newTestMonitor returns a monitor whose requests do not time out.
func newTestMonitor(t *testing.T) *testMonitor {
	t.Helper()
	return newMonitorWithTimeout(t, await.Timeout)
}

// newMonitorWithTimeout returns a monitor with a request timeout; 0: that of production.
func newMonitorWithTimeout(t *testing.T, timeout time.Duration) *testMonitor {
	t.Helper()
	r := &testMonitor{t: t, changes: make(chan apitypes.NamespacedName, 1000)}
	r.clock = timingtest.NewClock()
	r.Monitor = nodemonitor.NewMonitor(nodemonitor.Timing{Clock: r.clock, RequestTimeout: timeout})

	r.OnChange(func(name apitypes.NamespacedName) { r.changes <- name })
	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() { result <- r.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
	return r
}

// newTestPoller returns a poller whose requests do not time out.
func newTestPoller(t *testing.T) *nodemonitor.Poller {
	p := nodemonitor.NewPoller(nodemonitor.Options{Timing: timingtest.NewClock().Timing()})
	t.Cleanup(p.Close)

	return p
}

// awaitSnapshot waits for a snapshot for which check returns nil.
func (r *testMonitor) awaitSnapshot(what string, check func(*nodemonitor.Snapshot) error) *nodemonitor.Snapshot {
	r.t.Helper()
	var s *nodemonitor.Snapshot
	await.NoError(r.t, what, func() error {
		if s = r.Snapshot(alpha); s == nil {
			return errors.New("there is no snapshot yet")
		}
		return check(s)
	})
	return s
}

// startNetwork starts the quickstart network with a builder rule.
func startNetwork(t *testing.T, rule string) *inprocess.Network {
	t.Helper()
	m, err := manifest.Load("../../../config/samples/quickstart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	d := topologytest.New(m)
	d.Spec.Builder.When = rule
	d.Spec.Builder.Interval.Duration = 20 * time.Millisecond
	d.Spec.Consensus.MinBlockInterval.Duration = 0
	d.Spec.Consensus.ProposeTimeout.Duration = 300 * time.Millisecond // for the rounds of a stopped node
	return inprocess.Start(t, d, 1)
}

func monitoredNetwork(n *inprocess.Network) nodemonitor.Network {
	out := nodemonitor.Network{ID: n.Genesis.Network(), Authority: n.Design.Authority}
	for i, v := range n.Nodes {
		out.Targets = append(out.Targets, poll.Target{
			Name: v.Name, Key: n.Design.Keys[v.Name].Sign.Public(), Address: v.Config.Listen.API,
			Stake: uint64(n.Design.Spec.Validators[i].Stake), Instance: "1",
		})
	}
	return out
}

func hasCaughtUp(want int) func(*nodemonitor.Snapshot) error {
	return func(s *nodemonitor.Snapshot) error {
		if got := len(s.CaughtUp()); got != want {
			return fmt.Errorf("%d nodes have caught up, want %d: %+v", got, want, s.Nodes)
		}
		return nil
	}
}

// hasOffline requires that one of four nodes does not respond, and that the others have caught up.
func hasOffline(i int) func(*nodemonitor.Snapshot) error {
	return func(s *nodemonitor.Snapshot) error {
		if one := s.Nodes[i]; one.Status != nil {
			return fmt.Errorf("%s responds", one.Name)
		}
		return hasCaughtUp(3)(s)
	}
}

// hasHeight requires a height, and the winner of the head, of all nodes that have caught up.
func hasHeight(height uint64) func(*nodemonitor.Snapshot) error {
	return func(s *nodemonitor.Snapshot) error {
		for _, n := range s.Nodes {
			switch {
			case !n.IsCaughtUp:
			case n.Status.Height < height:
				return fmt.Errorf("%s is at height %d, want %d", n.Name, n.Status.Height, height)
			case len(n.Winners) == 0 || n.Winners[0].Height != n.Status.Height:
				return fmt.Errorf("%s is at height %d with the winners %+v", n.Name, n.Status.Height, n.Winners)
			}
		}
		return nil
	}
}

func hasLists(s *nodemonitor.Snapshot) error {
	if s.Validators == nil || s.Fairness == nil {
		return errors.New("there are no lists yet")
	}
	return nil
}

func (r *testMonitor) maxHeight() uint64 {
	var height uint64
	for _, n := range r.Snapshot(alpha).Nodes {
		if n.Status != nil {
			height = max(height, n.Status.Height)
		}
	}
	return height
}

// submitMint submits a record.
func submitMint(t *testing.T, n *inprocess.Network) {
	t.Helper()
	account := types.KeyedAccount(n.Design.Keys["alice"].Sign.Public())
	result, err := n.Nodes[0].Backend().Submit([]*types.Record{client.Mint(account, 1)})
	if err == nil {
		err = <-result
	}
	if err != nil {
		t.Fatal(err)
	}
}
