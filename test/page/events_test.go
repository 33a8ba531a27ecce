package page_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// wealth is what an account has according to the state of a node, without its events.
type wealth struct{ spendable, atStake int }

func wealthOf(t *testing.T, address, name string) wealth {
	t.Helper()

	api, err := client.Dial(t.Context(), address, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()

	var state struct {
		Balance     int
		Delegations []struct {
			Tokens, Pending int
			Unbonding       []struct{ Amount int }
		}
	}
	for _, op := range []message.Op{message.OpBalance, message.OpDelegations} {
		if err := api.Do(t.Context(), op, map[string]any{"account": testchain.Account(name)}, &state); err != nil {
			t.Fatal(err)
		}
	}

	w := wealth{spendable: state.Balance}
	for _, d := range state.Delegations {
		w.atStake += d.Tokens + d.Pending
		for _, u := range d.Unbonding {
			w.atStake += u.Amount
		}
	}

	return w
}

func (w wealth) total() int { return w.spendable + w.atStake }

// figuresOf returns the total, spendable, staked, earned and lost tokens that the view of an account shows.
func (p *tab) figuresOf(name string) (figures [5]int) {
	p.t.Helper()

	p.visit("account/%s", testchain.Account(name))
	match := p.awaitText(`Total\s+(\S+)\s+Spendable\s+(\S+)\s+At stake\s+(\S+)\s+Earned\s+\+?(\S+)\s+Lost\s+−?(\S+)`)
	for i, text := range match[1:] {
		var err error
		if figures[i], err = strconv.Atoi(strings.ReplaceAll(text, ",", "")); err != nil {
			p.t.Fatalf("%s: %v", name, err)
		}
	}

	return figures
}

// No account sends a transfer or gets a commission. So its total changes by exactly what it has earned and lost.
func TestEarnedAndLost(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	g := testchain.StakingGenesis()
	g.Params.BlockReward = 100
	g.Validators[3].CommissionPercent = 0

	c := testchain.New(g)
	start := serveChain(t, c, 1)

	// anna has a refund, a payout, and tokens that are bonded, unbonding and pending when dave is slashed.
	c.Add(c.Delegate("anna", "dave", 1500), c.Delegate("ben", "alice", 700), c.Undelegate("anna", "dave", 100))
	c.AddUntil(9)
	c.Add(c.Undelegate("anna", "dave", 200), c.Stake("dave", 2500))
	c.AddUntil(33)
	c.Add(c.Undelegate("anna", "dave", 300), c.Undelegate("ben", "alice", 0))
	c.AddUntil(37)
	c.Add(c.Delegate("anna", "dave", 50))
	before := serveChain(t, c, 1)
	c.Add(c.DoubleSign("dave", 35))
	after := serveChain(t, c, 1)
	c.AddUntil(60)
	end := serveChain(t, c, 1)

	for _, api := range []string{after, end} {
		p.open("http://" + api + "/#/pool")
		p.awaitText("No records")

		for name, minted := range map[string]int{"anna": 0, "ben": 0, "dave": 500} {
			now := wealthOf(t, api, name)
			lost := wealthOf(t, before, name).total() - wealthOf(t, after, name).total()
			earned := now.total() - wealthOf(t, start, name).total() - minted + lost
			if earned <= 0 || (lost > 0) != (name != "ben") {
				t.Fatalf("the chain misses its purpose: %s has earned %d and lost %d", name, earned, lost)
			}

			want := [5]int{now.total(), now.spendable, now.atStake, earned, lost}
			if got := p.figuresOf(name); got != want {
				t.Errorf("%s: total, spendable, at stake, earned and lost are %v, want %v", name, got, want)
			}
		}
	}

	p.visit("validator/dave")
	p.awaitText(`Yield\s+0\.0%.*Delegators.*` + testchain.Account("anna").String()[:6])
	p.visit("account/%s", testchain.Account("anna"))
	p.awaitText(`This account lost \d+ tokens\. dave was slashed by 5% in block 39`)
	p.check("loss")
	p.click("Why was dave slashed?")
	p.awaitText("Verified in your browser")

	p.open("http://" + serveChain(t, c, 20) + "/#/account/" + testchain.Account("anna").String())
	p.awaitText(`Earned\s+unknown\s+Lost\s+unknown.*lacks old blocks`)
	p.checkProblems()
}

// Each penalty has a row in the feed and a mark on the chart, and both lead to its reason.
func TestEventsLinkToTheirReasons(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	c := testchain.New(testchain.StakingGenesis())
	c.AddUntil(2)
	for range 4 {
		c.Add(c.Signers("bob"))
	}
	c.AddUntil(10)
	c.Add(c.Unjail("bob"))
	c.AddUntil(20)
	c.Add(c.DoubleSign("bob", 19))
	c.AddUntil(30)
	for range 3 {
		c.Add(c.Signers("carol"))
	}

	p.resize(screens[0])
	p.open("http://" + serveChain(t, c, 1))
	p.awaitText(`The chain halted.*\d more.*Height.*Who wins\?.*bob\s+banned.*Events.*carol was jailed for absence`)
	p.awaitText(`bob banned.*bob\s+banned\s+\S+ → 0\.0%.*carol\s+jailed\s+\S+ → [1-9].*Who wins`)
	p.checkProjectors("events")
	p.check("events")

	const (
		carol = "Why was carol jailed.*‖ jailed"
		ban   = "Why was bob slashed.*Verified"
		jail  = "Why was bob jailed.*banned"
	)
	for _, test := range []struct {
		view, links string
		reasons     []string
	}{
		{"", ".banner a", []string{"Who is connected", `carol was jailed for absence\. The slash burned \d+ tokens`}},
		{"", ".flag:not(.halt) a", []string{carol, ban, jail}},
		{"validators", ".feed li:not(.halt) > a", []string{carol, ban, "bob returns from jail", jail}},
	} {
		var routes []string
		p.visit("%s", test.view)
		p.awaitText("Shares of the stake")
		p.must(fmt.Sprintf(`return [...document.querySelectorAll(%q)].map((a) => a.hash.slice(2))`, test.links), &routes)
		if len(routes) != len(test.reasons) {
			t.Fatalf("%s: the links are %q, want %q", test.links, routes, test.reasons)
		}

		for i, route := range routes {
			p.visit("%s", route)
			p.awaitText(test.reasons[i])
		}
	}
	p.check("jail")

	p.click("中文")
	p.checkChinese("为什么 bob 被监禁")
	p.checkChineseViews(map[string]string{
		"validators":      "权益占比",
		"validator/carol": "历史记录",
		"account/bob":     "损失",
		"slash/bob":       "已在浏览器中验证",
		"slash/carol":     "罚没比例",
	})
	p.visit("")
	p.checkChinese("权益占比")
	p.checkProjectors("events-zh")
}

func TestHaltKeepsTheLastKnownHeights(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	p.resize(screens[0])
	p.open(url + "#/validators")
	p.awaitText(`(● online[^\n]*\t3\t.*){4}`)

	n.Nodes[1].Stop()
	n.Nodes[2].Stop()
	p.awaitText(`The chain halted.*bob\s+○ offline[^\n]*\t3 last known.*carol\s+○ offline[^\n]*\t3 last known`)
	p.awaitText(`Who is connected\?.*dave\s+●\s+[○?]\s+[○?]`)
	p.check("halt")

	n.Nodes[1].Start()
	p.awaitText(`Events\s+The chain halted: no quorum\.\s+Block 3\s+over`)
}

func TestSlowStartLeavesNoEvent(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	design, err := topologytest.Sample("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Builder.When = "pool.size >= 1"

	n := inprocess.Start(t, design, 0)
	n.Nodes[1].Stop()
	n.Nodes[2].Stop()
	p.open("http://" + n.Nodes[0].Addresses().API + "/")
	p.awaitText(`The chain halted`)

	n.Nodes[1].Start()
	n.Nodes[2].Start()
	mint(t, n.Nodes[0].Dial())
	if text := p.awaitText(`.*Height\s+1\s.*100 of 100 stake online.*`)[0]; strings.Contains(text, "halted") {
		t.Errorf("the page reports a halt: %s", text)
	}
}

// A node also warns about its own validator, which is no halt.
func TestOnlyALostQuorumIsAHalt(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	p.open(url)
	p.awaitText(`Height\s+3\s`)

	wiped := n.Nodes[3]
	wiped.Stop()
	wiped.Config.DataDir = t.TempDir()
	wiped.Config.FirstStart = false
	wiped.Config.Consensus.ProposeTimeout = config.Duration(time.Minute) // it waits for ten of them
	wiped.Start()

	api := wiped.Dial()
	await.NoError(t, "the node has all peers, and a warning", func() error {
		s, err := api.Status(t.Context())
		if err == nil && (s.OnlineStake < s.TotalStake || s.Warning == "") {
			err = fmt.Errorf("the online stake is %d, and the warning %q", s.OnlineStake, s.Warning)
		}
		return err
	})

	p.open("http://" + wiped.Addresses().API + "/")
	if text := p.awaitText(`.*80 of 100 stake can vote.*`)[0]; strings.Contains(text, "halted") {
		t.Errorf("the page reports a halt: %s", text)
	}
}

// A person points at a block, and clicks some time later.
func TestStripHoldsStill(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	p.resize(screens[0])
	p.open(url)
	p.awaitText(`Height\s+3\s`)

	var at struct{ X, Y float64 }
	p.must(`
		const { x, y } = document.querySelector(".strip [href$='/2']").getBoundingClientRect();
		return { x: x + 20, y: y + 20 };`, &at)
	mouse := func(kind, button string, y float64) {
		event := map[string]any{"type": kind, "button": button, "x": at.X, "y": y, "clickCount": 1}
		p.call("Input.dispatchMouseEvent", event, nil)
	}

	api := n.Nodes[0].Dial()
	addBlock := func(height int) {
		mint(t, api)
		p.awaitText(fmt.Sprintf(`Height\s+%d\s`, height))
	}

	// The strip catches up when the pointer leaves.
	mouse("mouseMoved", "none", at.Y)
	addBlock(4)
	mouse("mouseMoved", "none", 0)
	await.NoError(t, "the strip has block 4", func() error {
		return p.run(`document.querySelector(".strip [href$='/4']").href`, nil)
	})

	mouse("mouseMoved", "none", at.Y)
	addBlock(5)
	mouse("mousePressed", "left", at.Y)
	addBlock(6)
	mouse("mouseReleased", "left", at.Y)
	if height := p.awaitText(`win block (\d+)\?`)[1]; height != "3" {
		t.Errorf("the click on block 3 has opened block %s", height)
	}
}
