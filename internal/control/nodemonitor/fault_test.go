package nodemonitor_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const frequentBlocks = "idle >= duration('100ms')"

// statusModifier is a node that reports a modified status.
type statusModifier struct {
	*engine.Backend
	change func(*message.Status)
}

func (m *statusModifier) Status(ctx context.Context) (message.Status, error) {
	s, err := m.Backend.Status(ctx)
	m.change(&s)
	return s, err
}

// serveModifiedStatus serves the API of a node with a modified status, and returns its address.
func serveModifiedStatus(t *testing.T, v *inprocess.Node, change func(*message.Status)) string {
	t.Helper()
	return serve(t, &statusModifier{v.Backend(), change})
}

func serve(t *testing.T, backend rpc.Backend) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() { result <- rpc.New(backend, rpc.Options{}).Serve(ctx, l) }()
	t.Cleanup(func() {
		cancel()
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
	return l.Addr().String()
}

// networkStatus returns the status that package conditions derives from a snapshot.
func networkStatus(s *nodemonitor.Snapshot) v1alpha1.PosNetworkStatus {
	o := conditions.Observation{Time: time.Now()}
	s.Fill(&o)
	return conditions.Status(o, v1alpha1.PosNetworkStatus{})
}

func TestNodeRestart(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	n := startNetwork(t, frequentBlocks)
	r := newTestMonitor(t)
	r.Track(alpha, monitoredNetwork(n))
	r.awaitSnapshot("all nodes are online", hasCaughtUp(4))
	for _, i := range []int{0, 3} { // with the most and the least stake
		n.Nodes[i].Stop()
		s := r.awaitSnapshot("one node is offline", hasOffline(i))
		if one := s.Nodes[i]; !strings.HasPrefix(one.Issue, one.Name+" does not respond: ") {
			t.Errorf("the stopped node is %+v", one)
		}
		r.awaitSnapshot("the others have new blocks", hasHeight(r.maxHeight()+5))
		n.Nodes[i].Start()
		r.awaitSnapshot("the node is online again", hasCaughtUp(4))
	}
}

// A node that reports a height that no other node has does not affect the others, even if it
// has the most stake.
func TestFalseHeight(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, frequentBlocks)
	for i := range n.Nodes {
		t.Run(n.Nodes[i].Name, func(t *testing.T) {
			w := monitoredNetwork(n)
			w.Targets[i].Address = serveModifiedStatus(t, n.Nodes[i], func(s *message.Status) {
				s.Height += 1_000_000
				s.HeadHash = types.SumHash([]byte("no block"))
			})
			r := newTestMonitor(t)
			r.Track(alpha, w)
			s := r.awaitSnapshot("all others are online, with their blocks", func(s *nodemonitor.Snapshot) error {
				count := 0
				for k, node := range s.Nodes {
					if k != i && node.IsCaughtUp && len(node.Winners) > 0 && node.Winners[0].Hash == node.Status.HeadHash {
						count++
					}
				}
				if count < 3 || s.Validators == nil {
					return fmt.Errorf("%d are: %+v", count, s.Nodes)
				}
				return nil
			})
			if status := networkStatus(s); status.Height >= 1_000_000 || len(status.Winners) == 0 {
				t.Errorf("the status is %+v", status)
			}
		})
	}
}

