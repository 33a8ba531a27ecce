package page_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// quorumView is what the page or the command says about the quorum.
type quorumView struct {
	Stake    string   // that can vote, of 100
	Marked   []string // the validators that do not count, sorted
	IsHalted bool
}

// quorumBox is the box Quorum. Its outlook is the key of the text, and empty if it claims nothing.
type quorumBox struct {
	quorumView
	Outlook, Sentence string
}

func (p *tab) quorumBox() (box quorumBox, err error) {
	err = p.run(`
		const texts = await (await fetch("en.json")).json();
		const card = [...document.querySelectorAll(".card")].find((c) => c.querySelector("h2")?.textContent === texts.quorum);
		const Sentence = card.querySelector("p").textContent;
		const Outlook = ["quorumSpare", "quorumTight", "quorumLost"].find((key) => Sentence.includes(texts[key]));
		const Marked = [...card.querySelectorAll(".voters li")]
			.filter((li) => li.querySelector(".bad").textContent.trim())
			.map((li) => li.querySelector("a").textContent.trim())
			.sort();
		return { Sentence, Outlook, Marked, Stake: Sentence.match(/^\d*/)[0], IsHalted: Outlook === "quorumLost" };`, &box)
	return box, err
}

var (
	statusStake = regexp.MustCompile(` (\d+)/100 `)
	statusRow   = regexp.MustCompile(`(?m)^([a-z]+) +\d+ +([a-z]+)`)
)

// quorumOfCommand returns what posnet status says about a node.
func (l *lesson) quorumOfCommand(url string) (view quorumView) {
	out, err := l.posnet.CombinedOutput(l.t.Context(), "status", "--url", url)
	view.IsHalted = err != nil

	if match := statusStake.FindStringSubmatch(out); match != nil {
		view.Stake = match[1]
	}
	for _, row := range statusRow.FindAllStringSubmatch(out, -1) {
		if name, online := row[1], row[2]; name != "dev" && online != "true" && online != "unknown" {
			view.Marked = append(view.Marked, name)
		}
	}
	return view
}

// The stakes of alice, bob, carol and dave are 30, 27, 23 and 20. Each step adds to the one before it.
func TestQuorumAgreesWithStatus(t *testing.T) {
	t.Parallel()

	alice, dave := newTab(t), newTab(t)
	l := newLesson(t, "agree.md")
	l.next("up")
	l.commands = nil

	urls := map[*tab]string{alice: l.nodes()[0].URL, dave: l.nodes()[3].URL}
	for p, url := range urls {
		p.resize(screens[0])
		p.open("http" + strings.TrimSuffix(strings.TrimPrefix(url, "ws"), "ws"))
	}

	both, halted := []*tab{alice, dave}, quorumView{"57", []string{"carol", "dave"}, true}
	expect := func(tabs []*tab, want quorumView, outlook string) {
		t.Helper()

		for _, p := range tabs {
			await.NoError(t, fmt.Sprint("the page at ", urls[p], " shows ", want, outlook), func() error {
				box, err := p.quorumBox()
				if err == nil && (fmt.Sprint(box.quorumView) != fmt.Sprint(want) || box.Outlook != outlook) {
					err = fmt.Errorf("it shows %+v", box)
				}
				return err
			})
			if got := l.quorumOfCommand(urls[p]); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("the page at %s shows %+v, and the command %+v", urls[p], want, got)
			}
		}
	}

	expect(both, quorumView{Stake: "100"}, "quorumSpare")

	l.run("fault withhold dave --for 30m")
	expect(both, quorumView{Stake: "80", Marked: []string{"dave"}}, "quorumTight")

	l.run("fault withhold carol --for 30m")
	expect(both, halted, "quorumLost")

	// Only dave has a quorum of prevotes, so he waits for precommits that the honest validators must not send.
	dave.singleClick(dave.locate("Get tokens"))
	for _, p := range both {
		blamed := p.awaitText(`No pre\w+ from ([^.]*carol[^.]*)\.`)[1]
		if !slices.Contains([]string{"carol", "carol, dave"}, blamed) {
			t.Errorf("the page at %s blames %s", urls[p], blamed)
		}
	}

	l.run("fault clear")
	l.run("fault cut carol,dave:alice,bob --for 30m")
	expect(both, halted, "quorumLost")

	l.run("fault clear")
	l.run("fault partition carol,dave --for 30m")
	expect(both, halted, "quorumLost")

	l.run("fault clear")
	l.run("fault delay 10ms --for 30m")
	expect(both, quorumView{Stake: "100"}, "")

	l.run("fault clear")
	l.run("fault disconnect dave --for 30m")
	expect([]*tab{alice}, quorumView{Stake: "80", Marked: []string{"dave"}}, "quorumTight")
	await.NoError(t, "a node that is cut off claims nothing", func() error {
		box, err := dave.quorumBox()
		if err == nil && box.Stake+box.Outlook != "" {
			err = fmt.Errorf("it shows %+v", box)
		}
		return err
	})

	l.run("stop carol")
	expect([]*tab{alice}, halted, "quorumLost")
}

