package cli

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/flagtest"
)

func TestIntegerFlagsAreDecimal(t *testing.T) {
	for _, root := range []*cobra.Command{newRoot("v1"), newPluginRoot("v1")} {
		usage.Prepare(root)
		flagtest.CheckIntegers(t, root)
	}
}