func TestWrongNodeIdentity(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, frequentBlocks)
	other := startNetwork(t, frequentBlocks)
	w := monitoredNetwork(n)
	w.Targets[0].Address = other.Nodes[0].Config.Listen.API
	w.Targets[1].Address, w.Targets[2].Address = w.Targets[2].Address, w.Targets[1].Address
	r := newTestMonitor(t)
	r.Track(alpha, w)
	s := r.awaitSnapshot("only the last node counts", func(s *nodemonitor.Snapshot) error {
		for i, node := range s.Nodes {
			if (i == 3) != (node.Status != nil) || i < 3 && node.Issue == "" {
				return fmt.Errorf("%s: %+v", node.Name, node)
			}
		}
		return nil
	})
	for i, want := range []string{
		"belongs to network quickstart (id " + other.Genesis.Network().Short() + ") instead of this one (" + n.Genesis.Network().Short() + ")",
		"is validator carol with key",
		"is validator bob with key",
	} {
		if !strings.Contains(s.Nodes[i].Issue, want) || !s.Nodes[i].WrongIdentity {
			t.Errorf("the issue of %s is %s", s.Nodes[i].Name, s.Nodes[i].Issue)
		}
	}
	r.Track(alpha, monitoredNetwork(n))
	r.awaitSnapshot("with the right addresses all nodes are online", hasCaughtUp(4))

	r.Track(alpha, monitoredNetwork(other)) // a new network with the same name
	r.awaitSnapshot("the nodes of the new network are online", func(s *nodemonitor.Snapshot) error {
		if s.Nodes[0].Status == nil || s.Nodes[0].Status.NetworkID != other.Genesis.Network() {
			return errors.New("the snapshot is that of the old network")
		}
		return hasCaughtUp(4)(s)
	})
	r.Forget(alpha)
	if r.Snapshot(alpha) != nil {
		t.Error("there is a snapshot of a network that is not tracked")
	}
}

// A node that accepts connections but does not respond counts as offline.
func TestUnresponsiveNode(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, frequentBlocks)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	r := newMonitorWithTimeout(t, 0)
	r.Track(alpha, monitoredNetwork(n))
	r.awaitSnapshot("all nodes are online", hasCaughtUp(4))
	w := monitoredNetwork(n)
	w.Targets[0].Address = l.Addr().String()
	r.Track(alpha, w)
	r.awaitSnapshot("only the others are online", func(s *nodemonitor.Snapshot) error {
		if issue := s.Nodes[0].Issue; issue != "alice does not respond: timeout after 2s" {
			return fmt.Errorf("the issue is %q", issue)
		}
		return hasOffline(0)(s)
	})
	r.awaitSnapshot("the others have new blocks", hasHeight(r.maxHeight()+5))
}

// busyBackend is a node that does not respond while busy is true.
type busyBackend struct {
	*engine.Backend
	busy atomic.Bool
}

func (b *busyBackend) Status(ctx context.Context) (message.Status, error) {
	if b.busy.Load() {
		<-ctx.Done()
		return message.Status{}, ctx.Err()
	}
	return b.Backend.Status(ctx)
}

// A node that responded before keeps its state after one timeout, but is not restarted or relied on.
func TestBusyNode(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, frequentBlocks)
	b := &busyBackend{Backend: n.Nodes[0].Backend()}
	w := monitoredNetwork(n)
	w.Targets[0].Address = serve(t, b)
	p := newTestPoller(t)
	poll := func() nodemonitor.Node {
		p.SetRequestTimeout(await.Timeout)
		if b.busy.Load() {
			p.SetRequestTimeout(50 * time.Millisecond)
		}

		return p.Poll(t.Context(), w).Nodes[0]
	}

	await.NoError(t, "the node is online", func() error {
		if one := poll(); !one.IsCaughtUp {
			return errors.New(one.Issue)
		}
		return nil
	})
	for range 2 { // a response resets the number of timeouts
		b.busy.Store(true)
		if one := poll(); one.Status == nil || one.Issue != "" || one.IsCaughtUp || !one.Unknown {
			t.Errorf("after a timeout, the node is %+v", one)
		}
		b.busy.Store(false)
		if one := poll(); one.Status == nil || one.Issue != "" || one.Unknown {
			t.Errorf("after a response, the node is %+v", one)
		}
	}
	b.busy.Store(true)
	poll()
	if one := poll(); one.Status != nil || one.Unknown || one.Issue != "alice does not respond: timeout after 50ms" {
		t.Errorf("after two timeouts, the node is %+v", one)
	}
}

