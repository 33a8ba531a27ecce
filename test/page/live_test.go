package page_test

import "testing"

// On a slow device, the event of a new block can arrive before the page has loaded the earlier blocks.
func TestEarlierBlocksLoadAfterANewOne(t *testing.T) {
	p := newTab(t)
	_, url := startNetwork(t)
	p.open(url)
	p.awaitText(`Height\s+([2-9]|\d\d+)\s`)

	// The page waits for a HEAD request together with the earlier blocks.
	p.call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": `
		const realFetch = fetch;
		window.fetch = async (url, options) => {
			if (options?.method === "HEAD") {
				const { blocks } = await import("/live.js");
				await new Promise((resolve) => blocks.subscribe((list) => list.length && resolve()));
			}
			return realFetch(url, options);
		};`}, nil)
	p.reload()
	p.awaitText("Who wins")

	var s liveState
	p.must(readState, &s)
	if len(s.Heights) == 0 || s.Heights[0] != 1 || s.Heights[len(s.Heights)-1] != uint64(len(s.Heights)) {
		t.Errorf("the page has the blocks %v", s.Heights)
	}
}
