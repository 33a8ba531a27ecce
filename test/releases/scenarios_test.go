package releases_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Each step builds on the earlier ones, so a selection of subtests fails.
func TestClientsOfRelease(t *testing.T) {
	suitetest.DependOnSources(t)

	r := buildRelease(t)
	check(t, programtest.Install(t.TempDir()))

	var wg sync.WaitGroup
	wg.Go(func() { t.Run("staking", func(t *testing.T) { testStakingSample(t, r) }) })
	t.Run("dev", func(t *testing.T) { testDevSample(t, r) })
	wg.Wait()

	u := user{release: r, network: &network{dir: t.TempDir()}, home: t.TempDir()}
	u.checkAllCommandsRan(t)
}

// testDevSample uses the unchanged sample of the release.
func testDevSample(t *testing.T, r release) {
	n := startNetwork(t, r.sample(t, "dev"))

	u := &user{release: r, network: n, home: t.TempDir(), key: "dev1"}
	u.testWallet(t)
	u.testVerification(t, n.blocks(t)[0])
	u.testMining(t)
	u.testFault(t)
	u.testBlock(t)
	u.testCheckpoint(t)
	u.testSet(t)
	u.testControl(t)
}

// testStakingSample uses the sample of the release with shorter times, and with the settings that all kinds of records need.
func testStakingSample(t *testing.T, r release) {
	manifest := replaceOnce(t, r.sample(t, "staking"),
		"minBlockInterval: 500ms", "minBlockInterval: 50ms",
		"epochBlocks: 20", "epochBlocks: 5",
		"unbondingBlocks: 200", "unbondingBlocks: 15",
		"windowBlocks: 100, minSignedPercent: 50, slashPercent: 0, jailBlocks: 60",
		"windowBlocks: 30, minSignedPercent: 10, slashPercent: 1, jailBlocks: 5",
		"  ledger:\n", "  ledger:\n    maxDataBytes: 1024\n")
	n := startNetwork(t, manifest)
	wantEqual(t, "protocol version", n.status(t).ProtocolVersion, 3)

	u := &user{release: r, network: n, home: t.TempDir(), key: "dev1"}
	readers := u.startReaders(t)

	// The precommits of dave miss the next block, so its proposer excuses him.
	u.posnet(t, "fault delay 60ms dave --for 1h").want(t)
	excusing := n.awaitExcuse(t)

	t.Run("wallet", u.testWallet)
	t.Run("load", u.testLoad)
	t.Run("delegation", u.testDelegation)
	t.Run("JavaScript", u.testJavaScript)
	t.Run("shop", u.testShop)
	t.Run("Python", u.testPython)
	u.posnet(t, "fault clear").want(t)

	// Stake records have one encoding with a commission, and another without.
	n.apply(t, replaceOnce(t, manifest, "stake: 2700000", "stake: 2700001", "stake: 2300000", "stake: 2300001"))
	n.awaitEvent(t, message.EventDeposit, message.EventFilter{Validator: "carol"})

	punishDave(t, n, u)
	t.Run("watch", u.testWatch)
	t.Run("notary", u.testNotary)
	t.Run("verification", func(t *testing.T) { u.testVerification(t, excusing) })
	u.posnet(t, "proof %s", excusing.Items[0].ID()).want(t, fmt.Sprintf("is in block %d ", excusing.Index))

	last := u.submit(t, "mint %s 1", lastReceiver)
	blocks := n.blocks(t)[:last.Height]
	checkAllEncodings(t, blocks)
	for _, wait := range readers {
		t.Run("reader", func(t *testing.T) { checkReader(t, wait(), blocks) })
	}
}

func punishDave(t *testing.T, n *network, u *user) {
	dave := message.EventFilter{Validator: "dave"}

	n.program().MustRun(t, "stop", "dave")
	n.awaitEvent(t, message.EventJail, dave)
	t.Run("jail", func(t *testing.T) { u.testPenalty(t, "jailed") })

	n.program().MustRun(t, "start", "dave")
	n.awaitEvent(t, message.EventReturn, dave)

	// The command rejects a validator without weight, and that of dave returns some blocks after the event.
	await.NoError(t, "the fault is accepted", func() error {
		_, err := n.program().CombinedOutput(t.Context(), "fault", "equivocate", "dave", "--yes")
		return err
	})
	n.awaitEvent(t, message.EventBan, dave)
	t.Run("ban", func(t *testing.T) { u.testPenalty(t, "banned") })
}

// checkAllEncodings checks that the blocks have a record with each type number that this tree decodes.
func checkAllEncodings(t *testing.T, blocks []message.Block) {
	isCovered := [1 << 8]bool{types.Entry: true, types.Leave: true} // staking excludes guests
	for _, block := range blocks {
		for _, item := range block.Items {
			isCovered[item.Raw()[0]] = true
		}
	}

	for number := range isCovered {
		_, err := types.DecodeRecord(append([]byte{byte(number)}, make([]byte, 8)...)) // type and time
		if !isCovered[number] && !strings.Contains(fmt.Sprint(err), "it must be 1 to") {
			t.Errorf("no block has a record with the type number %d: add a step that causes one", number)
		}
	}
}

// replaceOnce applies pairs of old and new texts to a sample.
func replaceOnce(t *testing.T, text string, pairs ...string) string {
	t.Helper()

	for pair := range slices.Chunk(pairs, 2) {
		if strings.Count(text, pair[0]) != 1 {
			t.Fatalf("the sample must have %q once:\n%s", pair[0], text)
		}
		text = strings.Replace(text, pair[0], pair[1], 1)
	}

	return text
}
