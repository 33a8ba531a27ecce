package health

import (
	"errors"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/testkits/parttest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool/admission"
	"github.com/posnet/posnet/node/types"
)

func newMonitor(n *parttest.Node, self string) *Monitor {
	m := NewMonitor(Config{
		Self: parttest.Key(self), Chain: n.Chain, Peers: n.Peers, Clock: n.Clock,
		Readiness: peers.NewReadiness(n.Peers, false),

		Err:              func() error { return nil },
		MayHaveLostChain: func() bool { return false },
	})
	m.Update()
	return m
}

func TestStuckMainLoop(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		m := newMonitor(n, "alice")
		expect := func(alive, ready bool) {
			t.Helper()
			if (m.Alive() == nil) != alive || (m.CheckReady() == nil) != ready {
				t.Errorf("after %v: alive: %v; ready: %v", m.Uptime(), m.Alive(), m.CheckReady())
			}
		}

		n.Wait(time.Second) // the commit of a large block
		expect(true, true)
		n.Wait(StuckUnreadyAfter)
		expect(true, false)
		n.Wait(StuckDeadAfter)
		expect(false, false)
		m.Beat()
		expect(true, true)
	})
}

func TestFullNodeNeedsAValidator(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		m := newMonitor(n, "full node")
		if err := m.CheckReady(); !errors.Is(err, ErrIsolated) {
			t.Fatalf("without peers: %v", err)
		}

		n.Peers.Connect(parttest.Key("bob"))
		m.Update()
		n.Must(m.CheckReady())
	})
}

func TestStallIsLoggedAtGrowingIntervals(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		since := time.Now()
		l := &StallLog{
			Chain: n.Chain, Clock: n.Clock, Logger: n.Logger,
			Withholding:   prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "withholding"}, []string{"proposer"}),
			Consensus:     func() *consensus.Status { return &consensus.Status{Height: 1} },
			DecidingSince: func() time.Time { return since },
			OnlineStake:   func() uint64 { return 0 },
		}

		for i, want := range []int{1, 2, 2, 3} {
			n.Wait(admission.StallTimeout)
			l.Check()
			if lines := n.Logged("no block was committed"); lines != want {
				t.Fatalf("%d lines after %d timeouts, want %d", lines, i+1, want)
			}
		}
	})
}

func TestSlowClockIsLoggedOnce(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		c := &ClockCheck{Clock: n.Clock, Logger: n.Logger, MaxDrift: time.Second}

		for i, want := range []int{0, 1, 1} {
			ahead := time.Duration(i+1) * time.Second
			c.Check(types.TimeOf(time.Now().Add(ahead)))
			if lines := n.Logged("the clock is behind"); lines != want {
				t.Fatalf("%d lines for a block that is %v ahead, want %d", lines, ahead, want)
			}
		}
	})
}

// Only a node that has failed needs a restart.
func TestProbes(t *testing.T) {
	for name, c := range map[string]struct {
		change       func(*parttest.Node, *Monitor)
		alive, ready bool
	}{
		"healthy": {func(*parttest.Node, *Monitor) {}, true, true},
		"failed":  {func(_ *parttest.Node, m *Monitor) { m.Err = func() error { return errors.New("failed") } }, false, false},
		"it may have lost blocks": {
			func(_ *parttest.Node, m *Monitor) { m.MayHaveLostChain = func() bool { return true } }, true, false,
		},
		"far behind": {
			func(n *parttest.Node, _ *Monitor) {
				for _, name := range []string{"bob", "carol"} {
					n.Peers.Connect(parttest.Key(name))
					n.Peers.Report(parttest.Key(name), &peers.Status{Height: 10_000})
				}
			}, true, false,
		},
	} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			m := newMonitor(n, "alice")
			c.change(n, m)
			m.Update()

			if (m.Alive() == nil) != c.alive || (m.CheckReady() == nil) != c.ready {
				t.Errorf("%s: alive: %v; ready: %v", name, m.Alive(), m.CheckReady())
			}
		})
	}
}