// A node far behind the others is compared with them at its own height.
func TestForkDetection(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, frequentBlocks)
	await.NoError(t, "dave has block 2", func() error {
		_, _, err := n.Nodes[3].Backend().Block(t.Context(), 2)
		return err
	})

	for name, hasFork := range map[string]bool{"same chain": false, "fork": true} {
		t.Run(name, func(t *testing.T) {
			w := monitoredNetwork(n)
			w.Targets[3].Address = serveModifiedStatus(t, n.Nodes[3], func(s *message.Status) {
				s.Ready, s.NotReadyReason = false, "the node is catching up"
				s.Height, s.HeadHash = 2, types.SumHash([]byte("another block"))
				if b, _, err := n.Nodes[3].Backend().Block(t.Context(), 2); err == nil && !hasFork {
					s.HeadHash = b.Header.Hash()
				}
			})
			r := newTestMonitor(t)
			r.Track(alpha, w)
			s := r.awaitSnapshot("block 2 is compared", func(s *nodemonitor.Snapshot) error {
				for _, node := range s.Nodes {
					if node.Blocks[2] != (types.Hash{}) {
						return nil
					}
				}
				return fmt.Errorf("%+v", s.Nodes)
			})
			want := "False"
			if hasFork {
				want = "True"
			}
			for _, c := range networkStatus(s).Conditions {
				if c.Type == v1alpha1.ConditionDiverged && string(c.Status) != want {
					t.Errorf("Diverged is %s: %s", c.Status, c.Message)
				}
			}
		})
	}
}

// A new pod has no state until it responds.
func TestPodReplaced(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, frequentBlocks)
	w := monitoredNetwork(n)
	r := newTestMonitor(t)
	r.Track(alpha, w)
	r.awaitSnapshot("all nodes are online", hasCaughtUp(4))
	w = monitoredNetwork(n)
	w.Targets[2].Instance, w.Targets[2].Address, w.Targets[1].Stake = "2", "", 28
	r.Track(alpha, w)
	s := r.awaitSnapshot("the new pod has no address", hasOffline(2))
	if one := s.Nodes[2]; one.Pod != "2" || one.Issue != "" || s.Nodes[1].Stake != 28 {
		t.Errorf("the nodes are %+v", s.Nodes)
	}
	w = monitoredNetwork(n)
	w.Targets[2].Instance = "2"
	r.Track(alpha, w)
	r.awaitSnapshot("the new pod is online", hasCaughtUp(4))
}

// slowStart is a node that does not respond to the first two requests.
type slowStart struct {
	*engine.Backend
	requests atomic.Int32
}

func (b *slowStart) Status(ctx context.Context) (message.Status, error) {
	if b.requests.Add(1) <= 2 {
		<-ctx.Done()
		return message.Status{}, ctx.Err()
	}
	return b.Backend.Status(ctx)
}

// After a start, the monitor reports no node as offline that only responds late.
func TestFirstPollsTimeOut(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, frequentBlocks)
	w := monitoredNetwork(n)
	w.Targets[0].Address = serve(t, &slowStart{Backend: n.Nodes[0].Backend()})
	r := newMonitorWithTimeout(t, time.Second)
	r.Track(alpha, w)
	first := r.awaitSnapshot("there is a report", func(*nodemonitor.Snapshot) error { return nil })
	if one := first.Nodes[0]; one.Status == nil {
		t.Errorf("the first report contains %+v", one)
	}
}

// A node that never responds delays the first report only for a limited time.
func TestFirstReportDeadline(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()

	r := newMonitorWithTimeout(t, 10*time.Millisecond)
	r.Track(alpha, nodemonitor.Network{Targets: []poll.Target{{Name: "alice", Address: silent.Addr().String()}}})
	r.clock.AwaitPoll(t)

	r.clock.Step(14 * time.Second)
	if interval := r.clock.AwaitPoll(t); interval != time.Second || r.Snapshot(alpha) != nil {
		t.Errorf("before the deadline, the interval is %v and the report %+v", interval, r.Snapshot(alpha))
	}

	r.clock.Step(time.Second)
	r.clock.AwaitPoll(t)
	if r.Snapshot(alpha) == nil {
		t.Error("there is no report after the deadline")
	}
}
