package localnet

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/supervisor"
)

// awaitReady waits for a validator, or for the network if the name is empty.
func awaitReady(ctx context.Context, n *supervisor.Supervisor, name string, timeout time.Duration) error {
	return n.Await(ctx, readiness.NewWait(name), timeout, func(error) {})
}

func TestAwait(t *testing.T) {
	t.Parallel()

	n, err := supervisor.Start(testRunOptions(t, t.TempDir(), testManifest(t, "[{name: a, stake: 1}, {name: b, stake: 1}]", ""), 0).Options)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()

	if err := awaitReady(t.Context(), n, "", testTimeout); err != nil {
		t.Fatal(err)
	}
	for _, v := range n.State().Nodes {
		node, err := client.Dial(t.Context(), v.URL(), client.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer node.Close()

		if s, err := node.Status(t.Context()); err != nil || s.Halt != nil {
			t.Errorf("a node of the ready network reports the halt %+v (%v)", s.Halt, err)
		}
	}

	c, err := client.Connect(t.Context(), []string{n.State().Nodes[1].URL()}, client.NetworkOptions{})
	if err != nil {
		t.Fatal(err)
	}
	c.Close()

	// Without a quorum it is not ready.
	if err := n.Stop("b"); err != nil {
		t.Fatal(err)
	}
	if err := awaitReady(t.Context(), n, "", 200*time.Millisecond); err == nil || !strings.Contains(err.Error(), "is not ready after") {
		t.Errorf("got %v", err)
	}

	if n.Close(); awaitReady(t.Context(), n, "", time.Millisecond) == nil {
		t.Error("a closed network is ready")
	}
}
