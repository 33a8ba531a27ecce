package page_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/web"
)

const (
	classSize = 28
	// ruleTime replaces the 20 seconds of the exercise.
	ruleTime = 2 * time.Second
)

// class is the lesson of docs/teach.md. One student has a browser, and the others send the requests of the page.
type class struct {
	*lesson
	projector, phone *tab
	leases           []string // the tokens of the other students
	lastGuest        types.PublicKey
	stopRenewing     func()
	result           string // the text of "Wins by balance" when the class has left
}

// TestFirstLesson plays docs/teach.md, and checks each outcome that it predicts.
func TestFirstLesson(t *testing.T) {
	t.Parallel()

	c := &class{projector: newTab(t), phone: newTab(t), lesson: newLesson(t, "teach.md")}

	c.prepare()
	c.makeBlock()
	c.inviteLatecomers()
	c.changeBlock()
	c.enterDraw()
	c.findGuest()
	c.compareGroups()
	c.examineDraw()
	c.outstayClass()
	c.closeDraw()
	c.tryRules()
	c.checkResult()
	c.saveResult()
	c.stopValidators()
}

const watchForBoard = `
	new MutationObserver(() => (window.sawBoard ||= Boolean(document.querySelector(".board:not(.welcome)"))))
		.observe(document, { childList: true, subtree: true });`

func (c *class) prepare() {
	c.next("init")
	c.edit("posnet.yaml", lessonPace, testPace)
	c.next("up")

	c.says("it shows a large QR code and the address for phones, and counts the devices that have joined")
	c.projector.resize(screens[0])
	c.projector.call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": watchForBoard}, nil)
	c.open(c.projector, devices[0])
	c.projector.awaitText(`Open this on your phone.*projector\.test:\d+\s+0 devices have joined`)
	c.projector.assert("the board has not flashed up first", `window.sawBoard === false`)
	c.projector.check("welcome")
	c.projector.resize(screens[0])

	c.open(c.phone, devices[1])
	c.projector.awaitText(`1 device has joined.*There is no block yet.*A block is made when.*0 of 3 records`)
	c.projector.checkLargeCode("welcome")

	// This must not keep the first block off the projector.
	c.projector.click("−")
	c.projector.awaitText("Quorum")
	c.projector.click("+")
}

func (c *class) inviteLatecomers() {
	c.says("**+** enlarges the code again")
	c.projector.click("+")
	c.projector.awaitText("1 device has joined")
	c.projector.assertNoText("There is no block yet")
	c.projector.checkLargeCode("latecomers")

	c.projector.click("−")
	c.projector.awaitText(`Height\s+1\s`)
}

// getTokens is the tap of a student without a browser.
func (c *class) getTokens() {
	c.t.Helper()

	if err := c.dial().Merge(c.t.Context(), client.Mint(client.AccountOf("student"), 1000)); err != nil {
		c.t.Fatal(err)
	}
}

func (c *class) makeBlock() {
	c.says("*Next block* counts them, also on the phones: 1 of 3, 2 of 3. The third one completes a block")

	c.phone.click("Get tokens")
	c.phone.awaitText("1 of 3 records")
	c.projector.awaitText("There is no block yet.*1 of 3 records")

	c.getTokens()
	c.phone.awaitText("2 of 3 records")
	c.projector.awaitText("There is no block yet.*2 of 3 records")

	c.getTokens()
	c.phone.awaitText(`1,000 tokens.*Final`)
	c.projector.awaitText(`Height\s+1\s.*Records\s+3\s.*0 of 3 records`)

	// One draw supports no verdict.
	c.projector.awaitText("Too few draws for a verdict: 1 of")
	c.projector.assertNoText("looks fair")
	c.projector.checkProjectors("first-block")
}

func (c *class) changeBlock() {
	c.says("taps **Change this block**")
	c.phone.visit("block/1")
	c.phone.click("Change this block")
	c.phone.awaitChecks("✓✓✓--✓")

	for range 3 {
		c.getTokens()
	}
	c.phone.awaitChecks("✓✓✓✓-✓")

	c.says("Five checks turn red")
	c.phone.fill("changed", "9000")
	c.phone.awaitChecks("✕✕✕✕-✕")

	c.says("**Undo** turns them green again.")
	c.phone.click("Undo")
	c.phone.awaitChecks("✓✓✓✓-✓")
	c.projector.awaitText(`Height\s+2\s.*Records\s+6\s.*0 of 3 records`) // nothing was sent

	c.projector.visit("change/1")
	c.projector.awaitChecks("✓✓✓✓-✓")
	c.projector.checkProjectorWidths("change")
	c.projector.click("Live")
}

// joinArgs returns the request of a student without a browser, from 1 on.
func joinArgs(student int) map[string]any {
	return map[string]any{"balance": []int{100, 10}[student%2], "bpm": 100 + student}
}

