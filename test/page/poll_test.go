package page_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// TestPoll runs the web page of docs/build.md.
func TestPoll(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	_, program, _ := strings.Cut(string(read(t, "../../docs/build.md")), "```html\n")
	program, _, found := strings.Cut(program, "```")
	if !found {
		t.Fatal("build.md has no web page")
	}
	program = strings.ReplaceAll(program, "http://localhost:9000/", url)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, program) }))
	defer server.Close()
	p.open(server.URL)
	p.awaitText(`tea: 0\s+coffee: 0`)
	p.must(`for (const button of document.querySelectorAll("button")) button.click()`, nil)
	p.awaitText(`tea: 1\s+coffee: 1.*Your vote is final, in block \d`)
	p.checkProblems()

	// The page continues after a restart of its node, until the voter's three tokens are spent.
	p.must(fmt.Sprintf(reorderOutcomes, url+"client.js"), nil)
	n.Nodes[0].Stop()
	n.Nodes[0].Start()
	p.click("tea: 1")
	p.awaitText(`tea: 2\s+coffee: 1`)
	p.click("tea: 2")
	p.awaitText(`Your vote is dropped: amount is 1: the sender has 0`)
}

// reorderOutcomes withholds the outcomes of committed transfers until a later one is dropped. A slow connection can
// cause the same order. Its argument is the URL of the client.
const reorderOutcomes = `
	const { Network } = await import(%q);
	const transfer = Network.prototype.transfer;
	const dropped = Promise.withResolvers();

	Network.prototype.transfer = async function (...args) {
		const outcome = await transfer.apply(this, args);
		if (outcome.state === "committed") await dropped.promise;
		else setTimeout(dropped.resolve);

		return outcome;
	};`
