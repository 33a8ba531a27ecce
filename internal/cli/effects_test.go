package cli

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/test/await"
	"github.com/posnet/posnet/test/inprocess"
)

func assertMatch(t *testing.T, text, pattern string) {
	t.Helper()

	if !regexp.MustCompile(pattern).MatchString(text) {
		t.Errorf("want %s in:\n%s", pattern, text)
	}
}

func TestUndelegationReportsItsEffect(t *testing.T) {
	t.Parallel()

	// The number of empty blocks varies, so an epoch has room for twice the blocks that the commands need.
	const epochBlocks = 16
	n := startStaking(t, "pool.size >= 1", epochBlocks)
	const undelegate = "undelegate --from dev0 --validator alice "

	mustRun(t, n, "delegate --from dev0 --to alice 100")
	assertMatch(t, mustRun(t, n, undelegate+"all"), `^undelegated all 100 tokens .*\nback in the balance: 100 .*\n$`)

	mustRun(t, n, "delegate --from dev0 --to alice 300")
	for n.Nodes[0].Backend().Head() <= epochBlocks+1 {
		mustRun(t, n, "send --from dev1 --to dev2 1")
	}

	assertMatch(t, mustRun(t, n, undelegate+"50"), `^undelegated 50 tokens .*\nleaving the pool .*: 50 tokens\n`)
	mustRun(t, n, "delegate --from dev0 --to alice 7")

	_, err := posnet(t.Context(), append(strings.Fields(undelegate), "258", "--url", n.Nodes[0].Addresses().API)...)
	assertMatch(t, fmt.Sprint(err), `the sender has 257 .*use the amount "all"`)
	assertMatch(t, mustRun(t, n, "history dev0 --limit 1"), `\n\d+ +\S+ +cancel +dev0 .* with nonce 5\)\n`)

	assertMatch(t, mustRun(t, n, undelegate+"all -o json"),
		`(?s)"amount": 257,.*"refunded": 7,\s+"exiting": 250,.*"payoutHeight"`)
	assertMatch(t, mustRun(t, n, "balance dev0"), `^999700\n$`)
}

// Scripts wait for payoutHeight after any undelegation.
func TestReceiptOfARefundHasTheHeights(t *testing.T) {
	t.Parallel()

	n := startStaking(t, "pool.size >= 1", 8)
	mustRun(t, n, "delegate --from dev0 --to alice 100")

	assertMatch(t, mustRun(t, n, "undelegate --from dev0 --validator alice all -o json"),
		`(?s)"refunded": 100,\s+"exiting": 0,.*"epochEnd": 9,\s+"effectiveHeight": 11,\s+"payoutHeight"`)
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
