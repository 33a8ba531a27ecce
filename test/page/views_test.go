package page_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// startNetwork runs the quickstart network with guests and returns the URL of its first page. The chain gets three
// blocks at once, and further ones only for records and guests.
func startNetwork(t *testing.T) (*inprocess.Network, string) {
	t.Helper()
	design, err := topologytest.Sample("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Builder.When = "height <= 3 || pool.size >= 1"
	design.Spec.Consensus.MinBlockInterval.Duration = 200 * time.Millisecond
	design.Spec.Ledger.OpenAccounts = true
	design.Spec.Console = v1alpha1.Console{Enabled: true, Guests: true, MaxGuests: 10, MaxBalance: 100}
	n := inprocess.Start(t, design, 0)
	return n, "http://" + n.Nodes[0].Addresses().API + "/"
}

// mint sends a record, for which the network of startNetwork builds a block.
func mint(t *testing.T, api *client.Client) {
	t.Helper()

	if err := api.Merge(t.Context(), client.Mint(client.AccountOf("a"), 1)); err != nil {
		t.Fatal(err)
	}
}

// screens are those of a desktop and of a phone. The last one remains, because its menu is harder to use.
var screens = []screen{{1180, "dark"}, phoneScreen}

var phoneScreen = screen{390, "light"}

// TestViews visits all views in one tab, as a person would. Each must fit a phone and a desktop, and pass
// the accessibility checks.
func TestViews(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	p.open(url)
	p.awaitText(`Height\s+([3-9]|\d\d+)\s.*Who wins\?.*alice.*(The lottery looks fair|Too few draws)`)
	p.checkProjectors("home")
	p.check("home")
	p.must(`location.hash = "#/draw/2"`, nil)
	p.awaitText(`Why did (alice|bob|carol|dave) win block 2\?.*Recomputed in your browser: same winner`)
	p.click("Draw 10,000 times")
	p.awaitText("Drawn 10,000 times")
	p.check("draw")
	p.click("Block 2")
	p.awaitText(`Who signed it\?.*Signed by (7\d|80|100)%`)
	p.check("block")
	p.click("Blocks")
	p.awaitText(`Winner.*Block time`)
	p.check("blocks")
	p.assert("a phone shows the list first", `document.querySelector("table").getBoundingClientRect().top < innerHeight / 3`)
	p.click("Validators")
	p.awaitText(`alice.*online.*Who is connected\?.*has seen no validator`)
	await.NoError(t, "all validators report their connections", func() error {
		return p.run(`
			const text = (selector) => document.querySelector(selector).innerText;
			if (/–/.test(text("main")) || /\?/.test(text(".matrix"))) throw new Error("results are missing")`, nil)
	})
	p.check("validators")
	p.visitWallet()
	p.visitJoin()
	p.visitAPI()
	f := message.Faults{Test: "one-away", Disconnect: []string{"dave"}, Duration: message.MaxFaultDuration}
	if _, err := n.Nodes[0].Dial().SetFaults(t.Context(), n.Design.Authority, f); err != nil {
		t.Fatal(err)
	}
	p.awaitText(`Disconnected by test one-away\.\s+\d+ s left`)

	f = message.Faults{Test: "one-way", Cut: []string{"dave"}, Duration: message.MaxFaultDuration}
	if _, err := n.Nodes[0].Dial().SetFaults(t.Context(), n.Design.Authority, f); err != nil {
		t.Fatal(err)
	}
	p.awaitText(`Outgoing messages dropped by test one-way\.\s+\d+ s left`)

	p.visitInChinese(n)
}

// visitWallet gets tokens, sends some, and downloads the proof.
func (p *tab) visitWallet() {
	p.t.Helper()
	p.must(`location.hash = "#/"`, nil)
	p.click("Get tokens")
	p.awaitText(`1,000 tokens.*From the faucet`)
	p.fill("receiver", "bc70b89d-4521-454c-bebc-6c2456074bf2")
	p.fill("amount", "30")
	p.must(`document.querySelector("main form button").click()`, nil)
	p.awaitText(`970 tokens.*→ bc70b8…4bf2.*Final`)
	p.check("wallet")
	p.click("→ bc70b8…4bf2")
	network := p.awaitText(`Final, in.*Download proof.*posnet proof --check \S+ --network ([0-9a-f]{64})`)[1]
	p.check("record")
	var file string
	p.must(`const { connect } = await import("./client.js");
		const node = await connect();
		return node.proofFile(location.hash.split("/").pop())`, &file)
	var proof light.InclusionProof
	if err := json.Unmarshal([]byte(file), &proof); err != nil {
		p.t.Fatal(err)
	}
	if v, err := proof.Verify(); err != nil || v.Network.String() != network || proof.Record.Record.Amount != 30 {
		p.t.Errorf("the downloaded proof: %v, %+v", err, proof.Record.Record)
	}
	p.must(`location.hash = "#/account/bc70b89d-4521-454c-bebc-6c2456074bf2"`, nil)
	p.awaitText(`This account has no key.*30 tokens.*\+30`)
	p.check("account")
}

// visitJoin takes part in the lottery until a block is won.
func (p *tab) visitJoin() {
	p.t.Helper()
	p.click("Join")
	p.awaitText("Heart rate")
	p.check("join")
	p.fill("balance", "100")
	p.fill("bpm", "61")
	p.click("Enter the draw")
	p.awaitText(`You are in the draw.*50\.0%.*Blocks won\s+[1-9]\d* of`)
	p.check("guest")
	p.click("Leave the draw")
	p.awaitText("You left the draw")
	p.click("Live")
	p.clickGuestBlock()
	p.awaitText(`Why did [A-Z]\w+ \d\d win.*Not verified: the balances of guests.*What if\?.*[A-Z]\w+ \d\d\s+100`)
	p.check("guest-draw")

	p.moveSliderToEnd(0)
	p.awaitText(`What if\?.*\s1,000\s+90\.9%`)
}

// moveSliderToEnd gives a row of "What if?" the most that it can have.
func (p *tab) moveSliderToEnd(row int) {
	p.t.Helper()
	p.must(fmt.Sprintf(`
		const slider = document.querySelectorAll("[type=range]")[%d];
		slider.value = slider.max;
		slider.dispatchEvent(new Event("input"));`, row), nil)
}

// clickGuestBlock opens the draw of the newest block that a guest has won.
func (p *tab) clickGuestBlock() {
	p.t.Helper()
	await.NoError(p.t, "clicking the block of a guest", func() error {
		return p.run(`[...document.querySelectorAll(".strip a")].findLast((a) => a.children.length).click()`, nil)
	})
}

// visitAPI sends a request from its form. All operations and arguments of the node must have
// one: the node names them when it rejects a request.
func (p *tab) visitAPI() {
	p.t.Helper()
	p.click("API")
	p.awaitText("Try an operation.*unsubscribe")
	p.must(`[...document.querySelectorAll("summary")].find((s) => s.textContent.startsWith("balance")).click()`, nil)
	p.click("Send")
	p.awaitText(`"balance": \d+`)
	p.check("API")

	var versions []string
	p.must(`return Promise.all(["openapi", "asyncapi"].map(async (name) => {
		const response = await fetch(document.querySelector("a[href^=" + name + "]").href);
		return (await response.json())[name];
	}))`, &versions)
	if slices.Contains(versions, "") {
		p.t.Errorf("the linked schemas have the versions %q", versions)
	}

	var differences []string
	p.must(findElement+`
		const operations = [...document.querySelectorAll(".operation")];
		await Promise.all(operations.map((d) => find(Object.assign(d, { open: true }), "form")));
		const { connect } = await import("./client.js");
		const node = await connect();
		const names = (text) => [...text.matchAll(/"(\w+)"/g)].map((m) => m[1]);
		const why = (op, args) => node.call(op, args).then(() => "", (e) => e.message);
		const shown = operations.map((d) => [d.querySelector("summary code").textContent, [...d.querySelectorAll("[name]")].map((i) => i.name)]);
		const list = [["operations", shown.map((s) => s[0]), names((await why("?")).split("one of")[1])]];
		for (const [op, args] of shown) list.push([op, args, names((await why(op, { "?": 1 })).split("it takes")[1])]);
		return list.filter(([, a, b]) => a.toSorted().join() !== b.toSorted().join()).map(String);`, &differences)
	if len(differences) > 0 {
		p.t.Errorf("the forms are not those of the API: %q", differences)
	}
}

// axe checks the accessibility of a page: https://github.com/dequelabs/axe-core.
const axe = "../../node/web/testdata/axe.min.js"

// maxHeader is the height in pixels above the content: an eighth of a phone.
const maxHeader = 105

// check checks the current view on all screens.
func (p *tab) check(view string) {
	p.t.Helper()
	library, err := os.ReadFile(axe)
	if err != nil {
		p.t.Fatal(err)
	}
	p.must(`if (!window.axe) {`+string(library)+`}`, nil)

	for _, s := range screens {
		p.resize(s)
		var found struct {
			Violations []string
			Width      int
			Header     int
			Wrapped    []string
		}
		p.must(`
		await Promise.all(document.getAnimations().map((a) => a.finished.catch(() => {})));
		// The timeline of a report is exempt from the size of targets: their places are the data.
		const rules = { "target-size": { enabled: !document.querySelector("[role=radiogroup]") } };
		const { violations } = await axe.run(document, { resultTypes: ["violations"], rules });
		return {
			violations: violations.map((v) => v.id + ": " + v.help + ": " + v.nodes.slice(0, 3).map((n) => n.html.slice(0, 200) + " " + (n.any[0]?.message ?? "")).join("; ")),
			width: document.documentElement.scrollWidth,
			header: document.querySelector("header.page")?.offsetHeight,
			wrapped: [...document.querySelectorAll(".figures strong, .key-figures dd")]
				.filter((e) => e.offsetHeight > 2 * parseFloat(getComputedStyle(e).fontSize)).map((e) => e.innerText),
		}`, &found)
		for _, v := range found.Violations {
			p.t.Errorf("%s: %s", view, v)
		}
		if found.Width > s.width {
			p.t.Errorf("%s is %d pixels wide, but the screen has %d", view, found.Width, s.width)
		}
		if found.Header > maxHeader || len(found.Wrapped) > 0 {
			p.t.Errorf("%s at %d pixels: the header is %d high, and these figures wrap: %q",
				view, s.width, found.Header, found.Wrapped)
		}

		name := fmt.Sprintf("%s-%d", strings.ToLower(view), s.width)
		p.checkLabels(name)
		p.keepPicture(name)
	}
	p.checkProblems()
}

// keepPicture writes a screenshot to the directory POSNET_PICTURES, if that is set.
func (p *tab) keepPicture(name string) {
	p.t.Helper()

	if dir := os.Getenv("POSNET_PICTURES"); dir != "" {
		p.takePicture(filepath.Join(dir, name+".png"))
	}
}

func (p *tab) takePicture(file string) {
	p.t.Helper()
	var picture struct{ Data []byte }
	p.call("Page.captureScreenshot", map[string]any{"captureBeyondViewport": true}, &picture)
	if err := os.WriteFile(file, picture.Data, 0o644); err != nil {
		p.t.Fatal(err)
	}
}
