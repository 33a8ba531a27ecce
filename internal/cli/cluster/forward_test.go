package cluster

import (
	"context"
	"io"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestInterruptedForward(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	c := newCluster("test")
	c.network = "alpha"
	if _, _, err := c.forward(ctx, 0, io.Discard); err == nil { // it must not wait for kubectl, which never starts
		t.Error("a port was forwarded")
	}
}
