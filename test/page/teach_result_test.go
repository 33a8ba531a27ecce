package page_test

import (
	"errors"
	"regexp"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
)

func (c *class) keptResult() string {
	c.t.Helper()
	return c.projector.awaitText(`(Kept at block.*Wins, 100 against 10.*?)(Who wins|Next block|Quorum)`)[1]
}

func (c *class) checkResult() {
	c.t.Helper()

	if shown := c.keptResult(); shown != c.result {
		c.t.Errorf("the result of the class was\n%s\nand is now\n%s", c.result, shown)
	}
}

// outstayClass lets one student stay in the draw alone, and then enter under other names with another balance.
func (c *class) outstayClass() {
	c.says("The page also keeps the result by itself if the draws continue after half of the class has left.")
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
		args := map[string]any{"balance": 99, "bpm": 70, "lease": true}
		if err := api.Do(c.t.Context(), message.OpJoin, args, nil); err != nil {
			c.t.Fatal(err)
		}
	}
	c.awaitHeight(c.height() + 10)

	c.projector.reload()
	c.checkResult()
}

// closeDraw closes the draw while a student is still in the draw. All nodes then restart.
func (c *class) closeDraw() {
	c.next("set")

	c.says("All guests leave the draw, and cannot enter again.")
	for _, node := range c.nodes() {
		await.NoError(c.t, node.Name+" rejects guests", func() error { return c.checkClosed(node.URL) })
	}

	c.phone.reload()
	c.phone.click("Enter the draw")
	c.phone.awaitText("The draw is closed")
	c.phone.visit("")

	c.projector.reload()
	c.projector.problems = nil // the lost connection
	c.awaitPause()
	c.checkResult()
	c.projector.check("lesson")
	c.projector.checkProjectors("lesson")
	c.projector.assertNoText("♥")
}

// checkClosed returns an error unless a node rejects a guest because the draw is closed.
func (c *class) checkClosed(url string) error {
	api, err := client.Dial(c.t.Context(), url, client.Options{})
	if err != nil {
		return err
	}
	defer api.Close()

	err = api.Do(c.t.Context(), message.OpJoin, joinArgs(1), nil)
	if err == nil {
		return errors.New("a guest has joined")
	}
	if rejection, ok := errors.AsType[*message.Error](err); ok && rejection.Status == message.StatusForbidden {
		return nil
	}
	return err
}

func (c *class) saveResult() {
	c.says("**Save CSV**")
	rows := c.projector.savedResult()
	if len(rows) != 1+classSize {
		c.t.Fatalf("the file is %q", rows)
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
	p.open(serveModules(t) + "/vendor.js") // any page of the origin

	var got string
	p.must(`
		const { addReport, tally } = await import("/tally.js");
		const guest = (session, heights) => ({ session, balance: 10, heights, won: heights / 10 });
		const pupils = (heights) => ["a", "b", "c"].map((name) => guest(name, heights));

		let result = addReport(tally.value, { from: 1, draws: 600, guests: pupils(600) }).next;
		result = addReport(result, { from: 1, draws: 100, guests: pupils(100) }).next;
		for (let i = 1; i <= 500; i++) result = addReport(result, { from: 1, draws: 600 + i, guests: [guest(i, 1)] }).next;

		return [result.guests.length, ...result.guests.slice(0, 3).map((g) => g.session + g.won)].join();`, &got)

	if want := "200,a60,b60,c60"; got != want {
		t.Errorf("the number of guests and the first wins are %s, want %s", got, want)
	}
}

// A node that has pruned blocks counts from a later one after a restart.
func TestTallyEndsAtPrunedDraws(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.open(serveModules(t) + "/vendor.js") // any page of the origin

	var got string
	p.must(`
		const { addReport, tally } = await import("/tally.js");
		const add = (old, from, session) => addReport(old, { from, draws: 200, guests: [{ session, heights: 9, won: 1 }] }).next;
		const old = add(tally.value, 1, "a");

		return [add(old, 50, "a"), add(old, 202, "b"), add(old, 201, "b")].map((result) => result.height).join();`, &got)

	if want := "200,200,400"; got != want {
		t.Errorf("after a recounted guest, unseen blocks and no gap, the last heights are %s, want %s", got, want)
	}
}

func TestShortVisitsDoNotStopTheTally(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.open(serveModules(t) + "/vendor.js") // any page of the origin

	var isKept struct{ AfterVisits, AfterClass bool }
	p.must(`
		const { addReport, tally } = await import("/tally.js");
		const group = (names, heights) => [...names].map((session) => ({ session, heights, won: heights / 5 }));

		let result = tally.value;
		const report = (draws, ...groups) => {
			const { next, hasClassLeft } = addReport(result, { from: 1, draws, guests: groups.flat() });
			result = next;
			return hasClassLeft;
		};

		report(100, group("abcd", 100));
		report(110, group("abcd", 110), group("12345", 10));
		return { afterVisits: report(120, group("abcd", 120)), afterClass: report(130, group("ab", 130)) };`, &isKept)

	if isKept.AfterVisits || !isKept.AfterClass {
		t.Errorf("the result is kept: %+v, want only after half of the class has left", isKept)
	}
}

func TestManyBalancesFitTheProjector(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)
	api := node.Dial()
	for balance := 1; balance <= 12; balance++ {
		args := map[string]any{"balance": balance, "bpm": 70, "lease": true}
		if err := api.Do(t.Context(), message.OpJoin, args, nil); err != nil {
			t.Fatal(err)
		}
	}

	projector := projectors[0]
	p.setViewport(projector.width, projector.height)
	p.open(x.url)
	p.awaitText(`(Balance \d+.*){12}`)
	p.keepPicture("balances")

	var height int
	p.must(`return document.documentElement.scrollHeight`, &height)
	if height > projector.height {
		t.Errorf("the page is %d pixels high, want at most %d", height, projector.height)
	}
}

func TestTrialOfASecondClassDoesNotStopTheTally(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	p.open(serveModules(t) + "/vendor.js") // any page of the origin

	var isKept bool
	p.must(`
		const { addReport, tally } = await import("/tally.js");
		const group = (names, heights, won) => [...names].map((session) => ({ session, heights, won }));
		const secondClass = (all) => ({ ...all, guests: all.guests.filter((g) => g.session > "4") });

		let result = addReport(tally.value, { from: 1, draws: 100, guests: group("1234", 100, 20) }).next;
		result = addReport(result, { from: 1, draws: 110, guests: group("abcd", 10, 2) }, secondClass).next;
		return addReport(result, { from: 1, draws: 120, guests: group("ab", 20, 6) }, secondClass).hasClassLeft;`, &isKept)

	if isKept {
		t.Error("the result is kept after 16 wins")
	}
}