// renewLeases does what the pages of the students do in the background, until they leave. A lease lasts five minutes,
// and so can one part of the lesson on a busy machine.
func (c *class) renewLeases(api *client.Client) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var renewing sync.WaitGroup
	c.stopRenewing = func() {
		cancel()
		renewing.Wait()
	}
	c.t.Cleanup(c.stopRenewing)

	renewing.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Minute):
			}

			for i, token := range c.leases {
				args := joinArgs(i + 1)
				args["token"] = token
				if err := api.Do(ctx, message.OpJoin, args, nil); err != nil && ctx.Err() == nil {
					c.t.Error(err)
				}
			}
		}
	})
}

func (c *class) enterDraw() {
	c.phone.click("Join")
	c.phone.awaitText("nothing to do with the tokens")
	c.phone.fill("balance", "100")
	c.phone.fill("bpm", "61")
	c.phone.click("Enter the draw")

	api := c.dial()
	for student := 1; student < classSize; student++ {
		args := joinArgs(student)
		args["lease"] = true

		var guest message.Guest
		if err := api.Do(c.t.Context(), message.OpJoin, args, &guest); err != nil {
			c.t.Fatal(err)
		}
		c.leases = append(c.leases, guest.Token)
		c.lastGuest = guest.Session
	}
	c.renewLeases(api)
	c.awaitStatus("the class is in the draw", func(s message.Status) bool { return s.Guests == classSize })

	c.says("Each guest gets a name and a color")
	name := c.phone.awaitText(`You are in the draw.*?([A-Z][a-z]+ \d\d)\s`)[1]
	c.projector.awaitText("Wins by balance.*Balance 100.*" + name + ".*Balance 10")

	c.says("A phone stays in the draw after a reload")
	c.phone.reload()
	c.phone.awaitText(`You are in the draw.*` + name + `.*Your share\s+6\.1%`)
}

// findGuest finds a guest by its key, which is all that a student at the line console knows.
func (c *class) findGuest() {
	c.says("Paste them into the search box of the page to see the guest's name.")

	c.projector.search(c.lastGuest.String())
	c.projector.awaitText(web.GuestName(binary.BigEndian.Uint32(c.lastGuest[:])) + `.*Balance`)
	c.projector.click("Live")
}

func (c *class) compareGroups() {
	c.says("**Keep result**")
	c.projector.click("Keep result")
	c.projector.awaitText("Later draws do not count")
	c.projector.click("Continue")

	c.says("After five minutes, the ratio of the two groups' wins is near 10 : 1.")

	api := c.dial()
	start := c.height()
	c.skipMinutes(5)
	end := c.height()

	fairness, err := api.Fairness(c.t.Context())
	if err != nil || len(fairness.Guests) != classSize {
		c.t.Fatalf("the audit has %d guests: %v", len(fairness.Guests), err)
	}

	wins := map[uint64]float64{} // by balance
	for _, guest := range fairness.Guests {
		wins[guest.Balance] += float64(guest.Won)
	}

	// A correct lottery leaves these bounds in fewer than one of a million lessons. One win per guest gives 1 : 1.
	shown := c.number(c.projector.awaitText(`Wins, 100 against 10\s+([\d.]+) : 1\s+Expected\s+(9|1\d)\.\d : 1`)[1])
	for _, ratio := range []float64{wins[100] / wins[10], shown} {
		if ratio < 5 || ratio > 30 {
			c.t.Errorf("the ratio after %d blocks is %.1f : 1, with the wins %v", end-start, ratio, wins)
		}
	}
	c.t.Logf("wins by balance after %d blocks: %v", end-start, wins)

	c.phone.awaitText(`Blocks won\s+([2-9]|\d\d+) of`)
	c.projector.checkProjectors("lottery")
}

func (c *class) examineDraw() {
	c.says("each contains the heart rate of its winner")
	c.projector.clickGuestBlock()
	match := c.projector.awaitText(`Why did ([A-Z][a-z]+ \d\d) win block ([\d,]+)\?`)
	name, height := match[1], int(c.number(match[2]))

	c.says("Not before the previous block")
	c.projector.awaitText(`Nobody knew it before that block`)

	c.says("Each phone repeats the draw, so the computer cannot name another winner.")
	c.says("But it could lie about the balances of guests")
	c.phone.visit("draw/%d", height)
	c.phone.awaitText("Why did " + name + " win.*Recomputed in your browser: same winner.*Not verified: the balances")

	c.says("click **Draw 10,000 times**: the shares are near 85 % and 9 %")
	c.projector.click("Draw 10,000 times")
	c.projector.awaitText(`with 100\s+100 each\s+8[3-7]\.\d%.*with 10\s+10 each\s+[7-9]\.\d%.*Drawn 10,000`)

	c.says("Move the poorer group's slider fully to the right, and draw again. Now both groups win about 48 %.")
	c.projector.moveSliderToEnd(1)
	c.projector.awaitText(`14 guests with 10\s+100 each\s+48\.3%.*With these`)
	c.projector.click("Draw 10,000 times")
	c.projector.awaitText(`with 10\s+100 each\s+(4[5-9]|5[01])\.\d%.*Drawn 10,000 times`)
	c.projector.checkProjectorWidths("draw")

	c.projector.visit("block/%d", height)
	c.projector.awaitText(`(?i)heart rate of ` + name + `\D+(61|1[0-2]\d)`)
	c.projector.click("Live")
}

