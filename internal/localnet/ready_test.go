package localnet

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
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
