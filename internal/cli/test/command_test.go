package test

import (
	"io"
	"testing"

	"github.com/spf13/cobra"
)

// parseArgs is posnet test up to its first run.
func parseArgs(t *testing.T, errs io.Writer, args ...string) (suite, laptopDriver) {
	t.Helper()

	var f laptopFlags
	cmd := &cobra.Command{}
	cmd.SetErr(errs)
	f.addFlags(cmd)
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}

	s, d, err := f.parse(cmd)
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	return s, d
}
