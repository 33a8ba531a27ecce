package releases_test

import (
	"encoding/json"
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
	"github.com/posnet/posnet/test/await"
)

// The rewards change the validators in each epoch.
const rebuiltManifest = `apiVersion: posnet.dev/v1alpha1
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

// Releases 0.5.0 and 0.6.0 use a node of this tree that has lost its data, and then open its directory.
func TestReleasesWithRebuiltNode(t *testing.T) {
	suitetest.DependOnSources(t)
	root, err := suitetest.Root()
	check(t, err)
	check(t, programtest.Install(t.TempDir()))

	v050, v060 := releasetest.Source(t, releasetest.V050), releasetest.Source(t, releasetest.V060)
	commands := []string{buildProgram(t, v050, "posnet"), buildProgram(t, v060, "posnet")}
	newNode := buildNode(t, root)
	alicesNode, useForAlice := switchable(t, newNode)
	bobsNode, useForBob := switchable(t, newNode)

	h := &historyTest{t: t, network: startNetwork(t, rebuiltManifest, "--node=alice="+alicesNode, "--node=bob="+bobsNode)}
	h.posnet("mine 500")
	check(t, json.Unmarshal(h.posnet("send --from dev0 --to dev1 5 -o json"), &h.payment))
	h.posnet("mine 650")
	h.restart("alice") // she takes a snapshot

	t.Log("payments during backfill")
	h.posnet("stop bob")
	check(t, os.RemoveAll(filepath.Join(h.dir, ".posnet/history/bob/data")))
	h.posnet("fault delay 1s --for 5m") // the four responses with blocks then take eight seconds
	h.bobURL = h.start("bob")
	h.awaitBob("bob backfills", func(s message.Status) bool { return s.Ready && s.Backfill.IsActive() })
	h.payAtOnce(commands)
	h.posnet("fault clear delay")

	t.Log("reads")
	h.awaitDraws()
	h.expectSound(h.bobURL, hasDraws)
	h.readWith(commands)

	t.Log("release 0.6.0 opens the directory")
	useForBob(buildNode(t, v060))
	h.restart("bob")
	h.expectPayment()

	t.Log("release 0.5.0 opens it, and prunes the validator sets")
	useForBob(buildNode(t, v050))
	h.restart("bob")
	h.posnet("mine 30")
	h.restart("bob")
	h.expectNoHistory()
	await.NoError(t, "the changes are pruned", func() error {
		changes, err := h.dialBob().ValidatorSetChanges(t.Context(), h.payment.Height, 1)
		if err == nil && changes[0].Header.Height < h.payment.Height+100 {
			err = fmt.Errorf("bob has that of height %d", changes[0].Header.Height)
		}
		return err
	})

	t.Log("the next upgrade, next to a peer of 0.6.0")
	useForAlice(buildNode(t, v060))
	h.restart("alice")
	useForBob(newNode)
	h.restart("bob")
	h.awaitDraws()
	h.expectPayment()
	h.readWith(commands)
}

func (h *historyTest) awaitBob(what string, holds func(message.Status) bool) {
	bob := h.dialBob()

	await.NoError(h.t, what, func() error {
		s, err := bob.Status(h.t.Context())
		if err == nil && !holds(s) {
			err = fmt.Errorf("he has the blocks %d to %d, %+v, and the index %+v", s.EarliestHeight, s.Height, s.Backfill, s.Index)
		}
		return err
	})
}

// throughBob returns a command that knows no other node.
func (h *historyTest) throughBob(command string) programtest.Program {
	home := h.t.TempDir()
	env := append(programtest.Home(home), "POSNET_URL="+h.bobURL, "POSNET_URLS="+h.bobURL, "no_proxy=*")

	return programtest.Program{Path: command, Dir: home, Env: env}
}

// payAtOnce lets each command pay 1 token to an account of its own.
func (h *historyTest) payAtOnce(commands []string) {
	var waits []func() programtest.Result
	for i, command := range commands {
		wait, err := h.throughBob(command).Start(h.t.Context(), "send", "--from", fmt.Sprint("dev", i), "--to", fmt.Sprint("dev", 5+i), "1")
		check(h.t, err)
		waits = append(waits, wait)
	}

	for i, wait := range waits {
		result{wait()}.want(h.t)

		balance, err := h.dialBob().Balance(h.t.Context(), accountOf(h.t, fmt.Sprint("dev", 5+i)))
		check(h.t, err)
		wantEqual(h.t, "the payment of "+commands[i], balance.Balance, 1)
	}
}

func (h *historyTest) readWith(commands []string) {
	h.awaitBob("bob has indexed his blocks", func(s message.Status) bool { return !s.Index.Building })
	id := h.payment.ID.String()

	for _, command := range commands {
		for args, text := range map[string]string{
			"verify " + h.bobURL:   "PARTIAL",
			"proof " + id:          id[:8],
			"history dev1 -o json": id,
			"status":               "alice",
			fmt.Sprintf("block %d -o json", h.payment.Height):        id,
			fmt.Sprintf(`call draw {"height":%d}`, h.payment.Height): "alice",
		} {
			result{h.throughBob(command).Run(h.t.Context(), strings.Fields(args)...)}.want(h.t, text)
		}
	}
}

func (h *historyTest) expectPayment() {
	_, err := h.dialBob().Block(h.t.Context(), int64(h.payment.Height), client.BlockArgs{})
	check(h.t, err)

	h.posnet(fmt.Sprintf("proof %s --url %s", h.payment.ID, h.bobURL))
}
