package page_test

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// holdBackfill returns the address of a node that is fetching the blocks 1 and 2 of a sample.
func holdBackfill(t *testing.T, sample string) (api string, resume func()) {
	t.Helper()

	design, err := topologytest.Sample(sample)
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:2]
	design.Spec.Builder.When = "pool.size >= 1"

	n := inprocess.Start(t, design, 0)
	n.MintUntil(3)

	resume = n.Nodes[0].HoldBackfill(3)
	return n.Nodes[0].Addresses().API, resume
}

func TestViewsWaitForBackfill(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	api, resume := holdBackfill(t, "dev")

	p.open("http://" + api + "/#/blocks")
	p.awaitText("still fetching the blocks below height 3")
	p.assertNoText("pruned")

	p.search("2")
	p.awaitText("Block 2.*still fetching block 2")
	p.awaitText(retrying)

	resume()
	p.awaitText("Signed by")
	p.must(`document.querySelector('a[href="#/draw/2"]').click()`, nil)
	p.awaitText("Recomputed in your browser")
	p.checkProblems()
}

func TestDrawWithUnknownParticipants(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	api, resume := holdBackfill(t, "classroom")
	resume()

	x := newProxy(t, api)
	p.open(x.url + "#/draw/2")
	p.awaitText(`Block 2, won by (alice|bob).*The seed.*Signed by.*Not verified: who took part`)
	p.assertNoText("Recomputed|repeated")
	p.keepPicture("backfilled-draw")
	p.checkProblems()

	x.set(api, replacing(`"seed":".{8}`, `"seed":"00000000`))
	p.open(x.url + "?again#/draw/2")
	p.awaitText("false seed")
}

// Without guests, the participants are the validators. So a node cannot use the field to hide a false draw.
func TestParticipantsAreKnownWithoutGuests(t *testing.T) {
	t.Parallel()

	g := testchain.Genesis(map[string]uint64{"alice": 1})
	g.Params.Guests = false
	c := testchain.New(g)
	c.AddUntil(2)

	p := newTab(t)
	api := serveChain(t, c, 1)
	x := newProxy(t, api)
	x.set(api, replacing(`"participants":\[[^\]]*\],"order"`, `"participantsUnknown":true,"participants":[],"order"`))
	p.open(x.url + "#/draw/2")
	p.awaitText("false stakes")
}

func TestEventsOfPrunedBlocksAreUnknown(t *testing.T) {
	t.Parallel()

	c := testchain.New(testchain.StakingGenesis())
	c.AddUntil(6)

	p := newTab(t)
	p.open("http://" + serveChain(t, c, 4) + "/#/events")
	p.awaitText(`lacks the events below height \d`)
	p.assertNoText("has seen no penalty")
}