// setRule sets a rule of the lesson's table, and waits until all validators follow it.
func (c *class) setRule(variable string) {
	c.t.Helper()

	rule := variable + " >= duration('3m')"
	c.says("`" + rule + "`")
	rule = strings.Replace(rule, "3m", ruleTime.String(), 1)

	c.commands[0] = strings.Replace(c.commands[0], "20s", ruleTime.String(), 1)
	c.next("set")

	await.NoError(c.t, "all validators follow "+rule, func() error {
		for _, node := range c.nodes() {
			s, err := c.statusOf(node)
			if err != nil || s.BuilderRule != rule || !s.Voting || s.Peers < 3 {
				return fmt.Errorf("%s: %+v (%w)", node.Name, s, err)
			}
		}

		return nil
	})
	c.projector.awaitText(variable + " >= duration")
}

// awaitPause waits until the projector shows that no block has come for twice the time of a rule.
func (c *class) awaitPause() {
	c.t.Helper()
	c.projector.awaitText(`\s(([4-9]|\d\d+)(\.\d)? s|\d+ min) since the last block`)
}

func (c *class) awaitRecord() message.Status {
	c.t.Helper()
	return c.awaitStatus("a record waits", func(s message.Status) bool { return s.PoolSize > 0 })
}

// newestBlocks returns the newest block first.
func (c *class) newestBlocks(count int) []message.Winner {
	c.t.Helper()

	blocks, err := c.dial().Winners(c.t.Context(), count)
	if err != nil {
		c.t.Fatal(err)
	}

	return blocks
}

func (c *class) tryRules() {
	c.says("With `pool.span` no block comes.")
	c.setRule("pool.span")
	c.awaitPause()

	before := c.height()
	c.projector.click("Get tokens")
	c.projector.assert("the projector still shows the blocks", `document.querySelector("main > .strip") && location.hash === "#/"`)
	oldest := time.Unix(0, int64(c.awaitRecord().PoolOldest))
	c.projector.awaitText("0 of 2 s between the oldest and the newest record")
	c.projector.checkProjectors("rule")
	c.projector.assert("the rule is in the middle", `document.querySelector(".middle .condition")`)
	c.awaitStatus("the record has waited", func(message.Status) bool { return time.Since(oldest) > 2*ruleTime })
	if height := c.height(); height != before {
		c.t.Fatalf("one record made block %d", height)
	}

	c.says("Click again after 20 seconds, and the block comes.")
	c.getTokens()
	c.awaitHeight(before + 1)
	c.projector.click("Wallet")
	c.projector.awaitText("1,000 tokens")
	c.projector.click("Live")

	c.says("With `pool.age` the block comes after 20 seconds.")
	c.setRule("pool.age")
	tapped := time.Now()
	c.phone.click("Get tokens")
	c.phone.awaitText("2,000 tokens")
	if wait := time.Unix(0, int64(c.newestBlocks(1)[0].Time)).Sub(tapped); wait < ruleTime {
		c.t.Errorf("the block came after %v", wait)
	}

	c.says("With `idle` a block comes every 20 seconds, even if it is empty.")
	c.setRule("idle")
	c.awaitHeight(c.height() + 2)
	blocks := c.newestBlocks(2)
	if interval := time.Duration(blocks[0].Time - blocks[1].Time); interval < ruleTime || blocks[0].Records > 0 {
		c.t.Errorf("a block with %d records came after %v", blocks[0].Records, interval)
	}
}

func (c *class) stopValidators() {
	c.says("With three validators the book continues.")
	c.next("stop")
	c.projector.awaitText("75 of 100 stake online, 67 needed")
	c.awaitHeight(c.height() + 2)

	c.says("With two it halts")
	c.next("stop")
	c.projector.awaitText("50 of 100 stake online, 67 needed. No block can be made")
	c.awaitPause()
	c.projector.checkProjectors("pause")
	paused := c.height()

	c.says("the last known height of the stopped ones")
	c.projector.click("Validators")
	c.projector.awaitText(`halted.*bob\s+○ offline.*\s[1-9][\d,]* last known.*carol.*No block can be made`)
	c.projector.checkProjectorWidths("validators")

	c.says("`posnet start bob` lets the book continue.")
	c.run("start bob")
	c.awaitHeight(paused + 1)

	c.says("`posnet reset` starts a new chain.")
	c.run("reset")
	c.projector.awaitText("The network was reset")
	c.projector.visit("")
	c.projector.assertNoText("Wins by balance")
}
