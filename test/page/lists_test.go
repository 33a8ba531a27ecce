package page_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

const pageSize = 25

// listedChain serves a chain that grows and is pruned, at one address. Two of three blocks are empty, and the others
// have two transfers of ann.
type listedChain struct {
	*testchain.Chain
	t      *testing.T
	proxy  *proxy
	oldest uint64
}

func newListedChain(t *testing.T, height int) *listedChain {
	c := &listedChain{Chain: testchain.New(testchain.Genesis(map[string]uint64{"alice": 1}, "ann")), t: t, proxy: newProxy(t, "")}
	c.serve(height, 1)

	return c
}

// serve replaces the node by one that has the blocks from oldest to height.
func (c *listedChain) serve(height int, oldest uint64) {
	for len(c.Blocks) < height {
		if len(c.Blocks)%3 == 0 {
			c.Add(c.Transfer("ann", "cat", 1), c.Transfer("ann", "cat", 2))
		} else {
			c.Add()
		}
	}

	c.oldest = oldest
	c.proxy.set(serveChain(c.t, c.Chain, oldest), nil)
	c.proxy.Disconnect()
}

// links returns the links of the rows that each list must have, the newest first.
func (c *listedChain) links() (blocks, nonEmpty, records []string) {
	for _, b := range slices.Backward(c.Blocks[c.oldest-1:]) {
		link := fmt.Sprintf("#/block/%d", b.Header.Height)
		blocks = append(blocks, link)
		if len(b.Records) > 0 {
			nonEmpty = append(nonEmpty, link)
		}

		for _, r := range slices.Backward(b.Records) {
			records = append(records, "#/record/"+r.ID().String())
		}
	}

	return blocks, nonEmpty, records
}

// changeChain is like serve, and waits until the page is connected again, because its notice moves the view.
func (p *tab) changeChain(c *listedChain, height int, oldest uint64) {
	p.t.Helper()

	c.serve(height, oldest)
	p.await("the page has the new node", fmt.Sprintf(
		`(await import("/app.js")).knownBlocks.value.at(-1)?.height === %d && !document.querySelector(".stale")`, height))
}

// awaitRows waits until the list has the rows with these links, and no others.
func (p *tab) awaitRows(want []string) {
	p.t.Helper()

	await.NoError(p.t, "the list has the expected rows", func() error {
		var got []string
		err := p.run(`return [...document.querySelectorAll(".card > .scroll td:first-child a")].map((a) => a.hash)`, &got)
		if err == nil && !slices.Equal(got, want) {
			return fmt.Errorf("it has %.20s, want %.20s", got, want)
		}
		return err
	})
}

// turnPages clicks on one spot, and expects a page after each click.
func (p *tab) turnPages(control string, pages ...[]string) {
	p.t.Helper()

	at := p.locate(control)
	for _, rows := range pages {
		p.singleClick(at)
		p.awaitRows(rows)
	}
}

// assertEnd checks that a control is disabled, and is still under the pointer.
func (p *tab) assertEnd(control string, at point) {
	p.t.Helper()
	p.await(control+" stays in its place, disabled", fmt.Sprintf(
		`((e) => e.textContent === %q && e.matches(":disabled, [aria-disabled]"))(document.elementFromPoint(%f, %f))`, control, at.X, at.Y))
}

func (p *tab) reloadList(want []string) {
	p.t.Helper()

	p.must("window.isOldLoad = true", nil)
	p.call("Page.reload", nil, nil)
	p.await("the page has loaded again", "!window.isOldLoad")
	p.awaitRows(want)
}

// leaveAndReturn opens the first row, and goes back.
func (p *tab) leaveAndReturn(want []string) {
	p.t.Helper()

	p.navigate(fmt.Sprintf("location.hash = %q", want[0]))
	p.navigate("history.back()")
	p.awaitRows(want)
}

// openAsLink opens the current address without the browser's history.
func (p *tab) openAsLink(want []string) {
	p.t.Helper()

	var address string
	p.must("return location.href", &address)
	p.open(address)
	p.awaitRows(want)
}

