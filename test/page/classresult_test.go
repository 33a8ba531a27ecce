package page_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestTeacherRestartsTheCount(t *testing.T) {
	t.Parallel()

	p, d := newTab(t), startGuestDraw(t)
	p.setViewport(1280, 800)
	p.open(d.url())
	early := d.enter(10, 7)
	d.play(15)
	d.leave(early[1:])
	d.enter(100)
	signal := d.play(1)
	p.awaitAudit(signal)

	p.click("Count from now")
	beginning := p.awaitText(`from block ([\d,]+)`)[1]
	if from := integerOf(t, beginning); from <= int(signal) {
		t.Errorf("the count begins at block %d, want one after %d", from, signal)
	}
	p.reload()
	p.awaitText(`Expected\s+10\.0 : 1`)
	p.assertNoText(`Balance 7\s`)
	p.checkProjectors("count-restarted")

	p.setViewport(1024, 768)
	p.assert("the buttons leave the rows below the ratio to the names",
		`document.querySelector(".comparison").offsetHeight < 1.5 * document.querySelector(".ratio").offsetHeight`)

	p.click("Keep result")
	d.checkResult(p)

	// A wrong click loses nothing.
	p.click("Continue")
	p.locate("Count all draws")
	p.assertNoText("Count from now")
	p.click("Count all draws")
	p.awaitText(`Balance 7\s`)
	p.click("Keep result")
	d.checkResult(p)

	p.click("Continue")
	p.click("Count from block " + beginning)
	p.awaitText(`Expected\s+10\.0 : 1`)

	// Each click at one spot switches between the two results.
	for _, size := range [][2]int{{1280, 720}, {1024, 768}, {390, 844}} {
		p.setViewport(size[0], size[1])
		spot := p.locate("Count all draws")

		p.singleClick(spot)
		p.awaitText(`Balance 7\s`)
		p.singleClick(spot)
		p.awaitText(`Counted from block ` + beginning + `\..*Count all draws`)
	}
}

// Guests stay in the draws of the next blocks after they have left. Those blocks come only with the next guests, and the
// node then forgets the old ones, often before the page has asked again.
func TestSecondRoundCountsTheNewGuests(t *testing.T) {
	t.Parallel()

	for name, isHidden := range map[string]bool{"the page sees all draws": false, "the page misses the last draws": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			p, d := playFirstRound(t)
			p.click("Count from now")
			p.setHidden(isHidden)
			d.join(50, 5)
			end := d.play(10)
			p.setHidden(false)

			p.awaitAudit(end)
			p.awaitText(`Balance 50\s.*Balance 5\s`)
			p.assertNoText(`Balance 7\s|Kept at|Ended at`)
			p.click("Keep result")
			d.checkResult(p)

			p.click("Continue")
			p.click("Count all draws")
			p.awaitText(`Balance 7\s`)
			p.click("Keep result")
			d.checkResult(p)
		})
	}
}

func TestSecondClassStaysOutOfTheFirstResult(t *testing.T) {
	t.Parallel()

	p, d := playFirstRound(t)
	p.setHidden(true)
	d.join(50, 50, 50, 5)
	d.play(10)
	p.setHidden(false)

	d.checkResult(p)
	p.assertNoText(`Balance 50\s`)
}

// playFirstRound ends with an idle chain, after the teacher has closed and opened the draw.
func playFirstRound(t *testing.T) (*tab, *guestDraw) {
	t.Helper()

	p, d := newTab(t), startGuestDraw(t, withRule("pool.size >= 3"))
	p.resize(screens[0])
	p.open(d.url())
	d.enter(100, 100, 100, 7)
	p.awaitAudit(d.play(70))

	d.node.Stop()
	d.node.Start()
	d.api = d.node.Dial()

	height := d.awaitStandstill()
	p.awaitText(fmt.Sprintf(`Height\s+%d\s`, height))
	p.awaitAudit(height)

	return p, d
}

// awaitStandstill waits until the chain is idle after the guests have left, and returns its height.
func (d *guestDraw) awaitStandstill() (height uint64) {
	d.t.Helper()

	await.NoError(d.t, "the guests have left", func() error {
		s := d.status()
		block, err := d.api.Block(d.t.Context(), int64(s.Height), client.BlockArgs{})
		if err != nil {
			return err
		}

		isExit := func(item message.Item) bool { return item.Record.Type == types.Leave }
		if height = s.Height; s.PoolSize > 0 || !slices.ContainsFunc(block.Items, isExit) {
			return fmt.Errorf("block %d has no exit, or %d records wait", height, s.PoolSize)
		}
		return nil
	})
	return height
}
