package speclimits

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/limitstest"
)

func TestManualStatesTheLimits(t *testing.T) {
	limitstest.Expect(t, "`PosNetwork`", 0, maxNetworkBytes)
	limitstest.Expect(t, "`PosTest`", 0, maxTestBytes)
	limitstest.Expect(t, "`PosTest`", 1, maxStoredTestBytes)
}
