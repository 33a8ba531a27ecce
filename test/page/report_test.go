package page_test

import (
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/devnet/simulation"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/suitetest"
)

// TestReport opens the report of a failed test, in which all of the user's text is markup.
func TestReport(t *testing.T) {
	suitetest.FullOnly(t, pageVariants)
	t.Parallel()

	p := newTab(t)
	objects, err := manifest.LoadObjects([]string{"testdata/report.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	o := simulation.Options{Network: objects.Networks[0], Test: objects.Tests[0], Seed: 1}
	if err := simulation.Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}

	const markup = `"></pre><img src=x>`
	run := &testreport.Run{Test: o.Test, Replay: markup, Command: &testreport.Command{Line: markup, Output: markup}}
	page, err := testreport.HTML([]*testreport.Run{run, testreport.Unstarted(markup)})
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(path, page, 0o600); err != nil {
		t.Fatal(err)
	}

	p.open((&url.URL{Scheme: "file", Path: path}).String())
	p.awaitText(`0 of 2 tests passed.*no quorum: 60 of 100.*</title></svg><img src=x>.*First violation: did not become` +
		`.*Skipped\s+never.*alice[\s\d]+stopped.*Output of ` + markup + `.*Error posnet`)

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

	p.check("report")
}
