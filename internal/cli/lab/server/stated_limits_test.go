package server

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	limitstest.Expect(t, "servers of the [second lab]", 1, maxConnections)
}
