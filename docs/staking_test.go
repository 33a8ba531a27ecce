package docs_test

import (
	"testing"

	"github.com/posnet/posnet/internal/suitetest"
)

// TestStakingCommands runs the commands of staking.md in their order, in an empty directory.
func TestStakingCommands(t *testing.T) {
	suitetest.FullOnly(t, "all samples with processes")
	t.Parallel()

	runPage(t, "staking.md", t.TempDir(), 8)
}
