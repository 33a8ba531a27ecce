package page_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// doubleProposal returns evidence that a validator has signed two proposals at a height.
func doubleProposal(c *testchain.Chain, validator string, height uint64) *types.Record {
	key := testchain.Key(validator)
	propose := func(time types.Time) types.ProposalSignature {
		p := types.Proposal{Height: height, ValidRound: types.NoRound, Header: types.Header{Time: time}}
		signature := key.Sign(p.SignBytes(c.Genesis.Network()))

		return types.ProposalSignature{ValidRound: p.ValidRound, Block: p.Block(), Signature: signature}
	}

	evidence := types.ProposalEvidence{Validator: key.Public(), Height: height, First: propose(1), Second: propose(2)}
	return (&types.Record{Type: types.Equivocation, DoubleSign: evidence.DoubleSign()}).Finalize()
}

func TestStakingViews(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	g := testchain.StakingGenesis()
	g.Params.BlockReward = 0 // keeps the amounts round

	c := testchain.New(g)
	c.Add(c.Delegate("anna", "dave", 1000), c.Delegate("anna", "alice", 900))
	for range 4 {
		c.Add(c.Signers("bob"))
	}
	c.AddUntil(8)
	c.Add(c.Unjail("bob"), c.Undelegate("anna", "alice", 0), c.DoubleSign("dave", 8))

	c.AddUntil(15)
	for range 3 {
		c.Add(c.Signers("carol"))
	}
	c.Add(c.Delegate("anna", "bob", 77))

	p.resize(screens[0])
	p.open("http://" + serveChain(t, c, 1) + "/#/validators")
	p.awaitText(`carol\s+‖ jailed.*dave\s+✕ banned\s+0\.0%\s+1,900\s+950\s+10%\s+0\.0%\s+\S+\s+150`)
	p.awaitText(`Shares of the stake.*dave\s+banned\s+20.0% → 0.0%.*Why was dave slashed`)
	p.check("staking")

	p.search("carol")
	p.awaitText(`It signed too few blocks.*Own\s+2,277.*Slashed\s+23`)
	p.check("validator")
	p.click("23")
	p.awaitText(`Why was carol slashed.*less than 50% of 4 blocks.*1%.*Tokens burned\s+23`)
	p.visit("slash/alice")
	p.awaitText("alice was not slashed")
	p.visit("slash/nobody")
	p.awaitText("nobody is not a validator")

	p.visit("account/%s", testchain.Account("anna"))
	p.awaitText(`Delegations.*alice.*900 until height \d+.*bob.*77 until height 20.*dave\s+banned\s+950.*History.*−77`)
	p.check("delegations")

	p.visit("block/9")
	p.awaitText(`3 records.*bob returns from jail.*undelegates from alice\s+all.*dave signed twice at height 8`)
	p.click("Signers")
	p.awaitText(`The votes for block 8.*Signers.*alice.*JSON`)

	for _, r := range append(c.Blocks[0].Records, c.Blocks[8].Records...) {
		p.visit("record/%s", r.ID())
		p.awaitText(`Details.*Created.*JSON`)
		p.assertNoText(`undefined|NaN|\[object`)
	}
	p.checkProblems()
}

func TestWaitingDeposit(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	g := testchain.StakingGenesisOf(3)
	g.Params.Staking.Downtime.MinSignedPercent = 0

	c := testchain.New(g)
	c.Add(c.Delegate("anna", "alice", 1000))
	for range 7 {
		c.Add(c.Signers("alice"))
	}

	const reason = `Changes of stake wait for alice to sign`
	p.open("http://" + serveChain(t, c, 1) + "/#/validators")
	p.awaitText(`Earliest end of the epoch\s+Block 9.*` + reason)
	p.check("awaited")
	p.visit("account/%s", testchain.Account("anna"))
	p.awaitText(`Delegations.*` + reason + `.*1,000 until height 9 at the earliest`)
	p.checkProblems()
}

func TestSlashingIsVerified(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	c := testchain.New(testchain.StakingGenesis())
	c.AddUntil(3)
	votes := c.DoubleSign("dave", 2)
	proposals := doubleProposal(c, "carol", 3)
	c.Add(votes, proposals)

	api := serveChain(t, c, 1)
	x := newProxy(t, api)
	p.open(x.url + "#/slash/carol")
	p.awaitText(`carol signed two proposals at height 3.*Proposal 1.*Proposal 2.*Verified in your browser`)
	p.visit("slash/dave")
	p.awaitText(`Why was dave slashed.*Vote 1\s+Vote 2.*010000.*020000.*Verified in your browser.*block 4.*5%`)
	p.check("slash")

	var isInSight bool
	p.must(`return document.querySelector(".verdict").getBoundingClientRect().bottom < innerHeight`, &isInSight)
	if !isInSight {
		t.Error("a phone must scroll to the verification")
	}

	encode := func(value any) string {
		text, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	signed := votes.DoubleSign
	foreign := testchain.New(testchain.Genesis(map[string]uint64{"dave": 1})).DoubleSign("dave", 2)

	for _, test := range []struct {
		name     string
		old, new any
		shown    string
	}{
		{"signature", signed.Second.Signature, signed.First.Signature, "has not signed prevote"},
		{"block", signed.Second.Block, types.Hash{3}, "has not signed prevote"},
		{"one vote twice", signed.Second, signed.First, "are the same"},
		{"another network", signed, foreign.DoubleSign, "has not signed prevote"},
		{"another validator", signed, proposals.DoubleSign, "not against this validator"},
		{"not in the chain", signed, c.DoubleSign("dave", 1).DoubleSign, "not the record in the block"},
		{"another block", c.Blocks[3].Header.RecordsRoot, types.Hash{3}, "is not in block 4"},
	} {
		t.Log(test.name)
		x.set(api, strings.NewReplacer(encode(test.old), encode(test.new)).Replace)

		p.visit("pool")
		p.visit("slash/dave")
		p.awaitText(`This node shows false data.*` + test.shown)
		p.assertNoText("Verified|✓")
	}

	// The node cannot blame another name.
	x.set(api, replacing(`("epochEnd".*"name":)"dave"`, `$1"erin"`))
	p.visit("slash/erin")
	p.awaitText("Why was dave slashed.*The key of dave")
	p.checkProblems()
}

func TestStakeRecordsShowAllSettings(t *testing.T) {
	t.Parallel()

	c := testchain.New(testchain.StakingGenesis())
	terms := c.Stake("bob", 500)
	terms.CommissionPercent, terms.Maintenance = 77, true
	terms.Sign(c.Genesis.Network(), testchain.Key("authority"))
	c.Add(terms, c.Stake("carol", 600), c.Stake("dave", 0))

	p := newTab(t)
	p.open("http://" + serveChain(t, c, 1) + "/#/block/1")
	p.awaitText(`bob: stake 500, commission 77%, in maintenance.*carol: stake 600, commission 0%.*dave is removed`)
}
