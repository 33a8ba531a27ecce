package releases_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/test/await"
)

const timedRuleManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: pace}
spec:
  validators: [{name: alice, stake: 1}, {name: bob, stake: 1}, {name: carol, stake: 1}, {name: dave, stake: 1}]
  builder: {when: "idle >= duration('300ms')", interval: 250ms}
  consensus: {minBlockInterval: 1ms}
`

// Nodes of 0.6.0 notice only at their ticks that the rule is true. Those of 0.7.0 count idle from one origin only.
func TestTimedRuleNextToRelease(t *testing.T) {
	suitetest.DependOnSources(t)
	check(t, programtest.Install(t.TempDir()))

	t.Run("0.6.0", func(t *testing.T) { expectTurnsNextTo(t, releasetest.V060) })
	t.Run("0.7.0", func(t *testing.T) { expectTurnsNextTo(t, releasetest.V070) })
}

func expectTurnsNextTo(t *testing.T, release string) {
	const (
		blocks = 80
		// A busy host can stall a node for longer than the grace period. Package engine requires in virtual time that
		// no turn is lost.
		maxLostTurns = blocks / 10
	)

	oldNode := buildNode(t, releasetest.Source(t, release))
	n := startNetwork(t, timedRuleManifest, "--node=carol="+oldNode, "--node=dave="+oldNode)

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
