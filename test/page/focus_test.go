package page_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
)

// activate gives the focus to the control with a text, and clicks it, as the key Enter does.
func (p *tab) activate(text string) {
	p.t.Helper()

	await.NoError(p.t, "activating "+text, func() error {
		return p.run(fmt.Sprintf(`
			const one = [...document.querySelectorAll("button, a")].find((e) => e.textContent.trim() === %q && !e.disabled);
			one.focus();
			one.click();`, text), nil)
	})
}

// assertFocus checks that the focus is on a usable element that matches a selector.
func (p *tab) assertFocus(after, selector string) {
	p.t.Helper()
	p.assert(fmt.Sprintf("after %s, the focus is on %s", after, selector),
		fmt.Sprintf(`document.activeElement.matches(%q) && !document.activeElement.disabled`, selector))
}

func TestFocusFollowsAButtonThatMoves(t *testing.T) {
	t.Parallel()

	p, _ := openSample(t, "single", withRule("pool.age >= duration('300ms')"))
	p.activate(makeBlocks)
	p.awaitText(`Height\s+[1-9].*` + stopBlocks)
	p.assertFocus(makeBlocks, ".maker button")

	p.activate(stopBlocks)
	p.awaitText(makeBlocks)
	p.assertFocus(stopBlocks, ".maker button")
}

func TestFocusSurvivesControlsThatVanish(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	x := newProxy(t, serveChain(t, explorerChain(), 1))
	p.open(x.url + "#/blocks")

	p.activate("Older")
	p.await("the last page has loaded", `document.querySelector(".pager button:last-child").disabled`)
	p.assertFocus("the last page of blocks", ".card, .card *")

	p.visit("block/3")
	p.activate("»")
	p.awaitText(`1,176–1,200`)
	p.assertFocus("the last page of records", ".card, .card *")

	p.visit("wallet")
	p.activate("Create a key")
	p.awaitText("Your account")
	p.assertFocus("Create a key", "main, main *")

	p.visit("change/1")
	p.awaitText("Everything fits")
	p.must(`const field = document.querySelector(".editor input");
		field.value = "6";
		field.dispatchEvent(new Event("input", { bubbles: true }));`, nil)
	p.activate("Undo")
	p.await("Undo is disabled", `document.querySelector(".editor button").disabled`)
	p.assertFocus("Undo", ".card, .card *")

	// A reader who has left a control must not be taken back to its place.
	p.visit("blocks")
	p.awaitText(`Draw\s+40\t`)
	p.must(`const older = document.querySelector(".pager button:last-child");
		older.focus();
		older.blur();
		await new Promise((done) => setTimeout(done));
		older.click();`, nil)
	p.awaitText(`Draw\s+15\t`)
	p.assertFocus("leaving a button", "body")
}
