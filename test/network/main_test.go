// Package network_test tests networks whose nodes run in the process of the test: clients that are older
// than posnet, monitoring, changes of stake, and forks.
package network_test

import (
	"context"
	"testing"

	"go.uber.org/goleak"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// newSampleDesign returns the design of a manifest in config/samples.
func newSampleDesign(t *testing.T, name string) *topologytest.Design {
	t.Helper()
	d, err := topologytest.Sample(name)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// awaitHeight waits until nodes have a block of a height.
func awaitHeight(t *testing.T, height uint64, nodes ...*inprocess.Node) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), await.Timeout)
	defer cancel()
	for _, v := range nodes {
		if err := v.Backend().WaitBlock(ctx, height); err != nil {
			t.Fatalf("%s is at height %d, want %d: %v", v.Name, v.Backend().Head(), height, err)
		}
	}
}
