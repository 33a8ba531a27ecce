package cli

import (
	"io"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/flagtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestEmptyFlagsAreRefused(t *testing.T) {
	suitetest.Long(t)

	for _, newProgram := range []func(string) *cobra.Command{newRoot, newPluginRoot} {
		run := func(args []string) error {
			root := newProgram("v1")
			root.SetArgs(args)
			root.SetOut(io.Discard)

			err := execute(t.Context(), root)
			if err != nil && usage.ExitCode(err) != usage.ExitUsage {
				t.Errorf("%q: got the exit code %d", args, usage.ExitCode(err))
			}
			return err
		}

		flagtest.CheckEmptyValues(t, newProgram("v1"), run, "cursor", "namespace", "data")
	}
}
