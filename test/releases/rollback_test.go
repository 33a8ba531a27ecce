package releases_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/node/rpc/message"
)

// The rewards change the validators in each epoch.
const rollbackManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: history}
spec:
  validators: [{name: alice, stake: 1000000}, {name: bob, stake: 0}]
  storage: {keepBlocks: 1000}
  builder: {when: "pool.size >= 1", interval: 10ms}
  consensus: {minBlockInterval: 1ms, proposeTimeout: 1s}
  ledger: {blockReward: 1000, devAccounts: {count: 2, balance: 1000}}
  staking: {}
`

// Release 0.5.0 does not know backfilled blocks. It leaves them in a node's data, but prunes their validator sets.
// No fixture has such data, because it takes two releases to write it.
func TestDirectoryAfterRollback(t *testing.T) {
	suitetest.DependOnSources(t)
	check(t, programtest.Install(t.TempDir()))

	newNode := currentNode(t)
	bobsNode, useForBob := switchable(t, newNode)
	n := startNetwork(t, rollbackManifest, "--node=bob="+bobsNode)

	var payment receipt
	n.posnet(t, "mine 500")
	check(t, json.Unmarshal(n.posnet(t, "send --from dev0 --to dev1 5 -o json"), &payment))
	n.posnet(t, "mine 650")
	n.restart(t, "alice") // she takes a snapshot

	t.Log("bob backfills the payment")
	n.posnet(t, "fault wipe bob")
	expectBackfilled(t, n, n.restart(t, "bob"), payment)

	t.Log("release 0.5.0 prunes the validator sets")
	useForBob(releasedNode(t, releasetest.V050))
	n.restart(t, "bob")
	n.posnet(t, "mine 30")
	bob := dial(t, n.restart(t, "bob"))
	await.NoError(t, "the changes are pruned", func() error {
		changes, err := bob.ValidatorSetChanges(t.Context(), payment.Height, 1)
		if err == nil && changes[0].Header.Height < payment.Height+100 {
			err = fmt.Errorf("bob has that of height %d", changes[0].Header.Height)
		}
		return err
	})

	t.Log("the next upgrade")
	useForBob(newNode)
	expectBackfilled(t, n, n.restart(t, "bob"), payment)
}

// expectBackfilled checks that a node gets all blocks that it should keep, and has a payment among the backfilled ones.
func expectBackfilled(t *testing.T, n *network, url string, payment receipt) {
	c := dial(t, url)

	var s message.Status
	await.NoError(t, "the node has its blocks, with their draws and index", func() (err error) {
		if s, err = c.Status(t.Context()); err != nil {
			return err
		}

		hasBlocks := s.Height+1-s.EarliestHeight >= s.KeepBlocks && s.FirstSeedHeight() == s.EarliestHeight
		if !hasBlocks || s.Backfill.IsActive() || s.Index.Building {
			return fmt.Errorf("it has the blocks %d to %d, %+v, and the index %+v", s.EarliestHeight, s.Height, s.Backfill, s.Index)
		}
		return nil
	})
	if s.FirstExecutedHeight() <= payment.Height {
		t.Fatalf("the node has executed the payment in block %d: %+v", payment.Height, s.Backfill)
	}

	history, err := c.History(t.Context(), accountOf(t, "dev0"), client.HistoryArgs{})
	if err != nil || len(history.Records) != 1 || history.Records[0].ID != payment.ID {
		t.Errorf("the history is %+v: %v", history, err)
	}
	n.posnet(t, fmt.Sprintf("proof %s --url %s", payment.ID, url))

	// The exit code says that the chain is partial.
	var report verify.Report
	check(t, json.Unmarshal([]byte(n.program().Run(t.Context(), "verify", "-o", "json", url).Stdout), &report))
	if !report.Sound || report.Chains[0].From > payment.Height {
		t.Errorf("the result of verify is %+v", report)
	}
}
