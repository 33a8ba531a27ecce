package dialogue

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	const row = "response of a server to `lab check`"
	limitstest.Expect(t, row, 0, maxResponseBytes)
	limitstest.Expect(t, row, 1, maxValues)
}
