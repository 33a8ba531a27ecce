package page_test

import "testing"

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
