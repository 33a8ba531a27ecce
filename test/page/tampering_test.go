package page_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// The page detects a node that returns a false draw.
func TestFalseData(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, _ := startNetwork(t)
	node := n.Nodes[0].Addresses().API
	x := newProxy(t, node)
	p.open(x.url)
	p.awaitText(`Height\s+([3-9]|\d\d+)\s.*Who wins`)
	p.visit("draw/2")
	p.awaitText("Recomputed in your browser")

	for _, test := range []struct{ name, pattern, with, shown string }{
		{"seed", `"seed":".{16}`, `"seed":"0000000000000000`, "names a false seed"},
		{"stake", `"weight":30`, `"weight":60`, "names false stakes"},
		{"another winner", `("winner":"[0-9a-f]{48}).{16}("[^}]*"proposer")`, `${1}0000000000000000$2`, "another hash than its header"},
		{"no quorum", `"signature":".{16}`, `"signature":"0000000000000000`, "signed by 0 of 100 stake"},
		{"network", `"networkId":".{16}`, `"networkId":"0000000000000000`, "not the hash of its genesis"},
	} {
		t.Run(test.name, func(t *testing.T) {
			p.t = t
			x.set(node, replacing(test.pattern, test.with))
			p.open(x.url + "?again#/draw/2")
			p.awaitText(`This node shows false data\..*` + test.shown)
		})
	}
	p.t = t
	p.checkProblems()
}

// The page displays names as plain text, and long ones fit the width.
func TestHostileNames(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, _ := startNetwork(t)
	hostile := "<img src=x onerror=hacked=1><script>hacked=1</script>\u202Eecila\u2066\n" + strings.Repeat("W", 10_000)
	encoded, err := json.Marshal(hostile)
	if err != nil {
		t.Fatal(err)
	}
	x := newProxy(t, n.Nodes[0].Addresses().API)
	names := regexp.MustCompile(`"(name|validator|network|version)":"(alice|bob|carol|dave|quickstart|test)"`)
	x.set(n.Nodes[0].Addresses().API, func(text string) string {
		if strings.Contains(text, `"genesis":`) {
			return text // the page verifies its hash
		}
		return names.ReplaceAllString(text, `"$1":`+strings.ReplaceAll(string(encoded), "$", "$$"))
	})
	alice := "validator/" + n.Design.Keys["alice"].Sign.Public().String()
	p.open(x.url + "#/api")
	p.awaitText("Try an operation")
	for view, loaded := range map[string]string{
		"":           "Who wins.*<img src=x",
		"blocks":     "Winner.*<img src=x",
		"validators": "<img src=x.*Who is connected",
		alice:        "● online",
		"pool":       "No records",
		"draw/2":     "Recomputed in your browser",
		"block/2":    "Signed by",
		"wallet":     "Get tokens",
	} {
		p.visit("%s", view)
		p.awaitText("<img src=x.*" + loaded)
		for _, s := range screens {
			p.resize(s)
			var found string
			p.must(`
				const all = document.querySelectorAll("main img, main script").length;
				return all || window.hacked || /[\u202E\u2066]/.test(document.body.textContent + document.title) || document.documentElement.scrollWidth > innerWidth
					? [all, window.hacked, document.documentElement.scrollWidth, innerWidth].join() : ""`, &found)
			if found != "" {
				t.Errorf("%q at a width of %d: a name was interpreted as HTML, or is too wide: %s", view, s.width, found)
			}
		}
	}
	p.checkProblems()
}

// liveState is the state of the page's script.
type liveState struct {
	Heights         []uint64
	Frames, Changes int
}

const readState = `
	const { knownBlocks: blocks } = await import("./app.js");
	return { heights: blocks.value.map((b) => b.height), frames: window.frames_, changes: window.changes };`

// TestFastChain floods the page with blocks: it shows at most one state per frame and keeps 500.
func TestFastChain(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, _ := startNetwork(t)
	x := newProxy(t, n.Nodes[0].Addresses().API)
	p.open(x.url)
	p.awaitText(`Height\s+([3-9]|\d\d+)\s.*Who wins`)
	p.must(`
		window.frames_ = 0;
		window.changes = 0;
		const count = () => { frames_++; requestAnimationFrame(count); };
		requestAnimationFrame(count);
		new MutationObserver(() => changes++).observe(document.querySelector(".height strong"), { characterData: true, childList: true, subtree: true });`, nil)
	const first, last = 1001, 6000
	for height := first; height <= last; height++ {
		x.Broadcast(fmt.Appendf(nil, `{"topic":"winners","winner":{"height":%d,"round":0,"validator":"bob","key":"%064d","hash":"%064d",`+
			`"time":"2026-12-17T18:07:11.981233720Z","records":0}}`, height, 0, height))

		// Responses wait behind the flood. If they wait too long, the page reconnects, and these blocks are lost.
		if height%250 == 0 {
			p.awaitText(fmt.Sprintf(`Height\s+%d,%03d`, height/1000, height%1000))
		}
	}
	var s liveState
	p.must(readState, &s)
	if len(s.Heights) != 500 || s.Heights[499] != last {
		t.Errorf("the page keeps %d blocks", len(s.Heights))
	}
	if s.Changes > s.Frames+1 {
		t.Errorf("the page changed %d times in %d frames", s.Changes, s.Frames)
	}
	p.checkProblems()
}

// TestReconnect cuts the connection: the page catches up without a gap. If another network
// answers, as after a reset, the page starts again.
func TestReconnect(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, _ := startNetwork(t)
	x := newProxy(t, n.Nodes[0].Addresses().API)
	p.open(x.url + "any/ingress/path/")
	p.awaitText(`Height\s+([3-9]|\d\d+)\s.*Who wins`)
	p.must("window.marker = true", nil)
	x.setDown()
	p.awaitText("The connection was lost")
	missed := n.Nodes[0].Backend().Head() + 3
	api := n.Nodes[0].Dial()
	await.NoError(t, "blocks that the page misses", func() error {
		if head := n.Nodes[0].Backend().Head(); head < missed {
			mint(t, api)
			return fmt.Errorf("height %d of %d", head, missed)
		}
		return nil
	})
	x.set(n.Nodes[0].Addresses().API, nil)
	await.NoError(t, "the page catches up", func() error {
		var s liveState
		p.must(readState, &s)
		for i, height := range s.Heights {
			if height != uint64(i+1) {
				return fmt.Errorf("block %d is at position %d", height, i+1)
			}
		}
		if uint64(len(s.Heights)) < missed {
			return fmt.Errorf("the page has %d blocks of %d", len(s.Heights), missed)
		}
		return nil
	})
	var marked bool
	if p.must("return window.marker === true", &marked); !marked {
		t.Error("the page was loaded again after the connection was lost")
	}

	design, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	other := inprocess.Start(t, design, 0)
	x.set(other.Nodes[0].Addresses().API, nil)
	x.Disconnect()
	p.awaitText("classroom.*There is no block yet")
	if p.must("return window.marker === true", &marked); marked {
		t.Error("the page was not loaded again for another network")
	}
}
