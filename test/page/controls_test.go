package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// focusOn gives the focus to the control with a text, and returns its center.
func (p *tab) focusOn(control string) point {
	p.t.Helper()

	at := p.locate(control)
	p.must(named(control)+".focus()", nil)

	return at
}

// assertStays checks that a control has the focus, and is still in its place.
func (p *tab) assertStays(control string, at point) {
	p.t.Helper()

	p.assert(control+" has the focus", fmt.Sprintf("document.activeElement.textContent.trim() === %q", control))
	p.assert(control+" is in its place", fmt.Sprintf("document.elementFromPoint(%f, %f) === document.activeElement", at.X, at.Y))

	if p.t.Failed() { // the next key would go to another control
		p.t.FailNow()
	}
}

func TestEnterTurnsOnePageAfterAnother(t *testing.T) {
	t.Parallel()

	const rows = 4 * pageSize

	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 1}, "ann"))
	var transfers []*types.Record
	for range rows {
		transfers = append(transfers, c.Transfer("ann", "cat", 1))
	}
	c.Add(transfers...)

	p := newTab(t)
	p.setViewport(320, 844)
	p.open("http://" + serveChain(t, c, 1) + "/#/pool")
	p.awaitText("No records")
	p.must(fmt.Sprintf(`
		const node = await (await import("./client.js")).connect();
		for (let amount = 1; amount <= %d; amount++) await node.mint("dev1", amount);`, rows), nil)

	awaitPage := func(n int) { p.awaitText(fmt.Sprintf(`\b%d–%d of %d`, (n-1)*pageSize+1, n*pageSize, rows)) }

	for _, route := range []string{"pool/1", "block/1", "change/1"} {
		p.visit("%s", route)
		awaitPage(1)

		next := p.focusOn("›")
		for page := 2; page <= 4; page++ {
			p.pressAfter(gestureGap, "Enter")
			awaitPage(page)
			p.assertStays("›", next)
		}

		p.pressAfter(gestureGap, "Enter")
		p.assert("the last page of "+route+" stays", `location.hash.endsWith("/4")`)
		p.assertEnd("›", next)

		previous := p.focusOn("‹")
		for page := 3; page >= 1; page-- {
			p.pressAfter(gestureGap, "Enter")
			awaitPage(page)
			p.assertStays("‹", previous)
		}
	}
}

func TestPagerStaysWhenItsNumbersGrow(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.setViewport(320, 844)
	p.open("http://" + serveChain(t, explorerChain(), 1) + "/#/block/3")
	p.awaitText("1–25 of 1,200")

	last := p.focusOn("»")
	p.pressAfter(gestureGap, "Enter")
	p.awaitText("1,176–1,200 of 1,200")
	p.assertStays("»", last)
}

func TestEnterTurnsThePagesOfAGrowingList(t *testing.T) {
	t.Parallel()

	p, c := newTab(t), newListedChain(t, 80)
	p.open(c.proxy.url + "#/blocks")

	blocks, _, _ := c.links()
	p.awaitRows(blocks[:25])

	older := p.focusOn("Older")
	for _, rows := range [][]string{blocks[25:50], blocks[50:75]} {
		p.pressAfter(gestureGap, "Enter")
		p.awaitRows(rows)
		p.assertStays("Older", older)
	}
}

// viewsWithArrows maps each view to a text that it shows once its block has loaded.
var viewsWithArrows = map[string]string{
	"block": "Signed by", "draw": "Recomputed", "change": "with records", "rounds": "agree",
}

// dropHashChanges hides the event hashchange from the page while isBusy is set. A busy browser handles input first.
const dropHashChanges = `addEventListener("hashchange", (event) => window.isBusy && event.stopImmediatePropagation())`

// openEmptyBlocks shows a chain of 12 empty blocks on a narrow phone, where the facts next to the arrows wrap.
func openEmptyBlocks(t *testing.T) *tab {
	t.Helper()

	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 1}))
	c.AddUntil(12)

	p := newTab(t)
	p.setViewport(320, 600)
	p.call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": dropHashChanges}, nil)
	p.open("http://" + serveChain(t, c, 1) + "/")
	p.awaitText(`Height\s+12\s`)

	return p
}

// awaitBlock waits until a view has loaded the block of a height.
func (p *tab) awaitBlock(view string, height int) {
	p.t.Helper()
	p.awaitText(fmt.Sprintf(`Block %d\b.*%s`, height, viewsWithArrows[view]))
}

