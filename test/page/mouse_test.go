package page_test

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
)

// These helpers send the events of a real mouse, which hit whatever is under the pointer at that moment. The events carry
// their own times, so a double click stays one on a slow host, and two quick calls of a test stay two gestures.
const (
	doubleClickGap = 150 * time.Millisecond
	gestureGap     = time.Second
)

// point is a position in the window, in pixels.
type point struct{ X, Y float64 }

// locate scrolls to the first visible and enabled control that has a text or a label, and returns its center.
func (p *tab) locate(text string) (at point) {
	p.t.Helper()

	await.NoError(p.t, "finding "+text, func() error {
		return p.run(fmt.Sprintf(`
			const all = [...document.querySelectorAll("button, a[href], summary, label")];
			const hasName = (e) => [e.textContent.trim(), e.ariaLabel].includes(%q);
			const one = all.find((e) => hasName(e) && !e.disabled && e.checkVisibility());
			if (!one) throw new Error("not found");

			one.scrollIntoView({ block: "nearest" });
			const box = one.getBoundingClientRect();
			return { X: box.x + box.width / 2, Y: box.y + box.height / 2 };`, text), &at)
	})
	return at
}

// singleClick clicks once, as a gesture of its own.
func (p *tab) singleClick(at point) {
	p.t.Helper()

	p.clickedAt = p.clickedAt.Add(gestureGap)
	if now := time.Now(); now.After(p.clickedAt) {
		p.clickedAt = now
	}
	p.sendClick(at, 1)
}

// secondClick makes the last singleClick a double click. Between the two, a test can wait until the page has reacted.
func (p *tab) secondClick(at point) {
	p.t.Helper()

	p.clickedAt = p.clickedAt.Add(doubleClickGap)
	p.sendClick(at, 2)
}

// slowClick is a click during which the page can change.
func (p *tab) slowClick(at point, whilePressed func()) {
	p.t.Helper()

	p.clickedAt = p.clickedAt.Add(gestureGap)
	p.sendMouse(at, 1, "mouseMoved", "mousePressed")
	whilePressed()
	p.sendMouse(at, 1, "mouseReleased")
}

func (p *tab) sendClick(at point, count int) {
	p.t.Helper()
	p.sendMouse(at, count, "mouseMoved", "mousePressed", "mouseReleased")
}

func (p *tab) sendMouse(at point, count int, kinds ...string) {
	p.t.Helper()

	seconds := float64(p.clickedAt.UnixMicro()) / 1e6
	for _, kind := range kinds {
		event := map[string]any{"type": kind, "x": at.X, "y": at.Y, "timestamp": seconds}
		if kind != "mouseMoved" {
			event["button"] = "left"
			event["clickCount"] = count
		}
		p.call("Input.dispatchMouseEvent", event, nil)
	}
}
