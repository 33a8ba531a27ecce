package rpc

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	defaults := Options{}.withDefaults()

	limitstest.Expect(t, "request to the", 0, maxSmallFrameBytes)
	limitstest.Expect(t, "request to the", 2, defaults.QueriesPerSecond)
	limitstest.Expect(t, "`idempotencyKey`", 0, minIdempotencyKeyBytes)
	limitstest.Expect(t, "`idempotencyKey`", 1, maxIdempotencyKeyBytes)
	limitstest.Expect(t, "connections to", 0, defaults.MaxConnections)
	limitstest.Expect(t, "connections to", 1, maxHTTPConnections)
}
