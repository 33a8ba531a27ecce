package releases_test

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/test/await"
)

const roundsManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: rounds}
spec:
  validators: [{name: alice, stake: 40}, {name: bob, stake: 30}, {name: carol, stake: 30}]
  builder: {when: "idle >= duration('100ms')", interval: 100ms}
  consensus: {minBlockInterval: 100ms}
`

// Nodes of 0.6.0 lack op rounds.
func TestRoundsOfRelease(t *testing.T) {
	suitetest.DependOnSources(t)
	check(t, programtest.Install(t.TempDir()))

	n := startNetwork(t, roundsManifest, "--node=alice="+buildNode(t, releasetest.Source(t, releasetest.V060)))
	posnet := func(args string) programtest.Result {
		return n.program().Run(t.Context(), append(strings.Fields(args), "--url", n.url)...)
	}

	n.program().MustRun(t, "stop", "bob")
	var height uint64
	await.NoError(t, "a block of a later round", func() error {
		for _, block := range n.blocks(t) {
			if height = block.Index; block.Round > 0 {
				return nil
			}
		}
		return errors.New("all blocks are from round 0")
	})

	unexplained := regexp.MustCompile(`(?ms)^failed +round 0: \w+ was drawn$.*^reason +unknown: node alice is too old`)
	if r := posnet(fmt.Sprint("block ", height)); r.Err != nil || !unexplained.MatchString(r.Stdout) {
		t.Errorf("want the block and who was drawn, got %v", r)
	}
	if r := posnet("block --rounds -o json"); r.ExitCode != 1 || r.Stdout != "" || !strings.Contains(r.Stderr, "too old") {
		t.Errorf("want an error, got %v", r)
	}

	n.program().MustRun(t, "stop", "carol")
	await.NoError(t, "a halt without advice that would fail", func() error {
		if r := posnet("status"); !strings.Contains(r.Stderr, "halted") || strings.Contains(r.Stderr, "--rounds") {
			return fmt.Errorf("got %v", r)
		}
		return nil
	})
}
