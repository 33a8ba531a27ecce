package page_test

import (
	"bytes"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/node/sim"
)

// TestReport opens the report of a failed test, in which all of the user's text is markup.
func TestReport(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	objects, err := manifest.LoadObjects([]string{"testdata/report.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	var trace bytes.Buffer
	o := simnet.Options{Network: objects.Networks[0], Test: objects.Tests[0], Seed: 1, Trace: &trace}
	if err := simnet.Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}

	const markup = `"></pre><img src=x>`
	status := &o.Test.Status
	status.Events = append(status.Events, v1alpha1.TestEvent{Time: *status.CompletionTime, Node: "bob", Kind: markup})
	fmt.Fprintf(&trace, "time=%v level=ERROR msg=%q node=bob\n",
		status.CompletionTime.Sub(sim.StartTime.Std())-time.Millisecond, markup)

	run := &testreport.Run{
		Test: o.Test, Driver: testreport.Simulator, Logs: filepath.Join(t.TempDir(), "trace"),
		Replay: markup, Command: &testreport.Command{Line: markup, Name: markup, Output: markup},
	}
	payment := testreport.Record{
		Sender: "dev0", Receiver: markup, Text: markup, Payment: [32]byte{1}, Step: markup,
		SendTime: status.Steps[0].RequestTime.Time, BlockTime: status.CompletionTime.Time,
	}
	run.Command.Records = []testreport.Record{payment, payment}
	if err := os.WriteFile(run.Logs, trace.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	page, err := testreport.HTML([]*testreport.Run{run, testreport.Unstarted(markup)})
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(path, page, 0o600); err != nil {
		t.Fatal(err)
	}

	p.open((&url.URL{Scheme: "file", Path: path}).String())
	p.awaitText(`0 of 2 tests passed.*Output of ` + markup + `.*same payment 2 times \(` + markup +
		`.*no quorum: 60 of 100.*</title></svg><img src=x>.*Records of the command: 2.*First violation: did not become` +
		`.*Skipped\s+never.*alice[\s\d]+stopped.*Error posnet`)

	var claims map[string]bool
	p.must(`
		const all = (selector) => [...document.querySelectorAll(selector)];
		const box = (selector) => document.querySelector(selector).getBoundingClientRect();
		const near = (a, b) => Math.abs(a - b) < 3;
		const lanesOf = (band) => all("text.node").filter((label) => {
			const { top, bottom } = label.getBoundingClientRect();
			return top >= box(band).top && bottom <= box(band).bottom;
		}).map((label) => label.textContent).join();
		const halt = box("path.step.Failed");

		return {
			"text stays text": all("img, script").length === 0,
			"the page loads nothing": performance.getEntriesByType("resource").length === 0,
			"each validator has a lane": all("text.node").length === 4,
			"faults are in their lanes": lanesOf("path.stop") === "alice" && lanesOf("path.equivocate") === "dave",
			"groups differ": lanesOf("path.group-1") === "carol" && all("path.unlisted").length === 3,
			"two thirds divide the stake":
				box("path.no-quorum").top > box("path.quorum").top && box("path.stake").top < box("path.quorum").top,
			"a record waits for its block": near(box("path.record").left, box("path.record-waits").left),
			"one moment is shown": all(".moment").filter((m) => m.checkVisibility()).length === 1,
			"a fault spans its step": near(box("path.stop").left, halt.left) && near(box("path.stop").right, halt.right),
			"the violation ends the step": near(box("path.violation").left, halt.right),
			"the halt has no blocks": all("path.blocks").every((b) => b.getBoundingClientRect().right < halt.x + halt.width / 2),
			"blocks and load are drawn": ["blocks", "throughput", "p50", "p99"].every((c) => box("path." + c).height > 1),
		}`, &claims)
	for claim, isTrue := range claims {
		if !isTrue {
			t.Errorf("not true: %s", claim)
		}
	}

	// The violation is selected at first.
	p.awaitText(`in step halt · first violation: until.*alice: stop, no response.*Events.*bob: ` + markup +
		`.*Logs.*WARN +bob: no block was committed for a while height=.*ERROR +bob: ` + markup)
	p.check("report")

	p.resize(screen{width: 1200, scheme: "light"})
	p.clickAt("path.group-1")
	p.awaitText(`in step split.*alice, bob, dave: partition group 2 \(unlisted\)\s+carol: partition group 1`)

	const shown = `return [...document.querySelectorAll(".moment")].findIndex((m) => m.checkVisibility())`
	var before, after int
	p.must(shown, &before)
	p.call("Input.dispatchKeyEvent",
		map[string]any{"type": "keyDown", "key": "ArrowLeft", "windowsVirtualKeyCode": 37}, nil)
	if p.must(shown, &after); after != before-1 {
		t.Errorf("the left arrow key leads from moment %d to %d", before, after)
	}
}

// clickAt clicks with the pointer on whatever covers the middle of an element.
func (p *tab) clickAt(selector string) {
	p.t.Helper()

	var at struct{ X, Y float64 }
	p.must(fmt.Sprintf(`
		const element = document.querySelector(%q);
		element.scrollIntoView({ block: "center" });
		const box = element.getBoundingClientRect();
		return { x: box.x + box.width / 2, y: box.y + box.height / 2 };`, selector), &at)

	for _, kind := range []string{"mousePressed", "mouseReleased"} {
		p.call("Input.dispatchMouseEvent",
			map[string]any{"type": kind, "x": at.X, "y": at.Y, "button": "left", "clickCount": 1}, nil)
	}
}
