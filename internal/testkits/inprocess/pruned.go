package inprocess

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// StartPruned starts a network whose nodes have all pruned block 1. Its design must suit MintUntil.
func StartPruned(t testing.TB, d *topologytest.Design) *Network {
	t.Helper()

	n := Start(t, d, 0)
	n.MintUntil(3)
	for _, v := range n.Nodes {
		v.Stop()
	}

	for _, v := range n.Nodes {
		if err := v.PruneFirstBlock(); err != nil {
			t.Fatalf("node %s: %v", v.Name, err)
		}
		v.Start()
	}
	n.AwaitConnected()

	return n
}
