package page_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// press presses a key, such as Tab.
func (p *tab) press(key string) {
	p.t.Helper()

	event := map[string]any{"key": key, "windowsVirtualKeyCode": map[string]int{"Tab": 9, "ArrowLeft": 37}[key]}
	for _, event["type"] = range []string{"keyDown", "keyUp"} {
		p.call("Input.dispatchKeyEvent", event, nil)
	}
}

// assert fails the test unless an expression of JavaScript is true.
func (p *tab) assert(claim, expression string) {
	p.t.Helper()

	var holds bool
	if p.must("return Boolean("+expression+")", &holds); !holds {
		p.t.Errorf("not true: %s", claim)
	}
}

func leaseGuest(t *testing.T, api *client.Client, balance int) {
	t.Helper()

	args := map[string]any{"balance": balance, "bpm": 70, "lease": true}
	if err := api.Do(t.Context(), message.OpJoin, args, nil); err != nil {
		t.Fatal(err)
	}
}

// The richer half enters first, so a list of the first guests would lack the other half.
func TestClassOfHundred(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)
	api := node.Dial()
	for student := range 100 {
		leaseGuest(t, api, []int{100, 10}[student/50])
	}

	p.resize(screens[0])
	p.open(x.url)
	p.awaitText(`Balance 100\s.*Balance 10\s.*The CSV file lists 60 more`)
	p.checkProjectors("hundred")

	await.NoError(t, "the strip has a previous block", func() error {
		return p.run(`if (!document.querySelector(".strip li + li")) throw new Error("it has one")`, nil)
	})
	p.must(`document.querySelector("main").focus()`, nil)
	p.press("Tab")
	p.must(`window.first = document.activeElement`, nil)
	p.press("ArrowLeft")
	p.assert("an arrow key selects the previous block", `document.activeElement.closest("li").nextElementSibling?.contains(first)`)

	p.must(`document.querySelector("main").focus()`, nil)
	p.press("Tab")
	p.press("Tab")
	p.assert("Keep result is the second stop", `document.activeElement.innerText === "Keep result"`)
}

func TestSurplusGuestIsRefused(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)
	p.open(x.url + "#/join")
	p.click("Enter the draw")
	p.awaitText("You are in the draw")

	// A guest of another node has taken the last place first. The node rejects a renewal, and ends the lease.
	refuse := replacing(`"status":404`, `"status":429`)
	hasRefused := false
	x.set(node.Addresses().API, func(text string) string {
		if hasRefused {
			return text
		}
		refusal := refuse(text)
		hasRefused = refusal != text
		return refusal
	})
	p.must(`
		const { connect } = await import("./client.js");
		await (await connect()).call("leave", { token: JSON.parse(localStorage["posnet/guest/"])[0].lease.token });

		// This renews the lease, unless the page has just done so.
		if (!document.querySelector("[name=balance]")) document.querySelector("main form").requestSubmit();`, nil)
	p.awaitText("Enter the draw.*The draw is full: all 100 places are taken")

	design, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:2]
	design.Spec.Console.MaxGuests = 2

	// A node would evict an idle guest of its own.
	nodes := inprocess.Start(t, design, 0).Nodes
	leaseGuest(t, nodes[1].Dial(), 10)
	leaseGuest(t, nodes[1].Dial(), 10)

	api := nodes[0].Dial()
	await.NoError(t, "the draw is full", func() error {
		s, err := api.Status(t.Context())
		if err == nil && s.Guests < 2 {
			return fmt.Errorf("it has %d guests", s.Guests)
		}
		return err
	})

	p.open("http://" + nodes[0].Addresses().API + "/#/join")
	p.click("Enter the draw")
	p.awaitText("The draw is full: all 2 places are taken.*validator bob: 2.*restart of bob")
	p.keepPicture("draw-full")
	p.click("中文")
	p.click("参加抽签")
	p.checkChinese("抽签已满：2 个名额.*重启 bob")
	p.keepPicture("draw-full-zh")
}
