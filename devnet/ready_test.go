package devnet

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestWaitReady(t *testing.T) {
	t.Parallel()

	n, err := Start(testRunOptions(t, t.TempDir(), testManifest(t, "[{name: a, stake: 1}, {name: b, stake: 1}]", ""), 0).Options)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()

	if err := n.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, v := range n.Validators() {
		node, err := client.Dial(t.Context(), v.URL(), client.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer node.Close()

		if s, err := node.Status(t.Context()); err != nil || s.Halt != nil {
			t.Errorf("a node of the ready network reports the halt %+v (%v)", s.Halt, err)
		}
	}

	c, err := client.Connect(t.Context(), []string{n.Validators()[1].URL()}, client.NetworkOptions{})
	if err != nil {
		t.Fatal(err)
	}
	c.Close()

	// Without a quorum it is not ready.
	if err := n.Stop("b"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if err := n.WaitReady(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v", err)
	}

	if n.Close(); n.WaitReady(t.Context()) == nil {
		t.Error("a closed network is ready")
	}
}

func TestReadinessWaitsUntilNoNodeReportsAHalt(t *testing.T) {
	for name, test := range map[string]struct {
		change func(alice, bob *nodemonitor.Node)
		waits  bool
	}{
		"alice has not heard that bob votes": {func(_, _ *nodemonitor.Node) {}, true},
		"alice has heard it":                 {func(alice, _ *nodemonitor.Node) { alice.Status.Halt = nil }, false},
		"the halt is real":                   {func(_, bob *nodemonitor.Node) { bob.Standing.Counts = false }, false},
		"alice does not count":               {func(alice, _ *nodemonitor.Node) { alice.Standing.Counts = false }, false},
		"a fault explains the halt":          {func(_, bob *nodemonitor.Node) { bob.Status.Faults = &message.FaultStatus{} }, false},
	} {
		s := &nodemonitor.Snapshot{Validators: &message.Validators{}}
		add := func(name string, stake uint64, status message.Status) {
			node := nodemonitor.Node{Key: types.PublicKey{name[0]}, Node: conditions.Node{Name: name, Status: &status}}
			node.Standing.Counts = true

			s.Nodes = append(s.Nodes, node)
			s.Validators.Validators = append(s.Validators.Validators, message.Validator{Name: name, Key: node.Key, EffectiveStake: stake})
		}
		add("alice", 1, message.Status{Halt: &message.Halt{Message: "not voting yet: bob"}})
		add("bob", 9, message.Status{})
		test.change(&s.Nodes[0], &s.Nodes[1])

		r := &readiness{}
		start := time.Now()
		if reason := r.checkHalts(s, start); (reason != nil) != test.waits {
			t.Errorf("%s: it waits because of %v", name, reason)
		}
		if reason := r.checkHalts(s, start.Add(staleHaltTimeout)); reason != nil {
			t.Errorf("%s: it still waits because of %v", name, reason)
		}
	}
}
