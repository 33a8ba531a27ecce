package page_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// awaitChecks waits for a sign for each of these: record id, records root, block hash, link, the sender's signature
// and those of the validators. "-" means that the block has no such thing.
func (p *tab) awaitChecks(want string) {
	p.t.Helper()

	await.NoError(p.t, "the checks are "+want, func() error {
		var got string
		p.must(`return [...document.querySelectorAll(".checks li")]
			.map((check) => check.querySelector("b")?.textContent[0] ?? "-").join("")`, &got)
		if got != want {
			return fmt.Errorf("they are %q", got)
		}

		return nil
	})
}

func TestChangeThisBlock(t *testing.T) {
	t.Parallel()

	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 1_000_000}, "ann"))
	c.Add(c.Transfer("ann", "cat", 5), c.Transfer("ann", "cat", 6), c.Transfer("ann", "cat", 7))
	c.Add()
	c.Add(c.EnterGuest("pupil", "alice", 1, 61))

	p := newTab(t)
	api := serveChain(t, c, 1)
	x := newProxy(t, api)
	p.open(x.url + "#/block/2")
	p.awaitText(`Parent's hash\s+` + c.Blocks[0].Header.Hash().String()[:6])
	p.click("Change this block")
	p.awaitText("There is no amount or heart rate")

	p.visit("change/1")
	p.awaitChecks("✓✓✓✓✓✓")
	p.must(`Object.assign(document.querySelector("select"), { value: 2 }).dispatchEvent(new Event("change"))`, nil)
	p.awaitText(c.Blocks[0].Records[2].ID().String()[:6])

	p.fill("changed", "9,000")
	p.awaitChecks("✕✕✕✕✕✕")
	p.awaitText(hashesAfterChange(c.Blocks[0], 2, 9000) + ".*0 of 1 signatures")
	p.check("change")

	for _, bad := range []string{"", "-1", "1.5", "1e3", "7,0", "<b>", "9007199254740992", "18446744073709551623"} {
		p.fill("changed", bad)
		p.awaitText("Enter a whole number")
		p.awaitChecks("")

		p.click("Undo")
		p.awaitChecks("✓✓✓✓✓✓")
	}

	p.visit("change/3")
	p.awaitChecks("✓✓✓-✓✓")
	p.fill("changed", "６２")
	p.awaitChecks("✕✕✕-✕✕")

	x.set(api, replacing(`"amount":5`, `"amount":4`))
	p.visit("change/1")
	p.awaitText("This node shows false data")
}

// hashesAfterChange returns a pattern with the record id, the records root and the block hash for another amount.
func hashesAfterChange(b testchain.Block, index int, amount uint64) string {
	changed := *b.Records[index]
	changed.Amount = amount

	var ids []types.Hash
	for _, r := range b.Records {
		ids = append(ids, r.ID())
	}
	id := changed.Finalize().ID()
	ids[index] = id

	header := b.Header
	header.RecordsRoot = types.MerkleRoot(ids)

	return fmt.Sprintf("%.6s.*%.6s.*%.6s", id, header.RecordsRoot, header.Hash())
}