func TestArrowsCountQuickClicks(t *testing.T) {
	t.Parallel()

	p := openEmptyBlocks(t)
	for view := range viewsWithArrows {
		p.visit("%s/2", view)
		p.awaitBlock(view, 2)
		next := p.locate("→")

		// All clicks come before the event hashchange, and before the next block has loaded.
		p.must("window.isBusy = true", nil)
		p.holdRequests(`"op":"(?!status|ping)`)
		p.singleClick(next)
		for range 4 {
			p.secondClick(next)
		}
		p.assert("five clicks advance "+view+" by five blocks", fmt.Sprintf(`location.hash === "#/%s/7"`, view))

		p.must(`window.isBusy = false; dispatchEvent(new HashChangeEvent("hashchange"))`, nil)
		if t.Failed() {
			return
		}

		// The block arrives while the button of the mouse is down.
		p.slowClick(next, func() {
			p.releaseRequests()
			p.awaitBlock(view, 7)
		})
		p.awaitBlock(view, 8)
	}
}

func TestArrowsKeepTheFocus(t *testing.T) {
	t.Parallel()

	p := openEmptyBlocks(t)
	for view := range viewsWithArrows {
		p.visit("%s/10", view)
		p.awaitBlock(view, 10)
		p.must("scrollTo(0, 40)", nil)

		next := p.focusOn("→")
		for _, height := range []int{11, 12, 12} {
			p.pressAfter(gestureGap, "Enter")
			p.awaitBlock(view, height)
			p.assertStays("→", next)
		}
	}

	// The view of the newest round has its own arrows.
	p.visit("rounds")
	previous := p.focusOn("←")
	for range 2 {
		p.must("window.before = location.hash", nil)
		p.pressAfter(gestureGap, "Enter")
		p.assert("Enter leads to an earlier block", "location.hash !== before")
		p.assertStays("←", previous)
	}

	// Any other link to a block opens it at its top.
	p.visit("block/5")
	p.focusOn("Block 4")
	p.pressAfter(gestureGap, "Enter")
	p.awaitBlock("block", 4)
	p.assertFocus("the link to the parent", "main")
}

func TestCopyingOverPlainHTTPKeepsTheFocus(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "single")
	n.MintUntil(1)

	node := n.Nodes[0]
	node.Stop()
	node.Config.AllowedHosts = devices
	node.Start()

	p.open("http://" + strings.Replace(node.Addresses().API, "127.0.0.1", devices[1], 1) + "/#/block/1")
	p.awaitText("Signed by")
	p.assert("the page is no secure context", "!isSecureContext")

	p.must(`
		window.hashes = document.querySelectorAll(".labeled .copy");
		window.hash = hashes[0].querySelector("code").textContent;
		addEventListener("copy", (event) => (window.copied = event.target.value));
		hashes[0].focus();`, nil)
	p.pressAfter(gestureGap, "Enter")
	p.await("the hash is copied", "window.copied === hash")
	p.assert("the hash has the focus", "document.activeElement === hashes[0]")

	p.press("Tab")
	p.assert("Tab leads to the next hash", "document.activeElement === hashes[1]")
}

// minTabSize is in pixels: the size of a target for a finger, by Apple's guidelines and by WCAG 2.5.5.
const minTabSize = 44

func TestTabsFitAFinger(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	api := serveChain(t, testchain.New(testchain.Genesis(map[string]uint64{"alice": 1})), 1)

	setFontSize := func(pixels int) {
		p.call("Page.setFontSizes", map[string]any{"fontSizes": map[string]int{"standard": pixels}}, nil)
	}
	defer setFontSize(16) // the next test takes over the window

	for _, language := range []string{"en", "zh"} {
		p.open("http://" + api + "/?lang=" + language + "#/pool")
		p.await("the page has all tabs", `document.querySelector("nav [href='#/join']")`)

		for _, width := range []int{320, 360, 390} {
			for _, fontSize := range []int{16, 20, 24, 32} {
				p.setViewport(width, 600)
				setFontSize(fontSize)
				p.await("the text has its size", fmt.Sprintf(`getComputedStyle(document.documentElement).fontSize === "%dpx"`, fontSize))

				p.checkTabs(fmt.Sprintf("%s, %d px wide, text of %d px", language, width, fontSize), width)
			}
		}
	}
}

func (p *tab) checkTabs(name string, width int) {
	p.t.Helper()

	var found struct {
		Tabs []struct {
			Text          string
			Width, Height float64
		}
		Width int
	}
	p.must(`return {
		tabs: [...document.querySelectorAll("nav a")].map((a) => ({ text: a.text, ...a.getBoundingClientRect().toJSON() })),
		width: document.documentElement.scrollWidth,
	}`, &found)

	for _, tab := range found.Tabs {
		if min(tab.Width, tab.Height) < minTabSize {
			p.t.Errorf("%s: %s has %.0f × %.0f pixels", name, tab.Text, tab.Width, tab.Height)
		}
	}
	if found.Width > width {
		p.t.Errorf("%s: the page is %d pixels wide", name, found.Width)
	}
}
