package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func assertMatch(t *testing.T, text, pattern string) {
	t.Helper()

	if !regexp.MustCompile(pattern).MatchString(text) {
		t.Errorf("want %s in:\n%s", pattern, text)
	}
}

func TestUndelegationReportsItsEffect(t *testing.T) {
	t.Parallel()

	// While a delegation waits, the node adds four empty blocks per second. Each group of commands must fit in one epoch.
	const epochBlocks = 100
	n := startStaking(t, "pool.size >= 1", epochBlocks)
	const undelegate = "undelegate --from dev0 --validator alice "

	mustRun(t, n, "delegate --from dev0 --to alice 100")
	assertMatch(t, mustRun(t, n, undelegate+"all"), `^undelegated all 100 tokens .*\nback in the balance: 100 .*\n$`)

	mustRun(t, n, "delegate --from dev0 --to alice 300")
	mineUpTo(t, n, epochBlocks+2)

	assertMatch(t, mustRun(t, n, undelegate+"50"), `^undelegated 50 tokens .*\nleaving the pool .*: 50 tokens\n`)
	mustRun(t, n, "delegate --from dev0 --to alice 7")

	_, err := posnet(t.Context(), append(strings.Fields(undelegate), "258", "--url", n.Nodes[0].Addresses().API)...)
	assertMatch(t, fmt.Sprint(err), `the sender has 257 .*use the amount "all"`)
	assertMatch(t, mustRun(t, n, "history dev0 --limit 1"), `\n\d+ +\S+ +cancel +dev0 .* with nonce 5\)\n`)

	assertMatch(t, mustRun(t, n, undelegate+"all -o json"),
		`(?s)"amount": 257,.*"refunded": 7,\s+"exiting": 250,.*"payoutHeight"`)
	assertMatch(t, mustRun(t, n, "balance dev0"), `^999700\n$`)
}

// mineUpTo returns when the only validator of a network has reached a height.
func mineUpTo(t *testing.T, n *inprocess.Network, height uint64) {
	t.Helper()

	ctx, cancel := context.WithTimeout(t.Context(), await.Timeout)
	defer cancel()

	node := n.Nodes[0].Backend()
	must(t, node.Mine(ctx, message.Mining{Height: height, Duration: await.Timeout}))
	must(t, node.WaitBlock(ctx, height))
}

// Scripts wait for payoutHeight after any undelegation.
func TestReceiptOfARefundHasTheHeights(t *testing.T) {
	t.Parallel()

	n := startStaking(t, "pool.size >= 1", 200) // empty blocks must not end the epoch between the commands
	mustRun(t, n, "delegate --from dev0 --to alice 100")

	assertMatch(t, mustRun(t, n, "undelegate --from dev0 --validator alice all -o json"),
		`(?s)"refunded": 100,\s+"exiting": 0,.*"epochEnd": 201,\s+"effectiveHeight": 203,\s+"payoutHeight"`)
}

func TestUndelegationsInOneBlock(t *testing.T) {
	t.Parallel()

	n := startStaking(t, "pool.size >= 4", 200)
	lines := []string{"delegate 100", "undelegate 10", "undelegate 20", "undelegate all"}
	amounts := make([]uint64, len(lines))

	var commands sync.WaitGroup
	for i, line := range lines {
		awaitPoolSize(t, n, i)

		commands.Go(func() {
			flags := " --from dev0 --validator alice -o json --url " + n.Nodes[0].Addresses().API
			out, err := posnet(t.Context(), strings.Fields(line+flags)...)

			var receipt struct{ Amount uint64 }
			if err != nil || json.Unmarshal([]byte(out), &receipt) != nil {
				t.Errorf("%s: %v\n%s", line, err, out)
			}
			amounts[i] = receipt.Amount
		})
	}
	commands.Wait()

	assertMatch(t, fmt.Sprint(amounts), `^\[100 10 20 70\]$`)
}

func awaitPoolSize(t *testing.T, n *inprocess.Network, size int) {
	t.Helper()

	await.NoError(t, "the pool has the previous records", func() error {
		s, err := n.Nodes[0].Backend().Status(t.Context())
		if err == nil && s.PoolSize != size {
			err = fmt.Errorf("the pool has %d records, want %d", s.PoolSize, size)
		}
		return err
	})
}

// Only a reading of 0 cancels. The network has no staking, and its validators still have names.
func TestHistoryOfReadings(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()

	n := startNetwork(t, "pool.size >= 1")
	account := devAccount(n, 0)
	for _, bpm := range []uint64{0, 60} {
		reading := account.Sign(&types.Record{Type: types.Reading, Sender: account.Address(), BPM: bpm})
		if err := n.Nodes[0].Dial().Merge(t.Context(), reading); err != nil {
			t.Fatal(err)
		}
	}
	mustRun(t, n, "send --from dev0 --to bob 5")

	assertMatch(t, mustRun(t, n, "history dev0"), ` transfer +dev0 +bob .*\n.* reading .*\n.* cancel `)
	assertMatch(t, mustRun(t, n, "status"), ` too few draws \(\d of 50\) `)
}
