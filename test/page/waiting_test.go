package page_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
)

// holdRequests delays the requests that match a pattern until releaseRequests, as a node does that hangs.
func (p *tab) holdRequests(pattern string) {
	p.t.Helper()
	p.must(fmt.Sprintf(`
		const [send, post] = [WebSocket.prototype.send, fetch];
		const pass = (text, action) => (new RegExp(%q).test(text) ? held.push(action) : action());

		window.held = [];
		WebSocket.prototype.send = function (text) { pass(text, () => send.call(this, text)); };
		window.fetch = (url, init) => new Promise((done) => pass(init?.body, () => done(post(url, init))));
		window.release = () => {
			[WebSocket.prototype.send, window.fetch] = [send, post];
			held.forEach((action) => action());
		};`, pattern), nil)
}

func (p *tab) releaseRequests() {
	p.t.Helper()
	p.must("release()", nil)
}

// pressAfter presses Enter or the space bar. Like a click, the event has its own time.
func (p *tab) pressAfter(gap time.Duration, key string) {
	p.t.Helper()

	p.clickedAt = p.clickedAt.Add(gap)
	if now := time.Now(); gap >= gestureGap && now.After(p.clickedAt) {
		p.clickedAt = now
	}

	text := map[string]string{"Enter": "\r", " ": " "}[key]
	event := map[string]any{"key": key, "text": text, "windowsVirtualKeyCode": text[0], "timestamp": float64(p.clickedAt.UnixMicro()) / 1e6}
	for _, event["type"] = range []string{"keyDown", "keyUp"} {
		p.call("Input.dispatchKeyEvent", event, nil)
	}
}

// checkWait uses a control three times while the node does not respond to its operation.
func (p *tab) checkWait(control, op string) {
	p.t.Helper()

	p.locate(control)
	p.must("window.control = "+named(control), nil)
	p.holdRequests(fmt.Sprintf(`"op":%q`, op))
	p.must("control.focus(); control.click()", nil)
	p.await(control+" sends its request", "held.length > 0")

	p.must("await new Promise(requestAnimationFrame)", nil)
	p.assert(control+" shows that it waits", fmt.Sprintf("control.textContent.trim() !== %q", control))
	p.assert(control+" shows no earlier response", `!document.querySelector(".operation pre")`)

	p.must("control.click()", nil)
	p.pressAfter(gestureGap, "Enter")
	p.must("await new Promise(requestAnimationFrame)", nil)
	p.assert(control+" acts once", "held.length === 1")

	p.releaseRequests()
	p.await(control+" has its response", `!document.querySelector("button[aria-busy=true]")`)
}

// The chain is halted, so each record stays in the pool.
func TestWalletShowsWhatWaits(t *testing.T) {
	t.Parallel()

	c := testchain.New(testchain.StakingGenesis())
	c.Add(c.Delegate("anna", "alice", 900), c.Delegate("anna", "bob", 900))
	c.AddUntil(9)

	p := newTab(t)
	p.setViewport(1280, 800)
	p.open("http://" + serveChain(t, c, 1) + "/#/wallet")
	p.awaitText("Create a key")
	p.must(fmt.Sprintf(`localStorage["posnet/key"] = "%x"`, testchain.Key("anna").Seed()), nil)
	p.click("Create a key")
	p.locate("Undelegate")

	for _, step := range []struct {
		control, amount, place string
		fields                 map[string]string
	}{
		{"Get tokens", "1,000", ".heading", nil},
		{"Undelegate", "123", "form:has([name=exit])", map[string]string{"exit": "123"}},
		{"Delegate", "321", "form:has([name=stake])", map[string]string{"validator": testchain.Account("bob").String(), "stake": "321"}},
		{"Send", "77", "form:has([name=receiver])", map[string]string{"receiver": "dev1", "amount": "77"}},
	} {
		for name, value := range step.fields {
			p.fill(name, value)
		}
		p.checkWait(step.control, "merge")

		p.assert("the record of "+step.control+" is shown where the user looks",
			fmt.Sprintf(`document.querySelector("%s [role=status]")?.innerText.endsWith(%q)`, step.place, step.amount))
	}

	p.assert("each control has made one record", `document.querySelectorAll(".sent").length === 4`)
	p.keepPicture("waiting-1280")
	p.check("waiting")
}

func TestOtherControlsShowThatTheyWait(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.open(d.url() + "#/join")
	p.checkWait("Enter the draw", "join")
	p.awaitText(ownGuest)
	p.checkWait("Change", "join")
	p.checkWait("Leave the draw", "leave")

	p.checkWait("Get tokens", "merge")
	p.awaitText(`\s1,000 tokens.*✓\s*Final`)
	p.assert("a final record does not wait", `!document.querySelector(".heading [role=status]").innerText`)

	p.visit("api")
	p.awaitText("unsubscribe")
	for _, op := range []string{"merge", "merge", "subscribe"} { // the second has the response of the first
		p.must(findElement+fmt.Sprintf(`
			for (const form of document.querySelectorAll(".operation")) form.open = form.querySelector("code").textContent === %q;
			await find(document, ".operation:not([open]) form", false);`, op), nil)
		p.checkWait("Send", op)
		p.await("the response is shown", `document.querySelector(".operation pre")`)
	}

	c := explorerChain()
	p.open("http://" + serveChain(t, c, 1) + "/#/record/" + c.Blocks[0].Records[0].ID().String())
	p.must(`HTMLAnchorElement.prototype.click = () => {}`, nil) // saves no file
	p.checkWait("Download proof", "proof")
}

// A browser can wait for minutes on a silent network.
func TestRequestStopsWaitingWithTheConnection(t *testing.T) {
	t.Parallel()

	p, x := newTab(t), newProxy(t, serveChain(t, explorerChain(), 1))
	p.open(x.url + "#/api")
	p.awaitText("unsubscribe")
	p.must(findElement+`
		for (const form of document.querySelectorAll(".operation")) form.open = form.querySelector("code").textContent === "pool";
		await find(document, ".operation:not([open]) form", false);`, nil)

	p.holdRequests(`"op":"pool"`)
	p.click("Send")
	p.await("the request waits", `document.querySelector("button[aria-busy=true]")`)

	x.Disconnect()
	p.await("the view says that no response has come", `document.querySelector(".operation pre")`)
	p.assert("the button is free", `!document.querySelector("button[aria-busy=true]")`)
}