func TestPagingThroughBlocks(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.setViewport(1280, 720)
	c := newListedChain(t, 80)
	p.open(c.proxy.url + "#/blocks")

	all, _, _ := c.links()
	p.awaitRows(all[:25])
	p.turnPages("Older", all[25:50], all[50:75])

	// The 60 new rows come before the former first page, and the newest page has what remains of them.
	p.changeChain(c, 140, 1)
	all, nonEmpty, _ := c.links()
	newer := p.locate("Newer")
	p.turnPages("Newer", all[85:110], all[60:85], all[35:60], all[10:35], all[:10])
	p.assertEnd("Newer", newer)

	p.turnPages("Older", all[10:35], all[35:60])
	p.leaveAndReturn(all[35:60])
	p.reloadList(all[35:60])

	// The filter keeps the place, which is below block 106.
	p.turnPages("Hide empty blocks", nonEmpty[12:37])
	p.openAsLink(nonEmpty[12:37])
	p.turnPages("Older", nonEmpty[37:])
	p.leaveAndReturn(nonEmpty[37:])
	p.turnPages("Newer", nonEmpty[12:37], nonEmpty[:12])
	p.turnPages("Older", nonEmpty[12:37], nonEmpty[37:])

	// From a pruned place, the way leads to the oldest rows that are left.
	p.changeChain(c, 141, 50)
	all, nonEmpty, _ = c.links()
	p.awaitRows(nil)
	p.awaitText("pruned")
	p.turnPages("Newer", nonEmpty[5:], nonEmpty[:5])
	p.turnPages("Newest", nonEmpty[:25])
	p.turnPages("Hide empty blocks", all[:25])

	p.must("scrollTo(0, 300)", nil) // a shorter page must not scroll back
	older := p.locate("Older")
	p.turnPages("Older", all[25:50], all[50:75], all[75:])
	p.assertEnd("Older", older)

	// Another chain has these heights too, but not these rows.
	other := testchain.New(testchain.Genesis(map[string]uint64{"alice": 2}))
	other.AddUntil(141)
	c.proxy.set(serveChain(t, other, 1), nil)
	c.proxy.Disconnect()
	p.awaitText("belongs to another chain")
	p.awaitRows(nil)
	p.turnPages("Newest", all[:25])
}

func TestPagingThroughAHistory(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.setViewport(390, 844)
	c := newListedChain(t, 120)
	p.open(c.proxy.url + "#/account/" + testchain.Account("ann").String())

	_, _, rows := c.links()
	pages := slices.Collect(slices.Chunk(rows, pageSize))
	p.awaitRows(pages[0])

	p.must("scrollTo(0, 200)", nil) // a shorter page must not scroll back
	older := p.locate("Older")
	p.turnPages("Older", pages[1:]...)
	p.assertEnd("Older", older)
	p.leaveAndReturn(pages[3])
	p.reloadList(pages[3])

	p.changeChain(c, 165, 1)
	newer := p.locate("Newer")
	p.turnPages("Newer", pages[2], pages[1], pages[0])
	p.assertEnd("Newer", newer)
	p.openAsLink(pages[0])
	p.turnPages("Older", pages[1:]...)

	p.changeChain(c, 166, 20)
	_, _, rows = c.links()
	p.awaitText("pruned")
	p.awaitRows(nil)
	p.turnPages("Newer", pages[2][:16], pages[1])

	// A link does not know the pages before it.
	p.openAsLink(pages[1])
	p.assert("Newer is disabled", `[...document.querySelectorAll("button:disabled")].some((b) => b.textContent === "Newer")`)
	p.turnPages("Newest", rows[:25])
}

