package releases_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/test/await"
	"github.com/posnet/posnet/verify"
)

const backfillManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: history}
spec:
  validators: [{name: alice, stake: 1000}, {name: bob, stake: 1}]
  storage: {keepBlocks: 1000}
  builder: {when: "pool.size >= 1", interval: 10ms}
  consensus: {minBlockInterval: 1ms}
  ledger: {devAccounts: {count: 2, balance: 1000}}
`

// historyTest has a chain with one old payment. The programs of its nodes change.
type historyTest struct {
	*network
	t       *testing.T
	bobURL  string
	payment struct {
		ID     types.Hash
		Height uint64
	}
}

func TestBackfillWithRelease(t *testing.T) {
	suitetest.DependOnSources(t)
	root, err := suitetest.Root()
	check(t, err)
	check(t, programtest.Install(t.TempDir()))

	oldNode, newNode := buildNode(t, releasetest.Source(t, releasetest.V050)), buildNode(t, root)
	alicesNode, useForAlice := switchable(t, oldNode)
	bobsNode, useForBob := switchable(t, newNode)

	h := &historyTest{t: t, network: startNetwork(t, backfillManifest, "--node=alice="+alicesNode, "--node=bob="+bobsNode)}
	h.posnet("mine 500")
	check(t, json.Unmarshal(h.posnet("send --from dev0 --to dev1 5 -o json"), &h.payment))
	h.posnet("mine 600")
	h.restart("alice") // she takes a snapshot
	h.bobURL = h.restart("bob")

	t.Log("a wipe")
	h.posnet("fault wipe bob")
	h.expectHistory()
	h.expectSound(h.bobURL, lacksDraws)

	t.Log("a checkpoint")
	h.posnet("checkpoint save restored")
	h.posnet("mine 5")
	h.posnet("revert restored")
	h.expectHistory()

	t.Log("a rollback")
	useForBob(oldNode)
	h.restart("bob")
	h.posnet("send --from dev1 --to dev1 1 --url " + h.bobURL)
	h.expectNoHistory()

	t.Log("the next upgrade")
	h.posnet("stop bob")
	h.expectSound(".posnet/history/bob", lacksDraws)
	useForBob(newNode)
	h.posnet("start bob")
	h.expectHistory()

	t.Log("the upgrade of the peer")
	useForAlice(newNode)
	h.restart("alice")
	h.awaitDraws()
	h.expectSound(h.bobURL, hasDraws)
}

// switchable returns the path of a program, and a function that sets what it runs at its next start.
func switchable(t *testing.T, first string) (path string, use func(program string)) {
	path = filepath.Join(t.TempDir(), "node")
	use = func(program string) {
		check(t, os.WriteFile(path, fmt.Appendf(nil, "#!/bin/sh\nexec %q \"$@\"\n", program), 0o700))
	}

	use(first)
	return path, use
}

// awaitDraws waits until bob has all blocks that he should keep, with their draws.
func (h *historyTest) awaitDraws() {
	h.awaitBob("bob has his draws", func(s message.Status) bool {
		hasBlocks := s.Height+1-s.EarliestHeight >= s.KeepBlocks
		return hasBlocks && !s.Backfill.IsActive() && s.FirstSeedHeight() == s.EarliestHeight
	})
}

func buildNode(t *testing.T, source string) string { return buildProgram(t, source, "node") }

func buildProgram(t *testing.T, source, name string) string {
	path := filepath.Join(t.TempDir(), name)
	programtest.Program{Path: "go", Dir: source}.MustRun(t, "build", "-trimpath", "-o", path, "./cmd/"+name)

	return path
}

func (h *historyTest) posnet(args string) []byte {
	h.t.Helper()
	return []byte(h.program().MustRun(h.t, strings.Fields(args)...))
}

// restart returns the address of the node.
func (h *historyTest) restart(name string) string {
	h.posnet("stop " + name)
	return h.start(name)
}

func (h *historyTest) start(name string) string {
	var started struct{ Nodes []struct{ Name, URL string } }
	check(h.t, json.Unmarshal(h.posnet("start "+name+" -o json"), &started))
	for _, v := range started.Nodes {
		if v.Name == name {
			return v.URL
		}
	}

	h.t.Fatalf("%s is not in %+v", name, started)
	return ""
}

func (h *historyTest) dialBob() *client.Client { return (&network{url: h.bobURL}).dial(h.t) }

func (h *historyTest) expectHistory() {
	t, ctx, bob := h.t, h.t.Context(), h.dialBob()
	await.NoError(t, "bob has his history", func() error {
		s, err := bob.Status(ctx)
		if err != nil {
			return err
		}
		if isShort := s.Height+1-s.EarliestHeight < s.KeepBlocks; isShort || s.Backfill.IsActive() || s.Index.Building {
			return fmt.Errorf("he has the blocks %d to %d, %+v, and the index %+v", s.EarliestHeight, s.Height, s.Backfill, s.Index)
		}
		return nil
	})

	history, err := bob.History(ctx, accountOf(t, "dev0"), client.HistoryArgs{})
	if err != nil || len(history.Records) != 1 || history.Records[0].ID != h.payment.ID {
		t.Errorf("the history is %+v: %v", history, err)
	}
	h.posnet(fmt.Sprintf("proof %s --url %s", h.payment.ID, h.bobURL))
	h.posnet(fmt.Sprintf("block %d --url %s", h.payment.Height, h.bobURL))
	h.posnet("history dev0 --url " + h.bobURL)

	_, err = bob.Draw(ctx, h.payment.Height, 1)
	wantPruned(t, "the draw", err)
	_, err = bob.Events(ctx, message.EventQuery{From: h.payment.Height})
	wantPruned(t, "the events", err)
}

func (h *historyTest) expectNoHistory() {
	t, ctx, bob := h.t, h.t.Context(), h.dialBob()

	_, err := bob.Block(ctx, int64(h.payment.Height), client.BlockArgs{})
	wantPruned(t, "the block", err)

	history, err := bob.History(ctx, accountOf(t, "dev0"), client.HistoryArgs{})
	if err != nil || history.Index.From <= h.payment.Height {
		t.Errorf("the history is %+v: %v", history, err)
	}
}

// The results for expectSound.
const (
	hasDraws   = true
	lacksDraws = false
)

func (h *historyTest) expectSound(source string, withDraws bool) {
	var report verify.Report
	check(h.t, json.Unmarshal(h.posnet("verify -o json "+source), &report))

	if c := report.Chains[0]; !report.Sound || c.From > h.payment.Height || (c.Backfilled == 0) != withDraws {
		h.t.Errorf("the result is %+v", c)
	}
}

func wantPruned(t *testing.T, what string, err error) {
	t.Helper()

	if rejection, ok := errors.AsType[*client.Error](err); !ok || rejection.Reason != message.ReasonPruned {
		t.Errorf("%s: got %v, want the reason %s", what, err, message.ReasonPruned)
	}
}
