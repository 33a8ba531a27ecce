package console

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	const row = "[line console]"
	limitstest.Expect(t, row, 0, maxLineBytes)
	limitstest.Expect(t, row, 1, int(newLimiter().Limit()))
	limitstest.Expect(t, row, 2, Options{}.withDefaults().MaxSessions)
}