func TestHaltIsListedOnce(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	p.open(url + "#/events")
	p.await("the view is shown", `document.querySelector("h1")`)
	n.MintUntil(3)

	n.Nodes[2].Stop()
	n.Nodes[3].Stop()
	p.await("the halt is listed", `document.querySelector(".feed .halt")`)

	n.Nodes[0].Stop()
	p.await("the page has lost its node", `document.querySelector(".stale")`)
	n.Nodes[0].Start()
	p.await("the halt has its banner again", `!document.querySelector(".stale") && document.querySelector(".banner.halt")`)
	p.assert("it is listed once", `document.querySelectorAll(".feed .halt").length === 1`)
}

// The last block that a validator has won says little about its height.
func TestUnseenValidatorHasNoHeight(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	n.MintUntil(3)
	for _, node := range n.Nodes[1:] {
		node.Stop()
	}

	p.open(url + "#/validators")
	p.awaitText(`(○ offline.*){3}`)
	p.assertNoText("last known")
}

func TestAccountCountsRecordsBehindAGap(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev")
	api := n.Nodes[0].Dial()
	status, err := api.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	dev := client.NewAccount(topology.DevKey(0), status.NetworkID, 1)
	for range 3 {
		if err := api.Merge(t.Context(), dev.Sign(&types.Record{Type: types.Reading, Sender: dev.Address()})); err != nil {
			t.Fatal(err)
		}
	}

	p.visit("pool")
	p.awaitText(`Behind a nonce gap\s+3\s`)
	p.visit("account/dev0")
	p.awaitText(`Records in the pool\s+3\s+Behind a nonce gap\s+3\s`)
}

// A cancellation is a reading of 0, too. The guest's block is older than those that the page keeps.
func TestGuestsReadingOfZeroIsNoCancellation(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 1}))
	c.Add(c.EnterGuest("pupil", "alice", 100, 0))
	for winner, proposer := c.Next.ProposerAt(0); winner == proposer; winner, proposer = c.Next.ProposerAt(0) {
		c.Add()
	}

	reading := c.GuestReading("pupil", 0)
	height := c.Add(reading, c.RemoveGuest("pupil")).Block.Header.Height
	for range 510 {
		round := uint32(0)
		if winner, proposer := c.Next.ProposerAt(0); winner != proposer {
			round = 1
		}
		c.AddWithOptions(testchain.BlockOptions{Round: round})
	}

	address := "http://" + serveChain(t, c, 1)
	for _, route := range []string{fmt.Sprint("block/", height), fmt.Sprint("record/", reading.ID()), fmt.Sprint("change/", height)} {
		p.open(address + "/#/" + route)
		p.awaitText(`Heart rate of \w+ \d+: 0`)
	}
	p.checkProblems()
}

// The order of the draw repeats when all validators have had their turn.
func TestDrawExplainsAllRounds(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 3, "bob": 2, "carol": 1}))
	names := map[types.PublicKey]string{}
	for _, v := range c.Genesis.Validators {
		names[v.Key] = v.Name
	}

	const round = 7
	var want string
	for earlier := range uint32(round) {
		winner, _ := c.Next.ProposerAt(earlier)
		want += fmt.Sprintf(`Round %d drew %s.*`, earlier, names[winner])
	}
	c.AddWithOptions(testchain.BlockOptions{Round: round})

	p.open("http://" + serveChain(t, c, 1) + "/#/draw/1")
	p.awaitText(want)
	p.assertNoText("Round 7 drew")
	p.check("repeated-draw")
}

func TestLanesShowNamesBesideLargeStakes(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "staking", withRule("pool.size >= 1"))
	n.MintUntil(1)
	p.resize(phoneScreen)
	p.visit("rounds/1")
	p.await("the lanes are shown", `document.querySelector(".lane bdi")`)
	p.assert("no name is cut", `[...document.querySelectorAll(".lane bdi")].every((e) => e.scrollWidth <= e.clientWidth)`)
	p.check("large-stakes")
}
