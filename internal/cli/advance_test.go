package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/types"
)

// startAdvancing returns a network with one validator, and a function that writes its clock file.
func startAdvancing(t *testing.T, rule string) (n *inprocess.Network, setAhead func(string)) {
	n, dir := startStaking(t, rule, 100), t.TempDir()

	var err error
	node := n.Nodes[0]
	node.Stop()
	node.Offset, err = clockfile.Open(dir)
	must(t, err)
	node.Start()
	n.AwaitConnected()

	return n, func(ahead string) {
		must(t, os.WriteFile(filepath.Join(dir, clockfile.Name), fmt.Appendf(nil, `{"ahead": %q}`, ahead), 0o600))
	}
}

func TestAgesAfterAnAdvance(t *testing.T) {
	t.Parallel()

	n, setAhead := startAdvancing(t, "pool.size >= 1")
	mustRun(t, n, "delegate --from dev0 --to alice 100")

	setAhead("100h")
	status, err := n.Nodes[0].Backend().Status(t.Context())
	must(t, err)
	mineUpTo(t, n, status.Height+2)
	mustRun(t, n, "mint dev0 5")

	// No order follows this advance, so the node must notice it by itself.
	setAhead("300h")
	await.NoError(t, "the node has the new time", func() error {
		if s, err := n.Nodes[0].Backend().Status(t.Context()); err != nil || s.Advanced() != 300*time.Hour {
			return fmt.Errorf("it is %v ahead: %w", s.Advanced(), err)
		}
		return nil
	})

	assertMatch(t, mustRun(t, n, "history dev0"), ` 200h\S+ +transfer `)
	for _, command := range []string{"history dev0", "block 1", "events", "delegations dev0"} {
		assertMatch(t, mustRun(t, n, command), `[ (]300h`)
	}
	if warnings := n.Nodes[0].Log.Find("the clock is behind the newest block: set it"); len(warnings) > 0 {
		t.Errorf("the node warns: %v", warnings)
	}
}

func TestWaitingRecordsDoNotAgeWithAnAdvance(t *testing.T) {
	t.Parallel()

	n, setAhead := startAdvancing(t, "manual")
	mineUpTo(t, n, 1)
	setAhead("100h")
	mineUpTo(t, n, 2)
	must(t, n.Nodes[0].Dial().Merge(t.Context(), client.Mint(client.AccountOf("shop"), 5)))

	s, err := n.Nodes[0].Backend().Status(t.Context())
	must(t, err)
	hours := func(at types.Time) time.Duration { return time.Until(at.Std()).Round(time.Hour) }
	if hours(types.Time(s.PoolOldest)) != 0 || hours(types.Time(s.Time)) != 100*time.Hour || s.PoolUnsigned != 1 {
		t.Errorf("the status is %+v", s)
	}

	assertMatch(t, mustRun(t, n, "status"), `(?s)\n2 [^\n]* \d+s\n1 [^\n]* 100h`)
}
