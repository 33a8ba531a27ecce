package page_test

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
)

// On a slow device, the event of a new block can arrive before the page has loaded the earlier blocks.
func TestEarlierBlocksLoadAfterANewOne(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	p.open(url)
	p.awaitText(`Height\s+([2-9]|\d\d+)\s`)

	// The page waits for a HEAD request together with the earlier blocks.
	p.call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": `
		const realFetch = fetch;
		window.fetch = async (url, options) => {
			if (options?.method === "HEAD") {
				const { knownBlocks: blocks } = await import("/app.js");
				await new Promise((resolve) => blocks.subscribe((list) => list.length && resolve()));
			}
			return realFetch(url, options);
		};`}, nil)
	p.reload()

	api := n.Nodes[0].Dial()
	await.NoError(t, "the page receives a new block", func() error {
		mint(t, api)
		return p.run(`if (!document.body.innerText.includes("Who wins")) throw new Error("the page is loading")`, nil)
	})

	var s liveState
	p.must(readState, &s)
	if len(s.Heights) == 0 || s.Heights[0] != 1 || s.Heights[len(s.Heights)-1] != uint64(len(s.Heights)) {
		t.Errorf("the page has the blocks %v", s.Heights)
	}
}
