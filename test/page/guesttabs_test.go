package page_test

import "testing"

const ownGuest = `You are in the draw.*?([A-Z][a-z]+ \d\d)\s`

func openJoinTwice(t *testing.T) (first, second *tab, d *guestDraw) {
	t.Helper()

	first, second, d = newTab(t), newTab(t), startGuestDraw(t)
	for _, p := range []*tab{first, second} {
		p.resize(phoneScreen)
		p.open(d.url() + "#/join")
		p.locate("Enter the draw")
	}
	return first, second, d
}

func TestTabsShareOneGuest(t *testing.T) {
	t.Parallel()

	first, second, d := openJoinTwice(t)
	first.fill("balance", "100")
	first.countActions()
	first.doubleClick("Enter the draw", ownGuest)
	name := first.awaitText(ownGuest)[1]
	second.awaitText("You are in the draw.*" + name)

	second.fill("bpm", "91")
	second.singleClick(second.locate("Change"))
	first.awaitText("your heart rate, 91")
	first.await("the field has the new heart rate", `document.querySelector("[name=bpm]").value === "91"`)

	// A student scans the code again.
	first.open(d.url() + "#/join")
	first.awaitText("You are in the draw.*" + name)

	first.singleClick(first.locate("Leave the draw"))
	d.awaitGuests(0)
	second.awaitText("You left the draw")
	second.assert("the student stays in the same group", `document.querySelector("[name=balance]").value === "100"`)

	second.singleClick(second.locate("Enter the draw"))
	first.awaitText(ownGuest)
	first.assertNoText("You left the draw")

	d.node.Stop()
	d.node.Start()
	for _, p := range []*tab{first, second} {
		p.awaitText("Enter the draw.*You are no longer in the draw")
	}
}

func TestTabsThatEnterTogetherMakeOneGuest(t *testing.T) {
	t.Parallel()

	first, second, d := openJoinTwice(t)

	// The request of the first tab is still on its way when the second tab enters.
	first.must(`
		const send = WebSocket.prototype.send;
		WebSocket.prototype.send = function (text) {
			if (window.sendJoin || !text.includes('"lease"')) send.call(this, text);
			else window.sendJoin = () => send.call(this, text);
		};`, nil)
	first.singleClick(first.locate("Enter the draw"))
	first.await("the first tab enters", `window.sendJoin`)
	second.singleClick(second.locate("Enter the draw"))
	second.awaitText(ownGuest)
	first.must(`sendJoin()`, nil)
	first.await("the first tab has its response", `document.querySelector("main form button").ariaBusy === "false"`)

	d.play(5)
	d.awaitGuests(1)
	second.awaitText("You are in the draw.*" + first.awaitText(ownGuest)[1])
}
