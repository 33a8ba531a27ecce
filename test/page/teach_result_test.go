package page_test

import (
	"encoding/csv"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

func (c *class) keptResult() string {
	c.t.Helper()
	return c.projector.awaitText(`(Kept at block.*Wins, 100 against 10.*)Who wins`)[1]
}

func (c *class) checkResult() {
	c.t.Helper()

	if shown := c.keptResult(); shown != c.result {
		c.t.Errorf("the result of the class was\n%s\nand is now\n%s", c.result, shown)
	}
}

// outstayClass lets one student stay in the draw alone, and then enter under other names with another balance.
func (c *class) outstayClass() {
	c.says("The page also keeps the result by itself when half of the class has left.")
	c.stopRenewing()
	api := c.dial()
	for _, token := range c.leases {
		if err := api.Do(c.t.Context(), message.OpLeave, map[string]any{"token": token}, nil); err != nil {
			c.t.Fatal(err)
		}
	}
	c.result = c.keptResult()

	c.phone.click("Join")
	c.phone.click("Leave the draw")
	c.phone.awaitText("You left the draw")

	for range 3 {
		args := map[string]any{"balance": 1000, "bpm": 70, "lease": true}
		if err := api.Do(c.t.Context(), message.OpJoin, args, nil); err != nil {
			c.t.Fatal(err)
		}
	}
	c.awaitHeight(c.height() + 10)

	c.projector.reload()
	c.checkResult()
}

// closeDraw restarts the network while a student is still in the draw.
func (c *class) closeDraw() {
	var storage string
	c.projector.must(`return JSON.stringify(localStorage)`, &storage)

	c.says("The restart removes all guests from the draw")
	c.run("down")
	c.next("up")

	// Unlike the lesson, the test gets another port, for which the browser has another storage.
	c.open(c.projector, devices[0])
	c.projector.awaitText("Who wins")
	c.projector.must(fmt.Sprintf(`Object.assign(localStorage, %s); dispatchEvent(
		new StorageEvent("storage", { key: "posnet/tally/" }))`, storage), nil)
	c.projector.problems = nil // the lost connection

	c.awaitPause()
	c.checkResult()
	c.projector.check("lesson")
	c.projector.checkProjectors("lesson")
	c.projector.assertNoText("♥")

	c.open(c.phone, devices[0]) // from now on, the teacher taps
}

func (c *class) saveResult() {
	c.says("**Save CSV**")
	c.projector.must(`URL.createObjectURL = (blob) => {
		window.saved = blob;
		return "";
	};
	HTMLAnchorElement.prototype.click = function () {
		if (!this.download) HTMLElement.prototype.click.call(this);
	};`, nil)
	c.projector.click("Save CSV")

	var text string
	c.projector.must(`return saved.text()`, &text)
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(rows) != 1+classSize {
		c.t.Fatalf("the file is %q (%v)", text, err)
	}

	for _, row := range rows[1:] {
		if !regexp.MustCompile(row[0] + `\s+` + row[3] + "×").MatchString(c.result) {
			c.t.Errorf("the page does not show the row %q", row)
		}
	}
}

// These reports would take a network too long: hundreds of names, and a node that counts from the start again.
func TestTallyOutlastsTheNode(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.open(serveFiles(t) + "/vendor.js") // any page of the origin

	var got string
	p.must(`
		const { addReport, tally } = await import("/tally.js");
		const guest = (session, heights) => ({ session, balance: 10, heights, won: heights / 10 });
		const pupils = (heights) => ["a", "b", "c"].map((name) => guest(name, heights));

		let result = addReport(tally.value, { from: 1, draws: 600, guests: pupils(600) });
		result = addReport(result, { from: 1, draws: 100, guests: pupils(100) });
		for (let i = 1; i <= 500; i++) result = addReport(result, { from: 1, draws: 600 + i, guests: [guest(i, 1)] });

		return [result.guests.length, ...result.guests.slice(0, 3).map((g) => g.session + g.won)].join();`, &got)

	if want := "200,a60,b60,c60"; got != want {
		t.Errorf("the number of guests and the first wins are %s, want %s", got, want)
	}
}
