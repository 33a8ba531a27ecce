package page_test

import "testing"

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
}
