package brokennode_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

// rolloutManifest takes the builder rule. A rollout begins with dave, who has the least stake.
const rolloutManifest = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: [{name: alice, stake: 30}, {name: bob, stake: 27}, {name: carol, stake: 23}, {name: dave, stake: 20}],
  builder: {when: %q}, consensus: {minBlockInterval: 300ms}}}`

// expectStoppedRollout runs a node that follows the chain, but whose votes are missing or useless.
func expectStoppedRollout(t *testing.T, d defect, node string) {
	program := programtest.Program{Dir: t.TempDir(), Env: []string{d.variable()}}
	posnet := func(args ...string) string {
		out, _ := program.CombinedOutput(t.Context(), args...) // the output shows each failure
		return out
	}
	expect := func(pattern string, args ...string) {
		t.Helper()
		await.NoError(t, pattern, func() error {
			if out := posnet(args...); !regexp.MustCompile(pattern).MatchString(out) {
				time.Sleep(time.Second)
				return fmt.Errorf("posnet %v:\n%s", args, out)
			}
			return nil
		})
	}
	setRule := func(rule string) {
		check(t, os.WriteFile(filepath.Join(program.Dir, "posnet.yaml"), fmt.Appendf(nil, rolloutManifest, rule), 0o600))
	}

	setRule("true")
	t.Log(posnet("up", "--detach", "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0", "--node", "dave="+node))
	program.DownAtCleanup(t)

	// Nodes sample the chain once per second, so they do not know at their start that it grows.
	expect(`(?m)^height +10$`, "block", "10")
	setRule("true || false")
	expect("dave runs with the new configuration, but its peers receive no votes", "logs")
	expect(`(?s) 80/100 .*dave +20 +silent`, "status")

	time.Sleep(converge.Local.RestartTimeout)
	if log := posnet("logs", "carol"); strings.Count(log, "node started") != 1 {
		t.Errorf("the rollout has reached carol:\n%s", log)
	}

	if out := posnet("stop", "carol"); !strings.Contains(out, "silent: dave") {
		t.Errorf("got %q, want a warning that names dave", out)
	}
}
