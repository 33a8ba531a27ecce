package page_test

import (
	"fmt"
	"testing"
)

// countActions makes the page count the clicks and submissions that reach its controls.
func (p *tab) countActions() {
	p.t.Helper()
	p.must(`
		window.actions = { click: 0, submit: 0 };
		for (const type in actions) document.addEventListener(type, () => actions[type]++, true);`, nil)
}

// doubleClick clicks a control twice. The second click comes when the page shows the effect of the first.
func (p *tab) doubleClick(control, effect string) {
	p.t.Helper()

	at := p.locate(control)
	p.singleClick(at)
	p.awaitText(effect)

	var before int
	p.must("return actions.click", &before)
	p.secondClick(at)
	p.assert("a double click on "+control+" acts once", fmt.Sprint("actions.click === ", before))
}

func TestDoubleClickActsOnce(t *testing.T) {
	t.Parallel()

	p, _ := openSample(t, "single", withRule("pool.age >= duration('1h')"))
	p.awaitText(makeBlocks)
	p.countActions()

	start := p.locate(makeBlocks)
	p.doubleClick(makeBlocks, "Records in the pool: 1")
	p.assert("no button takes the place", fmt.Sprintf(`!document.elementFromPoint(%v, %v).closest("button")`, start.X-40, start.Y))
	p.singleClick(p.locate(stopBlocks))
	p.awaitText(makeBlocks)

	p.visit("wallet")
	p.doubleClick("Get tokens", "From the faucet.*In the pool")
	p.assert("the faucet has paid once", `document.querySelectorAll(".sent").length === 1`)

	// A phone can report both taps as first clicks, and a finger does not hit the same pixel twice.
	at := p.locate("Get tokens")
	p.singleClick(at)
	p.must("actions.click = 0", nil)
	p.clickedAt = p.clickedAt.Add(doubleClickGap)
	p.sendClick(point{at.X + 5, at.Y + 3}, 1)
	p.assert("a double tap acts once", "actions.click === 0")

	// A label passes its click on to its checkbox.
	p.visit("blocks")
	p.doubleClick("Hide empty blocks", "Hide empty blocks")
	p.await("the box is ticked", `document.querySelector("[type=checkbox]").checked`)

	p.visit("api")
	p.awaitText("unsubscribe")
	p.must(`[...document.querySelectorAll("summary")].find((s) => s.textContent.startsWith("status")).click()`, nil)
	p.doubleClick("Send", "networkId")
	p.assert("the request was sent once", "actions.submit === 1")
}

func TestDoubleClickStillEdits(t *testing.T) {
	t.Parallel()

	p, _ := openSample(t, "single")
	p.click("Wallet")
	p.click("Get tokens")
	p.awaitText(`\s1,000 tokens`)

	doubleClickIn := func(name, x string) {
		var at point
		p.must(fmt.Sprintf(`
			const field = document.querySelector("[name=%s]");
			field.scrollIntoView();
			const box = field.getBoundingClientRect();
			return { X: %s, Y: box.y + box.height / 2 - 4 };`, name, x), &at)
		p.singleClick(at)
		p.secondClick(at)
	}

	p.fill("receiver", "alice")
	doubleClickIn("receiver", "box.left + 20")
	p.assert("the word is selected", `getSelection().toString() === "alice"`)

	p.fill("amount", "5")
	doubleClickIn("amount", "box.right - 18")
	p.assert("the stepper counts both clicks", `document.querySelector("[name=amount]").value === "7"`)
}

func TestHeldEnterActsOnce(t *testing.T) {
	t.Parallel()

	p, _ := openSample(t, "single")
	p.click("Wallet")
	p.awaitText("Create a key")
	p.countActions()

	for i := range 3 {
		p.must(`document.querySelector("header.page .button.primary").focus()`, nil)
		event := map[string]any{"type": "keyDown", "key": "Enter", "text": "\r", "windowsVirtualKeyCode": 13, "autoRepeat": i > 0}
		p.call("Input.dispatchKeyEvent", event, nil)
		p.awaitText("From the faucet.*Final")
	}
	p.assert("the button has acted once", "actions.click === 1")
}

func TestDoublePressActsOnce(t *testing.T) {
	t.Parallel()

	p, _ := openSample(t, "single", withRule("pool.age >= duration('1h')"))
	p.locate(makeBlocks)
	p.countActions()
	p.must(named(makeBlocks)+".focus()", nil)

	for i, step := range []struct{ key, next string }{{"Enter", stopBlocks}, {" ", makeBlocks}} {
		p.pressAfter(gestureGap, step.key)
		p.await("the next button has the focus", "document.activeElement === "+named(step.next))
		p.pressAfter(doubleClickGap, step.key)
		p.assert(fmt.Sprintf("two presses of %q act once", step.key), fmt.Sprint("actions.click === ", i+1))
		if t.Failed() {
			return
		}
	}

	// After another key, a press is a new gesture.
	p.press("ArrowLeft")
	p.pressAfter(doubleClickGap, "Enter")
	p.assert("the button acts again", "actions.click === 3")
}
