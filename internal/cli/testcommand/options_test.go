package testcommand

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestBuiltInTestRepeatsByDefault(t *testing.T) {
	for args, want := range map[string]struct {
		repeats bool
		replay  string
	}{
		"-- pytest":                {true, "-- pytest"},
		"--repeat -- pytest":       {true, "-- pytest"},
		"--repeat=false -- pytest": {false, "--repeat=false -- pytest"},
	} {
		var o Options
		cmd := &cobra.Command{RunE: func(cmd *cobra.Command, _ []string) error { return o.Parse(cmd) }}
		o.AddFlags(cmd)
		cmd.SetArgs(strings.Fields(args))
		err := cmd.Execute()

		o = o.ForBuiltInTest()
		if replay := strings.Join(o.ReplayArgs(), " "); err != nil || o.Repeat != want.repeats || replay != want.replay {
			t.Errorf("%s: got %v with the replay %q, and the error %v", args, o.Repeat, replay, err)
		}
	}
}