func TestPagingAcceptsQuickClicks(t *testing.T) {
	t.Parallel()

	p, c := newTab(t), newListedChain(t, 120)
	var transfers []*types.Record
	for range 4 * pageSize {
		transfers = append(transfers, c.Transfer("ann", "cat", 1))
	}
	c.Add(transfers...)
	c.serve(122, 1)

	blocks, _, records := c.links()
	inBlock := slices.Clone(records[:len(transfers)])
	slices.Reverse(inBlock)

	p.setViewport(1280, 1200)
	for _, list := range []struct {
		route, control, op string
		rows               []string
	}{
		{"blocks", "Older", "winners", blocks},
		{"account/" + testchain.Account("ann").String(), "Older", "history", records},
		{"block/121", "›", "block", inBlock},
	} {
		p.open(c.proxy.url + "#/" + list.route)
		p.await("the first page is shown", fmt.Sprintf(`document.querySelector("[href='%s']")`, list.rows[0]))

		// All clicks come before the second page has loaded.
		at := p.locate(list.control)
		p.holdRequests(fmt.Sprintf(`"op":%q`, list.op))
		p.singleClick(at)
		for range 2 {
			p.must("await new Promise(requestAnimationFrame)", nil)
			p.secondClick(at)
		}
		p.releaseRequests()
		p.await("the fourth page of "+list.route+" is shown",
			fmt.Sprintf(`document.querySelector("tr:first-child [href='%s']")`, list.rows[3*pageSize]))
	}
}

func TestNumberedPagesDescribeTheirRows(t *testing.T) {
	t.Parallel()

	c := testchain.New(testchain.StakingGenesis())
	c.Add()

	var records []*types.Record
	for range 51 {
		records = append(records, c.Transfer("anna", "ben", 1))
	}
	c.Add(records...)

	p := newTab(t)
	api := serveChain(t, c, 1)
	x := newProxy(t, api)
	p.open(x.url + "#/change/2")
	p.awaitText(`1–25 of 51`)

	next := p.locate("›")
	p.singleClick(next)
	p.awaitText(`26–50 of 51.*26\. Transfer`)
	p.singleClick(next)
	p.awaitText(`51–51 of 51`)
	p.assertEnd("›", next)

	p.visit("block/2")
	p.awaitText(`1–25 of 51`)
	x.setDown()
	p.awaitText("The connection was lost")
	p.navigate(`document.querySelector("[href='#/block/2/2']").click()`)
	p.assertNoText("26–50")

	x.set(api, nil)
	p.awaitText("26–50 of 51")
}

func TestViewsWaitForTheirBlock(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "single", withRule("pool.size >= 1"))
	p.awaitText(makeBlocks)

	for i, view := range []struct{ name, shown string }{{"block", "Signed by"}, {"draw", "Recomputed"}, {"change", "Everything fits"}} {
		p.visit("%s/%d", view.name, i+1)
		p.awaitText(fmt.Sprintf("no block at height %d", i+1))
		n.MintUntil(uint64(i + 1))
		p.awaitText(view.shown)
	}
}

func TestSearchAndLinksAcceptWhatIsPrinted(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	c := newListedChain(t, 9)
	p.open(c.proxy.url)
	p.awaitText("Who wins")

	hash, alice := c.Blocks[6].Header.Hash().String(), testchain.Account("alice").String()
	record := c.Blocks[0].Records[0].ID().String()

	for _, test := range []struct{ text, shown string }{
		{hash[:12], `Block 7\s+Details`},
		{"Block 3", `Block 3\s+Details`},
		{hash[:6] + "…" + hash[60:], `Block 7\s+Details`},
		{"区块 4", `Block 4\s+Details`},
		{"0x" + strings.ToUpper(hash[:8]) + "…", `Block 7\s+Details`},
		{alice[:6] + "…" + alice[60:], `alice\s+● online`},
		{"Faucet", `Faucet.*History`},
		{"abcdef…0123", "cannot tell"},
	} {
		p.search(test.text)
		p.awaitText(test.shown)
	}

	for _, test := range []struct{ route, shown string }{
		{"validator/ALICE", `alice\s+● online`},
		{"account/0x" + testchain.Account("cat").String(), `Balance\s+9 tokens`},
		{"record/0X" + strings.ToUpper(record), "proof-" + record[:8]},
		{"account/label:why?", `label:why\?\s+Balance`},
		{"account", "Nothing found"},
	} {
		p.visit("%s", test.route)
		p.awaitText(test.shown)
	}
}
