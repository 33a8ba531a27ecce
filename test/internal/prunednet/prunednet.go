// Package prunednet starts networks that lack the beginning of their chain.
package prunednet

import (
	"testing"

	"github.com/posnet/posnet/test/inprocess"
	"github.com/posnet/posnet/test/topologytest"
)

// Start starts a network whose nodes have all pruned block 1. Its design must suit MintUntil.
func Start(t testing.TB, d *topologytest.Design) *inprocess.Network {
	t.Helper()

	n := inprocess.Start(t, d, 0)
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
