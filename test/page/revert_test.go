package page_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/posnettest"
)

// startRevertible runs a network with the real program, and returns it with the address of its page.
func startRevertible(t *testing.T, options ...posnettest.Option) (network *posnettest.Network, page string) {
	t.Helper()

	program, err := programtest.Build(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	network = posnettest.Start(t, append(options, posnettest.Program(program))...)

	return network, strings.TrimSuffix(strings.Replace(network.URLs[0], "ws:", "http:", 1), "ws")
}

func TestPageFollowsRevert(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	network, page := startRevertible(t, posnettest.Spec("builder: {when: manual}"))
	network.Mine(2)
	saved := network.Checkpoint()
	network.Mine(5)

	p.open(page)
	p.awaitText(`Height\s+7\s`)
	p.click("Get tokens")
	p.awaitText("From the faucet")

	p.must("window.isFirstLoad = true", nil)
	network.Revert(saved)
	p.awaitText(`went back to checkpoint \S+ at height 2:`)
	p.assertNoText("From the faucet")
	p.visit("")
	p.awaitText(`Height\s+2\s`)

	network.Mine(1)
	p.awaitText(`Height\s+3\s`)
	p.keepPicture("reverted")

	// An open view forgets its abandoned block, and the wallet still works.
	p.visit("block/3")
	p.awaitText("Signed by")
	p.click("OK")
	network.Revert(saved)
	p.awaitText("at height 2:")
	p.assertNoText("Signed by")
	p.click("Get tokens")
	p.awaitText(`From the faucet.*✓\s*In the pool`)
	p.assert("the page was not loaded again", "window.isFirstLoad")

	// A tab that was away learns the height of the checkpoint, although the chain has grown since.
	p.open("about:blank")
	network.Revert(saved)
	network.Mine(4)
	p.open(page)
	p.awaitText(`at height 2:.*Height\s+6\s`)

	// The wallet keeps the records from before the checkpoint, and only those.
	p.visit("wallet")
	getTokens := func(balance string) {
		p.click("Get tokens")
		p.awaitText("Records in the pool: 1")
		network.Mine(1)
		p.awaitText(`\s` + balance + ` tokens.*Your records\s+From the faucet\s+1,000\s+✓\s*In the pool\s+✓\s*Final`)
	}
	getTokens("1,000")
	funded := network.Checkpoint()
	getTokens("2,000")

	network.Revert(funded)
	p.awaitText(`at height 7:.*\s1,000 tokens.*From the faucet.*✓\s*Final`)
	p.assert("the later record is gone", `document.querySelectorAll(".sent").length === 1`)
}

// A result would count discarded blocks, and the node has forgotten the guest.
func TestRevertVoidsResultAndGuest(t *testing.T) {
	t.Parallel()

	projector, phone := newTab(t), newTab(t)
	network, page := startRevertible(t, posnettest.Sample("classroom"), posnettest.Spec("validators: [{name: alice, stake: 1}]"))
	network.Mine(1)
	saved := network.Checkpoint()

	phone.open(page + "#/join")
	phone.click("Enter the draw")
	phone.awaitText(ownGuest)
	projector.open(page)
	projector.click("Keep result")
	projector.awaitText("Kept at block")

	network.Revert(saved)
	phone.awaitText("Enter the draw")
	projector.awaitText("went back to checkpoint")
	projector.assertNoText("Wins by balance")

	phone.click("Enter the draw")
	projector.awaitText(`Wins by balance.*Keep result`)
	projector.assert("only the new guest counts", `document.querySelectorAll(".guests li").length === 1`)
}
