package page_test

import (
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/types"
)

// startClassroom runs one validator, which makes a block for three records, behind a proxy.
func startClassroom(t *testing.T) (*inprocess.Node, *proxy) {
	t.Helper()

	design, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:1]
	design.Spec.Console.MaxGuests = 100 // as after posnet init

	node := inprocess.Start(t, design, 0).Nodes[0]

	return node, newProxy(t, node.Addresses().API)
}

// completeBlock sends the two records that a block of the classroom lacks.
func completeBlock(t *testing.T, node *inprocess.Node) {
	t.Helper()

	err := node.Dial().Merge(t.Context(), client.Mint(client.AccountOf("a"), 1), client.Mint(client.AccountOf("b"), 1))
	if err != nil {
		t.Fatal(err)
	}
}

// A user who reads "Dropped" pays again, so a lost connection must leave the outcome open.
func TestLostConnectionIsNotADrop(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)

	p.open(x.url)
	p.click("Get tokens")
	p.awaitText("From the faucet.*1 of 3 records|1 of 3 records.*From the faucet")

	x.setDown()
	p.awaitText("The connection was lost.*This is what alice reported.*Outcome not known yet")
	p.assertNoText("Dropped|Final|1 of 3")

	completeBlock(t, node)
	x.set(node.Addresses().API, nil)
	p.awaitText(`\s1,000 tokens.*✓\s*Final`)

	// The page is closed while its transfer waits.
	p.fill("receiver", "dev1")
	p.fill("amount", "30")
	p.click("Send")
	p.awaitText("1 of 3 records")
	p.open("about:blank")
	completeBlock(t, node)

	p.open(x.url + "#/wallet")
	p.awaitText(`\s970 tokens.*→ dev1\s+30.*✓\s*Final.*From the faucet`)
	p.assertNoText("Dropped|not known")
}

func TestWalletAcceptsNames(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)

	p.open(x.url)
	p.click("Get tokens")
	p.awaitText("1 of 3 records")
	completeBlock(t, node)
	p.awaitText(`\s1,000 tokens`)

	for _, test := range []struct{ receiver, shown string }{
		{"zoe", "is not an account"},
		{"Alice", `→ alice\s+7`},
		{"label:Shop", "→ label:Shop"},
		{"0x" + client.AccountOf("Inn").String(), "→ " + client.AccountOf("Inn").String()[:6]},
	} {
		p.fill("receiver", test.receiver)
		p.fill("amount", "7")
		p.click("Send")
		p.awaitText(test.shown)
	}

	// The record with which a client cancels is no heart rate.
	status, err := node.Backend().Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	dev := client.NewAccount(topology.DevKey(0), status.NetworkID, 0)
	cancellation := dev.Sign(&types.Record{Type: types.Reading, Sender: dev.Address()})
	if err := node.Dial().Merge(t.Context(), cancellation); err != nil {
		t.Fatal(err)
	}

	p.visit("record/%s", cancellation.ID())
	p.awaitText(`Cancellation\s+dev0 cancels a dropped record.*Details`)
	p.assertNoText("Heart rate")

	p.visit("account/alice")
	p.awaitText(`alice\s+Balance.*→ alice\s+\+7`)
}

func TestStaleDataLooksStale(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	node, x := startClassroom(t)

	p.open(x.url + "#/join")
	p.click("Enter the draw")
	p.awaitText("You are in the draw")

	// The connection stays open, but the page gets no response.
	x.set(node.Addresses().API, func(string) string { return `{"topic":"none"}` })
	p.awaitText(`(The node does not respond|The connection was lost).*Checking`)
	p.assertNoText("You are in the draw")

	p.click("Live")
	p.awaitText("it is unknown who is online")
	p.assertNoText("stake online|since the last block")
	p.check("stale")

	// A restart ends the lease, and the page says so.
	node.Stop()
	node.Start()
	x.set(node.Addresses().API, nil)
	p.awaitText("25 of 25 stake online")
	p.click("Join")
	p.awaitText("You are no longer in the draw")
}
