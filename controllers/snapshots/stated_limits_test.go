package snapshots

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	limitstest.Expect(t, "[snapshot]", 0, maxStateBytes)
	limitstest.Expect(t, "[snapshot]", 2, maxAccounts)
}
