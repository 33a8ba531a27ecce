package page_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/rpc/message"
)

// maxHeightsUntilDrawn is so large that a fifth of the stake is drawn in all but one of 10^19 runs.
const maxHeightsUntilDrawn = 200

// mintUntilRoundFails makes blocks until the first node has seen round 0 of a proposer fail for a reason, and returns
// that height. It calls prepare before each block.
func mintUntilRoundFails(t *testing.T, n *inprocess.Network, proposer string, reason message.RoundReason, prepare func()) uint64 {
	t.Helper()

	api := n.Nodes[0].Dial()
	for range maxHeightsUntilDrawn {
		height := n.Nodes[0].Backend().Head() + 1
		prepare()
		mint(t, api)

		var seen message.Rounds
		await.NoError(t, fmt.Sprint("block ", height), func() error {
			return api.Do(t.Context(), message.OpRounds, map[string]any{"height": height, "minHeight": height}, &seen)
		})
		if len(seen.Rounds) > 1 && seen.Rounds[0].Proposer == proposer && seen.Rounds[0].Reason == reason {
			return height
		}
	}

	t.Fatalf("no round of %s has failed with the reason %s", proposer, reason)
	return 0
}

// order returns a function that gives a node its faults. They expire, so a test calls it repeatedly.
func order(t *testing.T, n *inprocess.Network, node int, f message.Faults) func() {
	t.Helper()

	api := n.Nodes[node].Dial()
	f.Test, f.Duration = "test", message.MaxFaultDuration

	return func() {
		if _, err := api.SetFaults(t.Context(), n.Design.Authority, f); err != nil {
			t.Fatal(err)
		}
	}
}

// A reader follows the mark in the strip to the draw, and from there to the votes.
func TestFailedRoundsHaveTheirReasons(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev")
	for _, test := range []struct {
		reason         message.RoundReason
		prepare        func()
		sentence, sign string // the sign is a selector in the picture of round 0
	}{
		{message.RoundInvalidBlock, order(t, n, 1, message.Faults{Forge: true}), `bob proposed an invalid block\. \w+`, ".proposal"},
		{message.RoundNoProposal, order(t, n, 1, message.Faults{Withhold: true}), `bob was drawn and connected`, ".silent"},
		{message.RoundNotConnected, n.Nodes[1].Stop, `bob was drawn, but was not connected`, ".silent"},
	} {
		height := mintUntilRoundFails(t, n, "bob", test.reason, test.prepare)

		link := fmt.Sprintf(`document.querySelector(".strip [href='#/draw/%d']")`, height)
		p.await("the strip has the block", link)
		p.assert("the strip marks it, also for a screen reader", link+`.matches("[data-rounds][aria-label$=' rounds']")`)
		p.must(link+".click()", nil)
		p.awaitText(`Why did.*Round 0, as alice saw it: ` + test.sentence)

		p.click("Show the votes")
		p.awaitText(`It took \d rounds.*Round 0.*` + test.sentence + `.*alice voted nil, because.*stake committed`)
		p.assert("round 0 has votes for nil and "+test.sign, fmt.Sprintf(`[".prevote.nil", ".precommit.nil", ".crossing", %q]
			.every((sign) => document.querySelector(".lanes").querySelector(sign))`, test.sign))

		p.visit("block/%d", height)
		p.awaitText(`Who signed it.*` + test.sentence)
		p.visit("")
	}

	p.assert("the strip marks no block of one round", `(await import("./app.js")).knownBlocks.value.every((b) =>
		b.round > 0 || b.commitRound > 0 || !document.querySelector("[data-rounds][href='#/draw/" + b.height + "']"))`)
	p.check("marked-strip")
}

func TestLiveViewKeepsTheFinishedRound(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev")
	p.awaitText("Any one validator may fail")
	p.visit("rounds")
	p.awaitText("has not begun a round")

	for height := 1; height <= 2; height++ {
		mint(t, n.Nodes[0].Dial())
		stake := p.awaitText(fmt.Sprintf(`agree on block %d\?.* (\d+) of 100 stake committed.*Precommits`, height))[1]

		p.visit("block/%d", height)
		p.awaitText(fmt.Sprintf(`Signed by %s%%.* %[1]s of 100 stake committed`, stake))
		p.visit("rounds")
	}

	n.Nodes[3].Stop()
	p.awaitText(`agree on block 2\?.*Not connected now: dave.*Precommits`)
	p.checkProblems()
}

// requestCounts counts the requests of a page. It asks for the status once per second, which serves as a clock.
type requestCounts struct{ rounds, status atomic.Int64 }

func (c *requestCounts) count(request string) (fails bool) {
	switch op, _, _ := strings.Cut(request, " "); message.Op(op) {
	case message.OpRounds:
		c.rounds.Add(1)
	case message.OpStatus:
		c.status.Add(1)
	}

	return false
}

// awaitNoPolls waits until the page refreshes three times without asking for rounds.
func (c *requestCounts) awaitNoPolls(t *testing.T, when string) {
	t.Helper()

	rounds, status := c.rounds.Load(), c.status.Load()
	await.NoError(t, "the page stops polling "+when, func() error {
		if now := c.rounds.Load(); now != rounds {
			rounds, status = now, c.status.Load()
		}
		if c.status.Load() < status+3 {
			return fmt.Errorf("it has asked %d times", rounds)
		}

		return nil
	})
}

func TestHaltShowsWhoseVotesAreMissing(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev")
	n.MintUntil(1)

	var requests requestCounts
	x := newProxy(t, n.Nodes[0].Addresses().API)
	x.setFailures(requests.count)
	p.open(x.url)
	p.awaitText("Any one validator may fail")
	requests.awaitNoPolls(t, "on a healthy chain")

	n.Nodes[2].Stop()
	n.Nodes[3].Stop()
	p.awaitText(`Not connected now: carol, dave\.`) // the height is idle

	mint(t, n.Nodes[0].Dial())
	p.awaitText(`No prevote from carol, dave\.`)
	p.checkProjectors("halt")

	p.click("Show the votes")
	p.awaitText(`What does block 2 wait for.*alice waits for prevotes, and has those of 57 of 100.*Missing: carol, dave`)
	p.check("halt-rounds")

	n.Nodes[2].Start()
	p.awaitText(`How did the validators agree on block 2.*80 of 100 stake committed`)
	requests.awaitNoPolls(t, "although dave's votes never arrive")
}

// The validators announce a block during a halt, and a restart then empties their pools.
func TestEmptyRoundsAreExplainedUntilTheNextBlock(t *testing.T) {
	t.Parallel()

	p, n := openSample(t, "dev")
	n.Nodes[2].Stop()
	n.Nodes[3].Stop()
	mint(t, n.Nodes[0].Dial())
	p.visit("rounds")
	p.awaitText("prevotes, and has those of 57 of 100")

	n.Nodes[0].Stop()
	n.Nodes[1].Stop()
	for _, node := range n.Nodes {
		node.Start()
	}

	for _, view := range []string{"rounds", "validators", ""} {
		p.open("http://" + n.Nodes[0].Addresses().API + "/#/" + view)
		p.awaitText(textOf(t, "en", "emptyRounds"))
	}

	mint(t, n.Nodes[0].Dial())
	p.await("the hint is gone", `!document.body.innerText.includes("posnet mine")`)
}
