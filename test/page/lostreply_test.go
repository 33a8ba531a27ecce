package page_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

// storedLease is an expression for the lease of the page's guest.
const storedLease = `JSON.parse(localStorage["posnet/guest/"])[0].lease`

// loseNextLease closes the connection of the next join in place of its response.
const loseNextLease = `
	const send = WebSocket.prototype.send;
	WebSocket.prototype.send = function (text) {
		if (text.includes('"lease"')) {
			WebSocket.prototype.send = send;
			this.onmessage = ({ data }) => {
				window.lostSession = JSON.parse(data).response.session;
				this.close();
			};
		}
		send.call(this, text);
	};`

func TestRetryFindsTheFirstGuest(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.open(d.url() + "#/join")

	var previous string
	for _, beforeRetry := range []func(){func() {}, p.reload} {
		p.locate("Enter the draw")
		p.must(loseNextLease, nil)
		p.click("Enter the draw")
		p.awaitText("no connection")

		var first, second string
		p.must("return lostSession", &first)
		beforeRetry()
		p.click("Enter the draw")
		p.awaitText(ownGuest)

		p.must("return "+storedLease+".session", &second)
		if second != first || first == previous {
			t.Fatalf("the first attempt made the guest %.8s, the retry %.8s, and the entry before them %.8s", first, second, previous)
		}
		previous = first

		p.click("Leave the draw")
		d.awaitGuests(0)
	}
}

func TestCorrectionAfterALostResponseIsNotIgnoredSilently(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.open(d.url() + "#/join")

	for _, tt := range []struct {
		balance, bpm string
		isRefused    bool
	}{{"100", "71", true}, {"13", "88", true}, {"13", "71", false}} {
		p.locate("Enter the draw")
		p.fill("balance", "13")
		p.fill("bpm", "71")
		p.must(loseNextLease, nil)
		p.click("Enter the draw")
		p.awaitText("no connection")

		p.fill("balance", tt.balance)
		p.fill("bpm", tt.bpm)
		p.click("Enter the draw")
		p.awaitText(ownGuest)

		const showsFirstEntry = `/13.*71/.test(document.querySelector("main [role=alert]")?.innerText)`
		p.await(fmt.Sprintf("after %+v, the page reports what counts", tt), fmt.Sprint(showsFirstEntry, " === ", tt.isRefused))

		p.fill("bpm", "90")
		p.click("Change")
		p.awaitText("your heart rate, 90")
		p.await("the note is gone", `!document.querySelector("main [role=alert]")`)

		p.click("Leave the draw")
		d.awaitGuests(0)
	}
}

func TestClosedDrawIsForgottenWhenTheNodeReturns(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	closed := startGuestDraw(t, func(s *v1alpha1.PosNetworkSpec) { s.Console.GuestsClosed = true })
	x := newProxy(t, closed.node.Addresses().API)
	p.open(x.url + "#/join")
	p.click("Enter the draw")
	p.await("the entry is refused", `document.querySelector("main [role=alert]")`)

	// Opening the draw restarts the node.
	closed.node.Stop()
	closed.node.Config.GuestsClosed = false
	closed.node.Start()
	x.set(closed.node.Addresses().API, nil)
	p.await("the refusal is gone", `!document.querySelector("main [role=alert]")`)

	p.click("Enter the draw")
	p.awaitText(ownGuest)
}
