// Package linearizability_test records the operations of clients of all nodes while nodes are
// killed, suspended and partitioned. Porcupine checks whether the history is linearizable.
package linearizability_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var rounds = flag.Int("rounds", 4, "number of faults")

// recoveryTimeout is how long a network may take to start, or to recover from a fault, on a busy
// machine.
const recoveryTimeout = 5 * await.Timeout

// network has four nodes whose connections can be cut.
type network struct {
	*processes.Network
	t       *testing.T
	random  *rand.Rand
	links   []*link
	clients *clientGroup
}

// startNetwork starts four nodes of equal stake, and the clients.
func startNetwork(t *testing.T, random *rand.Rand) *network {
	t.Helper()
	d, err := topologytest.Sample("bench")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Consensus.MinBlockInterval.Duration = 20 * time.Millisecond // leaves processor time for the clients
	c := &clientGroup{history: &history{startTime: time.Now()}}
	for pair := range c.owners {
		for side := range c.owners[pair] {
			o := &owner{account: account{pair, side}, key: types.GenerateKey()}
			c.owners[pair][side] = o
			d.Spec.Ledger.Accounts = append(d.Spec.Ledger.Accounts, v1alpha1.AccountBalance{Account: o.address().String(), Balance: initialBalance})
		}
	}
	dir := t.ArtifactDir() // with -artifacts the logs are kept
	binary, err := processes.Build(t.Context(), "node", dir)
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(context.Background(), recoveryTimeout)
	defer cancel()
	n := &network{t: t, random: random, clients: c}
	if n.Network, err = processes.WriteNetwork(d, binary, dir, 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Stop(); err != nil {
			t.Error(err)
		}
	})
	if err := n.startLinks(); err != nil {
		t.Fatal(err)
	}
	if err := n.Start(ctx); err != nil {
		t.Fatal(err)
	}
	c.network, c.nodes = n.Genesis.Network(), n.Nodes
	return n
}

// TestLinearizable first checks that a stale read is detected, and that minHeight prevents it. Then
// clients pay and read at all nodes while faults occur. The operations of clients with minHeight
// must be linearizable over the whole network, and those without at each node. Each response must
// match the state of the chain at its height.
func TestLinearizable(t *testing.T) {
	n := startNetwork(t, rand.New(rand.NewPCG(suitetest.Seed(t), 0)))
	h := n.clients.history
	n.checkStaleReadDetected()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	n.clients.start(ctx, n.random)
	for range *rounds {
		n.injectFault()
		n.awaitRecovery()
	}
	cancel()
	n.clients.wg.Wait()

	checkLinearizable(t, "the network", h.networkOperations())
	for _, p := range n.Nodes {
		h.checkNode(t, p.Name)
	}
	n.checkAgainstChain()
	t.Logf("%d operations during %d faults in %.0f s, %d failed", len(h.events), *rounds, float64(h.now())/1e9, n.clients.failures.Load())
	checkErrorsDetected(t, h.networkOperations())
}

// awaitRecovery waits until all nodes are connected and each has committed further blocks.
func (n *network) awaitRecovery() {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), recoveryTimeout)
	defer cancel()
	if err := n.AwaitConnected(ctx); err != nil {
		n.t.Fatal(err)
	}
	begun := n.clients.heightTracker.Height()
	for _, p := range n.Nodes {
		err := p.AwaitStatus(ctx, func(s message.Status) error {
			if s.Height < begun+2 {
				return fmt.Errorf("the height is %d and was %d after the fault", s.Height, begun)
			}
			return nil
		})
		if err != nil {
			n.t.Fatal(err)
		}
	}
}
