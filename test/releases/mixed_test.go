package releases_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/verify"
)

// No quorum lacks either pair of validators.
const mixedManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: mixed}
spec:
  validators: [{name: alice, stake: 1}, {name: bob, stake: 1}, {name: carol, stake: 1}, {name: dave, stake: 1}]
  builder: {when: "idle >= duration('300ms')", interval: 250ms}
  consensus: {minBlockInterval: 1ms}
`

// Two validators run the last release. Then one of them is upgraded, and one of the others goes back.
func TestMixedNetwork(t *testing.T) {
	suitetest.DependOnSources(t)
	check(t, programtest.Install(t.TempDir()))

	oldNode, newNode := releasedNode(t, releasetest.Latest().Commit), currentNode(t)
	bobsNode, useForBob := switchable(t, newNode)
	carolsNode, useForCarol := switchable(t, oldNode)

	n := startNetwork(t, mixedManifest, "--node=bob="+bobsNode, "--node=carol="+carolsNode, "--node=dave="+oldNode)
	expectTurns(t, n)

	useForCarol(newNode)
	carolsURL := n.restart(t, "carol")
	useForBob(oldNode)
	bobsURL := n.restart(t, "bob")
	expectTurns(t, n)

	for _, url := range []string{carolsURL, bobsURL} {
		var report verify.Report
		check(t, json.Unmarshal(n.posnet(t, "verify -o json "+url), &report))
		if !report.Sound || !report.Complete {
			t.Errorf("the chain at %s: %+v", url, report)
		}
	}
}

// expectTurns checks that each validator proposes some of the next blocks, and that hardly any needs a second round.
func expectTurns(t *testing.T, n *network) {
	const (
		blocks = 60
		// A busy host can stall a node for longer than the grace period. Package engine requires in virtual time that
		// no turn is lost.
		maxLostTurns = blocks / 10
	)

	first := n.status(t).Height + 1
	await.NoError(t, "the blocks", func() error {
		if height := n.status(t).Height; height < first+blocks {
			return fmt.Errorf("the height is %d", height)
		}
		return nil
	})

	wins := map[string]int{}
	lostTurns := 0
	for _, block := range n.blocks(t)[first : first+blocks] {
		wins[block.Name]++
		if block.Round > 0 {
			lostTurns++
		}
	}

	t.Logf("wins %v, lost turns %d", wins, lostTurns)
	if len(wins) < 4 || lostTurns > maxLostTurns {
		t.Errorf("want wins of all four validators, and at most %d lost turns", maxLostTurns)
	}
}
