package local

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet"
)

// If the user stops a network before its validators have started, its height is unknown.
func TestExitMessageWithoutHeight(t *testing.T) {
	n := &v1alpha1.PosNetwork{}
	if got := exitMessage(n, "posnet up"); strings.Contains(got, "height") {
		t.Errorf("the message is %q", got)
	}
}

func TestOnlyASlowStartIsAnnounced(t *testing.T) {
	for name, c := range map[string]struct {
		flags        upFlags
		hasScreen    bool
		nodes, lines int
	}{
		"large":            {nodes: 100, lines: 1},
		"large, detached":  {flags: upFlags{detach: true}, nodes: 100, lines: 1},
		"small":            {nodes: 4},
		"on the screen":    {hasScreen: true, nodes: 100},
		"with JSON output": {flags: upFlags{output: "json"}, nodes: 100},
		"for a helper":     {flags: upFlags{tethered: true}, nodes: 100},
	} {
		var printed strings.Builder
		c.flags.announceStart(&localnet.RunOptions{Err: &printed, Screen: c.hasScreen}, c.nodes)

		if got := strings.Count(printed.String(), "\n"); got != c.lines {
			t.Errorf("%s: got %q", name, printed.String())
		}
	}
}
